import Base
import ClusterRequests
import Coordination
import CoordinationService
import Monitoring
import NodeReplicas
import Peering
import Placement
import Raft
import Replication
import Settings
import ZooKeeperWire

/// Connects `CoordinationServer` to the rest of the node: passes it events, and carries out its
/// directives. That *server* holds the *service*, which speaks ZooKeeper's protocol with clients,
/// and the node's own ZooKeeper session, which keeps the node registered as running.
extension NodeInstance {
    mutating func coordinationConnected(
        _ connection: ConnectionID, from address: Bytes, at moment: Moment
    ) {
        // The node serves no clients while the cluster format is older than `oldestServed`. Check
        // the format on the disk, not that in the tables, so that a restarted node without a quorum
        // still answers ZooKeeper's health check `ruok`.
        if replicas.hasTree, isRunning, diskFormat >= .oldestServed {
            coordination?.accept(connection, from: address, at: moment)
        } else {
            coordination?.reject(connection)
        }
    }

    /// The node stops. Its clients connect to other nodes, and their sessions continue there.
    mutating func closeCoordinationClients(into directives: inout [NodeDirective]) {
        directives += (coordination?.closeAll() ?? []).map { .closeClient($0) }
    }

    mutating func coordinationTimeDidAdvance(at moment: Moment) {
        guard takesPart else { return }
        recordCoordinationLeader(at: moment)
        if replicas.hasReplica(of: GroupNumbers.coordination) {
            carryOutSession(coordination?.advanceSession(to: moment.monotonic), at: moment)
        }
        controllerTimeDidAdvance(at: moment)
        coordination?.timeDidAdvance(to: moment, machine: replicas.tree)
    }

    // MARK: The replica

    /// This node has a new replica of the tree, or a snapshot has replaced its state.
    mutating func coordinationReplicaBegan(at moment: Moment) {
        coordination?.restored(replicas, at: moment)
        tablesDidChange(at: moment)
    }

    /// Updates the service, the tables and the controller, because the replica of the tree may have
    /// applied entries or may follow another leader.
    mutating func followCoordination(at moment: Moment) {
        switch coordination?.lag(behind: replicas) {
        case .snapshot:
            _ = replicas.takeCoordinationEffects()
            coordinationReplicaBegan(at: moment)
        case .entries:
            let effects = replicas.takeCoordinationEffects()
            coordination?.applied(effects, by: replicas, at: moment)
            if let scope = TableScope(of: effects) { tablesDidChange(in: scope, at: moment) }
        case .nothing: break
        case nil: return
        }
        recordCoordinationLeader(at: moment)
        updateController(at: moment)
        answerTreeReads(at: moment)
    }

    private mutating func recordCoordinationLeader(at moment: Moment) {
        let directive = coordination?.recordLeader(
            replicas: replicas, peers: peers, format: storage.format, at: moment)
        carryOut(directive, at: moment)
    }

    /// On the leader, brings the list of servers in `/zookeeper/config` up to date.
    mutating func publishServers(at moment: Moment) {
        let nodes = tables.nodes
        let directive = coordination?.publishServers(nodes: nodes, replicas: replicas)
        carryOut(directive, at: moment)
    }

    /// Proposes the repairs that are due after a recovery of the coordination group: see
    /// `RecoveredTree`.
    mutating func repairRecoveredTree(at moment: Moment) {
        // The recovery may have lost a change to a longer retention of messages. If a group that
        // this node leads has adopted that retention, write it into the tables again.
        if !isFenced,
            let kept = RecoveredTree.keptRetention(plan, tables: tables, replicas: replicas)
        {
            writeTables([kept], for: .keptRetention, at: moment)
        }
        // These go to the log directly, because `intake` admits no command before they are applied.
        for command in RecoveredTree.repair(in: replicas) {
            guard let term = replicas.readCoordination({ $0.term }) else { return }
            let proposer: Proposer = Proposer(node: plan.node, stream: .housekeeping(term))
            carryOut(.append(Proposal(command: command.encoded(), proposer: proposer)), at: moment)
        }
    }

    /// Gives every node a replica of the tree. The leader asks all nodes without one to create it,
    /// and adds the first new replica as a learner. Raft allows one such change at a time, so the
    /// leader asks the others again once that is committed.
    mutating func spreadCoordination() {
        let ask = PeerSection(kind: .createReplica, group: GroupNumbers.coordination, body: Bytes())
        let nodes = CoordinationServer.nodesWithoutReplica(
            nodes: tables.nodes, replicas: replicas, format: storage.format)
        for node in nodes { peers.send(ask, to: node, over: .consensus) }
    }

    /// Adds a learner that the tables call for, as opposed to one that an operator has ordered.
    mutating func addLearner(_ member: RaftMember, to group: ReplicaGroupID, at moment: Moment) {
        guard replicas.isLeader(of: group), let present = replicas.raft(of: group)?.configuration,
            !present.contains(member),
            group != GroupNumbers.coordination
                || present.learners.count < CoordinationServer.learnersMaximum(in: storage.format)
        else { return }
        // Raft refuses while another change is in progress. The check of all groups, once a second,
        // tries again.
        _ = change(group, .addLearner(member), at: moment)
    }

    // MARK: Peers and proposals

    mutating func handleCoordination(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        let message = try CoordinationMessage(section, from: node, to: plan.node)
        // The client's reads may be queued behind the refused `reconfig`, and run now. They must
        // not see applied entries before the client has got the watch events of those entries.
        if case .reconfigurationRefused = message { followCoordination(at: moment) }
        let nodes = tables.nodes
        let directive = coordination?.receive(
            message, from: node, nodes: nodes, replicas: replicas, at: moment)
        carryOut(directive, at: moment)
    }

    mutating func coordinationPeerLost(_ node: NodeID, at moment: Moment) {
        coordination?.peerLost(node, replicas: replicas, at: moment)
        recordCoordinationLeader(at: moment)
    }

    /// Takes the result of a proposed command. If the command was lost or refused, its proposer is
    /// told. A success needs no report, because the client's node sees it when it applies the
    /// entry.
    mutating func proposalEnded(_ sender: Requester, _ result: RequestResult, at moment: Moment) {
        guard let failure = CommandFailure(result) else { return }
        carryOut(.refuse(Proposer(sender), failure), at: moment)
    }

    mutating func reportEndedProposals(at moment: Moment) {
        let reports = coordination?.reportEndedProposals(
            peers: peers, machine: replicas.tree, at: moment)
        for report in reports ?? [] { carryOut(report, at: moment) }
    }

    /// The number of client connections whose commands this node refuses because it has refused an
    /// earlier one, and ZooKeeper promises their order. It returns to zero when the clients' nodes
    /// have learnt of the refusals.
    package var refusedProposersCount: Int { coordination?.refusedProposersCount ?? 0 }

    // MARK: Barriers

    /// Asks the leader for a *barrier*: the log index that this node must have applied before it
    /// answers the reads of this loop iteration. So these reads are not stale.
    mutating func askCoordinationBarrier(at moment: Moment) {
        if let barrier = coordination?.takeBarrier() { askBarrier(barrier, at: moment) }
    }

    /// Tells the leader that the ZooKeeper session is active.
    mutating func touch(_ session: CoordinationSessionID, at moment: Moment) {
        carryOut(coordination?.touch(session, at: moment), at: moment)
    }

    /// Asks the leader for a read index, whose arrival confirms this node's registration: see
    /// `SessionRenewals`.
    mutating func renewSession(at moment: Moment) {
        guard coordination?.leadership.term != nil, let epoch = coordination?.leadershipEpoch else {
            return
        }
        submit(.treeIndex, for: .renewal(sentAt: moment.monotonic, epoch: epoch), at: moment)
    }

    private mutating func askBarrier(_ barrier: CoordinationBarrier, at moment: Moment) {
        if isPlanted(.readServedWithoutBarrier) {
            return barrierEnded(barrier, coordination?.appliedThrough, at: moment)
        }
        submit(.treeIndex, for: .barrier(barrier), at: moment)
    }

    /// - Parameter index: the log index that the barrier's reads wait for; nil if no leader has
    ///   named one.
    mutating func barrierEnded(
        _ barrier: CoordinationBarrier, _ index: LogIndex?, at moment: Moment
    ) {
        coordination?.barrierEnded(barrier, index: index, machine: replicas.tree, at: moment)
    }

    // MARK: Directives of the service and the server

    mutating func carryOutCoordination(at moment: Moment, into directives: inout [NodeDirective]) {
        let taken = coordination?.takeDirectives() ?? []
        let now = moment.monotonic
        for directive in taken {
            switch directive {
            case .send(let connection, let bytes):
                // The node's own session is a client without a socket. If this is its connection,
                // `own` has the session's directives.
                if let own = coordination?.sessionReceived(bytes, on: connection, at: now) {
                    coordination?.countRenewals(replicas, at: now)
                    carryOutSession(own, at: moment)
                } else {
                    directives.append(.sendToClient(connection, bytes))
                }
            case .close(let connection):
                if let own = coordination?.sessionClosed(connection, at: now) {
                    carryOutSession(own, at: moment)
                } else {
                    coordination?.forget(connection)
                    directives.append(.closeClient(connection))
                }
            case .pause(let connection): directives.append(.pauseClient(connection))
            case .resume(let connection): directives.append(.resumeClient(connection))
            case .propose(let command, let stream, let term):
                carryOut(coordination?.propose(command, of: stream, in: term), at: moment)
            case .readBarrier(let barrier): askBarrier(barrier, at: moment)
            case .tellLeader(let node, let sessions):
                carryOut(.send(.touches(sessions), to: node), at: moment)
            case .reconfigure(let wanted):
                let nodes = tables.nodes
                let next = coordination?.reconfigure(
                    wanted, nodes: nodes, replicas: replicas, peers: peers)
                carryOut(next, at: moment)
            case .word(let connection, let word):
                // One of ZooKeeper's four-letter commands, such as `ruok`.
                var known = CoordinationVitals(
                    plan: plan, replicas: replicas, peers: peers, uptime: now - vitals.startedAt)
                known.addFiles(vitals, log: storage.log, history: history, replicas: replicas)
                coordination?.answer(word, on: connection, vitals: known, machine: replicas.tree)
            case .observe(let observation): directives.append(.observe(.coordination(observation)))
            }
        }
        coordination?.reuse(taken)
    }

    /// Carries out a directive, and the next one that the server gives in return.
    private mutating func carryOut(_ directive: CoordinationDirective?, at moment: Moment) {
        let group = GroupNumbers.coordination
        switch directive {
        case .send(let message, let node): peers.send(message.section, to: node, over: .bulk)
        case .offer(let proposal):
            let intake = intake(of: proposal.proposer.stream)
            carryOut(coordination?.admit(proposal, to: intake), at: moment)
        case .append(let proposal):
            // No reply is needed: clients, and the leader itself, learn from the entry's effects
            // that a command was applied.
            replicas.propose(
                proposal.command, for: proposal.proposer.requester, in: group, needsReply: false)
        case .refuse(let proposer, let why):
            let next = coordination?.refuse(
                proposer, why, peers: peers, machine: replicas.tree, at: moment)
            carryOut(next, at: moment)
        case .changeVoters(let voters, let list, let requester):
            reconfigure(to: voters, toPublish: list, for: requester, at: moment)
        case nil: break
        }
    }

    /// Begins the change of voters that a client's `reconfig` asks for. The voters must usually be
    /// written into the group's assignment in the tables first: see `ManualChange`.
    private mutating func reconfigure(
        to voters: [NodeID], toPublish list: ServerList, for requester: CoordinationRequester,
        at moment: Moment
    ) {
        let group = GroupNumbers.coordination
        let outcome: ConfigurationChangeOutcome
        switch firstStep(of: .setVoters(voters), in: group, at: moment.monotonic) {
        case .propose: outcome = change(group, .setVoters(voters), at: moment)
        case .refuse(let refusal): outcome = .refused(refusal)
        case .assign(let next):
            writeTables(
                [tables.assigning(next, to: group)],
                for: .reconfiguration(voters, toPublish: list, for: requester), at: moment)
            return
        }
        let next = coordination?.votersChanged(
            outcome, to: list, for: requester, machine: replicas.tree)
        carryOut(next, at: moment)
    }

    /// The tree has accepted or refused the voters of a `reconfig`.
    mutating func assignmentWriteFinished(
        of voters: [NodeID], toPublish list: ServerList, for requester: CoordinationRequester,
        _ error: ZooKeeperError?, at moment: Moment
    ) {
        let group = GroupNumbers.coordination
        // The assignment has changed in the meantime, so decide again.
        if error == .badVersion {
            return reconfigure(to: voters, toPublish: list, for: requester, at: moment)
        }
        let outcome = error == nil ? change(group, .setVoters(voters), at: moment) : nil
        let next: CoordinationDirective?
        switch outcome {
        case .accepted?, .unchanged?: next = coordination?.publish(list, for: requester)
        case .refused?, nil:
            // The assignment may have been written, and a leader may still follow it. So the client
            // gets a timeout, which does not promise that nothing changes.
            next = coordination?.refuseReconfiguration(
                requester, .operationTimeout, machine: replicas.tree)
        }
        carryOut(next, at: moment)
    }

    /// The state that decides whether this node's log takes a command of the stream now. A stream
    /// is the commands of one client connection, or the leader's own.
    @inline(never) private func intake(of stream: CoordinationStream) -> ProposalRouter.Intake {
        ProposalRouter.Intake(
            term: replicas.readCoordination { $0.term } ?? .zero,
            isLeading: takesPart && replicas.isLeader(of: GroupNumbers.coordination)
                && !RecoveredTree.awaitsRepair(in: replicas),
            stop: stopping == nil
                ? nil
                : LeaderBalancer.hasSuccessor(in: replicas) ? .withTransfer : .withoutTransfer,
            hasSpace: storage.takesCommand(of: stream))
    }
}
