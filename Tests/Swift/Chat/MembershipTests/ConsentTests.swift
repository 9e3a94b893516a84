import Base
import ChatTypes
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("Requests and choices")
struct ConsentTests {
    private let anna = UserID(1)
    private let ben = UserID(2)
    private let first = ChatID(1)

    private func answered(_ version: UInt64) -> MembershipCommand {
        .answered([AnsweredChat(chat: first, user: anna, membersVersion: version)])
    }

    @Test("a stranger's chat is a request; a friend's, a key's and one for a bot are none")
    func whatIsARequest() throws {
        var registry = try Registry.upgraded(users: 4)
        _ = try registry.apply(
            .app(.createKey(name: "bot", hash: SHA256.hash([1]), rights: [.read])))
        try registry.makeFriends(2, 3)
        try registry.askGroup(by: 2, [1, 3, 5])
        try registry.askToJoin(4, by: 2)
        _ = try registry.direct(2, 1)
        registry = try registry.restored()
        let request = ChatRequest(from: ben)
        #expect(
            try (1...5).map { try registry.request(to: $0) } == [request, nil, nil, request, nil])
        #expect(try registry.request(to: 1, in: 2) == nil)
    }

    @Test("the sender sees the recipient's presence only after she has answered")
    func presence() throws {
        var registry = try Registry.upgraded(users: 2)
        try registry.askDirect(2, 1)
        #expect(try !registry.presence(of: 1, isShownTo: 2))
        #expect(try registry.presence(of: 2, isShownTo: 1))
        _ = try registry.apply(answered(1))
        #expect(registry.effects == [.audienceChanged(of: anna, [ben])])
        #expect(try registry.presence(of: 1, isShownTo: 2))
    }

    @Test("an answer outdates the settings that a node has kept")
    func answerOutdatesSettings() throws {
        var registry = try Registry.upgraded(users: 2)
        try registry.askDirect(2, 1)
        func list(in registry: Registry, known: KnownSettings?) throws -> UserChatList? {
            let answer = try registry.ask(.chatList(user: anna, since: .zero, known: known))
            guard case .chatList(let found) = answer else { return nil }
            return found
        }
        let before = try #require(try list(in: registry, known: nil))
        let known = KnownSettings(in: before)
        let same = try #require(try list(in: registry, known: known))
        #expect(same.hasSameSettings)
        let restored = try list(in: try registry.restored(), known: known)
        #expect(restored?.hasSameSettings == true)
        _ = try registry.apply(answered(1))
        let after = try #require(try list(in: registry, known: known))
        #expect(before.settings == [first] && after.settings.isEmpty && !after.hasSameSettings)
        let again = try list(in: registry, known: KnownSettings(in: after))
        #expect(again?.hasSameSettings == true)
    }

    @Test("a late answer does not accept a later addition")
    func lateAnswer() throws {
        var registry = try Registry.upgraded(users: 2)
        try registry.askGroup(by: 2, [1])
        _ = try registry.remove(1, by: 1)
        try registry.askToJoin(1, by: 2)
        _ = try registry.apply(answered(1))
        #expect(try registry.request(to: 1) != nil)
        _ = try registry.apply(answered(3))
        #expect(try registry.request(to: 1) == nil)
    }

    @Test("a declined sender cannot write, and cannot ask for a day")
    func declining() throws {
        var registry = try Registry.upgraded(users: 2)
        try registry.askDirect(2, 1)
        #expect(try registry.privacy(.decline(first, by: anna)) == pending(1, 2))
        #expect(try registry.privacy(.decline(first, by: anna)) == pending(1, 2))
        #expect(try registry.privacy(.decline(first, by: ben)) == .refused(.notAllowed))
        _ = try registry.change(1, .block(ben))
        _ = try registry.change(1, .unblock(ben))
        #expect(try registry.deliverRights().allSatisfy { $0 == .mayWrite(ben, false) })
        registry = try registry.restored()
        registry.now += Registry.dayMilliseconds - 1
        #expect(try registry.askDirect(2, 1) == .refused(.notAllowed))
        #expect(try registry.askGroup(by: 2, [1]) == .refused(.notAllowed))
        #expect(try registry.change(2, .requestFriend(anna)) == .refused(.notAllowed))
        registry.now += 1
        try registry.askDirect(2, 1)
        #expect(try registry.deliverRights() == [.mayWrite(ben, true)])
        #expect(try registry.request(to: 1) == ChatRequest(from: ben))
    }

    @Test("she can change her mind about a declined chat", arguments: 0..<3)
    func acceptingLater(way: Int) throws {
        var registry = try Registry.upgraded(users: 2)
        try registry.askDirect(2, 1)
        try registry.privacy(.decline(first, by: anna))
        switch way {
        case 0: try registry.privacy(.accept(first, by: anna))
        case 1: _ = try registry.apply(answered(2))
        default: try registry.makeFriends(1, 2)
        }
        #expect(try registry.deliverRights() == [.mayWrite(ben, false), .mayWrite(ben, true)])
        #expect(try registry.ask(.settings(of: anna, first)) == .settings(ChatSettings()))
        #expect(try registry.askGroup(by: 2, [1]) == pending(2, 1, isNew: true))
    }

    @Test("one call declines all requests of one sender, and no others")
    func decliningAll() throws {
        var registry = try Registry.upgraded(users: 3)
        try registry.askDirect(2, 1)
        for sender: UInt64 in [2, 2, 3, 2] { try registry.askGroup(by: sender, [1]) }
        try registry.privacy(.accept(ChatID(5), by: anna))
        _ = try registry.change(2, .requestFriend(anna))
        try registry.privacy(.declineAll(of: ben, by: anna))
        #expect(try registry.chats(of: 1) == [1, 4, 5])
        #expect(try registry.request(to: 1)?.isDeclined == true)
        #expect(try registry.ask(.friends(of: anna)) == .friends([], [], []))
        let waiting = MembershipCommand.awaitChanges(by: anna, after: ChatID(0), through: ChatID(9))
        #expect(try registry.apply(waiting) == pending(3, 2))
        try registry.deliverAll()
        #expect(try registry.apply(waiting) == .recorded)
    }

    @Test("requests have their own bounds, and leave the recipient's room alone", .needsOptimizer)
    func bounds() throws {
        var registry = try Registry.upgraded(users: 13)
        for _ in 1..<10_000 { _ = try registry.group(by: 1, []) }
        for sender: UInt64 in 2...11 {
            for _ in 0..<200 { try registry.askGroup(by: sender, [1]) }
        }
        #expect(
            try registry.askDirect(2, 1) == .refused(.tooManyRequests(to: anna, .chatsOfOneSender)))
        #expect(try registry.askDirect(12, 1) == .refused(.tooManyRequests(to: anna, .chats)))
        #expect(try registry.askDirect(1, 13) == pending(12_000, 1, isNew: true))
        #expect(try registry.askDirect(1, 12) == .refused(.limitReached))
        #expect(try registry.privacy(.accept(ChatID(10_000), by: anna)) == .refused(.limitReached))
    }

    @Test("so have requests for a friendship")
    func friendBounds() throws {
        var registry = try Registry.upgraded(users: 1_003)
        for sender: UInt64 in 2...1_001 { _ = try registry.change(sender, .requestFriend(anna)) }
        #expect(
            try registry.change(1_002, .requestFriend(anna))
                == .refused(.tooManyRequests(to: anna, .friendships)))
        #expect(try registry.change(1, .requestFriend(UserID(1_003))) == .recorded)
        guard
            case .friends(let users, _, let people) = try registry.restored().ask(
                .friends(of: anna))
        else { throw MissingAnswer() }
        #expect(users.count == 1_001 && people.first?.user == UserID(1_003))
    }

    @Test("with reach `friends`, only friends and keys begin chats")
    func reach() throws {
        var registry = try Registry.upgraded(users: 3)
        try registry.askGroup(by: 2, [])
        try registry.choose(PrivacyChange(reach: .friends), by: 1)
        registry = try registry.restored()
        #expect(try registry.askDirect(2, 1) == .refused(.notAllowed))
        #expect(try registry.askGroup(by: 2, [1, 3]) == .refused(.notAllowed))
        #expect(try registry.askToJoin(1, by: 2) == .refused(.notAllowed))
        #expect(try registry.chats(of: 3).isEmpty)
        #expect(try registry.direct(3, 1) == pending(2, 1, isNew: true))
        try registry.makeFriends(2, 1)
        #expect(try registry.askToJoin(1, by: 2, mayAdd: false) == .refused(.notAllowed))
        #expect(try registry.askToJoin(1, by: 2) == pending(1, 2, isNew: true))
    }
}

struct MissingAnswer: Error {}
