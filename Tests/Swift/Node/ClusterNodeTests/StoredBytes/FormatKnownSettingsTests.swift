import Base
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes that format 8 adds for chat settings that a node has kept")
struct FormatKnownSettingsTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let (anna, index) = (FormatValues.anna, FormatValues.index)
        let seen = TimelinePosition(LogIndex(10), of: TimelineID(11))
        let known = KnownSettings(
            at: TimelinePosition(LogIndex(13), of: TimelineID(14)), requestsCount: 2)
        let account = MembershipQuery.chatList(user: anna, since: index, seen: seen, known: known)
        let list = MessageQuery.keptList(
            user: anna, digest: 15, since: index, before: nil, limit: 12, seen: seen)
        var recording = FormatRecording()
        recording.tags = 232...232
        try recording.add(cases: "accountQuery", [account])
        try recording.add(cases: "messageQuery", [list])
        try recording.compare(with: "known-settings-cases.txt", of: .eighth)
    }
}
