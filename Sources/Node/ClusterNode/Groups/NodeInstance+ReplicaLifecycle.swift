import Base
import Coordination
import CrossGroup
import EntryDelivery
import HistoryStorage
import LogStorage
import Membership
import Messages
import NodeReplicas
import Placement
import Raft
import Replication
import Settings

/// Creates, restores and removes this node's replicas, and tells the other components.
extension NodeInstance {
    /// Restores the replicas that the write-ahead log has. If this node is an initial voter of a
    /// new cluster, it also creates its replica of the coordination group.
    mutating func restoreReplicas(
        _ recovery: Recovery, _ images: SortedMap<ReplicaGroupID, SnapshotImage>, seed: UInt64,
        at moment: Moment
    ) throws(NodeStartFailure) {
        for group in recovery.plans(and: plan) {
            let voters = GroupBootstrap.votersAtStart(of: group, in: plan)
            var found = recovery.groups[group.id]
            if found == nil, voters.contains(plan.node) {
                let replica = ReplicaBlueprint.newID(&random)
                storage.append(.replicaCreated(group.id, replica))
                found = RecoveredGroup(replica: replica)
            }
            guard let found else { continue }
            guard found.replica != .none else {
                // The replica was removed, and the log has only the record of that.
                replicas.recoveredRemoval(of: group.id, in: found.term)
                continue
            }
            storage.restored(
                group.id, snapshot: found.snapshot?.file, bytes: images[group.id]?.body.count ?? 0)
            // The replica gets no permission to create the coordination group: see `foundCluster`.
            let blueprint = ReplicaBlueprint(
                group, found, images[group.id],
                initialVoters: group.kind == .coordination ? [] : voters, seed: seed)
            do throws(DecodeFailure) { try addReplica(blueprint, at: moment) } catch {
                throw NodeStartFailure(error, restoring: found, of: group.id)
            }
        }
        for (group, halt) in plan.halts {
            let index: LogIndex = halt.index
            drive(group, .haltOrdered(at: index, in: halt.era), at: moment)
            let isHalted: Bool = replicas.raft(of: group)?.haltIndex != nil
            observations.append(
                isHalted ? .replicaHalted(group, at: index) : .haltIgnored(group, at: index))
        }
    }

    /// Creates an empty replica, if there is none. `requester` gets its id once that is durable.
    mutating func createReplica(of group: ReplicaGroupID, for requester: NodeID?, at _: Moment) {
        guard tables.plan(of: group) != nil else { return }
        if let raft = replicas.raft(of: group) {
            return sendToPeers(GroupMessage.existing(raft, for: requester))
        }
        guard storage.level == .ample else { return observations.append(.replicaDeclined(group)) }
        storage.createReplica(ReplicaBlueprint.newID(&random), of: group, requester: requester)
    }

    /// Adds the empty replica that `createReplica` began, now that its id is durable.
    mutating func addEmptyReplica(
        _ replica: ReplicaID, of group: ReplicaGroupID, requester: NodeID?, at moment: Moment
    ) {
        let blueprint = ReplicaBlueprint(plan.group(group), empty: replica, seed: random.next())
        do throws(DecodeFailure) { try addReplica(blueprint, at: moment) } catch {
            unreachable("an empty replica has nothing to decode: \(error)")
        }
        observations.append(.replicaCreated(group, replica))
        if let requester { sendToPeers([.created(replica, of: group, to: requester)]) }
        // Check whether the group must be bootstrapped, but check no other group. Another group's
        // replica may be durable but not added yet, and would be created twice.
        reconcile([group], by: GroupBootstrap.check, at: moment)
    }

    /// Adds the replica of a split's successor or of a rebuilt group, once the log has recorded the
    /// replica and its first snapshot, which is `image`. An operator rebuilds a group that has lost
    /// all its replicas, from a backup or from nothing.
    mutating func addSuccessor(_ image: SuccessorImage, as replica: ReplicaID, at moment: Moment) {
        let group = image.material.group
        if isPlanted(.successorBegunTwice) { _ = replicas.remove(group) }
        let blueprint = ReplicaBlueprint(plan.group(group), image, as: replica, seed: random.next())
        do throws(DecodeFailure) { try addReplica(blueprint, at: moment) } catch {
            unreachable("\(group) cannot read the state of its parent: \(error)")
        }
        let index = image.material.position.index
        guard !rebuilder.call({ $0.takeReplica(replica, of: group) }) else {
            observations.append(.groupRecovered(group, commit: index, last: index))
            // This is the rebuilt replica. Another operator may have ordered a later recovery of
            // its group meanwhile.
            return reconcile([group], by: LostMajority.check, at: moment)
        }
        observations.append(.successorBegan(group, at: index))
        let campaigns = tables.preferredLeader(of: group) == plan.node
        drive(group, .succeeded(campaigns: campaigns), at: moment)
        if isPlanted(.parentRemovedAtOnce), let parent = tables.assignments[group]?.parent,
            replicas.end(of: parent)?.successors.allSatisfy({ replicas.knows($0.group) }) == true
        {
            drive(parent, .retired, at: moment)
        }
    }

    mutating func carryOutRebuilder(at moment: Moment, into directives: inout [NodeDirective]) {
        for directive in rebuilder.call({ $0.takeDirectives() }) {
            switch directive {
            case .make(let making, let rebuild):
                startWork(.restore(making), for: .rebuild(rebuild), into: &directives)
            case .supply(let order): history.handle(order)
            case .removeEmptyReplica(let group):
                // A passive replica has no configuration, and so no data.
                guard replicas.raft(of: group)?.isPassive == true else { continue }
                removeReplica(of: group, at: moment, into: &directives)
            case .record(let image, let replica):
                let group = image.material.group
                guard storage.canBegin(group), !replicas.hasReplica(of: group) else {
                    rebuilder.call { $0.handle(.overtaken, at: moment.monotonic) }
                    continue
                }
                storage.begin(image, as: replica)
            case .release(let state): startWork(.release(state), for: .release, into: &directives)
            case .answer(let answer, let connection): respond(answer, toOperator: connection)
            }
        }
    }

    private mutating func addReplica(
        _ blueprint: ReplicaBlueprint, at moment: Moment
    ) throws(DecodeFailure) {
        let (group, now) = (blueprint.group.id, moment.monotonic)
        let blueprint = blueprint.sharingMemory(with: tables.groups, on: plan.node)
        switch blueprint.group.kind {
        case .coordination:
            replicas.add(try blueprint.make(CoordinationMachine.self, in: plan, at: now))
            coordinationReplicaBegan(at: moment)
        case .membership:
            let replica = try blueprint.make(MembershipMachine.self, in: plan, at: now)
            delivery.replicaAdded(group, applied: replica.applied)
            replicas.add(replica)
        case .messages:
            let replica = try blueprint.make(MessageMachine.self, in: plan, at: now)
            history.open(group, at: replica.machine.lastFlush, replica.machine.flushedContents)
            delivery.replicaAdded(group, applied: replica.applied)
            replicas.add(replica)
        }
        reconcile([group], by: LeaderBalancer.allowLeadership, at: moment)
        votersDidChange(of: group)
        tellRules(to: [group], at: moment)
    }

    /// Tells the router the group's voters, which it tries while it knows no leader.
    mutating func votersDidChange(of group: ReplicaGroupID) {
        guard let configuration = replicas.raft(of: group)?.configuration, !configuration.isEmpty
        else { return }
        let nodes = Set((configuration.voters + configuration.outgoing).map(\.node)).sorted()
        router.votersChanged(of: group, to: nodes)
    }

    /// The group continues without this node. Everything of its replica is deleted.
    mutating func removeReplica(
        of group: ReplicaGroupID, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        guard let raft = replicas.raft(of: group) else { return }
        let (results, replica) = replicas.remove(group)
        startWork(.release(replica), for: .release, into: &directives)
        for (requester, result) in results where !CoordinationServer.isProposal(requester.request) {
            reply(result, to: requester, of: group, at: moment)
        }
        router.replicaFollows(nil, in: group)
        stopSending(for: group)
        revocations.leadershipEnded(of: group)
        if group == GroupNumbers.coordination { closeCoordinationClients(into: &directives) }
        answerOperators(
            reconciler.call { $0.changes.leadershipEnded(of: group, under: raft.leader) })
        delivery.replicaRemoved(group)
        history.close(group, at: moment.monotonic)
        storage.removeReplica(of: group, in: raft.term)
        directives.append(.observe(.replicaRemoved(group, raft.identity.replica)))
    }
}
