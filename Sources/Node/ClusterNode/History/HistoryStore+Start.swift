import Base
import HistoryStorage
import LogStorage
import Messages
import NodeReplicas
import Replication

extension HistoryStore {
    /// Refuses the start if the disk has history files of an unrelated history (another *lineage*,
    /// as a file's name shows), or files that contradict each other where the snapshot cannot say
    /// which is right. Either way the node might otherwise remove the wrong files.
    ///
    /// A missing file is no reason to refuse: the node reports it, and serves all other data.
    func checkRuns(among files: [FileName], of replicas: ReplicaSet) throws(NodeStartFailure) {
        for replica in replicas.messages where replica.machine.lastFlush.number > 0 {
            let group = replica.group
            let (holes, history) = (missingFlushes(of: group), history(of: group))
            for name in files.compactMap(RunName.init) {
                guard case .foreign(let reason) = history.verdict(on: name) else { continue }
                // An ancestor's file of another history may belong to another replica on this node.
                // It proves a mistake only if it covers flushes that this replica lacks, and is
                // named after the group that made those flushes (`maker`).
                let isInPlace =
                    name.group == history.scope.maker(ofFlush: name.first)
                    && holes.contains { $0.overlaps(name.flushes) }
                let isRefused =
                    name.last.lineage == history.flush.lineage
                    ? history.runs.contains(name) : name.group == group || isInPlace
                if isRefused { throw .otherLineage(name.file, reason: reason) }
            }
        }
    }
}
