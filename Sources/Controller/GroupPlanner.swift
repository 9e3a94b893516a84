import Base
import Placement
import Settings
import ZooKeeperWire

/// Decides the next change of one group's assignment, from what is known at one moment.
struct GroupPlanner {
    private let picture: DecodedTables
    private let watch: NodeWatch
    private let balance: BalanceWatch
    private let settings: ControllerSettings
    private let now: Instant
    /// Without parents, whose voters never move.
    private var groups = SortedMap<ReplicaGroupID, GroupAssignment>()
    /// The groups that are on their way to the assigned voters, and the others.
    private var moving: [ReplicaGroupID] = []
    private var settled: [ReplicaGroupID] = []
    private let moves: ReplicaMoves

    init(
        _ picture: DecodedTables, watch: NodeWatch, balance: BalanceWatch,
        settings: ControllerSettings, at now: Instant
    ) {
        (self.picture, self.watch, self.balance) = (picture, watch, balance)
        (self.settings, self.now) = (settings, now)
        for (id, assignment) in picture.groups where assignment.successors.isEmpty {
            groups[id] = assignment
            let voters = picture.facts.votersInForce[id] ?? assignment.voters
            // A group that only lacks voters that are away does not move: it needs others.
            let isMoving =
                !voters.allSatisfy(assignment.voters.contains)
                || assignment.voters.contains { !voters.contains($0) && watch.isPresent($0) }
            if isMoving { moving.append(id) } else { settled.append(id) }
        }
        let named = Set(groups.values.flatMap(\.voters) + picture.members.keys).sorted()
        moves = ReplicaMoves(groups: groups, places: named.compactMap(watch.place))
    }

    /// The most urgent change; nil if all groups are as they should be, or must wait.
    func next() -> ControllerChange? {
        if let change = moving.firstResult(reversal) ?? moving.firstResult(redirection) {
            return change
        }
        let free = moving.count < settings.groupsMovingMaximum ? settled.filter(hasQuorum) : []
        if let change = free.firstResult(repair) ?? free.firstResult(addition) { return change }
        if let change = free.firstResult(evacuation) ?? leader() { return change }
        if let change = free.firstResult(reduction) ?? release() { return change }
        return balance.ripeGroups(at: now).firstResult(split) ?? balancingMove()
    }

    // MARK: Voters

    /// A move whose new node stays away would hold up splits and other moves. The replica stays
    /// where it is, if it can. An operator's move waits until the node is lost.
    private func reversal(of group: ReplicaGroupID) -> ControllerChange? {
        guard let assignment = groups[group], assignment.orderedEpoch == nil,
            let voters = picture.facts.votersInForce[group],
            let target = assignment.voters.first(where: {
                !voters.contains($0) && watch.isAway($0, for: settings.leaderGrace, at: now)
            }),
            let source = voters.first(where: { !assignment.voters.contains($0) && isUsable($0) })
        else { return nil }
        let next = assignment.replacing(target, with: source)
        return change((group, next), .move(group, from: target, to: source), given: source)
    }

    /// A move whose new node is lost or leaves would never end. It gets another one.
    private func redirection(of group: ReplicaGroupID) -> ControllerChange? {
        let voters = picture.facts.votersInForce[group] ?? []
        let failed = assigned(group).first {
            !voters.contains($0) && (isLost($0) || picture.isLeaving($0))
        }
        return failed.flatMap { substitution(of: $0, in: group) }
    }

    private func repair(of group: ReplicaGroupID) -> ControllerChange? {
        assigned(group).first(where: isLost).flatMap { substitution(of: $0, in: group) }
    }

    private func addition(to group: ReplicaGroupID) -> ControllerChange? {
        guard mayChangeCount(of: group), let wanted = wantedCount(of: group),
            assigned(group).count < wanted, let assignment = groups[group],
            let node = moves.newcomer(to: group, among: receivers(for: group))
        else { return nil }
        let next = assignment.next(
            voters: assignment.voters + [node], leader: assignment.preferredLeader)
        return change((group, next), .voterAdded(group, node), given: node)
    }

    /// Replaces a leaving voter, or drops it if the group has enough without it.
    private func evacuation(of group: ReplicaGroupID) -> ControllerChange? {
        let leaving = assigned(group).filter(picture.isLeaving)
        guard let node = leaving.first(where: { !watch.isPresent($0) }) ?? leaving.first else {
            return nil
        }
        return dropping(node, from: group) ?? substitution(of: node, in: group)
    }

    /// Drops the voter that the group misses least.
    private func reduction(of group: ReplicaGroupID) -> ControllerChange? {
        guard mayChangeCount(of: group) else { return nil }
        let voters = assigned(group)
        let choices = [
            voters.filter { !watch.isPresent($0) }, voters.filter { !isUsable($0) }, voters,
        ]
        return choices.firstResult { moves.mostDispensable(in: group, among: $0) }
            .flatMap { dropping($0, from: group) }
    }

    private func dropping(_ node: NodeID, from group: ReplicaGroupID) -> ControllerChange? {
        let staying = assigned(group).filter { $0 != node }
        guard let assignment = groups[group], let wanted = wantedCount(of: group),
            staying.count >= wanted, watch.hasQuorum(staying)
        else { return nil }
        let next = assignment.next(voters: staying, leader: assignment.preferredLeader)
        return change((group, next), .voterRemoved(group, node), given: nil)
    }

    private func substitution(of node: NodeID, in group: ReplicaGroupID) -> ControllerChange? {
        guard let found = moves.substitution(of: node, in: group, among: receivers(for: group)),
            let substitute = found.assignment.voters.first(where: { !assigned(group).contains($0) })
        else { return nil }
        let reason: ControllerChange.Reason =
            watch.isPresent(node)
            ? .move(group, from: node, to: substitute)
            : .replica(group, lost: node, substitute: substitute)
        return change(found, reason, given: substitute)
    }

    /// Nil before format 3, when groups keep the number that they have.
    private func wantedCount(of group: ReplicaGroupID) -> Int? {
        guard let replicas = picture.settings?.replicas else { return nil }
        guard group == GroupNumbers.coordination else { return replicas }
        let count = picture.roster.count {
            $0.value.has(.coordination) && !picture.isLeaving($0.key)
        }
        return count > 0 ? ReplicaPlacement.coordinationVotersCount(nodesCount: count) : nil
    }

    private func mayChangeCount(of group: ReplicaGroupID) -> Bool {
        guard let replicas = picture.settings?.replicas else { return false }
        return picture.facts.votersInForce[group] != nil && groups[group]?.parent == nil
            && !balance.keepsCount(of: group, replicas: replicas)
    }

    // MARK: Leaders

    private func leader() -> ControllerChange? {
        let unable = groups.values.map(\.preferredLeader).filter {
            watch.isAway($0, for: settings.leaderGrace, at: now) || picture.state(of: $0) != .active
        }
        // Who only starts anew gives up what it leads by itself, and is back before this matters.
        let stopping = watch.draining(for: settings.leaderGrace, at: now)
        let better = moves.betterLeader(
            able: Set(picture.members.keys.filter(isUsable)), unable: stopping.union(unable),
            among: settled)
        return better.map {
            let leader = $0.assignment.preferredLeader
            return change($0, .leader($0.group, leader), given: leader)
        }
    }

    // MARK: Splits

    /// Plans what `clusterctl group split` would, if nothing speaks against it that would refuse
    /// that order. The leader vouches for the voters' logs with `GroupSize.isRipe`.
    private func split(of group: ReplicaGroupID) -> ControllerChange? {
        guard picture.format ?? .first >= .third, groups.count == picture.groups.count,
            balance.isCalm(at: now), let assignment = groups[group], assignment.parent == nil,
            picture.facts.votersInForce[group] == assignment.voters,
            assignment.voters.allSatisfy(canSplit),
            let share = picture.share(of: group), share.partitions.count > 1
        else { return nil }
        // A recovered tree may lack groups whose numbers are taken.
        let isAccounts = GroupNumbers.storesAccounts(group)
        let known = picture.facts.votersInForce.keys + groups.keys
        guard let newest = known.filter({ GroupNumbers.storesAccounts($0) == isAccounts }).max(),
            groups[newest] != nil
        else { return nil }
        let plan = SplitPlan(
            of: share, assignment, leaders: groups.map { ($0.key, $0.value.preferredLeader) },
            active: assignment.voters.filter(isUsable))
        let relied =
            [RookeryPaths.voters(of: group), RookeryPaths.size(of: group)]
            + assignment.voters.map(RookeryPaths.node)
        let write = picture.writing(plan.parent.encoded(), to: RookeryPaths.group(group))
        return ControllerChange(
            reason: .split(group),
            operations: relied.compactMap(picture.checking) + [write] + plan.creations)
    }

    private func canSplit(on node: NodeID) -> Bool {
        picture.members[node]?.registration?.isDraining == false && watch.isSteady(node, at: now)
            && picture.version(of: RookeryPaths.lowDisk(of: node)) == nil
            && picture.version(of: RookeryPaths.lacksHistory(of: node)) == nil
    }

    // MARK: Balance

    /// Takes an old order out of the table, so that the next controller does not wait for it again.
    private func release() -> ControllerChange? {
        balance.expiredOrders(at: now).firstResult { group in
            guard let old = groups[group] else { return nil }
            var next = old.led(by: old.preferredLeader)
            next.orderedEpoch = nil
            return change((group, next), .orderExpired(group), given: nil)
        }
    }

    private func balancingMove() -> ControllerChange? {
        let isAwaited = { (node: NodeID) in
            !picture.isLeaving(node) && !watch.isPresent(node) && !isLost(node)
        }
        guard !picture.roster.isEmpty, moving.isEmpty, balance.isCalm(at: now),
            groups.count == picture.groups.count, !picture.roster.keys.contains(where: isAwaited)
        else { return nil }
        let movable = groups.filter { id, assignment in
            id != GroupNumbers.coordination && assignment.orderedEpoch == nil
                && assignment.parent == nil && picture.facts.votersInForce[id] == assignment.voters
                && assignment.voters.allSatisfy(watch.isPresent)
                && picture.version(of: RookeryPaths.sharedRuns(of: id)) == nil
        }.map(\.key)
        let move = moves.balancingMove(
            among: movable, from: picture.members.keys.filter(isUsable),
            to: receivers(for: GroupNumbers.membership))
        guard let move, let next = groups[move.group]?.replacing(move.from, with: move.to) else {
            return nil
        }
        return change(
            (move.group, next), .move(move.group, from: move.from, to: move.to), given: move.to)
    }

    // MARK: Nodes

    private func assigned(_ group: ReplicaGroupID) -> [NodeID] { groups[group]?.voters ?? [] }

    private func hasQuorum(_ group: ReplicaGroupID) -> Bool {
        watch.hasQuorum(picture.facts.votersInForce[group] ?? assigned(group))
    }

    private func isLost(_ node: NodeID) -> Bool {
        watch.isAway(node, for: settings.replicaGrace, at: now)
    }

    private func isUsable(_ node: NodeID) -> Bool {
        picture.members[node]?.registration?.isDraining == false && watch.isSteady(node, at: now)
            && picture.state(of: node) == .active
    }

    /// The nodes that may get a replica of this group.
    private func receivers(for group: ReplicaGroupID) -> [NodeID] {
        let role: NodeRole = group == GroupNumbers.coordination ? .coordination : .storage
        return picture.members.filter { id, member in
            member.registration?.has(role) == true && isUsable(id)
                && picture.version(of: RookeryPaths.lowDisk(of: id)) == nil
        }.map(\.key)
    }

    /// - Parameter given: the node that gets something. Its registration and its record must be as
    ///   they are known here.
    private func change(
        _ change: ReplicaMoves.Change, _ reason: ControllerChange.Reason, given: NodeID?
    ) -> ControllerChange {
        let checked = given.map { [RookeryPaths.node($0), RookeryPaths.record(of: $0)] } ?? []
        let write = picture.writing(
            change.assignment.encoded(), to: RookeryPaths.group(change.group))
        return ControllerChange(
            reason: reason, operations: checked.compactMap(picture.checking) + [write])
    }
}

extension Array {
    fileprivate func firstResult<Result>(_ transform: (Element) -> Result?) -> Result? {
        for element in self {
            if let result = transform(element) { return result }
        }
        return nil
    }
}
