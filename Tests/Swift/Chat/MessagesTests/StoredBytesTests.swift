import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

/// Bytes that commit 66b1e09 writes. They are in snapshots, logs and frames, so they must never
/// change.
@Suite("Stored bytes of messages")
struct StoredBytesTests {
    static let members = [
        ChatMember(user: UserID(1), role: .owner), ChatMember(user: UserID(2), role: .admin),
        ChatMember(user: UserID(3), role: .member),
    ]

    static let changes: [(MembershipChange.Action, String)] = [
        (
            .create(kind: .direct, history: .all, title: "", members: members),
            """
            010700000000000000020000000000000001000000000000000000000000000003000000010000000000000\
            002020000000000000001030000000000000000
            """
        ),
        (
            .create(kind: .group, history: .all, title: "Rooks", members: members),
            """
            0107000000000000000200000000000000010000000000000000010005000000526f6f6b730300000001000\
            0000000000002020000000000000001030000000000000000
            """
        ),
        (
            .create(kind: .group, history: .joined, title: "Rooks", members: []),
            """
            0107000000000000000200000000000000010000000000000000010105000000526f6f6b7300000000
            """
        ),
        (
            .join(members),
            """
            010700000000000000020000000000000001000000000000000103000000010000000000000002020000000\
            000000001030000000000000000
            """
        ),
        (
            .leave(UserID(3)),
            "01070000000000000002000000000000000100000000000000020300000000000000"
        ),
        (
            .role(UserID(2), .owner),
            "0107000000000000000200000000000000010000000000000003020000000000000002"
        ),
    ]

    @Test("have raw values for the kind and the history of a chat in commands")
    func commands() throws {
        for (action, hex) in Self.changes {
            let change = MembershipChange(
                chat: ChatID(7), version: 2, actor: UserID(1), action: action)
            try CodecCheck.storedBytes(MessageCommand.change(change), hex)
        }
    }

    @Test("have raw values in answers")
    func answers() throws {
        try CodecCheck.storedBytes(
            MessageAnswer.members(version: 3, Self.members),
            "02030000000000000003000000010000000000000002020000000000000001030000000000000000")
        try CodecCheck.storedBytes(
            MessageAnswer.description(
                ChatDescription(
                    chat: ChatID(7), kind: .group, title: "T", head: SequenceNumber(2), ord: 1,
                    digest: 5, membersVersion: 1, members: Self.members)),
            """
            030700000000000000010100000054020000000000000001000000000000000500000000000000010000000\
            000000003000000010000000000000002020000000000000001030000000000000000
            """)
    }

    @Test("are the same in snapshots")
    func snapshot() throws {
        var group = try TestGroup(users: [1, 2], history: .joined)
        _ = try group.create(ChatID(8), users: [1, 2], kind: .direct)
        _ = try group.change(2, .role(UserID(2), .admin))
        _ = try group.post("hi", by: 2)
        try group.mark(user: 1, read: 3)
        let snapshot = group.machine.snapshot.encode()
        #expect(snapshot.count == 4_603)
        #expect(XXH64.hash(snapshot) == 14_502_567_108_628_852_789)
    }
}
