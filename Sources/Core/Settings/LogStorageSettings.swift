/// The settings of the write-ahead log.
public struct LogStorageSettings: Hashable, Sendable {
    /// Bytes of a segment. With larger segments the log begins a new file less often, but its
    /// recovery takes longer and it needs more disk space.
    public var segmentBytes = 32 << 20
    /// Bytes of one write to the disk. Further records wait for the next write. This limits the
    /// duration of a sync.
    public var batchBytesMaximum = 4 << 20
    /// Segments that are filled with zeros in advance, so that the log need not wait for that when
    /// it begins a new one. They are also the reserve for a full disk.
    public var spareSegments = 2
    /// Damaged segments that are kept for inspection. Older ones are removed.
    public var damagedSegmentsKept = 4

    /// How many files the log can still create on a disk that has no free inodes.
    public static let reservedInodes = 16

    public init() {}

    /// Checks relations between settings. Throws for the first one that does not hold.
    public func validate() throws(LogStorageSettingsFailure) {
        guard segmentBytes >= 4_096, segmentBytes <= 1 << 30, segmentBytes % 512 == 0 else {
            throw LogStorageSettingsFailure(
                message: "segmentBytes \(segmentBytes) is not 4,096...2^30 in steps of 512")
        }
        // At least two batches must fit into a segment, or most of each segment would stay unused.
        guard batchBytesMaximum >= 256, batchBytesMaximum <= segmentBytes / 2 else {
            throw LogStorageSettingsFailure(
                message:
                    "batchBytesMaximum \(batchBytesMaximum) is not 256...\(segmentBytes / 2)"
                    + " (half of segmentBytes)")
        }
        guard (0...16).contains(spareSegments) else {
            throw LogStorageSettingsFailure(message: "spareSegments \(spareSegments) is not 0...16")
        }
        guard (0...1_000).contains(damagedSegmentsKept) else {
            throw LogStorageSettingsFailure(
                message: "damagedSegmentsKept \(damagedSegmentsKept) is not 0...1000")
        }
    }
}

/// Why settings of the write-ahead log are invalid; `message` names the setting to change.
public struct LogStorageSettingsFailure: Error, Hashable, Sendable {
    public let message: String
}
