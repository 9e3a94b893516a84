import Base
import EntryDelivery
import NodeReplicas
import Peering
import Raft
import Replication
import Settings

/// How a node finds the leader of a group that it does not hear from.
///
/// Raft tells a group's voters and learners who leads, and a new leader announces itself to all
/// nodes. A node that has missed both asks other nodes. That happens if it has no replica, or if
/// its replica is no longer or not yet a member. A former member asks all nodes, because it may
/// know only nodes that have left the group too.
enum LeaderSearch {
    /// The announcements of a new leader. They go to the group's members too, because Raft may not
    /// reach one that has lost its replica.
    static func announce(_ group: GroupFacts, to nodes: [NodeID]) -> [GroupMessage] {
        guard group.isLeader, !group.isCoordinationGroup else { return [] }
        return nodes.filter { $0 != group.node.id }
            .map { .leader(group.node.id, of: group.id, to: $0) }
    }

    /// Asks for the leader if this node knows none. `group.leader` is the leader that this node's
    /// replica follows, and `group.routedLeader` the node to which requests are sent. If only the
    /// latter is known, this node reports its replica there, so that the leader can add the replica
    /// or have it removed.
    static func check(_ group: GroupFacts) -> [GroupMessage] {
        guard let raft = group.raft else {
            guard group.routedLeader == nil else { return [] }
            // Without a replica of the tree, this node may not know the present voters.
            return group.isCoordinationGroup ? ask(group) : askVoters(group)
        }
        guard group.leader == nil else { return [] }
        guard let leader = group.routedLeader, leader != group.node.id else { return ask(group) }
        return [.report(raft, to: leader)]
    }

    /// Asks all other nodes, unless this node's replica follows a leader.
    static func ask(_ group: GroupFacts) -> [GroupMessage] {
        guard group.leader == nil else { return [] }
        return group.node.clusterNodes.filter { $0.id != group.node.id }
            .map { GroupMessage(.whoLeads, of: group.id, to: $0.id) }
    }

    /// In a large cluster this asks only the voters, because all nodes miss the same leaders at
    /// once, and would all ask each other. In a small cluster it asks all nodes.
    static func askVoters(_ group: GroupFacts) -> [GroupMessage] {
        guard group.node.isClusterLarge, let assigned = group.plan?.voters
        else { return ask(group) }
        guard group.leader == nil else { return [] }
        return Set(assigned + (group.writtenVoters ?? [])).subtracting([group.node.id]).sorted()
            .map { GroupMessage(.whoLeads, of: group.id, to: $0) }
    }

    /// Names the leader to a node that asks, if this node reaches it.
    static func answer(_ node: NodeID, about group: GroupFacts, peers: PeerLinks) -> [GroupMessage]
    {
        guard let leader = group.routedLeader, leader != node,
            leader == group.node.id || peers.isOpen(leader, .bulk)
        else { return [] }
        return [.leader(leader, of: group.id, to: node)]
    }

    /// Handles `sender`'s news that `leader` leads the group. If that is wrong, the named node will
    /// say so, or will not answer this node's subscription to the group's new entries. A node that
    /// names itself is believed at once, because the stream of the previous leader counts as silent
    /// only after seconds.
    ///
    /// - Parameter delivery: a stream that has fallen silent shows that the known leader is gone.
    static func follow(
        _ leader: NodeID, namedBy sender: NodeID, of group: GroupFacts, peers: PeerLinks,
        delivery: DeliveryStreams
    ) -> [GroupDirective] {
        guard leader != group.node.id, peers.isOpen(leader, .bulk), group.leader == nil else {
            return []
        }
        var directives: [GroupDirective] = []
        let isMember = group.raft?.isOutside == false
        let known = group.routedLeader
        let replacesKnown = known != leader && (sender == leader || delivery.isSilent(group.id))
        if !isMember, known == nil || replacesKnown {
            directives.append(.route(group.id, to: leader))
        }
        if let raft = group.raft { directives.append(.send(.report(raft, to: leader))) }
        return directives
    }
}

extension ReplicaSet {
    /// Whether this node knows the group's leader and has a link to it. A member of the group
    /// trusts only its own replica. Other nodes go by what they have been told.
    func reachesLeader(
        of group: ReplicaGroupID, from own: NodeID, _ router: RequestRouter<RequestPurpose>,
        _ peers: PeerLinks
    ) -> Bool {
        let leader = isMember(of: group) ? leader(of: group) : router.leader(of: group)
        return leader.map { $0 == own || peers.isOpen($0, .bulk) } ?? false
    }
}
