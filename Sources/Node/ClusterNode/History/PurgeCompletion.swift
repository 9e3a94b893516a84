import Base

/// Delays the report of a purge until the attachments that had ended by then have left the bucket.
///
/// Each group must have had no deletion waiting at some moment. The moments may differ, because a
/// busy node may never have one for all its groups.
package struct PurgeCompletion: Sendable {
    /// The groups that have had such a moment; nil unless a report waits. A successor inherits its
    /// parent's deletions, so a new group counts as unfinished.
    private var finished: [ReplicaGroupID]?

    package init() {}

    package var isWaiting: Bool { finished != nil }

    package mutating func runsWerePurged() { finished = [] }

    /// Returns true once, when the purge may be reported.
    package mutating func finish(_ groups: [(id: ReplicaGroupID, doomedCount: Int)]) -> Bool {
        guard let before = finished else { return false }
        let now = groups.filter { $0.doomedCount == 0 || before.contains($0.id) }.map(\.id)
        finished = now.count == groups.count ? nil : now
        return finished == nil
    }
}
