/// The space of the disk with the data directory, as the shell measured it.
public struct DiskSpace: Hashable, Sendable {
    /// The free bytes that this process can use.
    public var freeBytes: Int
    public var totalBytes: Int
    /// Each file takes one inode. Nil if the file system has no such limit.
    public let freeInodes: Int?
    private let totalInodes: Int

    /// - Parameter totalInodes: 0 if there is no limit.
    public init(freeBytes: Int, totalBytes: Int, freeInodes: Int = 0, totalInodes: Int = 0) {
        self.freeBytes = freeBytes
        self.totalBytes = totalBytes
        self.freeInodes = totalInodes > 0 ? freeInodes : nil
        self.totalInodes = totalInodes
    }

    var usedBytes: Int { max(0, totalBytes - freeBytes) }

    /// With fewer inodes the disk counts as full, because they may be gone before the next
    /// measurement.
    private static var inodesMinimum: Int { 32 }

    /// The bytes that new files can take; zero if too few inodes are left.
    public var usableBytes: Int { freeInodes ?? .max < Self.inodesMinimum ? 0 : freeBytes }

    /// Whether the disk is low, so that an operator should make room. The limit is a twentieth of
    /// the disk, but at most 1 GiB and at least four segments of the log.
    ///
    /// - Parameter level: the disk's level before this measurement.
    func lacksBytes(segmentBytes: Int, after level: SpaceLevel) -> Bool {
        Self.isBelow(freeBytes, lowBytes(segmentBytes), after: level)
    }

    /// The bytes that new replicas can take. They must leave a quarter more than the limit free,
    /// which is what a low disk needs to count as ample again.
    func roomBytes(segmentBytes: Int) -> Int {
        max(0, usableBytes - lowBytes(segmentBytes) / 4 * 5)
    }

    private func lowBytes(_ segmentBytes: Int) -> Int {
        max(min(totalBytes / 20, 1 << 30), 4 * segmentBytes)
    }

    /// Whether inodes are scarce. The limit is a twentieth of them, but at most 10,000 and at least
    /// 64.
    func lacksInodes(after level: SpaceLevel) -> Bool {
        let limit = max(min(totalInodes / 20, 10_000), 2 * Self.inodesMinimum)
        return Self.isBelow(freeInodes ?? .max, limit, after: level)
    }

    /// A low disk counts as ample again only a quarter above the limit, so that the level does not
    /// flap.
    private static func isBelow(_ free: Int, _ limit: Int, after level: SpaceLevel) -> Bool {
        free < (level == .ample ? limit : limit + limit / 4)
    }
}

/// What the disk's space permits.
public enum SpaceLevel: String, Hashable, Comparable, Sendable {
    case ample
    /// The node gives its leaderships away and takes no new replicas.
    case low
    /// The node refuses commands for lack of space: the log has begun to use its reserve of spare
    /// segments, or the history files of a group cannot be written.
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
