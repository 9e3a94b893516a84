import HTTPWire
import Testing

@Suite("Ranges")
struct ByteRangeTests {
    /// The first four are those of RFC 9110 §14.1.2.
    private static let fields: [(String, ByteRange)] = [
        ("bytes=0-499", .part(0..<500)), ("bytes=500-999", .part(500..<1_000)),
        ("bytes=-500", .part(9_500..<10_000)), ("bytes=9500-", .part(9_500..<10_000)),
        ("Bytes=0-99999999999999999999", .part(0..<10_000)), ("bytes=-20000", .part(0..<10_000)),
        ("bytes=10000-", .unsatisfiable), ("bytes=-0", .unsatisfiable),
        ("bytes=99999999999999999999-", .unsatisfiable), ("bytes=5-4", .whole), ("bytes=-", .whole),
        ("bytes=0-0,-1", .whole), ("bytes=+1-2", .whole), ("lines=1-2", .whole), ("", .whole),
    ]

    @Test(arguments: fields)
    func `are read`(field: String, range: ByteRange) {
        #expect(ByteRange(field, ofBytes: 10_000) == range)
    }

    @Test func `of an empty resource have no part`() {
        #expect(ByteRange("bytes=-1", ofBytes: 0) == .whole)
        #expect(ByteRange("bytes=0-", ofBytes: 0) == .unsatisfiable)
    }
}
