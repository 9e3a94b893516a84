import Base
import ChatTypes
import Membership
import MembershipWire
import TestSupport
import Testing

/// Bytes that commit 66b1e09 writes. They are in snapshots, logs and frames, so they must never
/// change.
@Suite("Stored bytes of membership")
struct StoredBytesTests {
    static let members = [
        ChatMember(user: UserID(1), role: .owner), ChatMember(user: UserID(2), role: .admin),
        ChatMember(user: UserID(3), role: .member),
    ]

    /// The bytes of changes in the outbox, without the tag of the answer.
    static let changes: [(MembershipChange.Action, String)] = [
        (
            .create(kind: .direct, history: .all, title: "", members: members),
            """
            070000000000000002000000000000000100000000000000000101000000000300000001000000000000000\
            2020000000000000001030000000000000000
            """
        ),
        (
            .create(kind: .group, history: .all, title: "Rooks", members: members),
            """
            07000000000000000200000000000000010000000000000000000105000000526f6f6b73030000000100000\
            00000000002020000000000000001030000000000000000
            """
        ),
        (
            .create(kind: .group, history: .joined, title: "Rooks", members: []),
            "07000000000000000200000000000000010000000000000000000005000000526f6f6b7300000000"
        ),
        (
            .join(members),
            """
            070000000000000002000000000000000100000000000000010300000001000000000000000202000000000\
            0000001030000000000000000
            """
        ),
        (
            .leave(UserID(3)),
            "070000000000000002000000000000000100000000000000020300000000000000"
        ),
        (
            .role(UserID(2), .owner),
            "07000000000000000200000000000000010000000000000003020000000000000002"
        ),
    ]

    @Test("have booleans for the kind and the history of a chat in the outbox")
    func outbox() throws {
        for (action, hex) in Self.changes {
            let change = MembershipChange(
                chat: ChatID(7), version: 2, actor: UserID(1), action: action)
            try CodecCheck.storedBytes(MembershipAnswer.outbox([change]), "0301000000" + hex)
        }
    }

    @Test("have booleans in answers and commands")
    func answers() throws {
        try CodecCheck.storedBytes(
            MembershipAnswer.chat(
                kind: .direct, title: "T", version: 3, pending: false, Self.members),
            """
            020101000000540300000000000000000300000001000000000000000202000000000000000103000000000\
            0000000
            """)
        try CodecCheck.storedBytes(
            MembershipAnswer.chat(
                kind: .group, title: "T", version: 3, pending: true, Self.members),
            """
            020001000000540300000000000000010300000001000000000000000202000000000000000103000000000\
            0000000
            """)
        try CodecCheck.storedBytes(
            MembershipAnswer.chats(
                position: 5,
                [
                    ListedChat(chat: ChatID(1), kind: .direct, title: "", peer: UserID(2)),
                    ListedChat(chat: ChatID(2), kind: .group, title: "T", peer: nil),
                ]),
            """
            010500000000000000020000000100000000000000010000000001020000000000000002000000000000000\
            0010000005400
            """)
        var group = CreateGroup(actor: UserID(1), title: "T", members: [UserID(2)], key: "k")
        try CodecCheck.storedBytes(
            MembershipCommand.createGroup(group),
            "03010000000000000001000000540100000002000000000000000100010000006b")
        group.history = .joined
        group.reuses = true
        group.key = ""
        try CodecCheck.storedBytes(
            MembershipCommand.createGroup(group),
            "0301000000000000000100000054010000000200000000000000000100000000")
        try CodecCheck.storedBytes(
            MembershipCommand.setMember(
                actor: UserID(1), chat: ChatID(7), user: UserID(2), role: .admin),
            "040100000000000000070000000000000002000000000000000101")
    }

    @Test("are the same in snapshots, which can still be restored")
    func snapshot() throws {
        var registry = try Registry(users: 3)
        _ = try registry.direct(1, 2)
        _ = try registry.group(by: 1, [2, 3], key: "k")
        _ = try registry.apply(
            .createGroup(
                CreateGroup(
                    actor: UserID(2), title: "New", members: [UserID(3)], history: .joined)))
        _ = try registry.deliver(2, version: 1, seq: 1)
        _ = try registry.set(2, .admin, by: 1, in: 2)
        _ = try registry.remove(3, by: 1, in: 2)
        _ = try registry.set(3, by: 1, in: 2)
        #expect(HexDigits.encode(registry.machine.snapshot.encode()) == Self.snapshot)
        let stored = try #require(HexDigits.decode(Self.snapshot))
        let restored = try MembershipMachine(
            group: registry.machine.group, restoring: stored)
        #expect(restored.digest == registry.machine.digest)
    }

    static let snapshot = """
        010a000000000000000068e5cf8b010000000000000000000003000000050000007573657231000000000000000\
        0070000002479246861736800000000020000000000000001000000010000006b0068e5cf8b0100000200000000\
        0000000100000000000000010500000075736572320000000000000000070000002479246861736800000000030\
        0000000000000000000000500000075736572330000000000000000070000002479246861736800000000040000\
        0000000000000000000300000001010000000002000000010000000000000000010000000000000001000000000\
        0000002000000000000000001000000000000000100000000000000000000000100000001000000000000000001\
        010000000002000000010000000000000000020000000000000000000105000000526f6f6b73030000000100000\
        0000000000201000000000000000100000000000000020000000000000001010000000000000002000000000000\
        0003000000000000000004000000000000000400000000000000010000000100000000000000030000000100000\
        0000000000302000000000000000101000000000000000203000000000000000100000000000000010100000003\
        00000000000000000000030000004e6577020000000200000000000000020100000000000000010000000000000\
        0030000000000000000010000000000000001000000000000000000000001000000020000000000000000000003\
        0000004e657702000000020000000000000002030000000000000000
        """
}
