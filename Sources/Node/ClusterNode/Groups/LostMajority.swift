import AdminWire
import Base
import Controller
import Placement
import Raft
import Replication

/// Lets a group that lost its majority for good go on from one replica. Entries that only the
/// missing replicas had are lost, so only an operator may order it.
///
/// It would be simplest to make that replica the only voter. But the missing replicas may return
/// after all. They can be a majority of the old configuration, elect a leader, and write a second
/// history. The rule is that the recovery is recorded outside the group first, where every node
/// reads it before it may lead:
///
/// 1. The node with the chosen replica writes `/rookery/groups/<id>/recovered`. That needs the
///    coordination group, which thus decides between two operators, and tells every node.
/// 2. The node reads the order there, and lets its replica go on as the only voter, in a new `Era`.
///    Its whole log counts as committed. If the node crashes first, it reads the order again.
/// 3. All other replicas are superseded once their nodes have read the order: they do not campaign,
///    and give no votes and take no entries in their old era. They are removed once they hear of
///    the new leader, even if their logs are longer. The leader brings the group to its assigned
///    voters, with new replicas.
/// 4. The leader begins a `Timeline` before it takes any request.
///
/// A node leads a membership or message group only after the coordination group has confirmed its
/// registration. By then it has read the order, so replicas that return later elect no leader among
/// themselves. The coordination group has no such protection, so it is recovered first, with all
/// nodes stopped.
///
/// `chatnode --recover-coordination` names the term of the replica, so that the same option does
/// nothing after a restart. A node that is connected to others first waits for two election
/// timeouts, and refuses if it then knows a leader. A successor inherits a recovery of its parent
/// while its assignment names the parent, and its leader then stores that recovery below its own
/// group. A successor that has left its parent before may have other voters and a leader, so the
/// recovery does not affect it.
enum LostMajority {
    /// If the tables have a recovery that this node's replica does not know yet, tells the replica.
    static func check(_ group: GroupFacts) -> [GroupDirective] {
        guard group.node.takesPart, let recovery = group.recovery, let raft = group.raft,
            recovery.era > raft.era
        else { return [] }
        // Only the chosen replica goes on, and only if it is not empty (`isPassive`).
        guard recovery.node == group.node.id, !raft.isPassive else {
            return [.drive(group.id, .groupRecovered(in: recovery.era))]
        }
        return goOn(from: raft, in: recovery.era)
    }

    /// Recovers the coordination group, which cannot record its recovery in its own tree. Its other
    /// replicas learn of the new era only from this node, so the operator must start them later.
    /// Like any recovery, this is refused while the group has a leader.
    static func recoverCoordination(_ group: GroupFacts) -> [GroupDirective] {
        guard let raft = group.raft else { return [] }
        if let leader = group.leader {
            return [.observe(.recoveryRefused(group.id, leader: leader))]
        }
        // Meanwhile another recovery may have replaced the replica with an empty one.
        guard !raft.isPassive else { return [.observe(.recoveryIgnored(group.id, raft.term))] }
        return goOn(from: raft, in: raft.era.next(on: group.node.id))
    }

    private static func goOn(from raft: RaftInstance, in era: Era) -> [GroupDirective] {
        let group = raft.identity.group
        let last: LogIndex = min(raft.lastIndex, raft.haltIndex?.previous ?? raft.lastIndex)
        return [
            .observe(.groupRecovered(group, commit: raft.commitIndex, last: last)),
            .drive(group, .recoveryOrdered(in: era)),
        ]
    }

    // MARK: The operator's order

    /// Writes into the tables that the group goes on from this node's replica.
    static func order(_ group: GroupFacts, for connection: ConnectionID) -> GroupDirective {
        let era = max(group.raft?.era ?? .first, group.recovery?.era ?? .first)
        let recovery = GroupRecovery(era: era.next(on: group.node.id), node: group.node.id)
        return .write(
            recovery.encoded(), to: RookeryPaths.recovery(of: group.id),
            for: .recovery(group.id, for: connection))
    }

    /// Why the operator's order to recover the group from this node's replica is refused; nil if it
    /// is accepted. A recovery loses entries, so it is refused while the group has a leader or
    /// enough voters to elect one.
    static func obstacle(
        to change: GroupChange, of group: GroupFacts,
        registrations: SortedMap<NodeID, NodeRegistration>?
    ) -> GroupRefusal? {
        let node = group.node
        guard change.node == node.id else {
            return GroupRefusal("other_node", "ask \(change.node) itself, which has the replica")
        }
        guard !group.isCoordinationGroup else {
            return GroupRefusal(
                "coordination_group",
                "stop all nodes and start one with chatnode --recover-coordination")
        }
        guard let raft = group.raft, !raft.isPassive else {
            return GroupRefusal("no_replica", "\(node.id) has no replica of \(group.id) with data")
        }
        guard !node.isFenced, let registrations else {
            return GroupRefusal(
                "not_registered",
                "\(node.id) is not registered: the coordination group needs its quorum first, or"
                    + " this node's disk is low, full or hangs")
        }
        // Until its election timeout, a replica still names a leader whose node is gone.
        if let leader = group.leader, registrations[leader] != nil {
            return GroupRefusal("has_quorum", "\(leader) leads \(group.id): nothing to recover")
        }
        // An earlier recovery has superseded this replica, but the node that it chose is gone or
        // has no replica. The old replicas elect no leader even if a majority of them is there, so
        // only another recovery can help.
        if raft.isSuperseded, let chosen = group.recovery?.node,
            registrations[chosen] == nil || change.nodesWithout.contains(chosen)
        {
            return nil
        }
        // A replica may vote unless its node is gone or has said that it does not have it. A halted
        // replica does not vote, and counts as missing.
        func isPresent(_ member: RaftMember) -> Bool {
            if member == raft.identity.member { return raft.haltIndex == nil }
            return registrations[member.node] != nil && !change.nodesWithout.contains(member.node)
        }
        let sets = [raft.configuration.voters, raft.configuration.outgoing].filter { !$0.isEmpty }
        guard sets.contains(where: { $0.count(where: isPresent) <= $0.count / 2 }) else {
            let present = raft.configuration.voters.filter(isPresent).map { "\($0.node)" }
            return GroupRefusal(
                "has_quorum",
                "\(group.id) has a quorum: \(present.joined(separator: ", ")) are there and will"
                    + " elect a leader")
        }
        return nil
    }
}
