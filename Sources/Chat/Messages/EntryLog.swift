internal import Base
internal import MessageWire

/// One chat's entries between two flushes, as the bytes that a snapshot contains.
///
/// An entry takes its encoded bytes and 16 more. It is not a separate object, so a million entries
/// are added, kept and encoded by copying memory. The bytes are stored in pieces. So after a
/// snapshot has shared the log, the next change copies one piece and the list of pieces, and not
/// all entries. `seq`, `ord` and `digest` are not in the encoded bytes, because they follow from
/// the earlier entries. An entry's `Place` provides them in memory.
///
/// An entry's `ord` is the number of messages up to and including it. Its `digest` is the one that
/// clients see, while `end` has the chain (`EntryDigest`). An amendment is an edit, a deletion, a
/// reaction or a pin. The chat's index of amendments is a tree that leads from each amended message
/// to a summary of them (`AmendmentTree`).
struct EntryLog: Sendable {
    private struct Place: Sendable {
        let digest: UInt64
        /// The end of the entry's bytes in its piece. They start where the entry before ends.
        let end: UInt32
        /// How many entries of the log up to and including this one are messages.
        let messages: UInt32
    }

    private struct Piece: Sendable {
        /// The number of entries in the pieces before.
        let first: Int
        /// The piece takes no further entry that would make it larger than this many bytes.
        let limit: Int
        var places: [Place] = []
        var content: ByteWriter

        func range(of offset: Int) -> Range<Int> {
            (offset == 0 ? 0 : Int(places[offset - 1].end))..<Int(places[offset].end)
        }
    }

    /// The size of pieces grows with the log between these limits, so that small chats waste little
    /// memory and large ones have few pieces.
    private static let pieceBytesMinimum = 2 << 10
    private static let pieceBytesMaximum = 64 << 10
    /// About the size of a processor's first-level cache. More would evict what was just loaded.
    private static let prefetchBytesMaximum: Int = 32 << 10

    private var pieces: [Piece] = []
    private(set) var count = 0
    /// The size of all entries.
    private(set) var bytesCount = 0
    /// The edits, deletions, reactions and pins among these entries, the oldest first.
    private(set) var amendments = ChunkedArray<AmendmentRecord>()
    /// Boxed, so that a log without amendments stays small.
    private var boxedTree: Boxed<AmendmentTree>?
    /// Roughly the memory of the tree.
    private var treeBytes = 0
    /// The chat's position before the first entry of this log.
    let base: ChatPosition
    /// The chat's position at the last entry.
    private(set) var end: ChatPosition
    /// Nil until the chat's first command in format 8.
    private(set) var boundary: DigestBoundary?

    init(after base: ChatPosition = ChatPosition(), boundary: DigestBoundary? = nil) {
        self.base = base
        end = base
        self.boundary = boundary
    }

    /// Lets all further entries show header digests.
    mutating func beginHeaderDigests() {
        if boundary == nil { boundary = DigestBoundary(lastChained: head) }
    }

    /// The `seq` of the newest entry.
    var head: SequenceNumber { end.head }
    var ord: UInt64 { end.ord }
    var digest: UInt64 { end.digest }

    /// The memory of the entries, their `Place`s and the tree of amendments.
    var memoryBytes: Int { bytesCount + MemoryLayout<Place>.stride * count + treeBytes }

    func contains(_ seq: SequenceNumber) -> Bool { seq > base.head && seq <= end.head }

    /// Adds `entry` to the end. Its `seq`, `ord` and `digest` are ignored and calculated here.
    mutating func append(_ entry: borrowing ChatEntry) {
        end.head = end.head.next
        if entry.kind == .message { end.ord += 1 } else { end.lastOther = end.head }
        end.digest = EntryDigest.digest(of: entry, at: end.head, ord: end.ord, after: end.digest)
        end.time = entry.time
        if entry.kind != .message, let record = AmendmentRecord(entry, at: end.head) {
            amendments.append(record)
            end.amendments.count += 1
            end.amendments.last = end.head
        }
        let piece = openPiece(for: entry.encodedBytesEstimate)
        let start = pieces[piece].content.count
        entry.encodeContent(into: &pieces[piece].content)
        recordContent(from: start, in: piece)
    }

    /// Adds the entry of a message with only a text, without decoding it.
    mutating func append(_ post: PlainPost, at time: WallTime) {
        (end.head, end.ord, end.time) = (end.head.next, end.ord + 1, time)
        let fields = EntryDigest.Fields(
            time: time, from: post.key.sender, kind: .message, id: post.key.id, target: 0,
            body: XXH64.hash(post.text))
        end.digest = EntryDigest.digest(of: fields, at: end.head, ord: end.ord, after: end.digest)
        let piece = openPiece(for: post.contentBytes)
        let start = pieces[piece].content.count
        post.encodeContent(at: time, into: &pieces[piece].content)
        recordContent(from: start, in: piece)
    }

    /// Registers the newest entry, whose bytes were written to the piece from `start` on.
    @inline(__always) private mutating func recordContent(from start: Int, in piece: Int) {
        let stop = pieces[piece].content.count
        count += 1
        bytesCount += stop - start
        var digest = end.digest
        if !boundary.showsChain(at: end.head) {
            let seq = end.head
            digest = pieces[piece].content.withUnsafeBytes {
                EntryDigest.headerDigest(
                    of: UnsafeRawBufferPointer(rebasing: $0[start...]), at: seq)
            }
        }
        pieces[piece].places.append(
            Place(digest: digest, end: UInt32(stop), messages: UInt32(end.ord - base.ord)))
    }

    /// The index of the piece for an entry of this size.
    @inline(__always) private mutating func openPiece(for bytes: Int) -> Int {
        if let last = pieces.indices.last, pieces[last].content.count + bytes <= pieces[last].limit
        {
            return last
        }
        return addPiece(for: bytes)
    }

    @inline(never) private mutating func addPiece(for bytes: Int) -> Int {
        let limit = min(max(bytesCount / 8, Self.pieceBytesMinimum), Self.pieceBytesMaximum)
        // Most chats are short, so the first piece reserves no more than its first entry needs.
        let content = ByteWriter(reserving: pieces.isEmpty ? bytes : max(limit, bytes))
        var piece = Piece(first: count, limit: limit, content: content)
        if count > 0 { piece.places.reserveCapacity(limit / (bytesCount / count)) }
        pieces.append(piece)
        return pieces.count - 1
    }

    // MARK: The index of amendments

    /// The nodes of the chat's tree of amendments that these entries have changed.
    var tree: AmendmentTree? { boxedTree?.read { $0 } }

    /// The root of the chat's tree of amendments at `end`; nil if the chat has no tree.
    var root: AmendmentTree? {
        tree ?? (base.amendments.hasTree ? AmendmentTree(number: base.amendments.count) : nil)
    }

    /// Call it before adding an amendment that will go into the tree. Those from before format 3 do
    /// not.
    mutating func beginTree() { end.amendments.beginTree() }

    /// Stores the summary of a message in the tree, under the number of the last amendment.
    /// `flushed` has the nodes of the tree that the leader has read from history files.
    mutating func index(
        _ summary: AmendmentSummary, of target: SequenceNumber, knowing flushed: FlushedAmendments?
    ) {
        if boxedTree == nil { boxedTree = Boxed(root ?? AmendmentTree(number: 0)) }
        let place = NodePlace(number: end.amendments.count, level: AmendmentTree.rootLevel)
        treeBytes +=
            boxedTree?.call { $0.set(summary, of: target, at: place, knowing: flushed) } ?? 0
    }

    /// Stores the summary of a thread's first message after the last entry has changed the thread.
    /// The tree is copy-on-write, and names each version of a node by the number of the amendment
    /// that made it. So this change is numbered like an amendment.
    mutating func indexThread(
        _ summary: AmendmentSummary, of first: SequenceNumber, knowing flushed: FlushedAmendments?
    ) {
        beginTree()
        end.amendments.count += 1
        end.amendments.last = end.head
        index(summary, of: first, knowing: flushed)
    }

    /// Whether these entries add to the chat's index of amendments.
    var hasIndex: Bool { end.amendments.count > base.amendments.count }

    /// Writes the nodes of the tree that these entries have changed; nothing if there are none.
    func encodeTree(into writer: inout ByteWriter) {
        guard let tree else { return }
        writer.writeVarint(count: treeBytes)
        tree.encode(at: AmendmentTree.rootLevel, above: base.amendments.count, into: &writer)
    }

    /// Reads what `encodeTree` has written, after all entries were added again. `stored` is the
    /// state of the index that was saved with them. Its `recordedCount` counts the amendments from
    /// before format 3, which are in a list of records and not in the tree.
    mutating func restoreTree(
        at stored: AmendmentPosition, from reader: inout ByteReader
    ) throws(DecodeFailure) {
        guard stored.hasTree, stored.count > base.amendments.count else { return }
        // The count cannot be derived from the entries, because they do not say which deletions
        // have changed a thread.
        try reader.expect(
            (stored.recordedCount...stored.count).contains(end.amendments.count)
                && stored.last >= end.amendments.last, "the end of an index")
        (end.amendments.count, end.amendments.last) = (stored.count, stored.last)
        end.amendments.beginTree(as: stored)
        let before = base.amendments.recordedCount
        try reader.expect(
            base.amendments.hasTree
                ? stored.recordedCount == before : stored.recordedCount >= before,
            "the start of an index")
        treeBytes = Int(try reader.readVarint(upTo: 1 << 48))
        let tree = try AmendmentTree(
            at: NodePlace(number: end.amendments.count, level: AmendmentTree.rootLevel),
            above: base.amendments.count, from: &reader)
        boxedTree = Boxed(tree)
        let first = tree.loadedNodes.first?.place.number ?? 0
        try reader.expect(first > stored.recordedCount, "a node in the place of a record")
    }

    // MARK: Reading

    /// - Precondition: the entry exists.
    func entry(at seq: SequenceNumber) -> ChatEntry { encoded(at: seq).decoded }

    /// - Precondition: the entry exists.
    func encoded(at seq: SequenceNumber) -> EncodedEntry {
        let (piece, offset) = find(seq)
        let place = pieces[piece].places[offset]
        let start = offset == 0 ? 0 : Int(pieces[piece].places[offset - 1].end)
        return EncodedEntry(
            seq: seq, ord: base.ord + UInt64(place.messages), digest: place.digest,
            content: pieces[piece].content.written(start..<Int(place.end)))
    }

    /// Begins to load this log's entries in `range` into the processor's cache, the newest first.
    /// A reader that goes backward would otherwise wait for memory at each entry.
    func prefetch(_ range: Range<UInt64>) {
        var rest: Range<UInt64> = range.clamped(to: base.head.rawValue + 1..<head.rawValue + 1)
        var bytesLeft: Int = Self.prefetchBytesMaximum
        while !rest.isEmpty, bytesLeft > 0 {
            let (piece, offset) = find(SequenceNumber(rest.upperBound - 1))
            let entriesCount: Int = min(offset + 1, rest.count)
            let stop: Int = pieces[piece].range(of: offset).upperBound
            let start: Int = pieces[piece].range(of: offset + 1 - entriesCount).lowerBound
            pieces[piece].content.prefetch(max(start, stop - bytesLeft)..<stop)
            bytesLeft -= stop - start
            rest = rest.lowerBound..<(rest.upperBound - UInt64(entriesCount))
        }
    }

    var last: EncodedEntry? { count == 0 ? nil : encoded(at: head) }

    /// The chain from which the digest of the entry after `seq` follows; 0 if that entry shows a
    /// header digest. `seq` is an entry of this log, or the position just before it (`base.head`).
    func seed(after seq: SequenceNumber) -> UInt64 {
        guard boundary.showsChain(at: seq.next) else { return 0 }
        if seq == base.head { return base.digest }
        let (piece, offset) = find(seq)
        return pieces[piece].places[offset].digest
    }

    /// Calls `body` with the bytes of an entry, as `ChatEntry.encodeContent` writes them.
    func withContent<Result>(at seq: SequenceNumber, _ body: (UnsafeRawBufferPointer) -> Result)
        -> Result
    {
        let (piece, offset) = find(seq)
        let range = pieces[piece].range(of: offset)
        return pieces[piece].content.withUnsafeBytes {
            body(UnsafeRawBufferPointer(rebasing: $0[range]))
        }
    }

    /// The newest entry in `range` whose bytes `isWanted` accepts.
    func lastEntry(
        in range: Range<UInt64>, where isWanted: (UnsafeRawBufferPointer) -> Bool
    ) -> UInt64? {
        let own = range.clamped(to: base.head.rawValue + 1..<head.rawValue + 1)
        guard let last = own.last else { return nil }
        for piece in pieces[...find(SequenceNumber(last)).piece].reversed() {
            let first = base.head.rawValue + 1 + UInt64(piece.first)
            // The processor's own prefetching does not follow a backward scan over entries of
            // varying size.
            if own.contains(first + UInt64(piece.places.count) - 1) { piece.content.prefetch() }
            let found = piece.content.withUnsafeBytes { bytes in
                own.clamped(to: first..<first + UInt64(piece.places.count)).last { seq in
                    isWanted(
                        UnsafeRawBufferPointer(rebasing: bytes[piece.range(of: Int(seq - first))]))
                }
            }
            if found != nil || first <= own.lowerBound { return found }
        }
        return nil
    }

    func ord(at seq: SequenceNumber) -> UInt64 {
        if seq == base.head { return base.ord }
        let (piece, offset) = find(seq)
        return base.ord + UInt64(pieces[piece].places[offset].messages)
    }

    /// Whether the entry at `seq` is that of `sender` with this id.
    func isEntry(at seq: SequenceNumber, of sender: UserID, under id: ClientMessageID) -> Bool {
        withContent(at: seq) {
            guard ChatEntry.hasClientID($0), ChatEntry.clientID(in: $0) == id else { return false }
            // If a moderator has removed a reaction, `from` is the reaction's owner and not the
            // sender. So reactions must be decoded.
            let isReaction = $0[ChatEntry.kindOffset] == ChatEntry.Kind.react.rawValue
            return (isReaction ? entry(at: seq).sender : ChatEntry.sender(in: $0)) == sender
        }
    }

    /// Writes an entry as `ChatEntry.encode(into:)` does.
    func encodeEntry(at seq: SequenceNumber, into writer: inout ByteWriter) {
        encoded(at: seq).encode(into: &writer)
    }

    /// Writes the contents of all entries.
    func encodeContents(into writer: inout ByteWriter) {
        for piece in pieces { piece.content.withUnsafeBytes { writer.writeRaw($0) } }
    }

    @inline(__always)
    private func find(_ seq: SequenceNumber) -> (piece: Int, offset: Int) {
        invariant(contains(seq), "the log has no entry \(seq)")
        let index = Int(seq.rawValue - base.head.rawValue) - 1
        // Most reads are of the newest entries.
        let isInLast = pieces[pieces.count - 1].first <= index
        let piece =
            (isInLast ? pieces.count : pieces.indices.lowerBound { pieces[$0].first <= index }) - 1
        return (piece, index - pieces[piece].first)
    }
}
