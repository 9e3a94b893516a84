import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Friends and blocks")
struct FriendTests {
    private func relations(_ registry: Registry, _ user: UInt64) throws -> [String] {
        guard
            case .friends(let users, let relations, _) = try registry.ask(
                .friends(of: UserID(user)))
        else { return [] }
        return zip(users, relations).map { "\($0.rawValue) \($1)" }
    }

    private func told(_ registry: Registry) -> [String] {
        registry.updates.map { user, update in
            guard case .friend(let other, let change) = update else { return "\(update)" }
            return "\(user.rawValue): \(other.rawValue) \(change)"
        }
    }

    @Test("friends see when a user was there last, also after a snapshot")
    func lastSeen() throws {
        var registry = try Registry(users: 3)
        _ = try registry.change(1, .requestFriend(UserID(2)))
        _ = try registry.change(1, .requestFriend(UserID(3)))
        _ = try registry.change(2, .acceptFriend(UserID(1)))
        var change = ProfileChange()
        change.sharesReads = false
        _ = try registry.change(3, .editProfile(change))
        let seen = (1...1_001).map { LastSeen(UserID($0), at: WallTime(milliseconds: 179_999)) }
        #expect(try registry.apply(.seen(seen)) == .refused(.limitReached))
        #expect(try registry.apply(.seen(seen.dropLast())) == .recorded)
        let restored = try MembershipMachine(
            group: registry.machine.group, restoring: registry.machine.snapshot.encode())
        let users = seen.map(\.user)
        #expect(restored.answer(.visible(users, to: UserID(1))) == .visible([seen[1]]))
        #expect(restored.answer(.privateReaders(among: users)) == .privateReaders([UserID(3)]))
        #expect(seen[1].time == WallTime(milliseconds: 120_000))
    }

    @Test("the answer about receipts names each private reader once, in order")
    func privateReadersOfReceipts() throws {
        var registry = try Registry(users: 3)
        var change = ProfileChange()
        change.sharesReads = false
        _ = try registry.change(2, .editProfile(change))
        _ = try registry.change(3, .editProfile(change))
        func readers(of kind: SignOfLife.Kind) -> [UserID]? {
            let sign = SignOfLife(kind, of: UserID(3), in: ChatID(1), to: [UserID(1), UserID(2)])
            let answer = registry.machine.answer(.privacy(.withheld([sign, sign])))
            return if case .withheld(_, let users) = answer { users } else { nil }
        }
        #expect(readers(of: .receipt) == [UserID(2), UserID(3)])
        #expect(readers(of: .signal) == [])
    }

    @Test("a request is accepted, and both are told")
    func accept() throws {
        var registry = try Registry(users: 2)
        #expect(try registry.change(1, .requestFriend(UserID(2))) == .recorded)
        #expect(told(registry) == ["1: 2 sent", "2: 1 requested"])
        #expect(try registry.change(1, .requestFriend(UserID(2))) == .recorded)
        #expect(told(registry).isEmpty)
        #expect(try registry.change(1, .acceptFriend(UserID(2))) == .refused(.notFound))
        #expect(try relations(registry, 2) == ["1 incoming"])
        #expect(try registry.change(2, .acceptFriend(UserID(1))) == .recorded)
        #expect(told(registry) == ["2: 1 accepted", "1: 2 accepted"])
        #expect(try registry.change(2, .acceptFriend(UserID(1))) == .recorded)
        #expect(try registry.change(1, .requestFriend(UserID(2))) == .refused(.alreadyFriends))
        #expect(try relations(registry.restored(), 1) == ["2 friend"])
    }

    @Test("two requests that cross make a friendship")
    func crossing() throws {
        var registry = try Registry(users: 2)
        _ = try registry.change(1, .requestFriend(UserID(2)))
        #expect(try registry.change(2, .requestFriend(UserID(1))) == .recorded)
        #expect(try relations(registry, 1) == ["2 friend"])
    }

    @Test("a request is declined or withdrawn, a friendship ended", arguments: 0..<3)
    func ends(way: Int) throws {
        var registry = try Registry(users: 2)
        _ = try registry.change(1, .requestFriend(UserID(2)))
        if way == 2 { _ = try registry.change(2, .acceptFriend(UserID(1))) }
        let end: AccountCommand.Change =
            way == 0 ? .declineFriend(UserID(1)) : .removeFriend(UserID(1))
        #expect(try registry.change(2, end) == .recorded)
        let what = way == 0 ? "declined" : "removed"
        #expect(told(registry) == ["2: 1 \(what)", "1: 2 \(what)"])
        #expect(try relations(registry, 1).isEmpty && relations(registry, 2).isEmpty)
        #expect(try registry.change(2, end) == .recorded)
        #expect(told(registry).isEmpty)
    }

    @Test("nobody is a friend of themselves or of somebody who does not exist")
    func nobody() throws {
        var registry = try Registry(users: 2)
        _ = try registry.change(2, .delete)
        for other: UInt64 in [0, 1, 2, 3, .max] {
            #expect(
                try registry.change(1, .requestFriend(UserID(other))) == .refused(.notFound))
            #expect(try registry.change(1, .block(UserID(other))) == .refused(.notFound))
        }
    }

    @Test("a user has at most 1,000 friends and requests")
    func limit() throws {
        var registry = try Registry(users: 1_003)
        for other: UInt64 in 2...1_001 {
            #expect(try registry.change(other, .requestFriend(UserID(1))) == .recorded)
        }
        #expect(
            try registry.change(1_002, .requestFriend(UserID(1))) == .refused(.limitReached))
        #expect(
            try registry.change(1, .requestFriend(UserID(1_002))) == .refused(.limitReached))
        for other: UInt64 in 2...1_001 {
            #expect(try registry.change(1, .block(UserID(other))) == .recorded)
        }
        #expect(try registry.change(1, .block(UserID(1_002))) == .refused(.limitReached))
        #expect(try registry.change(1, .block(UserID(2))) == .recorded)
    }

    // MARK: Blocks

    @Test("a block ends a friendship, and the blocked one learns nothing of it")
    func block() throws {
        var registry = try Registry(users: 2)
        _ = try registry.change(1, .requestFriend(UserID(2)))
        #expect(try registry.change(2, .block(UserID(1))) == .recorded)
        #expect(told(registry) == ["2: 1 removed", "1: 2 removed", "2: 1 blocked"])
        #expect(try registry.restored().ask(.blocked(by: UserID(2))) == .blocked([UserID(1)]))
        #expect(try registry.ask(.blocked(by: UserID(1))) == .blocked([]))
        #expect(try registry.change(1, .requestFriend(UserID(2))) == .refused(.notAllowed))
        #expect(try registry.change(2, .unblock(UserID(1))) == .recorded)
        #expect(try registry.change(2, .unblock(UserID(1))) == .recorded)
        #expect(try registry.change(1, .requestFriend(UserID(2))) == .recorded)
    }

    @Test("a blocked user starts no chat with the other one and adds them to no group")
    func newChats() throws {
        var registry = try Registry(users: 3)
        _ = try registry.group(by: 2, [3])
        _ = try registry.change(1, .block(UserID(2)))
        #expect(try registry.direct(2, 1) == .refused(.notAllowed))
        #expect(try registry.group(by: 2, [1, 3]) == .refused(.notAllowed))
        #expect(try registry.set(1, by: 2) == .refused(.notAllowed))
        #expect(try registry.group(by: 3, [1, 2]) == pending(2, 1, isNew: true))
    }

    @Test("in their direct chat, the blocked user may not write until the block ends")
    func directChat() throws {
        var registry = try Registry(users: 2)
        _ = try registry.direct(1, 2)
        try registry.deliverAll()
        #expect(try registry.change(1, .block(UserID(2))) == pending(1, 2))
        #expect(registry.records.map(\.action) == [.mayWrite(UserID(2), false)])
        // A retry waits for the same change.
        #expect(try registry.change(1, .block(UserID(2))) == pending(1, 2))
        try registry.deliverAll()
        #expect(try registry.change(1, .block(UserID(2))) == settled(1, 2, at: 20))
        #expect(try registry.direct(2, 1) == settled(1, 1, at: 10))
        #expect(try registry.change(1, .unblock(UserID(2))) == pending(1, 3))
        #expect(registry.records.map(\.action) == [.mayWrite(UserID(2), true)])
    }

    @Test("nobody starts a direct chat with a user whom they have blocked")
    func chatWithBlocked() throws {
        var registry = try Registry(users: 2)
        _ = try registry.change(1, .block(UserID(2)))
        #expect(try registry.direct(1, 2) == .refused(.notAllowed))
        _ = try registry.change(1, .unblock(UserID(2)))
        #expect(try registry.direct(1, 2) == pending(1, 1, isNew: true))
    }
}
