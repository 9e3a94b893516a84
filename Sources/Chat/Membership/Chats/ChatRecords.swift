internal import Base

/// The records of a membership group's chats, by place. A freed chat keeps its place, so that no
/// other chat gets its id and no index moves, but it takes only two bits.
///
/// As with a `ChunkedArray`, the first change after a copy copies one chunk and the list of chunks.
struct ChatRecords: Sendable {
    /// The chats at 64 consecutive places.
    private struct Chunk: Sendable {
        /// A bit for each place that has a record.
        var kept: UInt64 = 0
        var records: [ChatRecord] = []
    }

    /// In a snapshot, this byte stands for a freed chat. No `ChatRecord` begins with it.
    static let freedTag: UInt8 = 231

    private var chunks: [Chunk] = []
    /// The number of places, with those of freed chats.
    private(set) var count: Int = 0
    private(set) var keptCount: Int = 0

    /// The places that have a record, ascending.
    var keptPlaces: [Int] { (0..<count).filter { !isFreed(at: $0) } }

    func isFreed(at place: Int) -> Bool { chunks[place / 64].kept & Self.bit(of: place) == 0 }

    /// - Precondition: the chat at this place is not freed.
    subscript(place: Int) -> ChatRecord {
        _read { yield chunks[place / 64].records[offset(of: place)] }
        _modify {
            let index: Int = offset(of: place)
            yield &chunks[place / 64].records[index]
        }
    }

    mutating func append(_ record: ChatRecord) {
        let place: Int = count
        appendFreed()
        chunks[place / 64].kept |= Self.bit(of: place)
        chunks[place / 64].records.append(record)
        keptCount += 1
    }

    mutating func appendFreed() {
        if count % 64 == 0 { chunks.append(Chunk()) }
        count += 1
    }

    mutating func free(at place: Int) {
        let (number, index): (Int, Int) = (place / 64, offset(of: place))
        chunks[number].records.remove(at: index)
        chunks[number].kept &= ~Self.bit(of: place)
        keptCount -= 1
        // An array keeps its capacity, so one that is half empty is copied.
        if chunks[number].records.count <= chunks[number].records.capacity / 2 {
            var smaller: [ChatRecord] = []
            if chunks[number].kept != 0 { smaller.append(contentsOf: chunks[number].records) }
            chunks[number].records = smaller
        }
    }

    /// Passes the record to `body` in place. Reading through the subscript copies it.
    ///
    /// - Precondition: the chat at this place is not freed.
    func read<Value>(at place: Int, _ body: (borrowing ChatRecord) -> Value) -> Value {
        chunks[place / 64].records.read(at: offset(of: place), body)
    }

    /// Passes each record to `body` in place.
    func readEach(_ body: (borrowing ChatRecord) -> Void) {
        for chunk in chunks {
            for index in chunk.records.indices { chunk.records.read(at: index, body) }
        }
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(count))
        for place in 0..<count {
            if isFreed(at: place) {
                writer.write(tag: Self.freedTag)
            } else {
                self[place].encode(into: &writer)
            }
        }
    }

    private static func bit(of place: Int) -> UInt64 { UInt64(1) << UInt64(place % 64) }

    /// The record's index in its chunk.
    private func offset(of place: Int) -> Int {
        invariant(!isFreed(at: place), "the chat at \(place) is freed")
        let earlier: UInt64 = chunks[place / 64].kept & (Self.bit(of: place) - 1)
        return earlier.nonzeroBitCount
    }
}
