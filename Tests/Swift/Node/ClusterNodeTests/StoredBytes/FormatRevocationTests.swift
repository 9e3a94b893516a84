import Base
import MembershipWire
import Testing

@Suite("Bytes of the wait for revocations")
struct FormatRevocationTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let scopes = [RevocationScope.partition(PartitionID(11)), .allPartitions]
        var recording = FormatRecording()
        try recording.add(cases: "scope", scopes)
        recording.tags = 250...250
        try recording.add(cases: "query", [MembershipQuery.awaitRevocations(scopes[0])])
        try recording.add(cases: "answer", [MembershipAnswer.revokedAt(FormatValues.index)])
        try recording.compare(with: "revocation-cases.txt", of: .sixth)
    }
}
