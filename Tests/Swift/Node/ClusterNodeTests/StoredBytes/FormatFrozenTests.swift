import Base
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes that format 8 adds for frozen chats")
struct FormatFrozenTests {
    @Test("they are read and written the same")
    func bytes() throws {
        var recording = FormatRecording()
        recording.tags = 252...252
        try recording.add(cases: "membershipRefusal", [MembershipRefusal.frozen])
        try recording.add(cases: "messageRefusal", [MessageRefusal.frozen])
        try recording.compare(with: "frozen-cases.txt", of: .eighth)
    }
}
