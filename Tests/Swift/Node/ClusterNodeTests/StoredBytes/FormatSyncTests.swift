import Base
import MembershipWire
import Testing

@Suite("Bytes that format 6 adds for chat lists")
struct FormatSyncTests {
    @Test("they are read and written the same")
    func bytes() throws {
        var recording = FormatRecording()
        recording.tags = 5...255
        try recording.add(cases: "userUpdate", [UserUpdate.uncleared(FormatValues.chat)])
        try recording.compare(with: "sync-cases.txt", of: .sixth)
    }
}
