import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("The directory of format 4")
struct DirectoryTests {
    private let anna = UserID(1)

    private func registry(_ names: [String]) throws -> Registry {
        var registry = try Registry.upgraded(users: names.count)
        for (user, name) in zip(1..., names) {
            _ = try registry.change(UInt64(user), .editProfile(ProfileChange(displayName: name)))
        }
        return registry
    }

    /// Both queries must find the same users.
    private func search(_ text: String, for viewer: Viewer, _ registry: Registry) throws -> [UInt64]
    {
        let query = PrivacyQuery.directoryByWords(text, position: 0, for: viewer)
        guard case .directory(let profiles, nil) = try registry.ask(.privacy(query)) else {
            throw MissingAnswer()
        }
        let among = PrivacyQuery.directoryMatches(
            text, among: (1...20).map { UserID($0) }, for: viewer)
        #expect(try registry.ask(.privacy(among)) == .users(profiles.map(\.user).sorted()))
        return profiles.map(\.user.rawValue)
    }

    @Test(
        "each word begins a word of either name, in any order",
        arguments: [
            ("ben", [2, 3]), ("ode ben", [2]), ("Ode, B", [2]), ("ben ben", [2, 3]),
            ("user2 ode", [2]), ("ben ost", []), ("OST zoe", [1]), ("lena", [4]), ("anna-le", [4]),
            ("strauss", [4]), ("uben", []), ("小明", [6]), ("明小", []), ("?", []),
        ] as [(String, [UInt64])])
    func words(text: String, found: [UInt64]) throws {
        let names = ["Zoë Øst", "Ben Ode", "BENITA", "Anna-Lena Strauß", "Ruben", "王小明"]
        #expect(try search(text, for: Viewer(anna), try registry(names)) == found)
        var indexed = try registry(names + Array(repeating: "", count: 12))
        #expect(try pages(of: text, servedBy: &indexed) == [found])
    }

    /// The answers of one search to a leader, which builds its index meanwhile.
    private func pages(of text: String, servedBy registry: inout Registry) throws -> [[UInt64]] {
        var (pages, next): ([[UInt64]], UInt64?) = ([], 0)
        while let position = next {
            let query = MembershipQuery.privacy(
                .directoryByWords(text, position: position, for: Viewer(anna)))
            guard case .now(let bytes) = registry.machine.serve(query.encoded()),
                case .directory(let profiles, let end) = try MembershipAnswer(decoding: bytes)
            else { throw MissingAnswer() }
            pages.append(profiles.map(\.user.rawValue))
            next = end
        }
        return pages
    }

    @Test("the first searches build an index, which saves queries and follows changes")
    func index() throws {
        // Names outside ASCII take many steps. The accounts fill more than one segment.
        let names = (1...4_200).map { $0 % 100 == 0 ? "Ben Ode" : "Zoë Øst-Ångström" }
        var registry = try registry(names)
        let (digest, bens) = (registry.machine.digest, (1...42).map { UInt64(100 * $0) })
        #expect(try pages(of: "nobody", servedBy: &registry).count > 1)
        #expect(Array(try pages(of: "ode b", servedBy: &registry).joined()) == bens)
        #expect(try pages(of: "nobody", servedBy: &registry) == [[]])
        #expect(registry.machine.digest == digest)

        for user: UInt64 in [100, 4_096, 4_097] {
            _ = try registry.change(user, .editProfile(ProfileChange(displayName: "Cleopatra")))
        }
        _ = try registry.register("cleo2")
        #expect(try pages(of: "cleo", servedBy: &registry) == [[100, 4_096, 4_097, 4_201]])
        #expect(Array(try pages(of: "ben", servedBy: &registry).joined()) == Array(bens[1...]))
    }

    @Test("the index forgets a deleted name", arguments: [AccountCommand.Change.delete, .erase])
    func deleted(change: AccountCommand.Change) throws {
        var registry = try registry(["Anna", "Ben Ode"] + Array(repeating: "", count: 16))
        #expect(try pages(of: "ode", servedBy: &registry) == [[2]])
        _ = try registry.change(2, change)
        #expect(try pages(of: "ode", servedBy: &registry) == [[]])
        registry.machine.checkInvariants()
    }

    @Test("a friend is hidden like anybody else")
    func hidden() throws {
        var registry = try registry(["Anna"] + Array(repeating: "Ben", count: 5))
        for user: UInt64 in 2...6 { try registry.makeFriends(1, user) }
        _ = try registry.group(by: 1, [3, 4, 5, 6])
        _ = try registry.change(4, .setDisabled(true))
        try registry.choose(PrivacyChange(isInDirectory: false), by: 5)
        _ = try registry.change(6, .block(anna))
        #expect(try search("ben", for: Viewer(anna), registry) == [2, 3])
        #expect(try search("ben", for: Viewer(anna, needsSharedChat: true), registry) == [3])
    }

    @Test("contacts are friends, then partners who neither ask nor are blocked")
    func contacts() throws {
        var registry = try Registry.upgraded(users: 7)
        try registry.makeFriends(1, 6)
        for user: UInt64 in [2, 3, 6] { _ = try registry.direct(1, user) }
        _ = try registry.change(1, .block(UserID(3)))
        _ = try registry.askDirect(4, 1)
        _ = try registry.change(5, .requestFriend(anna))
        #expect(try registry.ask(.privacy(.contacts(of: anna))) == .users([UserID(6), UserID(2)]))
        #expect(try registry.ask(.privacy(.contacts(of: UserID(99)))) == .users([]))
    }
}
