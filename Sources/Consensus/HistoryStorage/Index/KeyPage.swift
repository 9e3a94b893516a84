import Base

/// A page of keys from a search index (see `IndexLayout`), with restart points.
///
/// A key is a number that stands for a word. Each key is stored as its distance from the one
/// before, followed by its postings: numbers that refer to the places with that word. So the page
/// can only be decoded in order. A restart point lets a search begin near its word instead of at
/// the start of the page.
struct KeyPage: Sendable {
    private struct RestartPoint: Sendable {
        /// The key from which the distance at `offset` counts.
        let previous: IndexKey
        let offset: Int
    }

    /// The distance between two restart points.
    private static let restartBytes = 128

    private let bytes: Bytes
    /// Ascending, and never empty.
    private var points: [RestartPoint] = []

    init(from source: inout ByteReader, firstKey: IndexKey) throws(DecodeFailure) {
        bytes = try source.readRaw(source.left)
        var (reader, key) = (ByteReader(bytes), firstKey)
        points.reserveCapacity(IndexLayout.pageBytes / Self.restartBytes + 1)
        repeat {
            let start = reader.offset
            points.append(RestartPoint(previous: key, offset: start))
            while !reader.isAtEnd, reader.offset < start + Self.restartBytes {
                key &+= try reader.readVarint()
                let count = try reader.readVarintCount()
                try reader.skip(count)
            }
        } while !reader.isAtEnd
    }

    var memoryBytes: Int { bytes.count + points.count * MemoryLayout<RestartPoint>.stride }

    /// - Parameter postingsEnd: all valid postings of this page are below it.
    func visitPostings(
        of keys: ClosedRange<IndexKey>, below postingsEnd: Int, _ visit: (Int) -> Void
    ) throws(DecodeFailure) {
        let passed = points.indices.lowerBound { points[$0].previous < keys.lowerBound }
        let start = points[max(passed - 1, 0)]
        var (reader, key) = (ByteReader(bytes), start.previous)
        try reader.skip(start.offset)
        while !reader.isAtEnd, key <= keys.upperBound {
            key &+= try reader.readVarint()
            let count = try reader.readVarintCount()
            let end = reader.offset + count
            if !keys.contains(key) { try reader.skip(count) }
            var posting: UInt64 = 0
            while reader.offset < end {
                posting &+= try reader.readVarint()
                try reader.expect(posting < postingsEnd, "posting \(posting)")
                visit(Int(posting))
            }
        }
    }
}
