import Base
import ChatTypes
import Membership
import MembershipWire
import MessageWire
import Messages
import Testing

/// The snapshot of a message group that has freed its only chat.
struct FreedChatSnapshot: ByteCodable, Equatable {
    let snapshot: Bytes

    init() {
        var (machine, effects) = (MessageMachine(group: ReplicaGroupID(1)), [AppliedChange]())
        let (chat, anna) = (FormatValues.chat, FormatValues.anna)
        let owner = ChatMember(user: anna, role: .owner)
        let actions: [MembershipChange.Action] = [
            .create(kind: .group, history: .all, title: "", members: [owner]),
            .delete(members: [anna]),
        ]
        var commands: [Bytes] = []
        for (version, action) in zip(UInt64(1)..., actions) {
            let change = MembershipChange(chat: chat, version: version, actor: anna, action: action)
            commands.append(MessageCommand.change(change).encoded())
        }
        commands += [MessageCommand.purge.encoded(), machine.flushCommand(stamp: 9)]
        for (index, command) in zip(UInt64(1)..., commands) {
            let position = AppliedPosition(
                index: LogIndex(index), time: FormatValues.time,
                rules: MachineRules(version: MachineRules.newestVersion(in: .eighth)))
            _ = machine.apply(command, at: position, into: &effects)
        }
        snapshot = machine.snapshot.encode()
    }

    func encode(into writer: inout ByteWriter) { writer.writeCounted(snapshot) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let bytes: Bytes = try reader.readCounted()
        snapshot = try MessageMachine(group: ReplicaGroupID(1), restoring: bytes).snapshot.encode()
    }
}

@Suite("Bytes of freed chats in format 8")
struct FormatFreeingTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let (anna, chat) = (FormatValues.anna, ChatID(1))
        let freeing = PartitionCommand.freeChats([FreedChat(chat, formerMembers: [anna])])
        var recording = FormatRecording()
        recording.tags = 231...231
        try recording.add(cases: "command", [freeing])
        try recording.add(cases: "expiryCommand", [ExpiryCommand.confirmFreed([chat])])

        var (machine, effects) = (MembershipMachine(group: ReplicaGroupID(1)), [MembershipEffect]())
        let commands: [MembershipCommand] = [
            .register(name: "anna", displayName: "", email: "", hash: "hash"),
            .createGroup(CreateGroup(actor: anna, title: "Rooks", members: [])),
            .group(GroupCommand(.delete, in: chat, by: anna)),
            .delivered(chat: chat, version: 1, seq: SequenceNumber(1)),
            .delivered(chat: chat, version: 2, seq: SequenceNumber(2)),
            .partition(freeing),
        ]
        for (index, command) in zip(UInt64(1)..., commands) {
            let position = AppliedPosition(
                index: LogIndex(index), time: FormatValues.time,
                rules: MachineRules(version: MachineRules.newestVersion(in: .eighth)))
            _ = machine.apply(command.encoded(), at: position, into: &effects)
        }
        #expect(machine.compare(ChatDigest(missing: chat)) == .undeleted)
        try recording.add(snapshot: "accounts", of: machine, in: machine.group)
        try recording.compare(with: "freeing-cases.txt", of: .eighth)
    }
}
