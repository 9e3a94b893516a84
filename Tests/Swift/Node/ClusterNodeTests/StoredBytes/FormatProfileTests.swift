import Base
import MembershipWire
import Testing

@Suite("Bytes that format 8 adds for the profiles that a channel shows")
struct FormatProfileTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let (anna, ben, chat) = (FormatValues.anna, FormatValues.ben, FormatValues.chat)
        var recording = FormatRecording()
        recording.tags = 7...255
        try recording.add(cases: "answer", [PartitionAnswer.openChats([chat], admins: [ben])])
        recording.tags = 9...255
        try recording.add(cases: "query", [PartitionQuery.openChats(among: [chat], to: anna)])
        try recording.compare(with: "profile-cases.txt", of: .eighth)
    }
}
