/// How much searches may have scanned of a group's open entries, which have no index.
///
/// A seal gives these entries an index. It is worth its cost once the scans have cost about as
/// much. So sends still pay nothing for search, and a group that gets few of them does not scan the
/// same megabytes for ever.
struct OpenScans: Sendable {
    /// A smaller scan costs little more than a question to the index of one more run.
    private static let countedBytesMinimum = 256 << 10
    /// To scan so much takes some 30 ms, like a seal of a few MiB.
    private static let bytesMaximum = 128 << 20

    private var bytes = 0

    var justifyFlush: Bool { bytes >= Self.bytesMaximum }

    mutating func add(bytes scanned: Int) {
        if scanned >= Self.countedBytesMinimum, !justifyFlush { bytes += scanned }
    }
}
