internal import Base

/// Which history files the purges of a group must rewrite. Each purge rewrites the files from some
/// flush on, its "lowest flush". For a full purge that is 0.
///
/// A replica that was offline learns only the newest state, so a purge of only the newer files must
/// not hide an earlier purge that reached further back. A purge is therefore dropped from the table
/// only when a later one reaches at least as far. As a result, both keys and values ascend.
///
/// In the files that it rewrites, a partial purge does all that a full purge does. So a file's
/// generation always says which texts were removed from it. The price is that any purge ends the
/// time in which a report can recover a deleted text. Deletions stay pending until a full purge.
struct PurgeExtents: Sendable {
    /// The lowest flush of each purge, by the purge's generation: the number of the flush that
    /// began it.
    private var lowestFlushes = SortedMap<UInt64, UInt64>()

    init() {}

    /// The number of the flush that began the newest purge; 0 if there was none.
    var generation: UInt64 { lowestFlushes.last?.key ?? 0 }
    var isNewestPartial: Bool { lowestFlushes.last?.value ?? 0 > 0 }

    mutating func add(generation: UInt64, from lowestFlush: UInt64) {
        while let last = lowestFlushes.last, last.value >= lowestFlush {
            lowestFlushes[last.key] = nil
        }
        lowestFlushes[generation] = lowestFlush
    }

    /// The lowest flush that any purge with a generation above `flush` reaches. A history file that
    /// has missed these purges must be rewritten if it has that flush or a later one.
    ///
    /// - Precondition: `flush < generation`.
    func lowestFlush(ofPurgesAfter flush: UInt64) -> UInt64 {
        lowestFlushes.values[lowestFlushes.lowerBound(of: flush + 1)]
    }
}

extension PurgeExtents: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: lowestFlushes.count)
        for (generation, lowestFlush) in lowestFlushes {
            writer.writeVarint(generation)
            writer.writeVarint(lowestFlush)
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
