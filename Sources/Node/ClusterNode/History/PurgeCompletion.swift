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
    /// The token that the disk completes after it has removed the old history files; nil once it is
    /// completed.
    private var removals: StorageToken?

    package init() {}

    package var isWaiting: Bool { finished != nil }

    /// The history files have been rewritten, so the wait begins.
    package mutating func runsWerePurged(removals: StorageToken) {
        (finished, self.removals) = ([], removals)
    }

    /// Returns whether the report has waited for this token.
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
