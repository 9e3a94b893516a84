import Base
import ChatTypes
import Membership
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes of deleted chats in format 4")
struct FormatDeletionTests {
    private let anna = FormatValues.anna
    private let ben = FormatValues.ben
    private let chat = FormatValues.chat
    private let rules = MachineRules(version: MachineRules.newestVersion(in: .fourth))

    private func change(_ version: UInt64, _ action: MembershipChange.Action) -> MessageCommand {
        .change(MembershipChange(chat: chat, version: version, actor: anna, action: action))
    }

    @Test("cases are read and written the same, and no earlier format gets them")
    func cases() throws {
        let deletion = MembershipChange.Action.delete(members: [anna, ben])
        let notice = ExpiryCommand.forgetDeletedChats(generation: 12)
        let command = MembershipCommand.group(GroupCommand(.delete, in: chat, by: anna))
        var recording = FormatRecording()
        recording.tags = 180...189
        try recording.add(cases: "command", [command])
        try recording.add(cases: "action", [deletion, .repair(.deleted)])
        try recording.add(cases: "entryDetail", [EntryDetail.chatDeleted])
        try recording.add(cases: "event", [DeliveryEvent.deleted(chat: chat, members: [ben])])
        try recording.add(cases: "expiryCommand", [notice])
        try recording.compare(with: "deletion-cases.txt", of: .fourth)
    }

    @Test("rows of both kinds of groups are read and written the same")
    func rows() throws {
        var replica = RecordedReplica(rules: rules)
        let members = [ChatMember(user: anna, role: .owner), ChatMember(user: ben, role: .member)]
        try replica.apply(
            change(1, .create(kind: .group, history: .all, title: "Rooks", members: members)))
        try replica.apply(change(2, .delete(members: [anna, ben])))
        try replica.recordSnapshot("deleted")
        try replica.apply(.purge)
        try replica.flush()

        var (machine, effects) = (MembershipMachine(group: ReplicaGroupID(1)), [MembershipEffect]())
        let commands: [MembershipCommand] = [
            .register(name: "anna", displayName: "", email: "", hash: "hash"),
            .createGroup(CreateGroup(actor: anna, title: "Rooks", members: [])),
            .group(GroupCommand(.delete, in: ChatID(1), by: anna)),
        ]
        for (index, command) in zip(1..., commands) {
            let position = AppliedPosition(
                index: LogIndex(UInt64(index)), time: FormatValues.time, rules: rules)
            _ = machine.apply(command.encoded(), at: position, into: &effects)
        }
        try replica.recording.add(snapshot: "accounts", of: machine, in: machine.group)
        try replica.recording.compare(with: "deletion-rows.txt", of: .fourth)
    }
}
