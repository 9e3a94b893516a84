import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Bytes of an account's unfinished deletion in format 8")
struct FormatDeletionPageTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let anna = FormatValues.anna
        let creation = CreateGroup(actor: anna, title: "", members: [])
        var commands: [MembershipCommand] = [
            .register(name: "anna", displayName: "", email: "", hash: "hash")
        ]
        for _ in 0...MembershipBounds.groupsLeftMaximum { commands.append(.createGroup(creation)) }
        commands.append(.account(AccountCommand(anna, .delete)))
        var (machine, effects) = (MembershipMachine(group: ReplicaGroupID(1)), [MembershipEffect]())
        for (index, command) in zip(UInt64(1)..., commands) {
            let position = AppliedPosition(
                index: LogIndex(index), time: FormatValues.time,
                rules: MachineRules(version: MachineRules.newestVersion(in: .eighth)))
            _ = machine.apply(command.encoded(), at: position, into: &effects)
        }
        #expect(machine.unfinishedDeletions.keys == [anna])
        var recording = FormatRecording()
        try recording.add(snapshot: "accounts", of: machine, in: machine.group)
        try recording.compare(with: "deletion-page-cases.txt", of: .eighth)
    }
}
