import Base
import Membership
import MembershipWire
import Testing

@Suite("Bytes that format 6 adds for the limits that deleted accounts would use up")
struct FormatLimitTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let (anna, ben, chat) = (FormatValues.anna, FormatValues.ben, FormatValues.chat)
        let lists: [LimitedList] = [
            .chats(of: anna), .blocks(by: anna), .bans(in: chat), .silences(in: chat),
        ]
        let command = PartitionCommand.makeRoom(in: lists[0], deleted: [ben])
        var recording = FormatRecording()
        try recording.add(cases: "list", lists)
        recording.tags = 6...255
        try recording.add(cases: "command", except: [231], [command])
        recording.tags = 6...6
        try recording.add(cases: "answer", [PartitionAnswer.fullList(lists[1], users: [ben])])
        recording.tags = 7...8
        try recording.add(
            cases: "query", [PartitionQuery.fullList(among: lists), .deleted(among: [ben])])
        let machine = Self.machine(after: [
            .register(name: "anna", displayName: "", email: "", hash: "x"),
            .register(name: "ben", displayName: "", email: "", hash: "x"),
            .createDirect(actor: anna, other: ben), .account(AccountCommand(ben, .delete)),
        ])
        try recording.add(snapshot: "exemptChat", of: machine, in: machine.group)
        try recording.compare(with: "limit-cases.txt", of: .sixth)
    }

    private static func machine(after commands: [MembershipCommand]) -> MembershipMachine {
        var (machine, effects) = (MembershipMachine(group: ReplicaGroupID(1)), [MembershipEffect]())
        let rules = MachineRules(
            version: MachineRules.newestVersion(in: .sixth), revision: 1, shardsCount: 1)
        for (index, command) in zip(UInt64(1)..., commands) {
            let position = AppliedPosition(
                index: LogIndex(index), time: FormatValues.time, rules: rules)
            _ = machine.apply(command.encoded(), at: position, into: &effects)
        }
        return machine
    }
}
