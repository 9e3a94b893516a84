// The interface between a state machine and the storage of its chat history.
//
// A message group cannot keep all entries of its chats in memory. From time to time it flushes them
// to an immutable history file, as an LSM tree flushes its memtable. The code calls such a file a
// run, and calls the entries that are still in memory open. What remains of a chat without
// its entries, such as its members and their positions, is packed into a few bytes, its row.

/// Identifies a flush: the command at which a group's entries move from memory to a history file.
public struct HistoryFlush: Hashable, Sendable {
    /// The `stamp` of the group's first flush. Files of another lineage belong to an unrelated
    /// history, and are never read.
    public let lineage: UInt64
    /// Counts the group's flushes, from 1.
    public let number: UInt64
    /// A hash that the leader chooses. After a lost majority or a restored backup, two histories
    /// can each have a flush with the same number. The stamp tells these flushes apart.
    public let stamp: UInt64

    /// The value of a group that has never flushed.
    public static let none = HistoryFlush(lineage: 0, number: 0, stamp: 0)

    public init(lineage: UInt64, number: UInt64, stamp: UInt64) {
        self.lineage = lineage
        self.number = number
        self.stamp = stamp
    }

    public func next(stamp: UInt64) -> HistoryFlush {
        HistoryFlush(lineage: number == 0 ? stamp : lineage, number: number + 1, stamp: stamp)
    }
}

extension HistoryFlush: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        for word in [lineage, number, stamp] { writer.write(word) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(lineage: try reader.read(), number: try reader.read(), stamp: try reader.read())
        try reader.expect(number < 1 << 62, "flush \(number)")
    }
}

/// The stamps of a group's flushes, up to its last. Flushes from before format 7 are missing.
///
/// A history file from a backup may belong to a history that the group has abandoned. The group's
/// own files cannot always show that: a merged file names only its last flush, and a lost file
/// names none. So `KnownHistory` compares the backup's files with this list.
public struct FlushStamps: Hashable, Sendable {
    /// The oldest first.
    public private(set) var values: [UInt64] = []
    /// The number of the flush that the last value belongs to.
    private var last: UInt64 = 0

    public init() {}

    /// - Parameter last: the number of the flush that the last value belongs to.
    public init(_ values: [UInt64], through last: UInt64) {
        self.values = values
        self.last = values.isEmpty ? 0 : last
    }

    public var isEmpty: Bool { values.isEmpty }

    /// The stamp of the flush with this number, or nil if that flush is not in the list.
    public subscript(number: UInt64) -> UInt64? {
        guard number <= last, last - number < values.count else { return nil }
        return values[values.count - 1 - Int(last - number)]
    }

    /// - Precondition: the list is empty, or ends with the flush before this one.
    public mutating func append(_ flush: HistoryFlush) {
        invariant(isEmpty || flush.number == last + 1, "flush \(flush.number) after \(last)")
        values.append(flush.stamp)
        last = flush.number
    }
}

/// Consecutive entries of one chat from one flush. Only the state machine can read the bytes.
public struct EntryChunk: Hashable, Sendable {
    public let chat: ChatID
    public let first: SequenceNumber
    /// At least 1.
    public let count: Int
    /// The number of the last earlier flush with entries of the chat, or 0. A history file stores
    /// it only for the first chunk of each chat.
    public let previousFlush: UInt64
    public let bytes: Bytes

    public init(
        chat: ChatID, first: SequenceNumber, count: Int, previousFlush: UInt64, bytes: Bytes
    ) {
        self.chat = chat
        self.first = first
        self.count = count
        self.previousFlush = previousFlush
        self.bytes = bytes
    }

    /// The `seq` after its last entry.
    public var end: SequenceNumber { SequenceNumber(first.rawValue &+ UInt64(count)) }

    public func contains(_ seq: SequenceNumber) -> Bool { first <= seq && seq < end }
}

/// Where to look for a flushed entry. It is also the error that is thrown if that entry cannot be
/// read.
public struct FlushedPlace: Hashable, Error {
    public let chat: ChatID
    public let seq: SequenceNumber
    /// The number of a flush that has entries of the chat at or after `seq`.
    public let flush: UInt64
    /// Set if the place is an attachment part. A part is read like a chat with one entry, whose
    /// chunk has the part's bytes.
    public let part: AttachmentPart?

    public init(chat: ChatID, seq: SequenceNumber, flush: UInt64) {
        self.chat = chat
        self.seq = seq
        self.flush = flush
        part = nil
    }

    public init(_ part: AttachmentPart) {
        // An attachment belongs to no chat here. `route` is its id as a chat id, which leads to the
        // message group that stores it.
        chat = part.attachment.route
        seq = SequenceNumber(1)
        flush = part.flush
        self.part = part
    }
}

/// Returns consecutive chunks, one of which contains the entry.
public typealias ChunkLoader = (FlushedPlace) throws(FlushedPlace) -> [EntryChunk]

/// A read that needs history files. It has an immutable view of the entries, so that a worker can
/// compute the answer while the state machine goes on.
public protocol HistoryReading: Sendable {
    /// Loads the chunks that the read needs, and returns the encoded answer.
    func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes

    /// The encoded answer to send if no replica can read the entries.
    var refusal: Bytes { get }

    /// What extracts the words from chunks, for the search indexes of the history files. Nil unless
    /// this read is a search that can use those indexes.
    var indexer: (any ChunkIndexer)? { get }

    /// Lets a read with an indexer ask the search indexes before it runs, so that it loads less.
    ///
    /// - Parameter flush: the number of the last flush that has an index.
    mutating func narrow(through flush: UInt64, by ask: (IndexQuestion) -> IndexAnswer)
}

extension HistoryReading {
    public var indexer: (any ChunkIndexer)? { nil }
    public mutating func narrow(through flush: UInt64, by ask: (IndexQuestion) -> IndexAnswer) {}
}

/// A state machine's response to a query: the answer itself, or a read that a worker must run.
public enum MachineResponse: Sendable {
    case now(Bytes)
    case reading(any HistoryReading)
}

/// The entries of one flush, which a worker writes to a history file. The same flush gives the same
/// chunks on every replica.
public protocol PendingFlush: Sendable {
    var flush: HistoryFlush { get }

    /// Returns the chunks in ascending order of chat and `seq`, and nil after the last.
    mutating func nextChunk() -> EntryChunk?

    /// Packs the state of each chat, without its entries, into a short string of bytes: the chat's
    /// row. Once the history file is durable, `ReplicatedMachine.adopt` switches the state to these
    /// rows.
    func packRows() -> any Sendable

    /// What the flush changes on the disk besides adding its history file.
    var changes: FlushChanges { get }
}

extension PendingFlush {
    public var changes: FlushChanges { FlushChanges() }
}

/// Removes deleted texts from the chunks of history files. The same generation gives the same
/// chunks on every replica.
public protocol HistoryPurge: Sendable {
    /// The number of the flush at which the purge was ordered. The purge removes all texts that
    /// were deleted before that flush.
    var generation: UInt64 { get }

    /// How far back history files must be rewritten, if they have had all purges up to `flush`.
    ///
    /// A file may have missed earlier purges, so all that were ordered after `flush` count, and not
    /// only this one. The result is the oldest flush whose entries one of them changes. Suppose
    /// that the purge of flush 10 reaches back to flush 3, and this one, of flush 12, to flush 8.
    /// Then the result is 3 for `flush` 9, and 8 for `flush` 10.
    ///
    /// - Precondition: `flush < generation`.
    func lowestFlush(ofPurgesAfter flush: UInt64) -> UInt64

    /// Whether the purge removes all chunks that are stored under this chat id.
    func drops(_ chat: ChatID) -> Bool

    /// Returns `chunk` without the deleted texts.
    ///
    /// - Parameter flush: the chunks are already free of what was deleted up to this flush. It must
    ///   be the same in all calls.
    mutating func purged(
        _ chunk: EntryChunk, cleanThrough flush: UInt64
    ) throws(DecodeFailure) -> EntryChunk
}

extension HistoryPurge {
    public func lowestFlush(ofPurgesAfter flush: UInt64) -> UInt64 { 0 }
    public func drops(_ chat: ChatID) -> Bool { false }
}

/// What a flush changes on the disk besides adding its history file.
public struct FlushChanges: Sendable {
    /// The attachment parts that this flush moves from memory to files of their own.
    public var addedParts: [(part: AttachmentPart, bytes: Bytes)] = []
    /// Attachment parts of earlier flushes that are no longer needed.
    public var removedParts: [AttachmentPart] = []
    /// Attachment parts of earlier flushes that are now in the bucket, so that their local copies
    /// can be evicted. Ascending.
    public var cooledParts: [AttachmentPart] = []
    /// Parts in the bucket that need local files again, because the group stops using the bucket.
    /// Ascending.
    public var returnedParts: [AttachmentPart] = []
    /// The address of the group's bucket after this flush.
    public var bucket: String?
    /// The newest purge, even if it was ordered at an earlier flush.
    public var purge: (any HistoryPurge)?
    /// The stamps of this flush and of the earlier ones.
    public var stamps = FlushStamps()

    public init() {}
}

/// What a state needs on the disk besides its history files, and which texts must be purged from
/// those files.
public struct FlushedContents: Sendable {
    /// The ancestors whose files have this group's earlier flushes. Nil unless the group comes from
    /// a split.
    public var descent: Descent?
    /// The attachment parts that need a local file, in ascending order.
    public var parts: [AttachmentPart] = []
    /// Those of `parts` that are in the bucket. There are none unless the group stops using the
    /// bucket.
    public var returnedParts: [AttachmentPart] = []
    /// The address of the group's bucket.
    public var bucket: String?
    public var purge: (any HistoryPurge)?
    public var stamps = FlushStamps()

    public init() {}
}

/// The result of `ReplicatedMachine.adopt`: the state at a flush whose history file is written.
public struct AdoptedFlush: Sendable {
    public let snapshot: any MachineSnapshot
    /// About the size of the snapshot in bytes: the packed chats (rows) and the rest of the state.
    /// The replica saves this snapshot if its log has grown by more than that since the last one.
    public let rowBytes: Int
    /// The memory that the state no longer needs. A worker frees it, off the node's thread.
    public let released: any Sendable
    /// Whether a snapshot should be saved soon, because files can be removed or purged only when a
    /// snapshot includes this flush.
    public var wantsSnapshot = false

    public init(snapshot: any MachineSnapshot, rowBytes: Int, released: any Sendable) {
        self.snapshot = snapshot
        self.rowBytes = rowBytes
        self.released = released
    }
}
