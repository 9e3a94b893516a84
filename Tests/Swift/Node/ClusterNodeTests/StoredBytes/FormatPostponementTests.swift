import Base
import MessageWire
import Testing

@Suite("Bytes that format 5 adds for postponed notifications")
struct FormatPostponementTests {
    @Test("moves and queries are read and written the same")
    func cases() throws {
        let rest = Postponement(
            chat: FormatValues.chat, through: FormatValues.seq, users: [FormatValues.ben])
        let move = MessageCommand.moveHook(reader: "hook", past: [], postponed: [rest])
        var recording = FormatRecording()
        recording.tags = 237...237
        try recording.add(cases: "command", [move])
        try recording.add(cases: "query", [MessageQuery.unread([], reader: "hook")])
        try recording.compare(with: "postponement-cases.txt", of: .fifth)
    }
}
