/// Counts how much searches have scanned of a group's unflushed entries, which have no search
/// index.
///
/// A flush gives these entries an index. It is worth its cost once the scans have cost about as
/// much. So sends still pay nothing for search, and a group that gets few sends does not scan the
/// same megabytes for ever.
struct OpenScans: Sendable {
    /// Smaller scans are not counted. They take about 4 µs at most, like consulting the index of
    /// one more history file.
    private static let countedBytesMinimum = 16 << 10
    /// Scanning this much takes about 30 ms, like a flush of a few MiB.
    private static let bytesMaximum = 128 << 20

    private var bytes = 0

    /// Whether the scans so far make a flush due.
    var justifyFlush: Bool { bytes >= Self.bytesMaximum }

    mutating func add(bytes scanned: Int) {
        if scanned >= Self.countedBytesMinimum, !justifyFlush { bytes += scanned }
    }
}
