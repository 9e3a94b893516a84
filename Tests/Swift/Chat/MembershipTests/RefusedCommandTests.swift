import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("Whose limit a refusal names")
struct RefusedCommandTests {
    private static let (full, other) = (UserID(1), UserID(2))

    /// Applies a command that meets a limit, and explains the refusal as a node does.
    private func message(_ command: MembershipCommand, _ registry: inout Registry) throws -> String
    {
        #expect(try registry.apply(command) == .refused(.limitReached))
        let refused = RefusedCommand(command, under: registry.rules.limits)
        let answer = try refused.limitQuery.map { try registry.ask($0) }
        return refused.reachedLimits(knowing: answer).message
    }

    @Test func `the chats of the caller, or of another user`() throws {
        var registry = try Registry(users: 3)
        _ = try registry.change(2, .removeData(key: "none"))
        _ = try registry.group(by: 2, [])
        for _ in 0..<10_000 { _ = try registry.group(by: 1, []) }
        let (full, other) = (Self.full, Self.other)
        func group(_ actor: UserID, _ members: [UserID]) -> MembershipCommand {
            .createGroup(CreateGroup(actor: actor, title: "", members: members))
        }
        let expected: [(MembershipCommand, String)] = [
            (.createDirect(actor: full, other: other), "the caller"),
            (.createDirect(actor: other, other: full), "user 1"),
            (group(full, [other]), "the caller"), (group(other, [full]), "user 1"),
            (group(other, [full, UserID(3)]), "another user"),
            (.setMember(actor: other, chat: ChatID(1), user: full, role: nil), "user 1"),
        ]
        for (command, holder) in expected {
            #expect(try message(command, &registry) == "limit of \(holder) reached: 10000 chats")
        }
    }

    @Test func `the friends of the caller or of another user, and blocked users`() throws {
        var registry = try Registry(users: 1_003)
        for user in UInt64(3)...1_002 {
            _ = try registry.change(1, .requestFriend(UserID(user)))
            _ = try registry.change(2, .block(UserID(user)))
        }
        let friends = "reached: 1000 friends and open requests"
        let expected: [(UserID, AccountCommand.Change, String)] = [
            (Self.full, .requestFriend(Self.other), "limit of the caller \(friends)"),
            (Self.other, .requestFriend(Self.full), "limit of user 1 \(friends)"),
            (Self.other, .block(Self.full), "limit of the caller reached: 1000 blocked users"),
        ]
        for (user, change, text) in expected {
            #expect(try message(.account(AccountCommand(user, change)), &registry) == text)
        }
    }

    @Test func `without the count, all limits that may be the cause`() {
        let command = MembershipCommand.createDirect(actor: Self.full, other: Self.other)
        #expect(
            RefusedCommand(command, under: MachineLimits()).reachedLimits(knowing: nil).message
                == "limit of the caller reached: 10000 chats,"
                + " or limit of user 2 reached: 10000 chats"
        )
    }
}
