import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("A second report about a message")
struct ReportTests {
    private static let first = #"{"text":"fool"}"#

    /// The replies to reports with these copies.
    private func replies(to copies: [String], in format: ClusterFormat) throws -> [MembershipReply]
    {
        var registry = try Registry(users: 2)
        let rules = MachineRules(version: MachineRules.newestVersion(in: format))
        return try copies.map { copy in
            var report = Report(from: UserID(2), user: UserID(1), reason: "abuse", text: "")
            report.message = ReportedMessage(
                chat: ChatID(1), seq: SequenceNumber(2), entry: Bytes(copy))
            registry.index += 1
            let position = AppliedPosition(
                index: LogIndex(registry.index), time: WallTime(milliseconds: registry.now),
                rules: rules)
            var effects: [MembershipEffect] = []
            let command = MembershipCommand.app(.report(report)).encoded()
            return try MembershipReply(
                decoding: registry.machine.apply(command, at: position, into: &effects))
        }
    }

    @Test(
        "is new if the message was edited",
        arguments: [#"{"text":"threat","edited":3}"#, #"{"text":"fool","edited":3,"more":true}"#])
    func edited(copy: String) throws {
        #expect(
            try replies(to: [Self.first, copy, copy], in: .third) == [
                .app(.reported(ReportID(1), isNew: true)),
                .app(.reported(ReportID(2), isNew: true)),
                .app(.reported(ReportID(2), isNew: false)),
            ])
    }

    @Test(
        "is a repeat after a reaction or the deletion",
        arguments: [first, #"{"text":"fool","reactions":[]}"#, #"{"deleted":true}"#])
    func unchanged(copy: String) throws {
        let last = try replies(to: [Self.first, copy], in: .third).last
        #expect(last == .app(.reported(ReportID(1), isNew: false)))
    }

    @Test("is always a repeat in a log of format 2")
    func earlierFormat() throws {
        let last = try replies(to: [Self.first, #"{"text":"threat","edited":3}"#], in: .second).last
        #expect(last == .app(.reported(ReportID(1), isNew: false)))
    }
}
