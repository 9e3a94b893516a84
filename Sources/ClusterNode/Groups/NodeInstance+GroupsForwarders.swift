import AdminWire
import Base
import Gateway
import Membership
import Peering
import Placement
import Raft
import Replication
import Settings

/// Names that other files of the node still call. Each caller can take the body in its place.
extension NodeInstance {
    // MARK: Start and stop

    mutating func checkShardsCount() {
        let count = Int(replicas.coordination?.latestRules?.shardsCount ?? 0)
        if count > 0, count != plan.partitions.shardsCount {
            failure = plan.conflict(withShardsCount: count)
        }
    }

    /// Begins to transfer all groups that this node leads. Returns whether any transfer began.
    mutating func transferEverything(at moment: Moment) -> Bool {
        ledGroups.count { transferToAnyVoter($0, at: moment) } > 0
    }

    /// A transfer takes no longer.
    var transferTimeout: Duration { plan.settings.replica.raft.electionTimeoutMinimum * 2 }
    var canTransferLeadership: Bool { LeaderBalancer.hasSuccessor(in: replicas) }

    var fenceDeadline: Instant? {
        isFenced ? nil : Fence.deadline(confirmedUntil: coordination?.session.confirmedUntil)
    }

    // MARK: Peers

    func reaches(_ node: NodeID) -> Bool { node == plan.node || peers.isOpen(node, .bulk) }

    mutating func askForLeader(of group: ReplicaGroupID) {
        sendToPeers(LeaderSearch.ask(facts(of: group)))
    }

    mutating func sendLeader(of group: ReplicaGroupID, to node: NodeID) {
        sendToPeers(LeaderSearch.answer(node, about: facts(of: group), peers: peers))
    }

    mutating func handleLeader(_ leader: NodeID, of group: ReplicaGroupID, at moment: Moment) {
        let steps = LeaderSearch.follow(
            leader, of: facts(of: group), peers: peers, delivery: delivery)
        carryOutGroups(steps, at: moment)
    }

    mutating func claim(_ group: ReplicaGroupID, at moment: Moment) {
        sendToPeers(LeaderBalancer.claim(facts(of: group), at: moment.monotonic))
    }

    mutating func handleLeadershipRequest(
        of group: ReplicaGroupID, from node: NodeID, at moment: Moment
    ) {
        if reconciler.leaders.grants(facts(of: group), to: node, at: moment.monotonic) {
            _ = transfer(group, to: node, at: moment)
        }
    }

    mutating func handleCreatedReplica(
        _ member: RaftMember, of group: ReplicaGroupID, at moment: Moment
    ) {
        let directives = reconciler.changes.replicaWasCreated(member, in: facts(of: group))
        carryOutGroups(directives, at: moment)
    }

    // MARK: Operators' changes

    mutating func configurationDidCommit(
        _ configuration: RaftConfiguration, of group: ReplicaGroupID
    ) {
        answerOperators(reconciler.changes.configurationDidCommit(configuration, of: group))
        if group == GroupNumbers.coordination { spreadCoordination() }
    }

    mutating func transferDidEnd(of group: ReplicaGroupID, to node: NodeID, succeeded: Bool) {
        answerOperators(
            reconciler.changes.transferDidEnd(of: group, to: node, succeeded: succeeded))
    }

    mutating func endGroupChanges(of group: ReplicaGroupID, under leader: NodeID?) {
        answerOperators(reconciler.changes.leadershipEnded(of: group, under: leader))
    }

    mutating func expireGroupChanges(at now: Instant) {
        answerOperators(reconciler.changes.timeDidAdvance(to: now))
    }

    mutating func finishUpgrade(for connection: ConnectionID, at moment: Moment) {
        carryOutOrder(.finishUpgrade(upgradeStatus, tables: tables, for: connection), at: moment)
    }

    mutating func change(
        _ setting: SettingsStatus.Setting, for connection: ConnectionID, at moment: Moment
    ) {
        let order = TableOrder.change(
            setting, from: settingsStatus, tables: tables, replicas: replicas, for: connection)
        carryOutOrder(order, at: moment)
    }

    // MARK: Reports

    var registrations: SortedMap<NodeID, NodeRegistration>? { replicas.registrations }

    /// What operators should know although the node works.
    var problems: [String] { tables.problems(with: plan.settings) + hooks.problems }

    func ringStatus(runs: Bool) -> RingStatus {
        RingStatus(plan, tables: tables, replicas: replicas, isFenced: isFenced, withRuns: runs)
    }

    func ringOwner(of user: UserID) -> RingOwnerStatus {
        RingOwnerStatus(of: user, plan, tables: tables, replicas: replicas, isFenced: isFenced)
    }

    func ringOwner(_ answer: ClusterResponse) -> AdminAnswer {
        guard case .found(.account(let account)) = answer else {
            return AdminAnswer(failing: answer)
        }
        return AdminAnswer(status: 200, body: ringOwner(of: account.user).encoded())
    }

    var placementStatus: PlacementStatus {
        PlacementStatus(
            plan, tables: tables, replicas: replicas, router: router, isFenced: isFenced)
    }

    var upgradeStatus: UpgradeStatus {
        UpgradeStatus(plan, tables: tables, replicas: replicas, isFenced: isFenced)
    }

    var settingsStatus: SettingsStatus { SettingsStatus(plan, tables: tables, isFenced: isFenced) }
}

extension GroupReconciler {
    var nextDeadline: Instant? { changes.nextDeadline }

    func canTransfer(_ group: ReplicaGroupID, at now: Instant) -> Bool {
        leaders.canTransfer(group, at: now)
    }

    mutating func leadershipMoved(of group: ReplicaGroupID, at now: Instant) {
        leaders.leadershipMoved(of: group, at: now)
    }
}
