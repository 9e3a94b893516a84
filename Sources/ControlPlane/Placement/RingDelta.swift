public import Base

/// Why a delta cannot be applied to a ring.
public enum RingDeltaFailure: Error, Hashable, Sendable {
    case startsElsewhere(wanted: RingEpoch, found: RingEpoch)
}

/// The arcs that one epoch of the ring moved, and their new owners.
///
/// Deltas are stored under `/rookery/ring/deltas/<epoch>` for clients that want a few bytes instead
/// of the whole ring. An epoch may have no delta; then clients read the ring.
public struct RingDelta: Hashable, Sendable {
    public let previous: RingEpoch
    public let epoch: RingEpoch
    /// In ascending order and without overlaps, with the new owners.
    public let changes: [Ring.Run]

    /// Creates the delta from one ring to a later one.
    public init(from old: Ring, to new: Ring) {
        invariant(old.epoch < new.epoch, "a delta from \(old.epoch) to \(new.epoch)")
        previous = old.epoch
        epoch = new.epoch
        var changes: [Ring.Run] = []
        for run in new.runs {
            var start: UInt16?
            for arc in run.arcs {
                let hasMoved = old.owners[Int(arc)] != run.owner
                if hasMoved, start == nil { start = arc }
                if !hasMoved, let first = start {
                    changes.append(Ring.Run(arcs: first..<arc, owner: run.owner))
                    start = nil
                }
            }
            if let first = start {
                changes.append(Ring.Run(arcs: first..<run.arcs.upperBound, owner: run.owner))
            }
        }
        self.changes = changes
    }

    /// The number of moved arcs.
    public var arcsCount: Int { changes.reduce(0) { $0 + $1.arcs.count } }
}

/// Encoded as version (1), epoch and previous epoch (64 bits each), number of changes (16 bits),
/// then for each change its first arc, its length and its owner (16 bits each), little-endian.
extension RingDelta: ByteCodable {
    static let formatVersion: UInt8 = 1

    /// The number of bytes that `encode` writes.
    public var encodedBytes: Int { 19 + 6 * changes.count }

    public func encode(into writer: inout ByteWriter) {
        writer.write(Self.formatVersion)
        writer.write(epoch.rawValue)
        writer.write(previous.rawValue)
        writer.write(UInt16(changes.count))
        for run in changes {
            writer.write(run.arcs.lowerBound)
            writer.write(UInt16(run.arcs.count))
            writer.write(run.owner.rawValue)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        try reader.expectVersion(Self.formatVersion, of: "ring's delta")
        epoch = try reader.readEpoch()
        previous = try reader.readEpoch()
        try reader.expect(previous < epoch, "a delta from \(previous) to \(epoch)")
        let count = Int(try reader.read(UInt16.self))
        var changes: [Ring.Run] = []
        changes.reserveCapacity(min(count, 256))
        var end = 0
        for _ in 0..<count {
            let first = Int(try reader.read(UInt16.self))
            let length = Int(try reader.read(UInt16.self))
            try reader.expect(first >= end, "arcs out of order")
            end = first + length
            try reader.expect(length > 0, "a change without arcs")
            try reader.expect(end <= Int(Limits.arcsCount), "arc \(end - 1)")
            changes.append(
                Ring.Run(arcs: UInt16(first)..<UInt16(end), owner: NodeID(try reader.read())))
        }
        self.changes = changes
    }
}
