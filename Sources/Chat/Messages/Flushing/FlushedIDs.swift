internal import Base
internal import MessageWire

/// An index in memory of the client ids in one chat's history files, for about the last two days.
///
/// An id that is derived from an `Idempotency-Key` claims a time up to two days back, so its time
/// does not show that it is new. Without this index, each such post would read those two days. With
/// it, only the first does, and later ones read what was flushed since. The index is made from the
/// files and is not replicated state, so a new leader makes its own.
///
/// It is not stored, so no merge, purge, split or backup has to carry it.
struct FlushedIDs: Sendable {
    /// The ids of consecutive entries.
    struct Segment: Sendable {
        /// The entry before the segment's first.
        var after: SequenceNumber
        let last: SequenceNumber
        /// The time of the entry at `last`.
        let time: WallTime
        /// Four bytes for each id, ascending. They stay bytes, so that the event loop need not
        /// decode what a worker has made.
        var hashes = Bytes()
        /// False for the oldest entries of a chat with too many ids. They have no hashes, so every
        /// search reads them.
        var isIndexed = true

        var entriesCount: UInt64 { last.rawValue - after.rawValue }

        fileprivate func contains(_ hash: UInt32) -> Bool {
            guard isIndexed else { return true }
            let count = hashes.count / 4
            return hashes.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> Bool in
                let place = (0..<count).lowerBound {
                    bytes.loadUnaligned(fromByteOffset: 4 * $0, as: UInt32.self) < hash
                }
                return place < count
                    && bytes.loadUnaligned(fromByteOffset: 4 * place, as: UInt32.self) == hash
            }
        }
    }

    /// A segment ends with the chunk that reaches this many entries. A retry reads one segment.
    static let segmentEntriesMaximum: UInt64 = 8_192
    /// The size of one chat's hashes: three million ids, or 18 a second for two days.
    static let hashBytesMaximum = 12 << 20
    /// A shorter last segment is made anew with the entries after it, so that many small flushes do
    /// not leave as many segments.
    private static let segmentEntriesMinimum: UInt64 = 1_024

    /// The index has all entries from this time on, up to `head`.
    private(set) var since: WallTime
    /// Ascending.
    private(set) var segments: [Segment] = []

    init(since: WallTime) { self.since = since }

    var head: SequenceNumber { segments.last?.last ?? .zero }

    var bytesEstimate: Int { segments.reduce(128) { $0 + 96 + $1.hashes.count } }

    /// The hash needs no secret seed, since a collision only causes the read of one segment.
    static func hash(of id: ClientMessageID) -> UInt32 {
        let hash: UInt64 = withUnsafeBytes(of: (id.high, id.low)) { XXH64.hash($0) }
        return UInt32(truncatingIfNeeded: hash)
    }

    func segments(thatMayHave id: ClientMessageID) -> [Segment] {
        let hash = Self.hash(of: id)
        return segments.filter { $0.contains(hash) }
    }

    /// Adds newer segments, and drops the oldest hashes if there are too many.
    mutating func append(_ added: [Segment]) {
        segments += added
        var bytesCount = 0
        for index in segments.indices.reversed() {
            bytesCount += segments[index].hashes.count
            guard bytesCount > Self.hashBytesMaximum else { continue }
            var rest = segments[index]
            (rest.after, rest.hashes, rest.isIndexed) = (segments[0].after, Bytes(), false)
            return segments.replaceSubrange(0...index, with: [rest])
        }
    }

    /// The part to keep when newer entries are added, and those before `time` are no longer needed.
    func trimmed(before time: WallTime) -> FlushedIDs {
        var kept = FlushedIDs(since: max(since, time))
        kept.segments = segments.filter { $0.time >= time }
        if let last = kept.segments.last, last.entriesCount < Self.segmentEntriesMinimum {
            kept.segments.removeLast()
        }
        return kept
    }
}

extension FlushedIDs.Segment: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(after, last, time, hashes, isIndexed)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (after, last, time, hashes, isIndexed) = try reader.readFields()
        // A slice would keep the command that came with it in memory.
        hashes = hashes.detached()
    }
}

/// The indexes of the chats that have had an `Idempotency-Key` while this replica led.
struct FlushedIDCache: Sendable {
    /// About four million ids. Beyond this size the oldest indexes go, except the one just made.
    private static let bytesMaximum = 16 << 20

    private var chats = HashTable<ChatID, FlushedIDs>()
    /// The keys of `chats`, the oldest first.
    private var queue: ArraySlice<ChatID> = []
    private var bytesCount = 0

    subscript(chat: ChatID) -> FlushedIDs? { chats[chat] }

    mutating func keep(_ ids: FlushedIDs, of chat: ChatID) {
        if let old = chats[chat] { bytesCount -= old.bytesEstimate } else { queue.append(chat) }
        chats[chat] = ids
        bytesCount += ids.bytesEstimate
        while bytesCount > Self.bytesMaximum, queue.count > 1, let oldest = queue.popFirst() {
            if oldest == chat {
                queue.append(oldest)
            } else {
                bytesCount -= chats.removeValue(forKey: oldest)?.bytesEstimate ?? 0
            }
        }
    }
}
