import Base
import MessageWire
import Testing

@Suite("Bytes that format 8 adds for the encoded rows of a chat list")
struct FormatRowTests {
    @Test("they are read and written the same")
    func bytes() throws {
        var head: ChatHead = FormatValues.head
        head.details = FormatValues.details
        head.details?.hasAnswered = true
        let row = EncodedRow(head)
        let decoded: ChatHead = try row.decoded()
        #expect(decoded == head)
        let answer = MessageAnswer.rows(
            TimelineID(11), index: FormatValues.index, [row], isDone: true,
            totals: UnreadTotals(messages: 12, chats: 13))
        var recording = FormatRecording()
        recording.tags = 236...236
        try recording.add(cases: "messageAnswer", [answer])
        try recording.compare(with: "row-cases.txt", of: .eighth)
    }
}
