public import Base

/// A sorted set of attachment parts, each with a time. `BucketLedger` has several such sets, and
/// says what the time means in each. The parts of each flush have their own array, so an insertion
/// or a removal moves few elements.
public struct TimedParts: Equatable, Sendable {
    private var flushes = SortedMap<UInt64, SortedMap<AttachmentPart, WallTime>>()
    public private(set) var count = 0
    public private(set) var bytesCount = 0

    public var isEmpty: Bool { count == 0 }
    var all: [AttachmentPart] { flushes.values.flatMap(\.keys) }

    public func contains(_ part: AttachmentPart) -> Bool { flushes[part.flush]?[part] != nil }

    /// Visits the parts after `last` in ascending order, until `body` returns false.
    public func visit(after last: AttachmentPart?, while body: (AttachmentPart, WallTime) -> Bool) {
        for parts in flushes.values[flushes.lowerBound(of: last?.flush ?? 0)...] {
            for index in (last.map(parts.lowerBound(of:)) ?? 0)..<parts.count
            where parts.keys[index] != last {
                guard body(parts.keys[index], parts.values[index]) else { return }
            }
        }
    }

    func visitAll(_ body: (AttachmentPart, WallTime) -> Void) {
        for parts in flushes.values {
            for (part, time) in parts { body(part, time) }
        }
    }

    /// The size of the parts from this flush on whose time is at most `end`.
    public func bytesCount(dueBy end: WallTime, fromFlush flush: UInt64 = 0) -> Int {
        var bytes = 0
        for parts in flushes.values[flushes.lowerBound(of: flush)...] {
            for (part, time) in parts where time <= end { bytes += part.range.count }
        }
        return bytes
    }

    /// The order of parts ignores their group and size, so two different parts can sort as equal.
    /// That happens only with objects in the S3 bucket that belong to no attachment, and the part
    /// that was inserted first stays.
    mutating func insert(_ part: AttachmentPart, at time: WallTime) {
        let next = flushes[part.flush].flatMap { $0.keys.dropFirst($0.lowerBound(of: part)).first }
        if let next, next <= part { return }
        flushes[part.flush, default: SortedMap()][part] = time
        count += 1
        bytesCount += part.range.count
    }

    /// Returns the part's time; nil if it was not there.
    @discardableResult
    mutating func remove(_ part: AttachmentPart) -> WallTime? {
        guard case let time?? = flushes.update(part.flush, { $0.removeValue(forKey: part) }) else {
            return nil
        }
        if flushes[part.flush]?.isEmpty == true { flushes[part.flush] = nil }
        count -= 1
        bytesCount -= part.range.count
        return time
    }

    func keeping(_ partitions: PartitionRange) -> TimedParts {
        var kept = TimedParts()
        visitAll { part, time in
            if partitions.contains(.of(chat: part.attachment.route)) { kept.insert(part, at: time) }
        }
        return kept
    }
}

extension TimedParts: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: count)
        visitAll { writer.write($0, $1) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let (part, time): (AttachmentPart, WallTime) = try reader.readFields()
            insert(part, at: time)
        }
    }
}
