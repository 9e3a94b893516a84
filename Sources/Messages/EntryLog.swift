internal import Base

/// One chat's entries, as the bytes that a snapshot contains.
///
/// An entry takes its bytes and 16 more. It is no object of its own, so a million entries are
/// added, kept and encoded by copying memory. They are stored in chunks: the first change after a
/// copy of the log copies one chunk and the list of chunks, not all entries. `seq`, `ord` and
/// `digest` follow from the entries before and are stored beside the bytes.
struct EntryLog: Sendable {
    private struct Place: Sendable {
        let digest: UInt64
        /// The end of the entry's bytes in its chunk. They start where the entry before ends.
        let end: UInt32
        /// How many entries up to and including this one are no messages. `ord` is `seq` minus
        /// this.
        let others: UInt32
    }

    private struct Chunk: Sendable {
        /// The number of entries in the chunks before.
        let first: Int
        var places: [Place] = []
        var content: ByteWriter
    }

    /// The size of chunks grows with the log between these limits, so that small chats waste little
    /// memory and large ones have few chunks.
    private static let chunkBytesMinimum = 2 << 10
    private static let chunkBytesMaximum = 64 << 10

    private var chunks: [Chunk] = []
    private(set) var count = 0
    /// The size of all entries.
    private(set) var bytesCount = 0
    /// `ord` and `digest` at the last entry; 0 before the first.
    private(set) var ord: UInt64 = 0
    private(set) var digest: UInt64 = 0
    private(set) var latestTime: WallTime?

    init() {}

    var head: SequenceNumber { SequenceNumber(UInt64(count)) }

    /// Adds `entry` to the end. Its `seq`, `ord` and `digest` are ignored and calculated here.
    mutating func append(_ entry: borrowing ChatEntry) {
        if entry.kind == .message { ord += 1 }
        digest = EntryDigest.digest(of: entry, at: head.next, ord: ord, after: digest)
        latestTime = entry.time
        let chunk = openChunk(for: entry.encodedBytesEstimate)
        let start = chunks[chunk].content.count
        entry.encodeContent(into: &chunks[chunk].content)
        let end = chunks[chunk].content.count
        count += 1
        bytesCount += end - start
        chunks[chunk].places.append(
            Place(digest: digest, end: UInt32(end), others: UInt32(UInt64(count) - ord)))
    }

    /// The index of the chunk for an entry of this size.
    private mutating func openChunk(for bytes: Int) -> Int {
        let limit = min(max(bytesCount / 8, Self.chunkBytesMinimum), Self.chunkBytesMaximum)
        if let last = chunks.indices.last, chunks[last].content.count + bytes <= limit {
            return last
        }
        // Most chats are short, so the first chunk reserves no more than its first entry needs.
        let content = ByteWriter(reserving: chunks.isEmpty ? bytes : max(limit, bytes))
        chunks.append(Chunk(first: count, content: content))
        return chunks.count - 1
    }

    // MARK: Reading

    /// - Precondition: the entry exists.
    func entry(at seq: SequenceNumber) -> ChatEntry {
        let (chunk, offset) = find(seq)
        var reader = ByteReader(content(of: offset, in: chunk))
        var entry: ChatEntry
        do throws(DecodeFailure) {
            entry = try ChatEntry(contentFrom: &reader)
        } catch {
            unreachable("the stored entry \(seq) does not decode: \(error)")
        }
        entry.seq = seq
        entry.ord = ord(at: seq)
        entry.digest = chunks[chunk].places[offset].digest
        return entry
    }

    var last: ChatEntry? { count == 0 ? nil : entry(at: head) }

    func digest(at seq: SequenceNumber) -> UInt64 {
        let (chunk, offset) = find(seq)
        return chunks[chunk].places[offset].digest
    }

    /// Lends the bytes of an entry, as `ChatEntry.encodeContent` writes them.
    func withContent<Result>(at seq: SequenceNumber, _ body: (UnsafeRawBufferPointer) -> Result)
        -> Result
    {
        let (chunk, offset) = find(seq)
        let range = range(of: offset, in: chunk)
        return chunks[chunk].content.withUnsafeBytes {
            body(UnsafeRawBufferPointer(rebasing: $0[range]))
        }
    }

    func ord(at seq: SequenceNumber) -> UInt64 {
        let (chunk, offset) = find(seq)
        return seq.rawValue - UInt64(chunks[chunk].places[offset].others)
    }

    /// Whether the entry at `seq` is the message of `sender` with this id.
    func isMessage(at seq: SequenceNumber, of sender: UserID, under id: ClientMessageID) -> Bool {
        let (chunk, offset) = find(seq)
        return ChatEntry.content(content(of: offset, in: chunk), isOf: sender, under: id)
    }

    /// Writes an entry as `ChatEntry.encode(into:)` does.
    func encodeEntry(at seq: SequenceNumber, into writer: inout ByteWriter) {
        let (chunk, offset) = find(seq)
        writer.write(seq)
        writer.write(ord(at: seq))
        writer.write(chunks[chunk].places[offset].digest)
        writer.writeRaw(content(of: offset, in: chunk))
    }

    /// Writes the contents of all entries.
    func encodeContents(into writer: inout ByteWriter) {
        for chunk in chunks { chunk.content.withUnsafeBytes { writer.writeRaw($0) } }
    }

    func bytes(at seq: SequenceNumber) -> Int {
        let (chunk, offset) = find(seq)
        return range(of: offset, in: chunk).count
    }

    private func content(of offset: Int, in chunk: Int) -> Bytes {
        chunks[chunk].content.written(range(of: offset, in: chunk))
    }

    private func range(of offset: Int, in chunk: Int) -> Range<Int> {
        let start = offset == 0 ? 0 : Int(chunks[chunk].places[offset - 1].end)
        return start..<Int(chunks[chunk].places[offset].end)
    }

    private func find(_ seq: SequenceNumber) -> (chunk: Int, offset: Int) {
        invariant(seq > .zero && seq <= head, "entry \(seq) of \(count)")
        let index = Int(seq.rawValue) - 1
        // Most reads are of the newest entries.
        let isInLast = chunks[chunks.count - 1].first <= index
        let chunk =
            (isInLast ? chunks.count : chunks.indices.lowerBound { chunks[$0].first <= index }) - 1
        return (chunk, index - chunks[chunk].first)
    }
}
