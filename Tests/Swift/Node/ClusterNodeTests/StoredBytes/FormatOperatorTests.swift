import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("Bytes of closed reports and of the search for accounts")
struct FormatOperatorTests {
    @Test("they are read and written the same, and only format 4 closes a report")
    func bytes() throws {
        let (anna, ben) = (FormatValues.anna, FormatValues.ben)
        var report = Report(from: anna, user: ben, reason: "spam", text: "again")
        report.message = ReportedMessage(
            chat: FormatValues.chat, seq: FormatValues.seq, entry: "{}")
        report.closed = FormatValues.time
        let closing = AppCommand.closeReport(ReportID(9))
        let answers: [AppAnswer] = [
            .reports([report]), .matchingAccounts([ListedAccount(user: ben)], next: anna),
        ]

        var recording = FormatRecording()
        recording.tags = 210...219
        try recording.add(cases: "appCommand", [closing])
        try recording.add(
            cases: "appQuery", [AppQuery.matchingAccounts("an", before: ben, limit: 3)])
        try recording.add(cases: "appAnswer", answers)
        try recording.compare(with: "operator.txt", of: .fourth)
    }
}
