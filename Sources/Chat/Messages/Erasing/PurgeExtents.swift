internal import Base

/// Which runs the purges of a group must rewrite: each purge those from its lowest seal on.
///
/// A full purge has the lowest seal 0. A replica that was away learns only the newest state, so a
/// partial purge must not hide an earlier one that reached further back. A purge is therefore
/// dropped only when a later one reaches at least as far, and both keys and values ascend.
struct PurgeExtents: Sendable {
    /// The lowest seal by generation.
    private var lowestSeals = SortedMap<UInt64, UInt64>()

    init() {}

    /// The seal of the newest purge; 0 if there was none.
    var generation: UInt64 { lowestSeals.last?.key ?? 0 }
    var isNewestPartial: Bool { lowestSeals.last?.value ?? 0 > 0 }

    mutating func add(generation: UInt64, from lowestSeal: UInt64) {
        while let last = lowestSeals.last, last.value >= lowestSeal {
            lowestSeals[last.key] = nil
        }
        lowestSeals[generation] = lowestSeal
    }

    /// - Precondition: `seal < generation`.
    func lowestSeal(ofPurgesAfter seal: UInt64) -> UInt64 {
        lowestSeals.values[lowestSeals.lowerBound(of: seal + 1)]
    }
}

extension PurgeExtents: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: lowestSeals.count)
        for (generation, lowestSeal) in lowestSeals {
            writer.writeVarint(generation)
            writer.writeVarint(lowestSeal)
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let next = try reader.readVarint()
            try reader.expect(next > generation, "the order of purges")
            add(generation: next, from: try reader.readVarint())
        }
    }
}
