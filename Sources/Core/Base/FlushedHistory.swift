// What a state machine and the storage of its history know of each other.

/// A command at which a group's entries leave its state for a run.
public struct HistoryFlush: Hashable, Sendable {
    /// The stamp of the group's first seal. Runs of other lineages belong to other histories.
    public let lineage: UInt64
    /// 1, 2, 3, ...
    public let number: UInt64
    /// Chosen by the leader. It tells this seal from one of the same number in a history that has
    /// branched off, after a lost majority or a restored backup.
    public let stamp: UInt64

    /// Before the first.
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
        try reader.expect(number < 1 << 62, "seal \(number)")
    }
}

/// The stamps of a group's seals, from the first one that it made in format 7 to its last.
///
/// A merged run names only its last seal, and a lost run names none. So without this list nothing
/// could tell whether a run from a backup has the group's own seals. `KnownHistory` compares them.
public struct FlushStamps: Hashable, Sendable {
    /// The oldest first.
    public private(set) var values: [UInt64] = []
    private var last: UInt64 = 0

    public init() {}

    /// - Parameter last: the number of the seal that the last value belongs to.
    public init(_ values: [UInt64], through last: UInt64) {
        self.values = values
        self.last = values.isEmpty ? 0 : last
    }

    public var isEmpty: Bool { values.isEmpty }

    /// Nil if the seal with this number is older or newer than the list.
    public subscript(number: UInt64) -> UInt64? {
        guard number <= last, last - number < values.count else { return nil }
        return values[values.count - 1 - Int(last - number)]
    }

    /// - Precondition: the list is empty, or ends with the seal before this one.
    public mutating func append(_ flush: HistoryFlush) {
        invariant(isEmpty || flush.number == last + 1, "seal \(flush.number) after \(last)")
        values.append(flush.stamp)
        last = flush.number
    }
}

/// Consecutive entries of one chat from one seal. Only the state machine can read the bytes.
public struct EntryChunk: Hashable, Sendable {
    public let chat: ChatID
    public let first: SequenceNumber
    /// At least 1.
    public let count: Int
    /// The last earlier seal with entries of the chat, or 0. Runs keep it only for the first chunk
    /// of each chat.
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

    /// The position after its last entry.
    public var end: SequenceNumber { SequenceNumber(first.rawValue &+ UInt64(count)) }

    public func contains(_ seq: SequenceNumber) -> Bool { first <= seq && seq < end }
}

/// Where to look for a sealed entry. As an error: it cannot be read.
public struct FlushedPlace: Hashable, Error {
    public let chat: ChatID
    public let seq: SequenceNumber
    /// A seal with entries of the chat, from `seq` on.
    public let flush: UInt64
    /// A part is read like a chat with one entry, whose chunk has the part's bytes.
    public let part: AttachmentPart?

    public init(chat: ChatID, seq: SequenceNumber, flush: UInt64) {
        self.chat = chat
        self.seq = seq
        self.flush = flush
        part = nil
    }

    public init(_ part: AttachmentPart) {
        chat = part.attachment.route
        seq = SequenceNumber(1)
        flush = part.flush
        self.part = part
    }
}

/// Returns consecutive chunks, one of which contains the entry.
public typealias ChunkLoader = (FlushedPlace) throws(FlushedPlace) -> [EntryChunk]

/// An immutable view of entries, from which a worker makes an answer while the state machine goes
/// on.
public protocol HistoryReading: Sendable {
    /// The bytes of the answer.
    func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes

    /// The answer if no replica can read the entries.
    var refusal: Bytes { get }

    /// Nil unless the reading can use the indexes of runs.
    var indexer: (any ChunkIndexer)? { get }

    /// Lets a reading with an indexer ask the indexes before it runs, so that it loads less.
    ///
    /// - Parameter flush: the last one that has an index.
    mutating func narrow(through flush: UInt64, by ask: (IndexQuestion) -> IndexAnswer)
}

extension HistoryReading {
    public var indexer: (any ChunkIndexer)? { nil }
    public mutating func narrow(through flush: UInt64, by ask: (IndexQuestion) -> IndexAnswer) {}
}

/// Bytes that a state machine has at once, or that a worker must read.
public enum MachineResponse: Sendable {
    case now(Bytes)
    case reading(any HistoryReading)
}

/// The entries of one seal, for a worker. Equal seals give equal chunks.
public protocol PendingFlush: Sendable {
    var flush: HistoryFlush { get }

    /// Ascending by chat and position; nil after the last.
    mutating func nextChunk() -> EntryChunk?

    /// What remains of the state without the entries, for `ReplicatedMachine.adopt`.
    func packRows() -> any Sendable

    /// What the seal changes besides its run.
    var changes: FlushChanges { get }
}

extension PendingFlush {
    public var changes: FlushChanges { FlushChanges() }
}

/// Takes deleted texts out of chunks. Equal generations give equal chunks.
public protocol HistoryPurge: Sendable {
    /// The seal at which it was ordered. It covers what was deleted before.
    var generation: UInt64 { get }

    /// The lowest seal that this purge, or an earlier one after `flush`, must rewrite.
    ///
    /// - Precondition: `flush < generation`.
    func lowestFlush(ofPurgesAfter flush: UInt64) -> UInt64

    /// - Parameter flush: what was deleted up to here is in none of the chunks. Always the same.
    mutating func purged(
        _ chunk: EntryChunk, cleanThrough flush: UInt64
    ) throws(DecodeFailure) -> EntryChunk
}

extension HistoryPurge {
    public func lowestFlush(ofPurgesAfter flush: UInt64) -> UInt64 { 0 }
}

public struct FlushChanges: Sendable {
    public var addedParts: [(part: AttachmentPart, bytes: Bytes)] = []
    /// Of earlier seals.
    public var removedParts: [AttachmentPart] = []
    /// Parts of earlier seals that are in the bucket, and need no file from now on. Ascending.
    public var cooledParts: [AttachmentPart] = []
    /// Cold parts that need their files again, because the group leaves the bucket. Ascending.
    public var returnedParts: [AttachmentPart] = []
    /// The address of the group's bucket after this seal.
    public var bucket: String?
    /// The newest one, also if it was ordered earlier.
    public var purge: (any HistoryPurge)?
    /// The stamps of this seal and of the earlier ones.
    public var stamps = FlushStamps()

    public init() {}
}

/// What a state needs on the disk besides its runs, and what these must no longer have.
public struct FlushedContents: Sendable {
    /// The groups whose runs have its earlier seals; nil if it has made all of them itself.
    public var descent: Descent?
    /// Ascending.
    public var parts: [AttachmentPart] = []
    /// The cold ones among `parts`. There are none unless the group leaves the bucket.
    public var returnedParts: [AttachmentPart] = []
    /// The address of the group's bucket.
    public var bucket: String?
    public var purge: (any HistoryPurge)?
    public var stamps = FlushStamps()

    public init() {}
}

/// The state at a seal whose run is written.
public struct AdoptedFlush: Sendable {
    public let snapshot: any MachineSnapshot
    /// About the size of the snapshot.
    public let rowBytes: Int
    /// What the state no longer needs. A worker frees it.
    public let released: any Sendable
    /// Files can be removed or purged as soon as a snapshot has this seal.
    public var wantsSnapshot = false

    public init(snapshot: any MachineSnapshot, rowBytes: Int, released: any Sendable) {
        self.snapshot = snapshot
        self.rowBytes = rowBytes
        self.released = released
    }
}
