public import Base
public import LogStorage

/// Says what a run contains. Runs of the same name have the same bytes on all nodes.
///
///     history-<group>-<lineage>-<first seal>-<last seal>-<stamp of the last seal>[-<generation>]
public struct RunName: Hashable, Sendable, CustomStringConvertible {
    private static let prefix = "history-"
    static let unfinishedSuffix = ".unfinished"

    public let group: ReplicaGroupID
    public let first: UInt64
    public let last: Seal
    /// That of the last purge which the run has been through; 0 if there was none.
    public let generation: UInt64

    /// - Precondition: `1 <= first <= last.number`.
    public init(group: ReplicaGroupID, first: UInt64, last: Seal, generation: UInt64 = 0) {
        invariant(first >= 1 && first <= last.number, "a run of seals \(first) to \(last.number)")
        self.group = group
        self.first = first
        self.last = last
        self.generation = generation
    }

    /// Nil for all other files, unfinished runs included.
    public init?(_ file: FileName) {
        let parts = file.text.split(separator: "-", omittingEmptySubsequences: false)
        guard (6...7).contains(parts.count), let group = UInt32(parts[1]),
            let generation = parts.count == 7 ? UInt64(parts[6]) : 0,
            let lineage = UInt64(parts[2], radix: 16), let first = UInt64(parts[3]),
            let last = UInt64(parts[4]), let stamp = UInt64(parts[5], radix: 16), first >= 1,
            first <= last, last < 1 << 62
        else { return nil }
        self.init(
            group: ReplicaGroupID(group), first: first,
            last: Seal(lineage: lineage, number: last, stamp: stamp), generation: generation)
        guard self.file == file else { return nil }
    }

    /// Whether the file is a run or a part, finished or not. A start reads none of them.
    public static func isHistory(_ file: FileName) -> Bool {
        file.text.hasPrefix(prefix) || AttachmentPart.isPart(file)
    }

    public var file: FileName { FileName(made: description) }
    public var seals: ClosedRange<UInt64> { first...last.number }

    public var description: String {
        "\(Self.prefix)\(group.digits)-\(String(last.lineage, radix: 16))-\(first)-\(last.number)"
            + "-\(String(last.stamp, radix: 16))" + (generation > 0 ? "-\(generation)" : "")
    }

    /// Whether the run may have texts that the purge of this generation covers.
    func awaitsPurge(_ purge: UInt64) -> Bool { first <= purge && generation < purge }

    /// Of two runs with the same seals, the one of the later purge contains the other.
    func contains(_ other: RunName) -> Bool {
        first <= other.first && other.last.number <= last.number
            && (seals != other.seals || generation >= other.generation)
    }
}

extension RunName: ByteCodable {
    /// In the first seal, so that other runs keep their bytes.
    private static let generationBit: UInt64 = 1 << 63

    public func encode(into writer: inout ByteWriter) {
        writer.write(group.rawValue)
        writer.write(first | (generation > 0 ? Self.generationBit : 0))
        writer.write(last)
        if generation > 0 { writer.write(generation) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (group, word): (UInt32, UInt64) = (try reader.read(), try reader.read())
        let (first, last): (UInt64, Seal) = (word & ~Self.generationBit, try reader.read())
        try reader.expect(first >= 1 && first <= last.number, "seals \(first) to \(last.number)")
        let generation: UInt64 = word == first ? 0 : try reader.read()
        self.init(group: ReplicaGroupID(group), first: first, last: last, generation: generation)
    }
}

/// An immutable file with the entries of consecutive seals of one group.
public struct Run: Hashable, Sendable {
    public let name: RunName
    public let bytes: Int

    public init(_ name: RunName, bytes: Int) {
        self.name = name
        self.bytes = bytes
    }
}
