import AdminWire
import Base
import Placement

/// The message group in which the next page of an export of a user's entries begins.
///
/// A group may be split between two pages. But pages go through the partitions in order, and a
/// split only divides a range of partitions. So a cursor that names a split group is also a valid
/// position in one of its successors.
package enum ExportPlace: Hashable, Sendable {
    /// The page begins in this group.
    case within(GroupShare)
    /// Another node has made the cursor, and knows of a split that this one does not.
    case ahead
    /// The cursor names no message group.
    case unknown

    package init(of cursor: EntriesCursor?, in map: PartitionMap) {
        let shares = map.shares
        guard let cursor else {
            self = .within(shares[0])
            return
        }
        let partition = cursor.chat.map { PartitionID.of(chat: $0) } ?? cursor.partition
        let found =
            shares.first { $0.group == cursor.group }
            ?? partition.flatMap { partition in shares.first { $0.partitions.contains(partition) } }
        guard let found, GroupNumbers.storesMessages(cursor.group) else {
            self = .unknown
            return
        }
        // Successors have higher numbers than their parent. So if this node's map has a lower
        // number for the partition, the map is outdated.
        self = found.group < cursor.group ? .ahead : .within(found)
    }

    /// The start of the partitions after `share`; nil after the last ones.
    package static func cursor(after share: GroupShare, in map: PartitionMap) -> EntriesCursor? {
        guard share.partitions.upperBound < Limits.partitionsCount else { return nil }
        let first = PartitionID(share.partitions.upperBound)
        return EntriesCursor(group: map.group(of: first), partition: first)
    }
}
