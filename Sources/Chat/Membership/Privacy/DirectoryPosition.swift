internal import Base

/// Where a search of the user directory continues, if there are several membership groups.
struct DirectoryPosition {
    /// This bit tells an encoded position from a plain index of an account, which a group with all
    /// partitions uses.
    private static let mark: UInt64 = 1 << 63

    /// `partition` is the first partition of the group that is being read. `end` is the partition
    /// after its last, or 0 if that is not known yet. If the group's range has another end at the
    /// next page, the group has been split, and `place` no longer holds.
    let partition: PartitionID
    let end: UInt16
    /// The index of the next account in that group.
    let place: UInt32

    init(startOf partition: UInt16) {
        (self.partition, end, place) = (PartitionID(partition), 0, 0)
    }

    init(_ place: Int, in partitions: PartitionRange) {
        (partition, end) = (PartitionID(partitions.lowerBound), partitions.upperBound)
        self.place = UInt32(place)
    }

    init?(_ rawValue: UInt64) {
        guard rawValue >= Self.mark else { return nil }
        partition = PartitionID(UInt16(rawValue >> 48) % Limits.partitionsCount)
        end = UInt16(truncatingIfNeeded: rawValue >> 32)
        place = UInt32(truncatingIfNeeded: rawValue)
    }

    /// From the highest bit: `mark`, 15 bits of `partition`, 16 of `end` and 32 of `place`.
    var rawValue: UInt64 {
        Self.mark | UInt64(partition.rawValue) << 48 | UInt64(end) << 32 | UInt64(place)
    }
}
