import Base
import MessageWire
import Testing

@Suite("Bytes that format 8 adds for late replies, and for searches past cleared messages")
struct FormatLateReplyTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let (chat, anna, seq) = (FormatValues.chat, FormatValues.anna, FormatValues.seq)
        var search = Search(user: anna, words: "hi", chat: nil, before: nil, limit: 30)
        search.cleared = [ClearedChat(chat: chat, through: seq)]
        let event = DeliveryEvent.lateReply([Mark(chat: chat, user: anna, read: seq)])
        var recording = FormatRecording()
        recording.tags = 234...234
        try recording.add(cases: "event", [event])
        try recording.add(cases: "query", [MessageQuery.search(search)])
        try recording.compare(with: "late-reply-cases.txt", of: .eighth)
    }
}
