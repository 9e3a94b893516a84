import Base
import MembershipWire
import Testing

@Suite("Bytes that format 8 adds for the confirmation of a server key")
struct FormatConfirmationTests {
    @Test("they are read and written the same")
    func bytes() throws {
        var recording = FormatRecording()
        recording.tags = 220...220
        let command = AppCommand.confirmKey(name: "bot", FormatValues.device)
        try recording.add(cases: "appCommand", [command])
        try recording.compare(with: "confirmation.txt", of: .eighth)
    }
}
