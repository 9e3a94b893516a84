import Base
import LogStorage

/// Delays the report of a purge until the old runs have left the disk, and the attachments that had
/// ended by then have left the bucket.
///
/// Each group must have had no deletion waiting at some moment. The moments may differ, because a
/// busy node may never have one for all its groups.
package struct PurgeCompletion: Sendable {
    /// The groups that have had such a moment; nil unless a report waits. A successor inherits its
    /// parent's deletions, so a new group counts as unfinished.
    private var finished: [ReplicaGroupID]?
    /// Behind the removals of the old runs; nil once the disk has completed it.
    private var removals: StorageToken?

    package init() {}

    package var isWaiting: Bool { finished != nil }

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
        let now = groups.filter { $0.pendingDeletionCount == 0 || before.contains($0.id) }.map(\.id)
        finished = now.count == groups.count && removals == nil ? nil : now
        return finished == nil
    }
}
