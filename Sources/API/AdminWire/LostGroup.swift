public import Base

/// The reasons why a group cannot be rebuilt from a backup or as an empty group. Nodes and
/// `clusterctl` share these texts.
public enum LostGroup {
    /// The reason why the coordination group cannot be rebuilt, with what to do instead.
    public static let adviceForCoordination =
        "the coordination group cannot be rebuilt alone. If a node has a replica of it, stop all"
        + " nodes and start that one with chatnode --recover-coordination. Otherwise restore the"
        + " whole cluster with clusterctl restore"

    /// Returns a sentence that names a node which still has data of the group; nil if no node has.
    ///
    /// - Parameter relatives: the group's parent and successors, while a split is under way. They
    ///   have its data too.
    public static func holder(
        of group: ReplicaGroupID, or relatives: [ReplicaGroupID], among replicas: [GroupStatus]
    ) -> String? {
        // A replica that knows no voters is empty: it has never got the group's log.
        let filled = replicas.filter { !$0.members.isEmpty }
        if let leader = filled.first(where: { $0.group == group && $0.role == .leader }) {
            return "\(leader.node) leads \(group): nothing to recover"
        }
        if let replica = filled.first(where: { $0.group == group }) {
            return "\(replica.node) has data of \(group): recover from that replica, with neither"
                + " --backup nor --empty"
        }
        return filled.first { relatives.contains($0.group) }.map {
            "\($0.node) has data of \($0.group), which has the partitions of \(group) in a split"
                + " that is under way: recover \($0.group) instead"
        }
    }
}
