import Base
import Testing

@Suite("The id of a cluster")
struct ClusterIDTests {
    private static let oneID = ClusterID(origin: 0, nonce: 7)

    @Test(
        "fits another one if each half is equal, or unknown to one",
        arguments: [
            (.unknown, oneID, true), (.legacy, oneID, true), (oneID, oneID, true),
            (ClusterID(origin: 0, nonce: 8), oneID, false), (ClusterID(origin: 5), oneID, false),
            (ClusterID(origin: 5, nonce: 7), oneID, false),
            (ClusterID(origin: 5), .legacy, false),
        ] as [(ClusterID, ClusterID, Bool)])
    func fits(one: ClusterID, other: ClusterID, fits: Bool) {
        #expect(one.fits(other) == fits && other.fits(one) == fits)
        #expect((one.completed(by: other) == other) == fits)
    }

    @Test(
        "is read as it was written",
        arguments: [
            (.unknown, "none", false), (.legacy, "0000000000000000", false),
            (ClusterID(origin: 255), "00000000000000ff", true),
            (oneID, "0000000000000000-0000000000000007", true),
        ] as [(ClusterID, String, Bool)])
    func forms(id: ClusterID, text: String, mustBeStored: Bool) throws {
        #expect("\(id)" == text && ClusterID(text) == id)
        #expect(try ClusterID(decoding: id.encoded()) == id)
        #expect(id.mustBeStored == mustBeStored)
    }

    @Test(
        "is no other text",
        arguments: ["", "-", "7", "000000000000000g", "\(oneID)-", "\(oneID)-0000000000000001"])
    func wrongText(_ text: String) { #expect(ClusterID(text) == nil) }

    @Test("has no third half and no cut one", arguments: [(3, 24), (3, 16), (2, 15), (0, 1)])
    func wrongBytes(halves: Int, bytesCount: Int) {
        let bytes = Bytes([UInt8(halves)] + [UInt8](repeating: 1, count: bytesCount))
        #expect(throws: DecodeFailure.self) { try ClusterID(decoding: bytes) }
    }
}
