import Base
import MessageWire
import Testing

@Suite("Bytes that format 6 adds for posts with an Idempotency-Key")
struct FormatDerivedIDTests {
    private let command = MessageCommand.post(
        FormatValues.with(
            Post(
                chat: FormatValues.chat, sender: FormatValues.anna,
                clientID: FormatValues.clientID(1), body: MessageBody(text: "a"))
        ) { $0.hasDerivedID = true })

    @Test("they are read and written the same")
    func bytes() throws {
        var recording = FormatRecording()
        recording.tags = 251...251
        try recording.add(cases: "command", [command])
        try recording.compare(with: "derived-id-cases.txt", of: .sixth)
    }

    @Test("their tag stands once, and only before a post")
    func misplacedTag() {
        for rest in [command, .purge] {
            let bytes = Bytes([251] + rest.encoded().array)
            #expect(throws: DecodeFailure.self) { try MessageCommand(decoding: bytes) }
        }
    }
}
