import Base
import MembershipWire
import Testing

@Suite("Bytes of the directory's queries in format 4")
struct FormatDirectoryTests {
    @Test("are read and written the same")
    func queries() throws {
        let (anna, ben) = (FormatValues.anna, FormatValues.ben)
        let viewer = Viewer(anna, needsSharedChat: true)
        var recording = FormatRecording()
        // The lower tags are those of format 3, and `FormatKeyTests` has the higher ones.
        recording.tags = 7...159
        try recording.add(
            cases: "privacyQuery",
            [
                PrivacyQuery.contacts(of: anna), .friendRequest(from: anna, to: ben),
                .directoryMatches("be", among: [ben], for: viewer),
                .directoryByWords("be", position: 62, for: viewer),
            ])
        try recording.compare(with: "directory.txt", of: .fourth)
    }
}
