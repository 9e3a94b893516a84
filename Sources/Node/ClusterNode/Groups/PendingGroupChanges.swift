import Admin
import AdminWire
import Base
import Peering
import Placement
import Raft
import Settings
import ZooKeeperWire

/// Operators' changes of the voters, learners and leaders of groups, from request to reply.
///
/// The reply waits until the change is committed or the new leader is elected, so that operators
/// can run one command after the other. A change that takes longer than 10 s continues after the
/// reply.
package struct PendingGroupChanges: Sendable {
    /// How far a change has come.
    package enum Phase: Hashable, Sendable {
        /// The node that is to become a learner creates its replica.
        case awaitsReplica
        /// The new configuration has to be committed.
        case awaitsCommit
        /// The new leader has to be elected.
        case awaitsLeader
    }

    private struct Pending: Sendable {
        var request: GroupChangeRequest
        var phase: Phase
        var deadline: Instant
    }

    /// An operator gets an answer within this time. `clusterctl` waits a little longer.
    private static let answerTimeout: Duration = .seconds(10)

    private var pending: [Pending] = []

    package var nextDeadline: Instant? { pending.isEmpty ? nil : pending.map(\.deadline).min() }

    // MARK: The beginning

    /// Begins the change, or refuses it.
    mutating func begin(
        _ request: GroupChangeRequest, in group: GroupFacts, peers: PeerLinks,
        registrations: SortedMap<NodeID, NodeRegistration>?, at now: Instant
    ) -> GroupDirective {
        let change = request.change
        if let refusal = Self.unknownName(in: change, of: group) {
            return .answer(request.refusal(404, refusal))
        }
        let obstacle =
            change.action == .recover
            ? LostMajority.obstacle(to: change, of: group, registrations: registrations)
            : Self.obstacle(to: change, of: group)
        if let obstacle { return .answer(request.refusal(409, obstacle)) }
        switch change.action {
        case .transfer: return .transfer(for: request)
        case .addLearner: return addLearner(request, to: group, peers: peers, at: now)
        case .promote: return .propose(.promote(change.node), for: request)
        case .demote: return .propose(.demote(change.node), for: request)
        case .remove: return .propose(.remove(change.node), for: request)
        case .recover:
            wait(request, .awaitsCommit, at: now)
            return LostMajority.order(group, for: request.connection)
        }
    }

    /// A refusal if the change names a group or a node that does not exist.
    private static func unknownName(in change: GroupChange, of group: GroupFacts) -> GroupRefusal? {
        guard group.plan != nil else {
            return GroupRefusal("not_found", "there is no group \(group.id)")
        }
        guard group.node.clusterNodes.contains(where: { $0.id == change.node }) else {
            return GroupRefusal("not_found", "there is no node \(change.node)")
        }
        return nil
    }

    private static func obstacle(to change: GroupChange, of group: GroupFacts) -> GroupRefusal? {
        guard group.node.isRunning, group.isLeader else {
            let known = group.routedLeader
            return .notLeader(known == group.node.id ? nil : known, of: group.id)
        }
        if change.action != .transfer, group.assignment?.successors.isEmpty == false {
            let message = "\(group.id) is being split: wait, and then change the two new groups"
            return GroupRefusal("change_running", message)
        }
        // Refuse to leave half of the voters that the group should have, or fewer. Moving a replica
        // by hand may leave one voter fewer for a while, but beyond that the loss of a node could
        // lose the group.
        guard !change.allowsFewerReplicas, change.action == .demote || change.action == .remove,
            let planned = group.wantedVotersCount, let voters = group.raft?.configuration.voters,
            voters.contains(where: { $0.node == change.node })
        else { return nil }
        let left = voters.count - 1
        guard left > 0, left <= planned / 2 else { return nil }
        return GroupRefusal(
            "too_few_replicas",
            "\(group.id) would have \(left) of \(planned) voters: add another one first, or accept"
                + " that with --fewer-replicas")
    }

    /// Asks the future learner's node to create a replica, unless it has one, and to send its id.
    private mutating func addLearner(
        _ request: GroupChangeRequest, to group: GroupFacts, peers: PeerLinks, at now: Instant
    ) -> GroupDirective {
        let node = request.change.node
        let configuration = group.raft?.configuration
        if let configuration, request.isDone(in: configuration) {
            return .answer(request.reply(.unchanged))
        }
        if configuration?.voters.contains(where: { $0.node == node }) == true {
            let message = "\(node) votes in \(group.id): demote it to make it a learner"
            return .answer(request.refusal(409, GroupRefusal("is_voter", message)))
        }
        guard peers.isOpen(node, .consensus) else {
            let message = "\(node) is not connected, so it cannot create a replica"
            return .answer(request.refusal(409, GroupRefusal("unreachable", message)))
        }
        wait(request, .awaitsReplica, at: now)
        return .send(GroupMessage(.createReplica, of: group.id, to: node))
    }

    /// A node reports a replica that the group's configuration lacks. If an operator waits for it,
    /// it is proposed as a learner. Otherwise it becomes one only if the tables want it there.
    mutating func replicaWasCreated(_ member: RaftMember, in group: GroupFacts) -> [GroupDirective]
    {
        let waiting = take(.awaitsReplica, of: group.id) { $0.change.node == member.node }
        guard !waiting.isEmpty else { return VoterReconciler.place(member, in: group) }
        return waiting.map { .propose(.addLearner(member), for: $0) }
    }

    /// Raft has accepted or refused the change.
    mutating func wasProposed(
        _ request: GroupChangeRequest, _ outcome: ConfigurationChangeOutcome, at now: Instant
    ) -> [ChangeReply] {
        switch outcome {
        case .accepted:
            wait(request, .awaitsCommit, at: now)
            return []
        case .unchanged: return [request.reply(.unchanged)]
        case .refused(let refusal):
            return [request.refusal(409, GroupRefusal(refusal, of: request.group))]
        }
    }

    /// The new voters have been written into the group's assignment in the tables, and Raft has
    /// then accepted or refused the change. A refusal is not final, because the group's leader
    /// follows the assignment when it can.
    mutating func wasAssigned(
        _ request: GroupChangeRequest, _ outcome: ConfigurationChangeOutcome, at now: Instant
    ) -> [ChangeReply] {
        if case .refused = outcome { return [request.reply(.begun)] }
        return wasProposed(request, outcome, at: now)
    }

    package mutating func wait(_ request: GroupChangeRequest, _ phase: Phase, at now: Instant) {
        pending.append(Pending(request: request, phase: phase, deadline: now + Self.answerTimeout))
    }

    // MARK: The end

    mutating func configurationDidCommit(
        _ configuration: RaftConfiguration, of group: ReplicaGroupID
    ) -> [ChangeReply] {
        take(.awaitsCommit, of: group) { $0.isDone(in: configuration) }.map { $0.reply(.done) }
    }

    package mutating func transferDidEnd(
        of group: ReplicaGroupID, to node: NodeID, succeeded: Bool
    ) -> [ChangeReply] {
        take(.awaitsLeader, of: group).map { request in
            if succeeded, request.change.node == node { return request.reply(.done) }
            let message = "\(request.change.node) did not become the leader of \(group) in time"
            return request.refusal(409, GroupRefusal("transfer_failed", message))
        }
    }

    /// Takes the result of writing an operator's recovery into the tables. Only a failure is
    /// answered here; after a success, `LostMajority` carries out the recovery.
    mutating func recoveryWriteFinished(
        of group: ReplicaGroupID, _ error: ZooKeeperError?, for connection: ConnectionID
    ) -> [ChangeReply] {
        guard let error else { return [] }
        let message = "the recovery was not written into the coordination tree (\(error))"
        return take { $0.request.connection == connection && $0.request.group == group }
            .map { $0.request.refusal(503, GroupRefusal("timeout", message)) }
    }

    /// This node no longer leads the group. The next leader may commit what this one proposed.
    package mutating func leadershipEnded(
        of group: ReplicaGroupID, under leader: NodeID?
    ) -> [ChangeReply] {
        let proposed = take(.awaitsCommit, of: group) { $0.change.action != .recover }
        let unproposed = take(.awaitsReplica, of: group)
        return proposed.map { $0.reply(.begun) }
            + unproposed.map { $0.refusal(409, .notLeader(leader, of: group)) }
    }

    package mutating func timeDidAdvance(to now: Instant) -> [ChangeReply] {
        take { $0.deadline <= now }.map { late in
            switch late.phase {
            case .awaitsCommit, .awaitsLeader: return late.request.reply(.begun)
            case .awaitsReplica:
                let message = "\(late.request.change.node) did not report its replica in time"
                return late.request.refusal(504, GroupRefusal("timeout", message))
            }
        }
    }

    private mutating func take(
        _ phase: Phase, of group: ReplicaGroupID,
        where isOver: (GroupChangeRequest) -> Bool = { _ in true }
    ) -> [GroupChangeRequest] {
        take { $0.phase == phase && $0.request.group == group && isOver($0.request) }.map(\.request)
    }

    /// Removes and returns the changes for which `isOver` is true.
    private mutating func take(where isOver: (Pending) -> Bool) -> [Pending] {
        guard pending.contains(where: isOver) else { return [] }
        let taken = pending.filter(isOver)
        pending.removeAll(where: isOver)
        return taken
    }
}
