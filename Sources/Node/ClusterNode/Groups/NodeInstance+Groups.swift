import Admin
import AdminWire
import Base
import Controller
import EntryDelivery
import NodeReplicas
import Peering
import Placement
import Raft
import Replication
import Settings
import ZooKeeperWire

/// Tells `GroupReconciler` what this node knows about each replica group (`GroupFacts`), and
/// carries out what it decides about their leaders and voters. This file also handles operators'
/// changes of a group.
extension NodeInstance {
    /// Brings the groups closer to the wanted voters and leaders, once a second.
    ///
    /// Several other checks that are due once a second run here too, such as that for an upgrade.
    mutating func reconcileGroups(at moment: Moment) {
        let now = moment.monotonic
        guard isRunning, reconciler.call({ $0.isCheckDue(at: now) }) else { return }
        repairRecoveredTree(at: moment)
        recoverCoordinationIfDue(at: moment)
        upgradeIfDue(at: moment)
        followClocks(at: moment)
        showStalledNodesToController(at: moment)
        let groups = tables.groups.map(\.id)
        // Take the next step of each split.
        reconcile(replicas.groups, by: GroupSuccession.check, at: moment)
        for group in groups where replicas.leader(of: group) == nil {
            guard replicas.hasReplica(of: group) || router.leader(of: group) == nil else {
                continue
            }
            sendToPeers(LeaderSearch.check(facts(of: group)))
        }
        reconcile(tables.unfoundedGroups, by: GroupBootstrap.check, at: moment)
        for group in replicas.groups {
            let voters = router.voters(of: group)
            let isBackedUp = replicas.isBackedUp(group) && ledGroups.contains(group)
            reconciler.call {
                $0.leaders.compare(with: voters, of: group, isBackedUp: isBackedUp, at: now)
            }
        }
        let isClockOff = peers.isClockOff(at: moment)
        reconciler.call { $0.leaders.isClockOff = isClockOff }
        // Carry out the recoveries that operators have ordered.
        reconcile(tables.recoveries.keys, by: LostMajority.check, at: moment)
        offerLeaderships(at: moment)
        spreadCoordination()
        publishServers(at: moment)
        for group in ledGroups {
            let steps = reconciler.call { [facts = facts(of: group)] in $0.voters.check(facts) }
            carryOutGroups(steps, at: moment)
        }
        // Find stalled moves of replicas. Then write znodes (`BalanceMarks`) that tell the
        // controller of these, of the free space and of missing history.
        let incoming = IncomingReplica.all(on: self) + IncomingReplica.toLaggingNodes(on: self)
        reconciler.call { $0.arrivals.record(incoming, at: now) }
        carryOutGroups(BalanceMarks(of: self, at: now).changes, at: moment)
        // A log that was set aside after a rollback is deleted once the node votes again in all its
        // groups. A fenced node's tables may be too old to name all these groups.
        if !isFenced {
            storage.removeLeftFilesIfWhole(plan: plan, tables: tables, replicas: replicas)
        }
        for group in groups where tables.preferredLeader(of: group) == plan.node {
            let requests = reconciler.read { [facts = facts(of: group)] in
                $0.leaders.requestLeadership(of: facts, at: now)
            }
            sendToPeers(requests)
        }
    }

    var ledGroups: [ReplicaGroupID] { replicas.ledGroups }

    func facts(of group: ReplicaGroupID) -> GroupFacts { GroupFacts(of: group, on: self) }

    /// Applies `rule` to each group. It carries out one group's directives before it reads the
    /// facts of the next.
    mutating func reconcile(
        _ groups: [ReplicaGroupID], by rule: (GroupFacts) -> [GroupDirective], at moment: Moment
    ) {
        for group in groups {
            let directives = rule(facts(of: group))
            carryOutGroups(directives, at: moment)
        }
    }

    mutating func carryOutGroups(_ directives: [GroupDirective], at moment: Moment) {
        let now = moment.monotonic
        for directive in directives {
            switch directive {
            case .send(let message): sendToPeers([message])
            case .drive(let group, let event): drive(group, event, at: moment)
            case .setPriority(let group, let priority): replicas.setPriority(priority, in: group)
            case .createReplica(let group): createReplica(of: group, for: nil, at: moment)
            case .end(let share, let successors):
                let clock = peers.clock(for: router.voters(of: share.group), at: moment)
                let event = ReplicaEvent.endWanted(share, successors: successors, clock: clock)
                drive(share.group, event, at: moment)
            case .route(let group, let leader): followLeader(leader, of: group, at: now)
            case .addLearner(let group, let member): addLearner(member, to: group, at: moment)
            case .setVoters(let group, let nodes): _ = change(group, .setVoters(nodes), at: moment)
            case .change(let group, let wanted): _ = change(group, wanted, at: moment)
            case .mark(let operation, let group):
                guard coordination?.session.isChanging(.assignment(group)) == false else {
                    continue
                }
                writeTables([operation], for: .assignment(group), at: moment)
            case .propose(let wanted, let request): propose(wanted, for: request, at: moment)
            case .transfer(let request):
                let outcome = transfer(request.group, to: request.change.node, at: moment)
                answerOperators(
                    reconciler.call { $0.transferWasTried(for: request, outcome, at: now) })
            case .writeVoters(let group, let data, let path):
                writeAsLeader([tables.writing(data, to: path)], of: group, at: moment)
            case .confirm(let assignment, let voters, let group):
                let operations = [
                    tables.writing(assignment.encoded(), to: RookeryPaths.group(group)),
                    tables.writing(NodeList(voters).encoded(), to: RookeryPaths.voters(of: group)),
                ]
                writeAsLeader(operations, of: group, at: moment)
            case .write(let data, let path, let change):
                writeTables([tables.writing(data, to: path)], for: change, at: moment)
            case .answer(let reply): answerOperators([reply])
            case .observe(let observation): observations.append(observation)
            }
        }
    }

    /// Writes znodes of a group that this node leads. It does nothing while an earlier write for
    /// the group has no answer, or if the tree lacks the group's znode.
    private mutating func writeAsLeader(
        _ operations: [MultiOperation], of group: ReplicaGroupID, at moment: Moment
    ) {
        guard coordination?.session.isChanging(.assignment(group)) == false,
            tables.version(of: RookeryPaths.group(group)) != nil
        else { return }
        reconciler.call { $0.voters.writeBegan(for: group) }
        writeTables(operations, for: .assignment(group), at: moment)
    }

    mutating func sendToPeers(_ messages: [GroupMessage]) {
        for message in messages { peers.send(message.section, to: message.node, over: .consensus) }
    }

    /// Sends the group's requests to `leader`, and subscribes there to the group's new entries.
    mutating func followLeader(_ leader: NodeID?, of group: ReplicaGroupID, at now: Instant) {
        router.leaderChanged(of: group, to: leader, at: now)
        if let leader { delivery.leaderChanged(of: group, to: leader, at: now) }
    }

    /// Tells the nodes that this one leads the group. It uses the connection that also carries
    /// requests (`bulk`), because a node ignores a leader to which that connection is not open yet.
    mutating func announceLeadership(of group: ReplicaGroupID, to nodes: [NodeID]) {
        for message in LeaderSearch.announce(facts(of: group), to: nodes) {
            peers.send(message.section, to: message.node, over: .bulk)
        }
    }

    mutating func answerOperators(_ replies: [ChangeReply]) {
        for reply in replies {
            if let change = reply.audit { observations.append(.audit(change)) }
            respond(reply.answer, toOperator: reply.connection)
        }
    }

    mutating func changeGroup(
        _ group: ReplicaGroupID, _ change: GroupChange, for connection: ConnectionID,
        at moment: Moment
    ) {
        let directive = reconciler.call { [facts = facts(of: group)] in
            $0.changes.begin(
                GroupChangeRequest(change, of: group, for: connection), in: facts,
                peers: peers, registrations: replicas.registrations, at: moment.monotonic)
        }
        carryOutGroups([directive], at: moment)
    }

    /// Decides whether a change goes to Raft at once, or must first be written into the group's
    /// assignment, which is the table of its wanted voters.
    func firstStep(of change: ConfigurationChange, in group: ReplicaGroupID, at now: Instant)
        -> ManualChange
    {
        ManualChange(
            change, of: facts(of: group), unableToStore: nodesUnableToStore(in: group), at: now)
    }

    private mutating func propose(
        _ wanted: ConfigurationChange, for request: GroupChangeRequest, at moment: Moment
    ) {
        let (group, now) = (request.group, moment.monotonic)
        let outcome: ConfigurationChangeOutcome
        switch firstStep(of: wanted, in: group, at: now) {
        case .propose: outcome = change(wanted, for: request, at: moment)
        case .refuse(let refusal): outcome = .refused(refusal)
        case .assign(let next):
            let write = tables.assigning(next, to: group)
            writeTables([write], for: .groupChange(request, wanted), at: moment)
            return
        }
        answerOperators(reconciler.call { $0.changes.wasProposed(request, outcome, at: now) })
    }

    /// The tree has accepted or refused the voters of an operator's change.
    mutating func assignmentWriteFinished(
        for request: GroupChangeRequest, _ wanted: ConfigurationChange, _ error: ZooKeeperError?,
        at moment: Moment
    ) {
        switch error {
        case nil:
            let outcome = change(wanted, for: request, at: moment)
            answerOperators(
                reconciler.call { $0.changes.wasAssigned(request, outcome, at: moment.monotonic) })
        case .badVersion?:
            // Another write was quicker, so the change is judged again.
            changeGroup(request.group, request.change, for: request.connection, at: moment)
        case let error?:
            let message = "the change may not have been written (\(error)): try again"
            answerOperators([request.refusal(503, GroupRefusal("timeout", message))])
        }
    }

    private mutating func change(
        _ wanted: ConfigurationChange, for request: GroupChangeRequest, at moment: Moment
    ) -> ConfigurationChangeOutcome {
        let outcome = change(request.group, wanted, at: moment)
        if case .accepted = outcome {
            reconciler.call { $0.voters.operatorChanged(request.change.node, in: request.group) }
        }
        return outcome
    }

    /// Handles `--recover-coordination`. The option names the replica's term, which the recovery
    /// changes, so a restart with the same option does nothing.
    mutating func recoverCoordinationIfOrdered(at moment: Moment) {
        guard let term = plan.lostCoordinationTerm, let group = plan.coordinationGroup?.id,
            let (present, isPassive) = replicas.raft(of: group).map({ ($0.term, $0.isPassive) })
        else { return }
        // A passive replica has no Raft configuration yet, so there is nothing to recover.
        guard present == term, !isPassive else {
            return observations.append(.recoveryIgnored(group, present))
        }
        // The other running nodes may form a majority, so give them time to elect a leader.
        let isAlone: Bool = !peers.nodes.contains { peers.isOpen($0, .consensus) }
        let delay: Duration =
            isAlone ? .zero : plan.settings.replica.raft.electionTimeoutMaximum * 2
        reconciler.call { $0.coordinationRecoveryAt = moment.monotonic + delay }
        recoverCoordinationIfDue(at: moment)
    }

    private mutating func recoverCoordinationIfDue(at moment: Moment) {
        guard let due = reconciler.read({ $0.coordinationRecoveryAt }), due <= moment.monotonic
        else { return }
        reconciler.call { $0.coordinationRecoveryAt = nil }
        reconcile([GroupNumbers.coordination], by: LostMajority.recoverCoordination, at: moment)
    }

    /// Transfers a group's leadership to the voter that has most of its log. Returns false if no
    /// voter can lead.
    @discardableResult
    mutating func transferToAnyVoter(_ group: ReplicaGroupID, at moment: Moment) -> Bool {
        let successors = reconciler.read { [facts = facts(of: group)] in
            $0.leaders.successors(in: facts)
        }
        return successors.contains { transfer(group, to: $0, at: moment) == .begun }
    }
}
