import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Who gets a profile by its id")
struct ProfileTests {
    private let gus: UserID = UserID(1)
    private let anna: UserID = UserID(2)
    private var registry: Registry

    init() throws {
        registry = try Registry.upgraded(users: 5)
        registry.rules.version = MachineRules.newestVersion(in: .eighth)
        registry.machine.follow(registry.rules)
    }

    private func named(_ query: ProfileQuery, for viewer: Viewer) throws -> [UInt64] {
        let answer: MembershipAnswer = try registry.ask(.privacy(.profiles(query, for: viewer)))
        #expect(try registry.restored().ask(.privacy(.profiles(query, for: viewer))) == answer)
        guard case .profiles(let profiles) = answer else { throw MissingAnswer() }
        return profiles.map(\.user.rawValue)
    }

    private func counted(by user: UserID, _ scope: Viewer.Scope = .related) throws -> [UInt64] {
        try named(.profiles((1...5).map { UserID($0) }), for: Viewer(user, scope: scope))
    }

    /// The users whom Gus finds on a page about chat 1 that names all users.
    private func onPage(actors: [UserID] = []) throws -> [UInt64] {
        var viewer: Viewer = Viewer(gus, scope: .related)
        viewer.chats = [ChatID(1)]
        let all: [UserID] = (1...5).map { UserID($0) }
        return try named(
            .named(actors: actors, others: all.filter { !actors.contains($0) }), for: viewer)
    }

    @Test("a direct chat shows the one who has opened it, and the other once she accepts")
    mutating func direct() throws {
        #expect(try counted(by: gus) == [1])
        try registry.askDirect(1, 2)
        #expect(try counted(by: gus) == [1] && counted(by: anna) == [1, 2])
        try registry.privacy(.decline(ChatID(1), by: anna))
        #expect(try counted(by: gus) == [1] && counted(by: anna) == [1, 2])
        try registry.privacy(.accept(ChatID(1), by: anna))
        #expect(try counted(by: gus) == [1, 2])
    }

    @Test("a group chat shows a member to the others once she accepts, and while she stays")
    mutating func group() throws {
        try registry.askGroup(by: 1, [2, 3])
        try registry.privacy(.accept(ChatID(1), by: UserID(3)))
        #expect(try counted(by: gus) == [1, 3] && counted(by: UserID(3)) == [1, 3])
        #expect(try counted(by: anna) == [1, 2, 3])
        try registry.privacy(.accept(ChatID(1), by: anna))
        #expect(try counted(by: gus) == [1, 2, 3])
        _ = try registry.group(.removeMember(anna), by: 1)
        #expect(try counted(by: gus) == [1, 3])
    }

    @Test("a friend request shows only its sender")
    mutating func friendRequest() throws {
        _ = try registry.change(1, .requestFriend(anna))
        #expect(try counted(by: gus) == [1] && counted(by: anna) == [1, 2])
        _ = try registry.change(2, .acceptFriend(gus))
        #expect(try counted(by: gus) == [1, 2])
    }

    @Test("the directory shows those whom a search would find")
    mutating func directory() throws {
        try registry.choose(PrivacyChange(isInDirectory: false), by: 2)
        _ = try registry.change(3, .block(gus))
        #expect(try counted(by: gus, .relatedOrListed) == [1, 4, 5])
    }

    @Test("a page names its actors, and the users who had accepted the chat")
    mutating func page() throws {
        try registry.askGroup(by: 1, [2, 3, 4, 5])
        try registry.privacy(.accept(ChatID(1), by: anna))
        #expect(try onPage() == [1, 2])
        for user in [anna, UserID(3)] { _ = try registry.group(.ban(user), by: 1) }
        try registry.privacy(.decline(ChatID(1), by: UserID(4)))
        #expect(try onPage() == [1, 2] && counted(by: gus) == [1])
        #expect(try onPage(actors: [UserID(5)]) == [5, 1, 2])
    }

    @Test("an account remembers only its latest former chats")
    mutating func formerChats() throws {
        for number in 1...UInt64(UserExtras.formerChatsMaximum + 1) {
            if number > 1 { #expect(try onPage() == [1, 2]) }
            let chat: ChatID = ChatID(number)
            try registry.askGroup(by: 1, [2])
            try registry.privacy(.accept(chat, by: anna))
            _ = try registry.apply(.removeMember(actor: anna, chat: chat, user: anna))
        }
        #expect(try onPage() == [1])
    }

    @Test("a channel shows a confined member only its admins, while only they may post")
    mutating func channel() throws {
        _ = try registry.group(by: 1, [2, 3, 4])
        let all: ProfileQuery = .profiles((1...5).map { UserID($0) })
        let (owner, member): (Viewer, Viewer) = (
            Viewer(gus, needsSharedChat: true, scope: .confined),
            Viewer(anna, needsSharedChat: true, scope: .confined)
        )
        #expect(try named(all, for: member) == [1, 2, 3, 4])
        var edit: GroupEdit = GroupEdit()
        edit.settings.posting = .admins
        _ = try registry.group(.edit(edit), by: 1)
        #expect(try named(all, for: member) == [1, 2] && named(all, for: owner) == [1, 2, 3, 4])
        _ = try registry.group(by: 2, [4])
        #expect(try named(all, for: member) == [1, 2, 4])
    }

    @Test("blocks name former friends, and the senders of requests")
    mutating func blocks() throws {
        try registry.makeFriends(1, 2)
        try registry.askGroup(by: 3, [1])
        try registry.askDirect(1, 4)
        _ = try registry.change(1, .requestFriend(UserID(5)))
        for user: UInt64 in 2...5 { _ = try registry.change(1, .block(UserID(user))) }
        #expect(try named(.blocked(by: gus), for: Viewer(gus)) == [2, 3])
        _ = try registry.change(1, .unblock(UserID(5)))
        _ = try registry.change(5, .requestFriend(gus))
        _ = try registry.change(1, .block(UserID(5)))
        #expect(try named(.blocked(by: gus), for: Viewer(gus)) == [2, 3, 5])
    }
}
