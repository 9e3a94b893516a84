internal import Base

/// Where a search of the directory goes on among several groups.
struct DirectoryPosition {
    /// No place in a group with all partitions has this bit.
    private static let mark: UInt64 = 1 << 63

    /// The first partition of the group, and the one after its last; 0 if that is not known yet.
    let partition: PartitionID
    let end: UInt16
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

    var rawValue: UInt64 {
        Self.mark | UInt64(partition.rawValue) << 48 | UInt64(end) << 32 | UInt64(place)
    }
}
