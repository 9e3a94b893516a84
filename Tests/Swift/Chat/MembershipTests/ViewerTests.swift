import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("What users learn of each other")
struct ViewerTests {
    private let anna = UserID(1)
    private let ben = UserID(2)
    private let cleo = UserID(3)

    private func excluded(_ kind: SignOfLife.Kind, of user: UserID, _ registry: Registry) throws
        -> [UserID]
    {
        let sign = SignOfLife(
            kind, of: user, in: ChatID(1), to: [anna, ben, cleo].filter { $0 != user })
        guard case .withheld(let lists, _) = try registry.ask(.privacy(.withheld([sign]))) else {
            throw MissingAnswer()
        }
        return lists[0]
    }

    private func search(_ text: String, by user: UserID, _ registry: Registry) throws -> [UInt64] {
        var (found, position) = ([UInt64](), UInt64?(0))
        while let start = position {
            let query = PrivacyQuery.directoryByWords(text, position: start, for: Viewer(user))
            guard case .directory(let profiles, let next) = try registry.ask(.privacy(query)) else {
                throw MissingAnswer()
            }
            found += profiles.map(\.user.rawValue)
            position = next
        }
        return found
    }

    @Test("a block holds in a shared group")
    func block() throws {
        var registry = try Registry.upgraded(users: 3)
        _ = try registry.group(by: 1, [2, 3])
        let status = UserStatus(emoji: "", text: "away", until: nil)
        _ = try registry.change(1, .editProfile(ProfileChange(status: status)))
        _ = try registry.change(1, .block(ben))
        #expect(try excluded(.receipt, of: anna, registry) == [ben])
        #expect(try excluded(.signal, of: anna, registry) == [ben])
        #expect(try excluded(.signal, of: ben, registry) == [anna])
        #expect(try excluded(.receipt, of: ben, registry).isEmpty)
        #expect(try registry.ask(.privacy(.blockers(of: ben, in: ChatID(1)))) == .users([anna]))
        let queries: [ProfileQuery] = [
            .account(name: "user1"), .user(anna), .profiles([anna]), .people([anna]),
        ]
        for query in queries {
            let shown = try [ben, cleo].map {
                "\(try registry.ask(.privacy(.profiles(query, for: Viewer($0)))))".contains("away")
            }
            #expect(shown == [false, true], "\(query)")
        }
    }

    @Test("the choice of presence also hides `offline`, and receipts in requests")
    func presence() throws {
        var registry = try Registry.upgraded(users: 4)
        try registry.askGroup(by: 2, [1, 3])
        _ = try registry.direct(1, 2)
        try registry.makeFriends(1, 3)
        let expected: [(PresenceAudience, watchers: [UInt64], offline: [UInt64])] = [
            (.contacts, [2, 3], [2, 3, 4]), (.friends, [3], [3]), (.nobody, [], []),
        ]
        for (audience, watchers, offline) in expected {
            try registry.choose(PrivacyChange(presence: audience), by: 1)
            #expect(
                registry.effects
                    == (audience == .contacts ? [] : [.audienceChanged(of: anna, [cleo, ben])]))
            #expect(try (2...4).filter { try registry.presence(of: 1, isShownTo: $0) } == watchers)
            let hidden = (2...4).filter { !offline.contains($0) }.map { UserID($0) }
            let pairs = (2...4).map { UserBlock(by: anna, user: UserID($0)) }
            #expect(
                try registry.ask(.privacy(.absencesHidden(among: pairs)))
                    == .blocks(hidden.map { UserBlock(by: anna, user: $0) }))
            #expect(try excluded(.receipt, of: anna, registry) == hidden.filter { $0 <= cleo })
        }
        try registry.privacy(.accept(ChatID(1), by: anna))
        #expect(try excluded(.receipt, of: anna, registry).isEmpty)
    }

    @Test("a confined viewer finds only those with whom he shares a chat")
    func confined() throws {
        var registry = try Registry.upgraded(users: 3)
        _ = try registry.group(by: 1, [2])
        let viewer = Viewer(ben, needsSharedChat: true)
        let all = MembershipQuery.privacy(.profiles(.profiles([anna, ben, cleo]), for: viewer))
        #expect(try registry.ask(all) == registry.ask(.profiles([anna, ben])))
        for query in [ProfileQuery.user(cleo), .account(name: "user3")] {
            #expect(
                try registry.ask(.privacy(.profiles(query, for: viewer))) == .refused(.notFound))
        }
        _ = try registry.direct(1, 2)
        #expect(try registry.privacy(.findDirect(actor: ben, other: anna)) == pending(2, 1))
        #expect(try registry.privacy(.findDirect(actor: ben, other: cleo)) == .refused(.notAllowed))
    }

    @Test("the directory finds the start of either name, whatever its case and accents")
    func directory() throws {
        var registry = try Registry.upgraded(users: 7)
        let names = [
            "Zoë Øst", "Ben Ode", "BENITA", "Ruben", "Ben Gone", "Ben Hidden", "Ben Cross",
        ]
        for (user, name) in zip(1..., names) {
            _ = try registry.change(UInt64(user), .editProfile(ProfileChange(displayName: name)))
        }
        _ = try registry.register("ben")
        _ = try registry.change(5, .setDisabled(true))
        try registry.choose(PrivacyChange(isInDirectory: false), by: 6)
        _ = try registry.change(7, .block(anna))
        #expect(try search("ben", by: anna, registry) == [8, 2, 3])
        #expect(try search("ben o", by: anna, registry) == [2])
        #expect(try search("ZOE", by: ben, registry) == [1])
        #expect(try search("øs", by: ben, registry) == [1])
        #expect(try search("user4", by: ben, registry) == [4])
    }

    @Test("a search of many accounts takes several queries, and misses nobody")
    func longDirectory() throws {
        let registry = try Registry.upgraded(users: 45)
        let query = PrivacyQuery.directoryByWords("us", position: 0, for: Viewer(anna))
        guard case .directory(let profiles, 20) = try registry.ask(.privacy(query)) else {
            throw MissingAnswer()
        }
        #expect(profiles.count == 20)
        #expect(try search("us", by: anna, registry) == Array(1...45))
    }
}
