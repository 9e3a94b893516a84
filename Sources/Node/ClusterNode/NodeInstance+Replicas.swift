import Base
import ClusterRequests
import CrossGroup
import EntryDelivery
import HistoryStorage
import Hooks
import LogStorage
import Membership
import MembershipWire
import Monitoring
import NodeReplicas
import Peering
import Placement
import Raft
import Replication
import Settings

/// Passes events to this node's replicas, and carries out their directives.
extension NodeInstance {
    /// Hands an event to a replica. `dispatch` carries out what the replica wants.
    ///
    /// A starting node must not vote or answer until it is ready: its log is synced, and it has
    /// checked that its disk was not rolled back. So most events are dropped until then.
    mutating func drive(_ group: ReplicaGroupID, _ event: ReplicaEvent, at moment: Moment) {
        var isAllowed = takesPart || event.isAllowedBeforeReady
        if isPlanted(.takesPartBeforeReady) { isAllowed = true }
        guard isAllowed else { return }
        replicas.handle(event, in: group, at: moment.monotonic)
        recordLeader(of: group)
    }

    /// Changes the configuration of a group that this node leads. Every change comes through here,
    /// whether the controller, an operator or ZooKeeper's `reconfig` has ordered it.
    mutating func change(
        _ group: ReplicaGroupID, _ change: ConfigurationChange, at moment: Moment
    ) -> ConfigurationChangeOutcome {
        if case .addLearner(let member) = change,
            let present = replicas.raft(of: group)?.configuration,
            !present.hasRoom(for: member.node, in: storage.format)
        {
            return .refused(.tooManyLearners)
        }
        defer { recordLeader(of: group) }
        let unable = nodesUnableToStore(in: group)
        return replicas.change(group, change, unableToStore: unable, at: moment.monotonic)
    }

    /// Transfers the leadership of a group that this node leads.
    mutating func transfer(
        _ group: ReplicaGroupID, to node: NodeID, at moment: Moment
    ) -> TransferOutcome {
        let outcome = replicas.transferLeadership(of: group, to: node, at: moment.monotonic)
        if outcome == .begun {
            reconciler.call { $0.leaders.leadershipMoved(of: group, at: moment.monotonic) }
        }
        recordLeader(of: group)
        return outcome
    }

    /// Tells the router which leader this node's replica follows now.
    private mutating func recordLeader(of group: ReplicaGroupID) {
        router.replicaFollows(replicas.leader(of: group), in: group)
    }

    // MARK: The replicas' directives

    mutating func carryOutReplicas(at moment: Moment, into directives: inout [NodeDirective]) {
        var taken = Drain(replicas.takeDirectives())
        // Each batch is the stretch of `taken` that one replica has added.
        let batches = replicas.takeBatches()
        var start = 0
        for batch in batches {
            // If the replica has been removed since, only its replies are still carried out.
            let isHere = replicas.hasReplica(of: batch.group)
            var isRemoved = false
            for _ in start..<batch.end {
                let directive = taken.removeFirst()
                if isHere {
                    carryOut(
                        directive, of: batch.group, isRemoved: &isRemoved, at: moment,
                        into: &directives)
                } else if case .reply(let requester, let result) = directive {
                    reply(result, to: requester, of: batch.group, at: moment)
                }
            }
            start = batch.end
            guard isHere else { continue }
            endTiming(batch.group, at: moment.monotonic)
            takeEffects(of: batch.group, at: moment)
            if isRemoved { removeReplica(of: batch.group, at: moment, into: &directives) }
        }
        replicas.reuse(taken.finish(), batches)
    }

    private mutating func carryOut(
        _ directive: ReplicaDirective, of group: ReplicaGroupID, isRemoved: inout Bool,
        at moment: Moment, into directives: inout [NodeDirective]
    ) {
        switch directive {
        case .record(let record): storage.append(record)
        case .awaitDurability(let awaited):
            storage.awaitDurability(of: awaited, in: group, at: moment.monotonic)
        case .send(let envelope, let member):
            peers.send(
                PeerSection(kind: .consensus, group: group, body: envelope), to: member.node,
                over: .consensus)
        case .wantPiece(let bytes, let member):
            replicas.queuePiece(bytes: bytes, to: member, of: group)
        case .sendPiece(let piece, let member): sendBulk(.snapshot, piece, of: group, to: member)
        case .sendPieceResult(let result, let member):
            let isTaken = result.outcome != .refused
            if isTaken { reconciler.call { $0.arrivals.snapshotPiecesCount += 1 } }
            sendBulk(.snapshotResult, result, of: group, to: member)
        case .reply(let requester, let result):
            reply(result, to: requester, of: group, at: moment)
        case .read(let reading, let requester):
            guard !work.isFull else {
                return reply(.overloaded, to: requester, of: group, at: moment)
            }
            read(reading, of: group, for: .reading(group, reading, for: requester), at: moment)
        case .lookUp(let lookup, let reading):
            guard let replica = replicas.replicaID(of: group) else { return }
            read(reading, of: group, for: .lookup(group, replica, lookup, reading), at: moment)
        case .flushHistory(let flush): history.write(flush, of: group, at: moment.monotonic)
        case .keepRuns(let flush): history.keep(flush, of: group, at: moment.monotonic)
        case .awaitRuns(let flush, let contents):
            history.expect(flush, contents, of: group, at: moment.monotonic)
        case .encode(let purpose, let snapshot):
            guard let replica = replicas.replicaID(of: group) else { return }
            startWork(
                .encode(snapshot), for: .snapshot(group, replica, purpose), into: &directives)
        case .restore(let position, let restoration):
            guard let replica = replicas.replicaID(of: group) else { return }
            startWork(
                .restore(restoration), for: .restoration(group, replica, position),
                into: &directives)
        case .ended(let end):
            observations.append(.groupEnded(end))
            history.end(group)
            router.groupEnded(group, successors: end.successors, at: moment.monotonic)
            if isPlanted(.successorStreamedEarly) { delivery.skip(to: end, at: moment.monotonic) }
        case .makeSuccessor(let successor, let making):
            if replicas.knows(successor) { return }
            guard let replica = replicas.replicaID(of: group) else { return }
            startWork(
                .makeSuccessor(making), for: .successor(of: group, replica), into: &directives)
        case .release(let state): startWork(.release(state), for: .release, into: &directives)
        case .save(let material):
            guard let replica = replicas.replicaID(of: group) else { return }
            storage.save(material, of: replica)
        case .observe(let observation):
            directives.append(.observe(.raft(group, observation)))
            handle(observation, of: group, at: moment)
            if case .removedFromGroup = observation { isRemoved = true }
        case .observeSnapshotFailure(let member, let failure):
            directives.append(.observe(.snapshotRefused(group, from: member.node, failure)))
        case .observeCorrectedTime(let before, let now):
            let milliseconds = before.milliseconds - now.milliseconds
            directives.append(.observe(.logTimeCorrected(group, milliseconds: milliseconds)))
        case .observeUnknownRules(let index, let failure):
            directives.append(.observe(.rulesUnknown(group, at: index, failure)))
            replicaStopped(of: group, at: moment)
        }
    }

    /// The replica has stopped for good, but its group may go on elsewhere.
    private mutating func replicaStopped(of group: ReplicaGroupID, at moment: Moment) {
        delivery.leadershipLost(of: group)
        stopSending(for: group)
        revocations.leadershipEnded(of: group)
        router.leaderChanged(of: group, to: nil, at: moment.monotonic)
    }

    /// Sends a message to another replica of the group, over the connection for requests and
    /// snapshots.
    mutating func sendBulk(
        _ kind: PeerSection.Kind, _ content: some ByteCodable, of group: ReplicaGroupID,
        to member: RaftMember
    ) {
        guard let own = replicas.replicaID(of: group) else { return }
        let envelope = ReplicaEnvelope(from: own, to: member.replica, content: content)
        peers.sendBulk(kind, envelope.encoded(), of: group, to: member.node)
    }

    /// Tells the other components about leaders and configurations.
    private mutating func handle(
        _ observation: RaftObservation, of group: ReplicaGroupID, at moment: Moment
    ) {
        switch observation {
        case .becameLeader:
            // The election priority may have been lowered, so that the preferred leader wins the
            // first election. Here and below, it is reset when the group has a leader.
            replicas.setPriority(.max, in: group)
            followLeader(plan.node, of: group, at: moment.monotonic)
            announceLeadership(of: group, to: peers.nodes)
            delivery.askAgain(plan.node, for: group, replicas: replicas, at: moment.monotonic)
            outboxes.leadershipBegan(of: group)
            reconciler.call { $0.leaders.leadershipBegan(of: group, at: moment.monotonic) }
            if isPlanted(.leadershipNeverRests) { transferToAnyVoter(group, at: moment) }
        case .becameFollower(let leader, _, let reason):
            if leader != nil { replicas.setPriority(.max, in: group) }
            reconciler.call {
                $0.leaders.becameFollower(in: group, because: reason, at: moment.monotonic)
            }
            delivery.leadershipLost(of: group)
            stopSending(for: group)
            revocations.leadershipEnded(of: group)
            followLeader(leader, of: group, at: moment.monotonic)
            answerOperators(
                reconciler.call { $0.changes.leadershipEnded(of: group, under: leader) })
        case .diverged: replicaStopped(of: group, at: moment)
        case .configurationChanged: votersDidChange(of: group)
        case .configurationCommitted(let configuration, _):
            answerOperators(
                reconciler.call { $0.changes.configurationDidCommit(configuration, of: group) })
            if group == GroupNumbers.coordination { spreadCoordination() }
            reconcile([group], by: VoterReconciler.writeFirstVoters, at: moment)
        case .transferEnded(let node, let succeeded):
            let replies = reconciler.call {
                $0.changes.transferDidEnd(of: group, to: node, succeeded: succeeded)
            }
            answerOperators(replies)
            if succeeded, group == GroupNumbers.coordination { coordination?.transferred(to: node) }
            if !succeeded, stopping != nil { transferToAnyVoter(group, at: moment) }
        case .becameCandidate: monitor.call { $0.becameCandidate(in: group) }
        case .becamePreCandidate, .truncated, .nonsense, .transferBegan,
            .founded, .removedFromGroup:
            break
        }
    }

    /// Passes the effects of the entries that the replica has applied to the components that need
    /// them.
    private mutating func takeEffects(of group: ReplicaGroupID, at moment: Moment) {
        if group == GroupNumbers.coordination { return followCoordination(at: moment) }
        delivery.replicaWorked(in: group)
        if !hooks.isEmpty { hooks.record(replicas.takeBadges(of: group), in: group) }
        replicas.takeMessageEffects(of: group, into: &buffers.changes)
        if !buffers.changes.isEmpty {
            hooks.record(buffers.changes, in: group, at: moment.monotonic)
            // Tell the membership groups of chat requests that users accepted by using the chat.
            let acceptances = replicas.acceptances(in: buffers.changes, of: group)
            delivery.applied(taking: &buffers.changes, in: group)
            for command in acceptances {
                submit(.record(command), for: .unawaited, at: moment)
            }
        }
        guard GroupNumbers.storesAccounts(group) else { return }
        var streamed: [AppliedEffect<MembershipEffect>] = []
        for applied in replicas.takeMembershipEffects(of: group) {
            switch applied.effect {
            case .outbox(let record): outboxes.call(group) { $0.recordAdded(record) }
            case .commandQueued(let partition):
                crossPartitionDispatcher.commandQueued(partition, in: group, tables.accounts)
            case .friendRequested(let request):
                hooks.record(.friendRequest(request), in: group, at: agreed(moment))
            case .countingChanged(let change):
                hooks.record(.counting(change), in: group, at: agreed(moment))
            case .listChanged: break
            case .updated, .revoked, .tokensVoided, .audienceChanged, .accountChanged:
                streamed.append(applied)
            }
        }
        if !streamed.isEmpty { delivery.applied(taking: &streamed, in: group) }
        outboxes.follow(group, in: replicas, tables.partitions)
        crossPartitionDispatcher.follow(group, in: replicas, tables.accounts)
    }

    /// Sends a replica's result to the node that asked. Two results may have to wait. The outbox
    /// holds back that of a change of members until the chat's message group has applied the
    /// change. `RevocationGuard` holds back the answer to `awaitRevocations` until all nodes know
    /// the revocations.
    mutating func reply(
        _ result: RequestResult, to requester: Requester, of group: ReplicaGroupID,
        at moment: Moment
    ) {
        if case .overloaded = result { replicas.isOverloaded = true }
        if CoordinationServer.isProposal(requester.request) {
            proposalEnded(requester, result, at: moment)
        } else if GroupNumbers.storesAccounts(group), case .done(let bytes) = result,
            let index = MembershipAnswer.revocation(in: bytes), index > .zero
        {
            revocations.await(index, result, for: requester, in: group, at: moment.monotonic)
        } else if !outboxes.takes(result, for: requester, in: group) {
            router.reply(result, to: requester, in: group, at: moment.monotonic)
        }
    }
}
