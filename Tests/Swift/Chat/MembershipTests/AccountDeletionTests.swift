import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("What the deletion of an account leaves to others")
struct AccountDeletionTests {
    @Test(
        "the heir is the earliest member among those with the best standing",
        arguments: [
            ([], "2m 3m 4o 5m"), ([4], "2m 3m 4m 5o"), ([4, 5], "2o 3m 4m 5m"),
            ([2, 3, 4, 5], "2m 3m 4o 5m"),
        ] as [([UInt64], String)])
    func heir(disabled: [UInt64], roster: String) throws {
        var registry = try Registry(users: 5)
        registry.rules.version = MachineRules.newestVersion(in: .eighth)
        _ = try registry.group(by: 1, [])
        for user: UInt64 in [4, 5, 2, 3] {
            _ = try registry.apply(
                .setMember(actor: UserID(1), chat: ChatID(1), user: UserID(user), role: nil))
        }
        for user in disabled { _ = try registry.change(user, .setDisabled(true)) }
        _ = try registry.change(1, .delete)
        #expect(try registry.roster() == roster)
    }

    @Test("each friend gets one update, also if they are more than a list of updates holds")
    func manyFriends() throws {
        let last = UInt64(MembershipBounds.updatesMaximum + 10)
        var registry = try Registry(users: Int(last))
        for friend in 2...last {
            _ = try registry.change(1, .requestFriend(UserID(friend)))
            _ = try registry.change(friend, .acceptFriend(UserID(1)))
        }
        _ = try registry.change(1, .delete)
        let expected = UserUpdateList(
            through: LogIndex(registry.index), [.friend(UserID(1), .removed)])
        for friend in 2...last {
            let answer = try registry.ask(.updates(of: UserID(friend), since: .zero))
            #expect(answer == .updates(expected))
            #expect(try registry.ask(.friends(of: UserID(friend))) == .friends([], [], []))
        }
    }
}
