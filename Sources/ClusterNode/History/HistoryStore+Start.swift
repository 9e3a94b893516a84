import Base
import HistoryStorage
import LogStorage
import Messages
import Replication

extension HistoryStore {
    /// Refuses runs that would be taken for the group's own, and holes that nobody can fill.
    func checkRuns(among files: [FileName], of replicas: ReplicaSet) throws(NodeStartFailure) {
        for replica in replicas.messages where replica.machine.lastSeal.number > 0 {
            let (group, lineage) = (replica.group, replica.machine.lastSeal.lineage)
            for name in files.compactMap(RunName.init)
            where name.group == group && name.last.lineage != lineage {
                throw .otherLineage(name.file)
            }
            if replica.runSources.isEmpty, let seals = missingSeals(of: group).first {
                throw .runsMissing(group, seals: seals)
            }
        }
    }
}
