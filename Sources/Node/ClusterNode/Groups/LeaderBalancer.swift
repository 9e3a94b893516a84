import Base
import NodeReplicas
import Peering
import Placement
import Raft
import Replication

/// Decides which node leads which group.
///
/// Each group has a preferred leader, which asks the current leader for the leadership. A node that
/// stops transfers its leaderships. A node that is drained or slow, whose clock is off, or whose
/// disk is low or hangs, offers its leaderships, and keeps those that no healthy voter asks for. A
/// node in such a state never asks for a leadership, so a leadership stays where it is if no voter
/// can do better. After each transfer, the group gets a pause before the next. Each decision reads
/// a `GroupFacts`, which is what this node knows about the group and about itself.
package struct LeaderBalancer: Sendable {
    /// The least time between two transfers of one group.
    private static let transferInterval: Duration = .seconds(10)
    /// The shorter pause after this process has first won a group's election, so that leaderships
    /// soon reach their preferred nodes when a cluster starts.
    private static let firstTransferDelay: Duration = .seconds(1)
    /// How long the preferred leader leaves a group to the node that an operator chose.
    private static let orderedLeaderInterval: Duration = .seconds(600)
    /// If a leader is deposed within this time, the cause is probably on its own node.
    private static let shortTenure: Duration = .seconds(30)
    /// Limits the doubling of the pause in `becameFollower`.
    private static let shortTenuresMaximum = 7
    /// A node may lack this many entries and still become the leader.
    private static let transferLagMaximum = 1_024
    /// A transfer stops a group for several syncs and round trips. Beyond these times, an even load
    /// is not worth that.
    private static let balancedDelayMaximum = RaftDelays.Delay(
        sync: .milliseconds(400), roundTrip: .milliseconds(1_100))
    /// The limit for the coordination group is lower, because nodes could be fenced during a slow
    /// transfer.
    private static let coordinationDelayMaximum: Duration = .milliseconds(400)

    /// Whether this node's clock was far from the others at the last check.
    var isClockOff: Bool = false
    /// The earliest time at which this node, as the leader, transfers each group again.
    private var restsUntil: SortedMap<ReplicaGroupID, Instant> = SortedMap()
    /// The earliest time at which this node asks for the leadership of each group again.
    private var pausedUntil: SortedMap<ReplicaGroupID, Instant> = SortedMap()

    /// The sync times and round trips of the nodes. Nil before the first measurement.
    var delays: DelayTable?
    /// Whether this node counts as slow, compared with the other voters of each group.
    private var verdicts: SortedMap<ReplicaGroupID, SlowVerdict> = SortedMap()
    /// Since when this node leads each group, and how often in a row it was deposed within
    /// `shortTenure`.
    private var tenures: SortedMap<ReplicaGroupID, (since: Instant?, shortCount: Int)> = SortedMap()

    // MARK: Slow nodes

    /// Compares this node with the group's other voters. Call it once a second.
    ///
    /// - Parameter isBackedUp: this node leads, and refuses commands because its history files wait
    ///   for the disk. The times of the log's syncs do not show that.
    mutating func compare(
        with voters: [NodeID], of group: ReplicaGroupID, isBackedUp: Bool, at now: Instant
    ) {
        guard let delays else { return }
        verdicts[group, default: SlowVerdict()].record(
            wasSlow: isBackedUp || delays.isSlow(delays.own, in: group, among: voters), at: now)
    }

    private func isJudgedSlow(in group: GroupFacts) -> Bool {
        verdicts[group.id]?.isSlow == true || group.readVerdict?.isSlow == true
    }

    /// Whether the node should not get the group, by the latest measurements.
    private func isSlow(_ node: NodeID, in group: GroupFacts) -> Bool {
        delays?.isSlow(node, in: group.id, among: group.voterNodes) == true
            || node == group.node.id && verdicts[group.id]?.mayBeSlow == true
            || node == group.node.id && group.readVerdict?.mayBeSlow == true
    }

    private func isWorthBalancing(_ group: GroupFacts) -> Bool {
        guard let delay = delays?.quorumDelay(of: group.voterNodes) else { return true }
        if group.isCoordinationGroup {
            return delay.sync + delay.roundTrip <= Self.coordinationDelayMaximum
        }
        let maximum = Self.balancedDelayMaximum
        return delay.sync <= maximum.sync && delay.roundTrip <= maximum.roundTrip
    }

    // MARK: Taking a leadership

    /// Tells the replica whether it may lead. A fenced node may lead only the coordination group,
    /// because no node can confirm its registration while that group has no leader.
    static func allowLeadership(of group: GroupFacts) -> [GroupDirective] {
        guard !group.isCoordinationGroup else { return [] }
        let allowance = GroupDirective.drive(group.id, .leadershipAllowed(group.node.mayLead))
        guard group.node.mayLead, group.leader == nil else { return [allowance] }
        // The preferred leader wins the first election, so that the group needs no transfer.
        let isPreferred = group.preferredLeader == group.node.id
        return [.setPriority(group.id, isPreferred ? .max : 0), allowance]
    }

    /// Asks the leader for a group that this node should lead.
    func requestLeadership(of group: GroupFacts, at now: Instant) -> [GroupMessage] {
        guard group.preferredLeader == group.node.id, mayRequestLeadership(of: group.id, at: now),
            isWorthBalancing(group)
        else { return [] }
        return claim(group, at: now)
    }

    /// Asks the leader for its group, if this node could take over at once.
    func claim(_ group: GroupFacts, at now: Instant) -> [GroupMessage] {
        // If most voters have slow disks, long writes are normal and do not count against this
        // node. So its writes get extra time: twice the sync time of a majority.
        let usualWait = (delays?.quorumDelay(of: group.voterNodes).sync ?? .zero) * 2
        let isDiskSlow = group.node.diskIsSlowAfter.map { now > $0 + usualWait } ?? false
        // A fenced node would not campaign, and the old leader would refuse commands until the
        // transfer times out.
        let mayLead: Bool = group.isCoordinationGroup || group.node.mayLead
        guard group.node.isRunning, group.node.space == .ample, !isDiskSlow, !group.node.isDrained,
            mayLead, !isClockOff, !isSlow(group.node.id, in: group), !group.node.isStalled,
            let raft = group.raft, raft.role == .follower, raft.leader != nil,
            raft.configuration.isVoter(raft.identity.member), !raft.configuration.isJoint,
            raft.commitIndex == group.applied, let leader = group.leader
        else { return [] }
        return [GroupMessage(.claim, of: group.id, to: leader)]
    }

    /// Whether this node accepts a leadership that is transferred to it.
    static func mayTakeOver(_ disk: DiskWatch) -> Bool {
        !disk.hasStall
    }

    /// An operator chose another leader than the preferred one.
    package mutating func operatorChoseLeader(of group: ReplicaGroupID, at now: Instant) {
        pausedUntil[group] = now + Self.orderedLeaderInterval
    }

    /// Whether this node may ask for the leadership now.
    package func mayRequestLeadership(of group: ReplicaGroupID, at now: Instant) -> Bool {
        pausedUntil[group].map { $0 <= now } ?? true
    }

    // MARK: Giving a leadership away

    /// Offers the leadership to the other voters if this node should not lead. Call it once a
    /// second.
    ///
    /// A stalled, slow or drained node also campaigns last. It may still win, because a slow leader
    /// is better than none.
    func stepBack(in group: GroupFacts, at now: Instant) -> [GroupDirective] {
        var directives: [GroupDirective] = []
        let campaignsLast =
            group.node.isStalled || group.node.isDrained || isJudgedSlow(in: group)
        if campaignsLast || group.leader != nil {
            directives.append(.setPriority(group.id, campaignsLast ? 0 : .max))
        }
        guard offers(group), group.isLeader,
            canTransfer(group.id, at: now), let raft = group.raft
        else { return directives }
        return directives
            + raft.followers.filter(\.isVoter).map {
                .send(GroupMessage(.offer, of: group.id, to: $0.node))
            }
    }

    /// Whether this node should give the group's leadership away.
    private func offers(_ group: GroupFacts) -> Bool {
        let node = group.node
        return isClockOff || node.isDrained || node.space > .ample || node.isStalled
            || isJudgedSlow(in: group)
    }

    /// Whether the node that asks for the leadership gets it: the preferred leader, or one that was
    /// offered it.
    func grants(_ group: GroupFacts, to node: NodeID, at now: Instant) -> Bool {
        guard !group.node.isStopping, group.isLeader,
            group.preferredLeader == node && isWorthBalancing(group) || offers(group),
            !isSlow(node, in: group),
            canTransfer(group.id, at: now), let raft = group.raft,
            let follower = raft.followers.first(where: { $0.node == node && $0.isVoter })
        else { return false }
        return follower.mode == .replicate
            && follower.match.distance(to: raft.lastIndex) <= Self.transferLagMaximum
    }

    /// The voters that could take over a group that this node leads. Those with most of the log
    /// come first, and among them the preferred leader. Slow ones come last.
    func successors(in group: GroupFacts) -> [NodeID] {
        guard let raft = group.raft, raft.role == .leader else { return [] }
        let preferred = group.preferredLeader
        let nodes = raft.followers.filter(\.isVoter).sorted { left, right in
            (left.match, left.node == preferred ? 1 : 0)
                > (right.match, right.node == preferred ? 1 : 0)
        }.map(\.node)
        return nodes.filter { !isSlow($0, in: group) } + nodes.filter { isSlow($0, in: group) }
    }

    /// Whether this node leads a group that has another voter.
    static func hasSuccessor(in replicas: ReplicaSet) -> Bool {
        replicas.groups.contains { group in
            guard let raft = replicas.raft(of: group), raft.role == .leader else { return false }
            return raft.followers.contains(where: \.isVoter)
        }
    }

    package func canTransfer(_ group: ReplicaGroupID, at now: Instant) -> Bool {
        restsUntil[group].map { $0 <= now } ?? true
    }

    /// This node began to transfer the group, or has just become its leader.
    package mutating func leadershipMoved(of group: ReplicaGroupID, at now: Instant) {
        let isFirst = restsUntil[group] == nil
        restsUntil[group] = now + (isFirst ? Self.firstTransferDelay : Self.transferInterval)
        tenures[group] = nil
    }

    package mutating func leadershipBegan(of group: ReplicaGroupID, at now: Instant) {
        let shortCount = tenures[group]?.shortCount ?? 0
        leadershipMoved(of: group, at: now)
        tenures[group] = (now, shortCount)
    }

    /// Pauses of its process and lost packets depose a leader, but hardly show in the measured
    /// delays. So a node that is deposed again and again waits ever longer before it asks for the
    /// group.
    package mutating func becameFollower(
        in group: ReplicaGroupID, because reason: StepDownReason, at now: Instant
    ) {
        guard let tenure = tenures[group], let since = tenure.since else { return }
        let isShort = now - since < Self.shortTenure && reason != .removed
        let count = isShort ? min(tenure.shortCount + 1, Self.shortTenuresMaximum) : 0
        tenures[group] = (nil, count)
        guard count > 1 else { return }
        let end = now + Self.transferInterval * (1 << (count - 1))
        pausedUntil[group] = max(end, pausedUntil[group] ?? end)
    }
}

extension GroupFacts {
    fileprivate var voterNodes: [NodeID] { raft?.configuration.voters.map(\.node) ?? [] }
    /// Whether this node's disk is slow to read history files. Nil for groups other than message
    /// groups, because they read none.
    fileprivate var readVerdict: SlowVerdict? {
        GroupNumbers.storesMessages(id) ? node.readVerdict : nil
    }
}
