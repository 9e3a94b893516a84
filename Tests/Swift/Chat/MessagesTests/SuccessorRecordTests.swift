import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("The records of deletions and edits in a split")
struct SuccessorRecordTests {
    static let formats = [ClusterFormat.fifth, .sixth]
    /// The half with the chat, and the other one.
    private static let (own, other): (PartitionRange, PartitionRange) =
        PartitionID.of(chat: TestGroup.chat).rawValue < 512
        ? (0..<512, 512..<1_024) : (512..<1_024, 0..<512)

    @Test(arguments: formats)
    func `a successor purges what its parent has recorded`(format: ClusterFormat) throws {
        var group = try Self.parent(in: format)
        group.machine = group.machine.successor(
            GroupShare(group.machine.group, partitions: Self.own))
        group.machine.follow(group.rules)
        try group.purge()
        #expect(group.stored("deleted", "replaced", "erased", "kept") == ["kept"])
    }

    @Test(arguments: formats)
    func `the other successor gets them only while earlier releases may run`(
        format: ClusterFormat
    ) throws {
        let parent = try Self.parent(in: format).machine
        let successor = parent.successor(GroupShare(parent.group, partitions: Self.other))
        let deleted = try successor.deletedMessages(from: 0, limit: 10).found
        #expect(deleted.count == (format == .fifth ? 2 : 0))
        #expect(successor.erasedUsers == [UserID(3)])
    }

    @Test(arguments: formats)
    func `the weight of a half has the records that it would get, and no texts`(
        format: ClusterFormat
    ) throws {
        var group = try Self.parent(in: format)
        let before = [Self.own, Self.other].map(group.machine.weight(of:))
        let seq = try group.post(Bytes(String(repeating: "long ", count: 400)), by: 1).seq
        _ = try group.amend(seq, .edit, by: 1, text: "short")
        let after = [Self.own, Self.other].map(group.machine.weight(of:))
        #expect((1..<200).contains(after[0].stateBytes - before[0].stateBytes))
        #expect((after[1].stateBytes > before[1].stateBytes) == (format == .fifth))
        #expect(after.map(\.entriesCount) == [before[0].entriesCount + 2, 0])
    }

    /// A group with flushed and unflushed records of deletions and edits, which no purge covers.
    private static func parent(in format: ClusterFormat) throws -> TestGroup {
        var group = try TestGroup.current()
        group.rules.version = MachineRules.newestVersion(in: format)
        group.machine.follow(group.rules)
        for isFlushed in [true, false] {
            let deleted = try group.post("deleted", by: 1).seq
            let replaced = try group.post("replaced", by: 1).seq
            _ = try group.post("erased", by: 3)
            _ = try group.amend(deleted, .delete, by: 1)
            _ = try group.amend(replaced, .edit, by: 1, text: "kept")
            try group.restart(isFlushed: isFlushed)
        }
        _ = try group.apply(.erase(UserID(3)))
        return group
    }
}
