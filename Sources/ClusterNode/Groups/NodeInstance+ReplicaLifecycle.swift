import Base
import Coordination
import HistoryStorage
import LogStorage
import Membership
import Messages
import Peering
import Raft
import Replication
import Settings

/// How this node creates, restores and removes replicas.
///
/// Each replica has an id that no other ever had. The log records its creation and its removal
/// before this node tells anybody.
extension NodeInstance {
    // MARK: Creating

    func newReplicaID(_ random: inout SeededRandom) -> ReplicaID {
        ReplicaID(max(1, random.next()))
    }

    /// Creates an empty replica, if there is none. `requester` gets its id once that is durable.
    mutating func createReplica(
        of group: ReplicaGroupID, for requester: NodeID?, at moment: Moment
    ) {
        guard plan.groups.contains(where: { $0.id == group }) else { return }
        if let raft = replicas.raft(of: group) {
            // If this replica was a member, the requester no longer counts it: it has been removed
            // from the group and will learn that soon. Its id must not become a learner again.
            // After a start its own log shows the membership, before the replica knows what is
            // committed.
            let isOrWasMember =
                raft.wasInConfiguration || raft.configuration.contains(raft.identity.member)
            if let requester, !isOrWasMember {
                sendReplicaID(raft.identity.replica, of: group, to: requester)
            } else if let requester, raft.role == .leader || raft.isSuperseded {
                // Two replicas recovered the group. The later era wins as soon as they hear of it.
                announce(raft, to: requester)
            }
            return
        }
        guard storage.level == .ample else {
            return observations.append(.replicaDeclined(group))
        }
        storage.createReplica(newReplicaID(&random), of: group, requester: requester)
    }

    /// Tells the leader of the group which replica this node has. The leader adds it, has it
    /// removed, or knows it already.
    mutating func reportReplica(of group: ReplicaGroupID, to leader: NodeID) {
        guard let raft = replicas.raft(of: group) else { return }
        if raft.wasInConfiguration || raft.configuration.contains(raft.identity.member) {
            announce(raft, to: leader)
        } else {
            sendReplicaID(raft.identity.replica, of: group, to: leader)
        }
    }

    private mutating func announce(_ raft: RaftInstance, to node: NodeID) {
        let letter = ReplicaEnvelope(
            from: raft.identity.replica, to: .none,
            content: RaftMessage.announcement(.init(term: raft.term)))
        peers.send(
            PeerSection(kind: .consensus, group: raft.identity.group, body: letter.encoded()),
            to: node, over: .consensus)
    }

    private mutating func sendReplicaID(
        _ replica: ReplicaID, of group: ReplicaGroupID, to node: NodeID
    ) {
        var writer = ByteWriter(reserving: 8)
        writer.write(replica.rawValue)
        peers.send(
            PeerSection(kind: .replicaCreated, group: group, body: writer.take()), to: node,
            over: .consensus)
    }

    /// The id of an empty replica is durable.
    mutating func addEmptyReplica(
        _ replica: ReplicaID, of group: ReplicaGroupID, requester: NodeID?, at moment: Moment
    ) {
        guard let described = plan.groups.first(where: { $0.id == group }) else { return }
        let member = RaftMember(node: plan.node, replica: replica)
        let recovery = ReplicaRecovery(raft: .empty, snapshotBody: nil)
        let seed = random.next()
        do throws(DecodeFailure) {
            try addReplica(described, member, initialVoters: [], recovery, seed: seed, at: moment)
        } catch {
            unreachable("an empty replica has nothing to decode: \(error)")
        }
        observations.append(.replicaCreated(group, replica))
        if let requester { sendReplicaID(replica, of: group, to: requester) }
        // Only this group: the replicas of others may be durable and not here yet.
        if canBootstrapGroups { bootstrapIfNew(group, at: moment) }
    }

    mutating func addReplica(
        _ group: GroupPlan, _ member: RaftMember, initialVoters: [NodeID],
        _ recovery: ReplicaRecovery, seed: UInt64, at moment: Moment
    ) throws(DecodeFailure) {
        let identity = RaftIdentity(group: group.id, member: member)
        let settings = plan.settings.replica
        let random = SeededRandom(seed: seed).stream(1_000 + UInt64(group.id.rawValue))
        switch group.kind {
        case .coordination:
            var prompt = settings
            // Clients of a follower get their replies once it has applied: it must learn at once
            // what is committed.
            prompt.raft.commitNoticeDelay = .zero
            let replica = try ReplicaInstance<CoordinationMachine>(
                identity: identity, initialVoters: initialVoters, limits: plan.settings.limits,
                recovery: recovery, settings: prompt, random: random, at: moment.monotonic)
            replicas.add(replica)
            coordinationReplicaBegan(at: moment)
        case .membership:
            let replica = try ReplicaInstance<MembershipMachine>(
                identity: identity, initialVoters: initialVoters, limits: plan.settings.limits,
                recovery: recovery, settings: settings, random: random, at: moment.monotonic)
            delivery.replicaAdded(group.id, applied: replica.applied)
            replicas.add(replica)
        case .messages:
            // The open entries of all groups of a node take no more than 16 full seals.
            var shared = settings
            let groupsCount = plan.messageGroups.count { $0.voters.contains(plan.node) }
            shared.sealBytes = settings.sealBytes * 16 / max(groupsCount, 16)
            let replica = try ReplicaInstance<MessageMachine>(
                identity: identity, initialVoters: initialVoters, limits: plan.settings.limits,
                recovery: recovery, settings: shared, random: random, at: moment.monotonic)
            history.open(group.id, at: replica.machine.lastSeal, replica.machine.sealedContents)
            delivery.replicaAdded(group.id, applied: replica.applied)
            replicas.add(replica)
        }
        allowLeadership(of: group.id, at: moment)
        votersDidChange(of: group.id)
        tellRules(to: group.id, at: moment)
    }

    /// The router tries the voters while it knows no leader.
    mutating func votersDidChange(of group: ReplicaGroupID) {
        guard let configuration = replicas.raft(of: group)?.configuration, !configuration.isEmpty
        else { return }
        let nodes = Set((configuration.voters + configuration.outgoing).map(\.node)).sorted()
        router.votersChanged(of: group, to: nodes)
    }

    // MARK: Removing

    /// The group continues without this node. Everything of its replica is deleted.
    mutating func removeReplica(
        of group: ReplicaGroupID, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        guard let raft = replicas.raft(of: group) else { return }
        for (requester, result) in replicas.remove(group)
        where !CoordinationServer.isProposal(requester.request) {
            reply(result, to: requester, of: group, at: moment)
        }
        router.replicaFollows(nil, in: group)
        if plan.membershipGroup?.id == group {
            outbox.leadershipEnded()
            revocations.leadershipEnded()
        }
        if plan.coordinationGroup?.id == group { closeCoordinationClients(into: &directives) }
        endGroupChanges(of: group, under: raft.leader)
        delivery.replicaRemoved(group)
        history.close(group, at: moment.monotonic)
        storage.removeReplica(of: group, in: raft.term)
        directives.append(.observe(.replicaRemoved(group, raft.identity.replica)))
    }
}
