import Base
import ChatTypes
import MessageWire
import Testing

@Suite("Bytes that format 8 adds for replies that are streamed late")
struct FormatLateReplyTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let state = ThreadState(
            read: SequenceNumber(5), unread: 11, mentions: 12, isFollowing: true)
        let member = ThreadUpdate.Member(
            user: FormatValues.anna, read: FormatValues.seq, left: UnreadCounts(), state: state)
        let update = ThreadUpdate(
            chat: FormatValues.chat, thread: SequenceNumber(3), isAfterReading: false,
            members: [member])
        var recording = FormatRecording()
        recording.tags = 234...234
        try recording.add(cases: "event", [DeliveryEvent.threadChangedEarlier(update)])
        try recording.compare(with: "late-reply-cases.txt", of: .eighth)
    }
}
