import Base
import Placement
import Settings
import ZooKeeperWire

/// Plans the changes of voters that a group needs because it has lost a voter, has too few or too
/// many, or has a voter that must go.
///
/// The `assigned` voters are those that the tree asks for, and those `inForce` vote now. A node is
/// "lost" after it has been away for `replicaGrace`. A disk is "low" if it has little space, and
/// "sound" if it is not low, full or hanging. A group "avoids" a node to which one of its moves has
/// failed lately. A `budget` limits the moves that run at once.
extension GroupPlanner {
    // MARK: Cancelling a change

    /// Cancels a change of voters that cannot finish, by assigning the group's present voters
    /// again. That happens if a new voter is away, is being removed, has a low disk or receives
    /// nothing, or if at least half of the assigned voters are away.
    ///
    /// Such a change would hold up splits and other moves for ever. A change that makes progress
    /// has no time limit, since a limit would throw away large copies shortly before their end. If
    /// the cancelled change finishes after all, the return to the old voters is an ordinary move,
    /// which can be cancelled too. The group may even have finished the change without reporting
    /// it. Its new voters may then vote, so the assignment remembers them in `formerVoters`.
    func wayBack(of group: ReplicaGroupID) -> ControllerChange? {
        let voters = inForce(group)
        guard let assignment = groups[group], voters != assignment.voters,
            voters.count <= Limits.votersMaximum
        else { return nil }
        let failed = assignment.voters.filter { !voters.contains($0) }.compactMap { node in
            obstacle(on: node, asTargetOf: group).map { (node: node, obstacle: $0) }
        }
        let away = assignment.voters.filter(isAway)
        let lacksMajority = 2 * away.count >= assignment.voters.count
        guard let cause = failed.first ?? (lacksMajority ? (away[0], .away) : nil) else {
            return nil
        }
        var next = assignment.goingBack(to: voters, avoiding: failed.map(\.node))
        // While `orderedEpoch` marks an operator's choice of voters, the controller does not change
        // their number. But the operator did not choose the number to which the group returns.
        if voters.count != assignment.voters.count { next.orderedEpoch = nil }
        let stall = RookeryPaths.stalled(group)
        return ControllerChange(
            reason: .wayBack(group, because: cause.node, cause.obstacle),
            operations: [
                tables.checking(RookeryPaths.voters(of: group)),
                tables.version(of: stall).map { .delete(DeleteRequest(path: stall, version: $0)) },
                tables.assigning(next, to: group),
            ].compactMap(\.self))
    }

    private func obstacle(
        on node: NodeID, asTargetOf group: ReplicaGroupID
    ) -> ControllerChange.Obstacle? {
        if isAway(node) { return .away }
        if tables.isLeaving(node) { return .leaving }
        if tables.isDiskLow(on: node) { return .diskLow }
        if isPlanted(.stalledMoveStays) { return nil }
        guard let epoch = groups[group]?.epoch else { return nil }
        return tables.stalls[group] == StalledMove(to: node, epoch: epoch) ? .stalled : nil
    }

    private func isAway(_ node: NodeID) -> Bool {
        watch.isAway(node, for: min(settings.leaderGrace, settings.replicaGrace), at: now)
    }

    // MARK: Lost, missing and leaving voters

    /// Replaces a voter that has been away for `replicaGrace`. If the group is in the middle of a
    /// move, the voter that was to leave stays as the replacement.
    func repair(of group: ReplicaGroupID) -> ControllerChange? {
        guard !mayBeUncreated(group), let lost = assigned(group).first(where: isLost) else {
            return nil
        }
        let source = inForce(group).first { !assigned(group).contains($0) && watch.isPresent($0) }
        return (source ?? newcomer(to: group, replacing: lost, within: repairBudget)).flatMap {
            change((group, lost, $0))
        }
    }

    /// Whether this is a group of a new cluster that has had no leader yet. Its voters must not be
    /// replaced: a voter may be creating the group right now, or may have done so just before it
    /// went away. The new voters would create it again, with another first log entry. For example,
    /// n3 creates it with n1 and n4, and its substitute n2 does the same. Then n3 and n4 can elect
    /// one leader, and n1 and n2 another.
    ///
    /// This cannot happen to the coordination group, which exists if a controller runs, or to a
    /// successor, which begins with its parent's state.
    ///
    /// A recovered tree may lack the voters of a group that exists. Its leader then writes them
    /// again. Waiting for that delays nothing, because only a leader can change the voters.
    func mayBeUncreated(_ group: ReplicaGroupID) -> Bool {
        tables.facts.votersInForce[group] == nil
            && group != GroupNumbers.coordination && !GroupNumbers.isSuccessor(group)
    }

    /// Adds a voter to a group that has too few.
    func addition(to group: ReplicaGroupID) -> ControllerChange? {
        guard mayChangeCount(of: group), let wanted = wantedCount(of: group),
            assigned(group).count < wanted, let assignment = groups[group],
            let node = newcomer(to: group, replacing: nil, within: budget)
        else { return nil }
        var voters: [NodeID] = assignment.voters + [node]
        // A group of two voters needs both to commit. If the first voter's disk is bad, the group
        // could never commit the addition of a third. So two voters are added at once.
        if voters.count == 2, wanted > 2, !hasSoundDisk(voters[0]) {
            let others: [NodeID] = receivers(for: group).filter { $0 != node }
            voters += [moves.newcomer(to: group, replacing: nil, among: others)].compactMap(\.self)
        }
        let next = assignment.next(voters: voters, leader: assignment.preferredLeader)
        return change((group, next), .voterAdded(group, node), given: node)
    }

    /// Replaces a voter whose node is being removed or has lost its role, or drops it if the group
    /// has enough voters without it.
    func evacuation(of group: ReplicaGroupID) -> ControllerChange? {
        guard !mayBeUncreated(group) else { return nil }
        let unwanted = assigned(group).filter {
            tables.isLeaving($0)
                || tables.roster[$0]?.has(NodeRole(votingIn: group)) == false
        }
        let away: NodeID? = unwanted.first { !watch.isPresent($0) }
        guard let node = away ?? unwanted.first else { return nil }
        return dropping(node, from: group)
            ?? newcomer(to: group, replacing: node, within: budget).flatMap {
                change((group, node, $0))
            }
    }

    /// Chooses the node for a voter that the group needs. It takes an avoided node if there is no
    /// other. If the best node is busy with other moves, it waits rather than take a node whose
    /// zone or host has more voters of the group.
    private func newcomer(
        to group: ReplicaGroupID, replacing old: NodeID?, within budget: MoveBudget
    ) -> NodeID? {
        let preferred = preferredReceivers(for: group)
        return moves.newcomer(
            to: group, replacing: old, among: preferred.isEmpty ? receivers(for: group) : preferred,
            isFree: budget.isFree)
    }

    // MARK: Low disks

    /// Moves the largest replica that fits elsewhere away from a low disk. Only one replica leaves
    /// a node at a time, since that may free enough space. The move may put more of the group's
    /// voters into one zone or onto one host only if the disk is full, because the voter is useless
    /// there. `free` are the groups that may begin a move.
    ///
    /// A group that has had no leader yet keeps its voters, although a node with a low disk creates
    /// no replica and so holds the group up. That node may have space again, and create the group,
    /// before the controller learns of it.
    func relief(among free: [ReplicaGroupID]) -> ControllerChange? {
        return balance.lowDisks(at: now).firstResult { node in
            let isGiving = moving.contains {
                inForce($0).contains(node) && !assigned($0).contains(node)
            }
            guard !isGiving, watch.isPresent(node) else { return nil }
            let bytes = { (group: ReplicaGroupID) in
                NodeSpace.bytesNeeded(for: tables.sizes[group])
            }
            let held = free.filter {
                $0 != GroupNumbers.coordination && groups[$0]?.parent == nil
                    && assigned($0).contains(node) && !mayBeUncreated($0)
            }
            return held.sorted { (bytes($1), $0) < (bytes($0), $1) }.firstResult { group in
                let receivers = preferredReceivers(for: group).filter(budget.isFree)
                guard let target = moves.newcomer(to: group, replacing: node, among: receivers),
                    tables.spaces[node]?.isFull == true
                        || moves.colocatedPairs(of: group, after: (group, node, target))
                            <= moves.colocatedPairs(of: group)
                else { return nil }
                return change((group, node, target))
            }
        }
    }

    // MARK: Too many voters

    /// Drops a voter from a group that has too many. It prefers a voter that is away, then one that
    /// cannot store entries, then one with a low disk, then one on a draining or flapping node.
    func reduction(of group: ReplicaGroupID) -> ControllerChange? {
        guard mayChangeCount(of: group) else { return nil }
        let voters = assigned(group)
        let choices = [
            voters.filter { !watch.isPresent($0) }, voters.filter { !canStore($0) },
            voters.filter(tables.isDiskLow), voters.filter { !isUsable($0) }, voters,
        ]
        return choices.firstResult { moves.mostDispensable(in: group, among: $0) }
            .flatMap { dropping($0, from: group) }
    }

    /// The change that drops this voter without a replacement; nil unless the group can spare it.
    private func dropping(_ node: NodeID, from group: ReplicaGroupID) -> ControllerChange? {
        let staying = assigned(group).filter { $0 != node }
        guard let assignment = groups[group], let wanted = wantedCount(of: group),
            staying.count >= wanted, watch.hasQuorum(staying), canSpare(node, beside: staying)
        else { return nil }
        let next = assignment.next(voters: staying, leader: assignment.preferredLeader)
        return change((group, next), .voterRemoved(group, node), given: nil)
    }

    /// Whether the group can drop this voter without harm. A majority of the staying voters must be
    /// able to store entries, unless this voter cannot either and is not expected back. A low disk
    /// may be full soon, so a voter with a sound disk is dropped only if a majority of the staying
    /// voters has sound disks.
    private func canSpare(_ node: NodeID, beside staying: [NodeID]) -> Bool {
        let mayReturn = !watch.isPresent(node) && !isLost(node) && !tables.isLeaving(node)
        return (staying.hasMajority(where: canStore) || !canStore(node) && !mayReturn)
            && (staying.hasMajority(where: hasSoundDisk) || !hasSoundDisk(node))
    }

    /// Cancels a reduction that the group's leader refuses, because a staying voter has turned out
    /// unable to store. The next reduction drops that voter instead.
    func cancelledReduction(of group: ReplicaGroupID) -> ControllerChange? {
        let (voters, staying) = (inForce(group), assigned(group))
        guard staying.allSatisfy(voters.contains), voters.count <= Limits.votersMaximum,
            !staying.hasMajority(where: canStore),
            voters.contains(where: { !staying.contains($0) && canStore($0) }),
            let node = staying.first(where: { watch.isPresent($0) && !canStore($0) }),
            var next = groups[group]?.goingBack(to: voters, avoiding: [])
        else { return nil }
        // As in `wayBack`, the operator did not choose the number of voters to which the group
        // returns.
        next.orderedEpoch = nil
        return ControllerChange(
            reason: .wayBack(
                group, because: node, tables.spaces[node]?.isFull == true ? .diskLow : .stalled),
            operations: [
                tables.checking(RookeryPaths.voters(of: group)),
                tables.assigning(next, to: group),
            ].compactMap(\.self))
    }

    /// The number of voters that the group should have. Nil while the settings are unreadable, and
    /// groups then keep their present number.
    private func wantedCount(of group: ReplicaGroupID) -> Int? {
        guard let replicas = tables.settings?.replicas else { return nil }
        guard group == GroupNumbers.coordination else { return replicas }
        let able = assigned(group) + receivers(for: group)
        let count = VoterSpread.coordinationVotersCount(
            among: tables.roster.staying(with: .coordination), replicas: replicas
        ) { node in
            // Once the group has more than three voters, a node's short absence must not shrink it
            // to three again.
            able.contains(node)
                || assigned(group).count > 3 && tables.state(of: node) == .active && !isLost(node)
                    && !tables.isDiskLow(on: node)
        }
        return count > 0 ? count : nil
    }

    /// The number of voters changes only if the group has had a leader, no longer needs its parent
    /// from a split, and has no operator's choice of voters.
    private func mayChangeCount(of group: ReplicaGroupID) -> Bool {
        tables.facts.votersInForce[group] != nil && groups[group]?.parent == nil
            && groups[group]?.orderedEpoch == nil
    }
}

extension [NodeID] {
    fileprivate func hasMajority(where counts: (NodeID) -> Bool) -> Bool {
        2 * count(where: counts) > count
    }
}
