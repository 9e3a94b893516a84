import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Bytes of every case and row of membership and messages in format 2")
struct FormatCaseTests {
    private static let group = ReplicaGroupID(1)

    private static func position(_ index: Int) -> AppliedPosition {
        AppliedPosition(
            index: LogIndex(UInt64(index)),
            time: WallTime(milliseconds: FormatValues.time.milliseconds + Int64(index)))
    }

    @Test("cases of the membership group are read and written the same")
    func membershipCases() throws {
        var recording = FormatRecording()
        let groupCommands = FormatValues.groupChanges.map {
            GroupCommand($0, in: FormatValues.chat, by: FormatValues.anna)
        }
        try recording.add(cases: "command", FormatValues.membershipCommands)
        try recording.add(cases: "accountChange", FormatValues.accountChanges)
        try recording.add(cases: "groupCommand", tagOffset: 16, groupCommands)
        try recording.add(cases: "appCommand", FormatValues.appCommands)
        try recording.add(cases: "reply", FormatValues.membershipReplies)
        try recording.add(cases: "refusal", FormatValues.membershipRefusals)
        try recording.add(cases: "appReply", FormatValues.appReplies)
        try recording.add(cases: "event", FormatValues.membershipEvents)
        try recording.add(cases: "userUpdate", except: [5], FormatValues.userUpdates)
        try recording.add(cases: "query", FormatValues.membershipQueries)
        try recording.add(cases: "appQuery", FormatValues.appQueries)
        try recording.add(cases: "answer", FormatValues.membershipAnswers)
        try recording.add(cases: "appAnswer", FormatValues.appAnswers)
        try recording.compare(with: "membership-cases.txt", of: .second)
    }

    @Test("cases of message groups are read and written the same")
    func messageCases() throws {
        var recording = FormatRecording()
        let amendments = FormatValues.amendments.map { Amendment($0, of: FormatValues.seq) }
        try recording.add(cases: "command", FormatValues.messageCommands)
        try recording.add(cases: "action", FormatValues.actions)
        try recording.add(cases: "amendment", tagOffset: 1, amendments)
        try recording.add(cases: "attachmentCommand", FormatValues.attachmentCommands)
        try recording.add(cases: "attachmentPlace", FormatValues.attachmentPlaces)
        try recording.add(cases: "reply", FormatValues.messageReplies)
        try recording.add(cases: "importResult", FormatValues.importResults)
        try recording.add(cases: "refusal", FormatValues.messageRefusals)
        try recording.add(cases: "event", except: [2, 3], FormatValues.deliveryEvents)
        try recording.add(cases: "entryDetail", FormatValues.entryDetails)
        try recording.add(cases: "query", FormatValues.messageQueries)
        try recording.add(cases: "pageAnchor", FormatValues.pageAnchors)
        try recording.add(cases: "attachmentQuery", FormatValues.attachmentQueries)
        try recording.add(cases: "answer", FormatValues.messageAnswers)
        try recording.add(cases: "chatUpdate", FormatValues.chatUpdates)
        try recording.add(cases: "attachmentAnswer", FormatValues.attachmentAnswers)
        try recording.compare(with: "messages-cases.txt", of: .second)
    }

    @Test("rows of the membership group are read and written the same")
    func membershipRows() throws {
        var recording = FormatRecording()
        var machine = MembershipMachine(group: Self.group)
        var effects: [MembershipEffect] = []
        for (index, command) in zip(1..., FormatValues.membershipHistory) {
            let reply = machine.apply(command.encoded(), at: Self.position(index), into: &effects)
            if case .refused(let refusal) = try MembershipReply(decoding: reply) {
                Issue.record("\(command): \(refusal)")
            }
        }
        try recording.add(snapshot: "whole", of: machine, in: Self.group)
        // Restores of format 2 have left such states.
        let resumed = try FormatCorpus(.second, file: "membership-rows.txt").values[
            "snapshot.resumed"]
        machine = try MembershipMachine(group: Self.group, restoring: try #require(resumed))
        try recording.add(snapshot: "resumed", of: machine, in: Self.group)
        try recording.compare(with: "membership-rows.txt", of: .second)
    }

    @Test("rows, runs and findings of message groups are read and written the same")
    func messageRows() throws {
        var replica = RecordedReplica(rules: MachineRules())
        for command in FormatValues.messageHistory { try replica.apply(command) }
        try replica.recordSnapshot("whole")
        try replica.flush()
        for command in FormatValues.messageHistoryAfterFlush { try replica.apply(command) }
        try replica.recordSnapshot("open")
        try replica.flush()
        try replica.recording.compare(with: "messages-rows.txt", of: .second)
    }
}
