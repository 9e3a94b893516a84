public import Base
public import LogStorage

/// Says what a run contains. Runs of the same name have the same bytes on all nodes.
///
///     history-<group>-<lineage>-<first seal>-<last seal>-<stamp of the last seal>
public struct RunName: Hashable, Sendable, CustomStringConvertible {
    private static let prefix = "history-"
    static let unfinishedSuffix = ".unfinished"

    public let group: ReplicaGroupID
    public let first: UInt64
    public let last: Seal

    /// - Precondition: `1 <= first <= last.number`.
    public init(group: ReplicaGroupID, first: UInt64, last: Seal) {
        invariant(first >= 1 && first <= last.number, "a run of seals \(first) to \(last.number)")
        self.group = group
        self.first = first
        self.last = last
    }

    /// Nil for all other files, unfinished runs included.
    public init?(_ file: FileName) {
        let parts = file.text.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 6, let group = UInt32(parts[1]),
            let lineage = UInt64(parts[2], radix: 16), let first = UInt64(parts[3]),
            let last = UInt64(parts[4]), let stamp = UInt64(parts[5], radix: 16), first >= 1,
            first <= last, last < 1 << 62
        else { return nil }
        self.init(
            group: ReplicaGroupID(group), first: first,
            last: Seal(lineage: lineage, number: last, stamp: stamp))
        guard self.file == file else { return nil }
    }

    /// Whether the file is a run, finished or not. A start reads none of them.
    public static func isHistory(_ file: FileName) -> Bool { file.text.hasPrefix(prefix) }

    public var file: FileName { FileName(made: description) }
    public var seals: ClosedRange<UInt64> { first...last.number }

    public var description: String {
        "\(Self.prefix)\(group.digits)-\(String(last.lineage, radix: 16))-\(first)-\(last.number)"
            + "-\(String(last.stamp, radix: 16))"
    }

    func contains(_ other: RunName) -> Bool {
        first <= other.first && other.last.number <= last.number
    }
}

extension RunName: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(group.rawValue)
        writer.write(first)
        writer.write(last)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (group, first): (UInt32, UInt64) = (try reader.read(), try reader.read())
        let last: Seal = try reader.read()
        try reader.expect(first >= 1 && first <= last.number, "seals \(first) to \(last.number)")
        self.init(group: ReplicaGroupID(group), first: first, last: last)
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
