import Base
import HistoryStorage
import LogStorage
import Messages
import NodeReplicas
import Replication

extension HistoryStore {
    /// Refuses the start if the disk has history files of another *lineage*, or files that
    /// contradict each other where the snapshot cannot say which is right. Either way the node
    /// might otherwise remove the wrong files. The lineage is a number in each file's name. A group
    /// shares it with its ancestors, but not with the same group of an unrelated cluster.
    ///
    /// A missing file is no reason to refuse: the node reports it, and serves all other data.
    func checkRuns(among files: [FileName], of replicas: ReplicaSet) throws(NodeStartFailure) {
        for replica in replicas.messages where replica.machine.lastFlush.number > 0 {
            let group = replica.group
            let (holes, history) = (missingFlushes(of: group), history(of: group))
            for name in files.compactMap(RunName.init) {
                guard case .foreign(let reason) = history.verdict(on: name) else { continue }
                // An ancestor's file of another lineage may belong to another replica on this node.
                // It proves a mistake only if it covers flushes that this replica lacks, and is
                // named after the group that made those flushes (`maker`).
                let isInPlace =
                    name.group == history.scope.maker(ofFlush: name.first)
                    && holes.contains { $0.overlaps(name.flushes) }
                // A contradicting file of the group's own lineage stops the start only if the
                // replica counts it among its files (`runs`).
                let isRefused =
                    name.last.lineage == history.flush.lineage
                    ? history.runs.contains(name) : name.group == group || isInPlace
                if isRefused { throw .otherLineage(name.file, reason: reason) }
            }
        }
    }
}
