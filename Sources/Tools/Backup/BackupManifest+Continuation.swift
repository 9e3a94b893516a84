public import Base
import HistoryStorage
import Messages
import Placement
import Replication
import Settings

/// A folder gives its backup up only for one of the same history. A successor continues the log
/// indexes, seals and timelines of its ancestors, so it continues their backups too.
extension BackupManifest {
    /// Refuses a group that has begun anew or gone back, as far as a capture shows that before its
    /// state is read. Only the state names the ancestors of a successor.
    public func expectContinuation(
        of group: ReplicaGroupID, at index: LogIndex, lineage: UInt64
    ) throws(BackupFailure) {
        let known = groups.first { $0.id == group }
        if known == nil, GroupNumbers.isSuccessor(group) { return }
        guard let known, known.index <= index,
            known.flush.number == 0 || known.flush.lineage == lineage
        else { throw .otherHistory(group) }
    }

    /// Whether the cluster of this backup has passed through each of the `earlier` ones.
    ///
    /// - Parameter readState: gives the state of one group of this backup.
    public func continues(
        _ earlier: [BackupManifest], readState: (Group) throws -> Bytes
    ) throws -> Bool {
        guard earlier.allSatisfy({ $0.cluster == cluster }) else { return false }
        return try groups.allSatisfy { group in
            let image = try group.image(in: readState(group))
            let messages =
                group.flush.number > 0 ? try group.machine(MessageMachine.self, in: image) : nil
            return earlier.allSatisfy {
                $0.group(
                    continuedBy: group, timelines: image.rules.timelines, stamps: messages?.stamps)
                    != nil
            }
        }
    }

    /// This backup's entry for the group or for an ancestor, if the timelines of the group's state
    /// lead through it; nil if the state has another history.
    ///
    /// A return to copied data directories begins no timeline, so only the seals show it.
    func group(continuedBy group: Group, timelines: Timelines, stamps: FlushStamps?) -> Group? {
        let history = KnownHistory(in: group.scope, through: group.flush, stamps: stamps)
        let own = Ancestor(group.share, lastIndex: group.index, lastFlush: group.flush)
        let line = (group.descent?.ancestors ?? []) + [own]
        return groups.first { known in
            guard line.contains(where: { $0.share == known.share && known.index <= $0.lastIndex }),
                known.flush.number == 0 || known.flush.lineage == group.flush.lineage
            else { return false }
            if isPlanted(.otherTimelineOverwritten) { return true }
            return timelines.contain(known.index, of: known.timeline, at: group.index)
                && (known.flush.number == 0 || history.includes(known.flush))
        }
    }
}
