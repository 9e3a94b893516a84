import Base
import Placement
import Settings
import ZooKeeperWire

/// Decides the next change of one group's assignment, from what is known at one moment. The
/// assignment is the znode that says which nodes should vote in the group, and which should lead.
///
/// The steps are in `next`, the most urgent first. Those that change voters are in
/// `GroupPlanner+Voters.swift`.
struct GroupPlanner {
    let tables: DecodedTables
    /// Since when each node has been registered or absent.
    let watch: NodeWatch
    /// The timers for which moves and splits wait, such as the time since the cluster last changed.
    let balance: BalanceWatch
    let settings: ControllerSettings
    let now: Instant
    /// The assignments, except those of groups that are being split, whose voters never move.
    private(set) var groups = SortedMap<ReplicaGroupID, GroupAssignment>()
    /// The groups that are changing to their assigned voters. All others are `settled`.
    private(set) var moving: [ReplicaGroupID] = []
    private var settled: [ReplicaGroupID] = []
    /// For each node, the bytes of the replicas that are being moved to its host. They are counted
    /// by host because the nodes of a host may share a disk, and then all report the same free
    /// space.
    private var incomingBytes = SortedMap<NodeID, Int>()
    let moves: ReplicaMoves
    /// Limits the moves that run at once.
    private(set) var budget = MoveBudget()
    /// A separate budget for the replacement of lost voters, so that other moves never delay it.
    private(set) var repairBudget = MoveBudget()

    init(
        _ tables: DecodedTables, watch: NodeWatch, balance: BalanceWatch,
        settings: ControllerSettings, at now: Instant
    ) {
        (self.tables, self.watch, self.balance) = (tables, watch, balance)
        (self.settings, self.now) = (settings, now)
        for (id, assignment) in tables.groups where assignment.successors.isEmpty {
            groups[id] = assignment
            let voters = tables.facts.votersInForce[id] ?? assignment.voters
            let targets = assignment.voters.filter { !voters.contains($0) }
            // If a group only lacks assigned voters that are away, no data is being copied, so it
            // does not count as moving. It needs other voters.
            let isMoving =
                !voters.allSatisfy(assignment.voters.contains)
                || targets.contains(where: watch.isPresent)
            if isMoving { moving.append(id) } else { settled.append(id) }
            for node in targets.flatMap({ Self.nodes(onHostOf: $0, in: tables, watch) }) {
                incomingBytes[node, default: 0] += NodeSpace.bytesNeeded(for: tables.sizes[id])
            }
        }
        let named = Set(groups.values.flatMap(\.voters) + tables.members.keys).sorted()
        moves = ReplicaMoves(groups: groups, places: named.compactMap(watch.place))
        let repairs = moving.filter { inForce($0).contains(where: isLost) }
        budget = makeBudget(beside: moving)
        repairBudget = makeBudget(beside: repairs)
    }

    /// The nodes on the host of `node` that have reported their free space. Other nodes are assumed
    /// to have room.
    private static func nodes(
        onHostOf node: NodeID, in tables: DecodedTables, _ watch: NodeWatch
    ) -> [NodeID] {
        guard let host = watch.place(of: node)?.host else { return [node] }
        return tables.spaces.keys.filter { watch.place(of: $0)?.host == host }
    }

    private func makeBudget(beside running: [ReplicaGroupID]) -> MoveBudget {
        MoveBudget(
            moves: running.map { Set(inForce($0) + assigned($0)).filter(watch.isPresent) },
            nodesCount: tables.members.count, settings)
    }

    /// The most urgent change; nil if all groups are as they should be, or must wait.
    func next() -> ControllerChange? {
        // First cancel the changes of voters that cannot finish, and replace lost voters.
        if let change = groups.keys.firstResult(wayBack) { return change }
        if let change = moving.firstResult(cancelledReduction) { return change }
        let repairable = moving.filter(hasQuorum) + startable(within: repairBudget)
        if let change = repairable.firstResult(repair) { return change }
        let free = startable(within: budget)
        // Add missing voters, and replace those on nodes that are leaving.
        if let change = free.firstResult(addition) ?? free.firstResult(evacuation) { return change }
        // Move replicas off disks with little space, and choose better leaders.
        if let change = relief(among: free) ?? leader() { return change }
        // Spread voters over zones and hosts, and drop surplus voters.
        if let change = spreadingMove() ?? free.firstResult(reduction) { return change }
        if let change = release() ?? balance.ripeGroups(at: now).firstResult(split) {
            return change
        }
        return balancingMove()
    }

    /// The groups that may begin a move now.
    private func startable(within budget: MoveBudget) -> [ReplicaGroupID] {
        guard budget.allowsMove else { return [] }
        return settled.filter { hasQuorum($0) && inForce($0).allSatisfy(budget.isFree) }
    }

    // MARK: Leaders

    /// A group that has had no leader yet keeps its preferred leader, because that node creates the
    /// group. Two creators could write different first log entries, because a voter whose disk is
    /// wiped meanwhile answers them with different replica ids. Another creator would be no
    /// quicker, since it needs an answer from every voter.
    private func leader() -> ControllerChange? {
        let unable = groups.values.map(\.preferredLeader).filter {
            watch.isAway($0, for: settings.leaderGrace, at: now) || tables.state(of: $0) != .active
        }
        // A node drains when it is about to stop. One that only restarts hands its leaderships over
        // by itself, and is back within `leaderGrace`. So only nodes that drain for longer lose
        // their leaderships in the assignments.
        let stopping = watch.draining(for: settings.leaderGrace, at: now)
        let better = moves.betterLeader(
            able: Set(tables.members.keys.filter(isUsable)), unable: stopping.union(unable),
            among: settled.filter { !mayBeUncreated($0) })
        return better.map {
            let leader = $0.assignment.preferredLeader
            return change($0, .leader($0.group, leader), given: leader)
        }
    }

    // MARK: Splits

    /// Plans the split that `clusterctl group split` would, under the conditions that this command
    /// checks. Only the leader knows whether the voters' logs are up to date, and it reports that
    /// with `GroupSize.isRipe`.
    private func split(of group: ReplicaGroupID) -> ControllerChange? {
        guard groups.count == tables.groups.count,
            balance.isCalm(at: now), let assignment = groups[group], assignment.parent == nil,
            tables.facts.votersInForce[group] == assignment.voters,
            assignment.formerVoters.isEmpty, assignment.voters.allSatisfy(canSplit),
            let share = tables.share(of: group), share.partitions.count > 1
        else { return nil }
        // A tree that was recovered from an old replica may lack the newest groups. A split would
        // then use their numbers a second time.
        let isAccounts = GroupNumbers.storesAccounts(group)
        let known = tables.facts.votersInForce.keys + groups.keys
        guard let newest = known.filter({ GroupNumbers.storesAccounts($0) == isAccounts }).max(),
            groups[newest] != nil
        else { return nil }
        let plan = SplitPlan(
            of: share, assignment, leaders: groups.map { ($0.key, $0.value.preferredLeader) },
            active: assignment.voters.filter(isUsable))
        let relied =
            [RookeryPaths.voters(of: group), RookeryPaths.size(of: group)]
            + assignment.voters.map(RookeryPaths.node)
        let write = tables.writing(plan.parent.encoded(), to: RookeryPaths.group(group))
        return ControllerChange(
            reason: .split(group),
            operations: relied.compactMap(tables.checking) + [write] + plan.creations)
    }

    private func canSplit(on node: NodeID) -> Bool {
        tables.members[node]?.registration?.isDraining == false && watch.isSteady(node, at: now)
            && !tables.isDiskLow(on: node)
            && tables.version(of: RookeryPaths.lacksHistory(of: node)) == nil
    }

    // MARK: Placement and balance

    /// Removes from an assignment an operator's choice of voters (`orderedEpoch`) or the targets of
    /// failed moves (`avoided`) once they have expired. Otherwise the next controller would wait
    /// for them to expire again.
    private func release() -> ControllerChange? {
        let (orders, avoidances) = (
            balance.expiredOrders(at: now), balance.expiredAvoidances(at: now)
        )
        return (orders + avoidances).firstResult { group in
            guard let old = groups[group] else { return nil }
            var next = old.led(by: old.preferredLeader)
            if orders.contains(group) { next.orderedEpoch = nil }
            if avoidances.contains(group) { next.avoided = [] }
            return change((group, next), .orderExpired(group), given: nil)
        }
    }

    /// The groups whose replicas may move for balance or for a better spread. Such moves wait until
    /// the nodes and groups have not changed for a while and no node is expected back, since a node
    /// that joins or returns may make them needless.
    private var movable: [ReplicaGroupID] {
        let isAwaited = { (node: NodeID) in
            !tables.isLeaving(node) && !watch.isPresent(node) && !isLost(node)
        }
        guard !tables.roster.isEmpty, budget.allowsBalance, balance.isCalm(at: now),
            groups.count == tables.groups.count, !tables.roster.keys.contains(where: isAwaited)
        else { return [] }
        return groups.filter { id, assignment in
            assignment.orderedEpoch == nil && assignment.parent == nil
                && tables.facts.votersInForce[id] == assignment.voters
                && assignment.voters.allSatisfy { watch.isPresent($0) && budget.isFree($0) }
        }.map(\.key)
    }

    /// Moves a voter that shares its zone or host with another voter of the same group, if that
    /// spreads the voters better.
    private func spreadingMove() -> ControllerChange? {
        if isPlanted(.crowdingNotMended) { return nil }
        return movable.firstResult { group in
            guard moves.colocatedPairs(of: group) > (0, 0) else { return nil }
            let receivers = preferredReceivers(for: group).filter(budget.isFree)
            return moves.spreadingMove(in: group, to: receivers)
        }.flatMap(change)
    }

    private func balancingMove() -> ControllerChange? {
        let groups = movable.filter {
            // A group that still shares history files with another after a split stays where it is.
            $0 != GroupNumbers.coordination
                && tables.version(of: RookeryPaths.sharedRuns(of: $0)) == nil
        }
        // If the best target is busy, balance waits for it. A replica that went to the second
        // emptiest node instead might have to move again later.
        return moves.balancingMove(
            among: groups, from: tables.members.keys.filter(isUsable), to: soundNodes(.storage),
            where: { hasRoom($0, for: $1) && !isAvoided($0, by: $1) }
        ).flatMap { budget.isFree($0.to) ? change($0) : nil }
    }

    // MARK: Nodes

    func assigned(_ group: ReplicaGroupID) -> [NodeID] { groups[group]?.voters ?? [] }

    /// The group's present voters, or its assigned voters if no leader has reported any yet.
    func inForce(_ group: ReplicaGroupID) -> [NodeID] {
        tables.facts.votersInForce[group] ?? assigned(group)
    }

    private func hasQuorum(_ group: ReplicaGroupID) -> Bool { watch.hasQuorum(inForce(group)) }

    /// Whether the node has been away for so long that its replicas are replaced.
    func isLost(_ node: NodeID) -> Bool {
        watch.isAway(node, for: settings.replicaGrace, at: now)
    }

    /// Whether the node is registered and active, is not about to stop, and does not disconnect too
    /// often.
    func isUsable(_ node: NodeID) -> Bool {
        tables.members[node]?.registration?.isDraining == false && watch.isSteady(node, at: now)
            && tables.state(of: node) == .active
    }

    /// A node whose disk is full or hangs stays registered, but is of no use to a majority.
    func canStore(_ node: NodeID) -> Bool {
        watch.isPresent(node) && tables.spaces[node]?.isFull != true
            && !tables.facts.stalledNodes.contains(node)
    }

    func hasSoundDisk(_ node: NodeID) -> Bool { canStore(node) && !tables.isDiskLow(on: node) }

    private func soundNodes(_ role: NodeRole) -> [NodeID] {
        tables.members.filter { id, member in
            member.registration?.has(role) == true && isUsable(id) && hasSoundDisk(id)
        }.map(\.key)
    }

    /// Whether the node's disk has room for a replica of the group. The coordination group needs
    /// none, because every node has a replica of it already.
    private func hasRoom(_ node: NodeID, for group: ReplicaGroupID) -> Bool {
        guard group != GroupNumbers.coordination, let space = tables.spaces[node] else {
            return true
        }
        let needed = NodeSpace.bytesNeeded(for: tables.sizes[group])
        return needed + (incomingBytes[node] ?? 0) <= space.roomBytes
    }

    private func isAvoided(_ node: NodeID, by group: ReplicaGroupID) -> Bool {
        groups[group]?.avoided.contains(node) == true
    }

    /// The nodes that can take a replica of this group.
    func receivers(for group: ReplicaGroupID) -> [NodeID] {
        soundNodes(NodeRole(votingIn: group)).filter {
            !assigned(group).contains($0) && hasRoom($0, for: group)
        }
    }

    /// The receivers to which no move of this group has failed lately.
    func preferredReceivers(for group: ReplicaGroupID) -> [NodeID] {
        receivers(for: group).filter { !isAvoided($0, by: group) }
    }

    // MARK: Changes

    func change(_ move: ReplicaMoves.Move) -> ControllerChange? {
        guard let next = groups[move.group]?.replacing(move.from, with: move.to) else { return nil }
        let reason: ControllerChange.Reason =
            watch.isPresent(move.from)
            ? .move(move.group, from: move.from, to: move.to)
            : .replica(move.group, lost: move.from, substitute: move.to)
        return change((move.group, next), reason, given: move.to)
    }

    /// - Parameter given: the node that gets a replica or a leadership. The change fails if that
    ///   node's registration, or its record in the node list, has changed since the planning.
    func change(
        _ change: ReplicaMoves.Change, _ reason: ControllerChange.Reason, given: NodeID?
    ) -> ControllerChange {
        let checked = given.map { [RookeryPaths.node($0), RookeryPaths.record(of: $0)] } ?? []
        let write = tables.assigning(change.assignment, to: change.group)
        return ControllerChange(
            reason: reason, operations: checked.compactMap(tables.checking) + [write])
    }
}

extension Array {
    func firstResult<Result>(_ transform: (Element) -> Result?) -> Result? {
        for element in self {
            if let result = transform(element) { return result }
        }
        return nil
    }
}
