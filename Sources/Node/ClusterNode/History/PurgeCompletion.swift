import Base
import LogStorage

/// Delays the report that a purge is complete until the old history files have left the disk, and
/// the attachments that were deleted by then have left the bucket.
///
/// For that, each group must have reached a moment at which none of its objects in the bucket
/// waited to be deleted. The moments may differ, because on a busy node the groups may never all
/// reach that at the same time.
package struct PurgeCompletion: Sendable {
    /// The groups that have been without pending deletions since the purge; nil unless a report
    /// waits. A successor inherits its parent's deletions, so a new group counts as unfinished.
    private var finished: [ReplicaGroupID]?
    /// Identifies the disk's report that it has removed the old history files; nil once that report
    /// has come.
    private var removals: StorageToken?

    package init() {}

    package var isWaiting: Bool { finished != nil }

    /// The history files have been rewritten, so the wait begins.
    package mutating func runsWerePurged(removals: StorageToken) {
        (finished, self.removals) = ([], removals)
    }

    /// The disk has done the work with this token. Returns whether that was the removal of the old
    /// history files.
    package mutating func completed(_ token: StorageToken) -> Bool {
        guard token == removals else { return false }
        removals = nil
        return true
    }

    /// Returns true once, when the purge may be reported.
    package mutating func finish(_ groups: [(id: ReplicaGroupID, pendingDeletionCount: Int)])
        -> Bool
    {
        guard let before = finished else { return false }
        let ids = groups.filter { $0.pendingDeletionCount == 0 || before.contains($0.id) }.map(\.id)
        finished = ids.count == groups.count && removals == nil ? nil : ids
        return finished == nil
    }
}
