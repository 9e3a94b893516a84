import Base
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes that format 8 adds for the positions in cursors")
struct FormatTimelineTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let (anna, index) = (FormatValues.anna, FormatValues.index)
        let seen: TimelinePosition = TimelinePosition(LogIndex(10), of: TimelineID(11))
        let shown: ShownChats = ShownChats(CountedChats(user: anna, except: []))
        var recording = FormatRecording()
        recording.tags = 233...233
        try recording.add(
            cases: "accountQuery", [MembershipQuery.chatList(user: anna, since: index, seen: seen)])
        try recording.add(
            cases: "messageQuery",
            [MessageQuery.shownList(shown, since: index, before: nil, limit: 12, seen: seen)])
        try recording.compare(with: "timeline-cases.txt", of: .eighth)
    }
}
