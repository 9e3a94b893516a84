public import Base
import HistoryStorage
import Placement
import Replication
import Settings

/// A new backup may replace an older backup only if it continues that backup's history. Otherwise a
/// cluster that has lost its data could overwrite its last good backup. A split does not break a
/// history, because a successor continues the log indexes, flushes and timelines of its ancestors.
///
/// A backup of format 2 has no timelines, and keeps the manifest of version 2. An ancestor must not
/// have ended before the index of the backup that its successor continues.
extension BackupManifest {
    /// Refuses a group whose history has restarted or gone back. This is an early check, before the
    /// group's state is downloaded. An unknown successor passes, because only its state names its
    /// ancestors.
    ///
    /// - Parameter lineage: the random number that all history files of the group share. A group
    ///   that has begun anew has another.
    public func expectContinuation(
        of group: ReplicaGroupID, at index: LogIndex, lineage: UInt64
    ) throws(BackupFailure) {
        let known = groups.first { $0.id == group }
        if known == nil, GroupNumbers.isSuccessor(group) { return }
        guard let known, known.index <= index,
            known.flush.number == 0 || known.flush.lineage == lineage
        else { throw .otherHistory(group) }
    }

    /// Returns this backup's entry for `group` or for an ancestor, if the history of `group`
    /// includes the state that this backup has saved; nil if it has another history.
    ///
    /// Without `Feature.electionTimelines`, a cluster that was rolled back to copies of its data
    /// directories begins no new timeline. So `stamps` are compared too: each flush gets a random
    /// number, its stamp, so two histories have different stamps from the point where they part.
    func group(continuedBy group: Group, timelines: Timelines, stamps: FlushStamps?) -> Group? {
        let history = KnownHistory(in: group.scope, through: group.flush, stamps: stamps)
        let own = Ancestor(group.share, lastIndex: group.index, lastFlush: group.flush)
        // The group's ancestors and the group itself, each with the last log index that it has.
        let chain = (group.descent?.ancestors ?? []) + [own]
        return groups.first { known in
            guard chain.contains(where: { $0.share == known.share && known.index <= $0.lastIndex }),
                known.flush.number == 0 || known.flush.lineage == group.flush.lineage
            else { return false }
            if isPlanted(.otherTimelineOverwritten) { return true }
            return timelines.contain(known.index, of: known.timeline, at: group.index)
                && (known.flush.number == 0 || history.includes(known.flush))
        }
    }
}
