import Base
import NodeReplicas
import Placement

extension ReplicaSet {
    /// The groups that this node reads for hooks. Only one membership group has reports.
    func hookedGroups(_ accounts: PartitionMap) -> [ReplicaGroupID] {
        let reports = accounts.group(of: PartitionID.moderation)
        return servedGroups.filter { $0 == reports || GroupNumbers.storesMessages($0) }
    }
}
