public import Base
public import LogStorage

/// The name of a history file (run), which says what it contains. Files of the same name have the
/// same bytes on all nodes.
///
///     history-<group>-<lineage>-<first flush>-<last flush>-<stamp of the last flush>
///         [-<generation>[-<stamp of the purge>]][-p<first partition>-<last partition>]
///
/// A stamp is the random id of a flush, and the lineage is the stamp of the group's first flush.
/// The generation identifies the last purge that has rewritten the file.
public struct RunName: Hashable, Sendable, CustomStringConvertible {
    static let prefix = "history-"
    static let unfinishedSuffix = ".unfinished"

    public let group: ReplicaGroupID
    /// The number of the file's first flush.
    public let first: UInt64
    public let last: HistoryFlush
    /// The number of the flush at which the file's last purge was ordered; 0 if it was never
    /// purged.
    public let generation: UInt64
    /// The stamp of the flush whose number is `generation`; nil for a flush from before format 7. A
    /// restored cluster and the original one can each purge the same file at the same flush number,
    /// and remove different texts. The stamp gives the two results different names.
    public let purgeStamp: UInt64?
    /// The partitions whose chats the file has, if it was trimmed to them after a split. Nil if it
    /// has all chats of its group.
    public let partitions: PartitionRange?

    /// - Precondition: `1 <= first <= last.number`.
    public init(
        group: ReplicaGroupID, first: UInt64, last: HistoryFlush, generation: UInt64 = 0,
        purgeStamp: UInt64? = nil, partitions: PartitionRange? = nil
    ) {
        invariant(first >= 1 && first <= last.number, "the flushes \(first) to \(last.number)")
        self.group = group
        self.first = first
        self.last = last
        self.generation = generation
        self.purgeStamp = generation > 0 ? purgeStamp : nil
        self.partitions = partitions
    }

    /// Hashes only one word, which tells almost all files apart. That matters because each search
    /// looks up all files of its group.
    public func hash(into hasher: inout Hasher) {
        hasher.combine(last.stamp ^ (first &<< 32) ^ UInt64(group.rawValue))
    }

    /// Parses a file name. Nil for all other files, unfinished history files included.
    public init?(_ file: FileName) {
        guard file.text.hasPrefix(Self.prefix) else { return nil }
        var parts = file.text.split(separator: "-", omittingEmptySubsequences: false)
        var partitions: PartitionRange?
        if parts.count >= 8, parts[parts.count - 2].hasPrefix("p") {
            guard let last = UInt16(parts.removeLast()),
                let first = UInt16(parts.removeLast().dropFirst()), first <= last,
                last < Limits.partitionsCount
            else { return nil }
            partitions = first..<last + 1
        }
        let purgeStamp = parts.count == 8 ? UInt64(parts.removeLast(), radix: 16) : nil
        guard (6...7).contains(parts.count), let group = UInt32(parts[1]),
            let generation = parts.count == 7 ? UInt64(parts[6]) : 0,
            let lineage = UInt64(parts[2], radix: 16), let first = UInt64(parts[3]),
            let last = UInt64(parts[4]), let stamp = UInt64(parts[5], radix: 16), first >= 1,
            first <= last, max(last, generation) < 1 << 62
        else { return nil }
        self.init(
            group: ReplicaGroupID(group), first: first,
            last: HistoryFlush(lineage: lineage, number: last, stamp: stamp),
            generation: generation,
            purgeStamp: purgeStamp, partitions: partitions)
        guard self.file == file else { return nil }
    }

    /// Whether the file is a history file, a search index or an attachment part, finished or not. A
    /// starting node needs only the names and sizes of such files.
    public static func isHistory(_ file: FileName) -> Bool {
        file.text.hasPrefix(prefix) || file.text.hasPrefix(IndexLayout.prefix)
            || AttachmentPart.isPart(file)
    }

    public var file: FileName { FileName(made: description) }
    public var flushes: ClosedRange<UInt64> { first...last.number }

    public var description: String {
        "\(Self.prefix)\(group.digits)-\(String(last.lineage, radix: 16))-\(first)-\(last.number)"
            + "-\(String(last.stamp, radix: 16))" + (generation > 0 ? "-\(generation)" : "")
            + (purgeStamp.map { "-\(String($0, radix: 16))" } ?? "")
            + (partitions.map { "-p\($0.lowerBound)-\($0.upperBound - 1)" } ?? "")
    }

    /// The number of the newest flush whose stamp is in the name. A replica can tell whether the
    /// file belongs to its own history only once it has reached that flush.
    var reach: UInt64 { purgeStamp == nil ? last.number : max(last.number, generation) }

    /// The purges that were ordered up to this flush have nothing left to remove from the file.
    var cleanThrough: UInt64 { max(generation, first - 1) }

    /// Whether this purge, or an earlier one that the history file has missed, must rewrite the
    /// file.
    func awaitsPurge(_ purge: (any HistoryPurge)?) -> Bool {
        guard let purge, cleanThrough < purge.generation else { return false }
        return purge.lowestFlush(ofPurgesAfter: cleanThrough) <= last.number
    }

    /// Whether this history file makes the other needless for a replica that can read both. If they
    /// have the same flushes, the file of the later purge wins, and then the one with fewer chats
    /// of other groups.
    func contains(_ other: RunName) -> Bool {
        first <= other.first && other.last.number <= last.number
            && (flushes != other.flushes || (generation, other.width) >= (other.generation, width))
    }

    /// How many partitions the file has; `.max` if it has all of its group.
    private var width: Int { partitions?.count ?? .max }
}

extension RunName: ByteCodable {
    /// Bits in the encoding of `first`, which say that a generation or a range of partitions
    /// follows. So names without these additions keep their old encoding.
    private static let generationBit: UInt64 = 1 << 63
    private static let partitionsBit: UInt64 = 1 << 62
    /// A flag of the same kind in the field `generation`.
    private static let purgeStampBit: UInt64 = 1 << 63

    public func encode(into writer: inout ByteWriter) {
        writer.write(group.rawValue)
        writer.write(
            first | (generation > 0 ? Self.generationBit : 0)
                | (partitions == nil ? 0 : Self.partitionsBit))
        writer.write(last)
        if generation > 0 {
            writer.write(generation | (purgeStamp == nil ? 0 : Self.purgeStampBit))
        }
        if let purgeStamp { writer.write(purgeStamp) }
        if let partitions { writer.write(partitions.lowerBound, partitions.upperBound) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (group, word): (UInt32, UInt64) = (try reader.read(), try reader.read())
        let first = word & ~(Self.generationBit | Self.partitionsBit)
        let last: HistoryFlush = try reader.read()
        try reader.expect(first >= 1 && first <= last.number, "flushes \(first) to \(last.number)")
        let purge: UInt64 = word & Self.generationBit == 0 ? 0 : try reader.read()
        let purgeStamp = purge & Self.purgeStampBit == 0 ? nil : try reader.read(UInt64.self)
        var partitions: PartitionRange?
        if word & Self.partitionsBit != 0 {
            let (start, end): (UInt16, UInt16) = try reader.readFields()
            try reader.expect(start < end && end <= Limits.partitionsCount, "a range of partitions")
            partitions = start..<end
        }
        self.init(
            group: ReplicaGroupID(group), first: first, last: last,
            generation: purge & ~Self.purgeStampBit, purgeStamp: purgeStamp, partitions: partitions)
    }
}

/// A history file: an immutable file with the entries of consecutive flushes of one group, sorted
/// by chat and position. It is a sorted run, as in an LSM tree.
public struct Run: Hashable, Sendable {
    public let name: RunName
    public let bytes: Int

    public init(_ name: RunName, bytes: Int) {
        self.name = name
        self.bytes = bytes
    }
}
