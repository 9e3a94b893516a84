/// The space of the disk with the data directory, as the shell measured it.
public struct DiskSpace: Hashable, Sendable {
    /// What this process can use.
    public var freeBytes: Int
    public var totalBytes: Int

    public init(freeBytes: Int, totalBytes: Int) {
        self.freeBytes = freeBytes
        self.totalBytes = totalBytes
    }

    var usedBytes: Int { max(0, totalBytes - freeBytes) }

    /// An operator should make room below this: a twentieth of the disk, at most 1 GiB, and at
    /// least some segments of the log.
    func lowLimit(segmentBytes: Int) -> Int {
        max(min(totalBytes / 20, 1 << 30), 4 * segmentBytes)
    }
}

/// What the disk's space permits.
public enum SpaceLevel: String, Hashable, Comparable, Sendable {
    case ample
    /// The node gives its leaderships away and takes no new replicas.
    case low
    /// The log's reserve is in use: the node takes no more commands.
    case full

    private var order: Int {
        switch self {
        case .ample: 0
        case .low: 1
        case .full: 2
        }
    }

    public static func < (left: Self, right: Self) -> Bool { left.order < right.order }
}
