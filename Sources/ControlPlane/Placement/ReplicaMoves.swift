public import Base

/// Decides which replica should move to another node, or which voter should lead instead: one
/// change at a time.
///
/// The result is deterministic: the same groups and nodes always give the same change.
public struct ReplicaMoves: Sendable {
    public typealias Change = (group: ReplicaGroupID, assignment: GroupAssignment)
    public typealias Move = (group: ReplicaGroupID, from: NodeID, to: NodeID)

    private let groups: SortedMap<ReplicaGroupID, GroupAssignment>
    /// The host and zone of every known node, alive or not.
    private let places: SortedMap<NodeID, PlacementNode>
    /// How many groups each node is a voter of.
    private let held: SortedMap<NodeID, Int>
    /// How many groups each node is the preferred leader of.
    private let led: SortedMap<NodeID, Int>

    public init(groups: SortedMap<ReplicaGroupID, GroupAssignment>, places: [PlacementNode]) {
        self.groups = groups
        var known = SortedMap<NodeID, PlacementNode>()
        for place in places { known[place.id] = place }
        self.places = known
        var held = SortedMap<NodeID, Int>()
        var led = SortedMap<NodeID, Int>()
        for assignment in groups.values {
            for voter in assignment.voters { held[voter, default: 0] += 1 }
            led[assignment.preferredLeader, default: 0] += 1
        }
        self.held = held
        self.led = led
    }

    /// Returns the candidate that should become a voter of `group`.
    ///
    /// It prefers the zone with the fewest remaining voters, then the host with the fewest, then
    /// the node with the fewest replicas, then the lowest id. It returns nil if all candidates in
    /// the best zones and hosts are busy with other moves, as `isFree` tells.
    public func newcomer(
        to group: ReplicaGroupID, replacing old: NodeID? = nil, among candidates: [NodeID],
        isFree: (NodeID) -> Bool = { _ in true }
    ) -> NodeID? {
        guard let voters = groups[group]?.voters else { return nil }
        let staying = voters.filter { $0 != old }
        let ranked = candidates.filter { !voters.contains($0) && places[$0] != nil }.map { id in
            let near = neighbours(of: id, among: staying)
            return (near.inZone, near.onHost, isFree(id) ? 0 : 1, held[id] ?? 0, id)
        }
        guard let best = ranked.min(by: <)?.4, isFree(best) else { return nil }
        return best
    }

    /// Returns the voter that `group` should give up first. It prefers the zone with the most
    /// voters, then the host with the most, then a follower over the leader, then the node with the
    /// most replicas.
    public func mostDispensable(in group: ReplicaGroupID, among candidates: [NodeID]) -> NodeID? {
        guard let assignment = groups[group] else { return nil }
        return candidates.map { id in
            let near = neighbours(of: id, among: assignment.voters)
            let follows = id == assignment.preferredLeader ? 0 : 1
            return (near.inZone, near.onHost, follows, held[id] ?? 0, id)
        }.max(by: <)?.4
    }

    /// Returns a move from a node that has at least two more replicas of the group's kind (message
    /// or membership) than the receiver. No move puts more of a group's voters into one zone or
    /// onto one host.
    ///
    /// The largest difference comes first, and then a replica that does not lead. Each move lowers
    /// the sum of the squares of the counts, so repeated calls come to an end.
    ///
    /// - Parameter accepts: whether a receiver may get this group.
    public func balancingMove(
        among movable: [ReplicaGroupID], from givers: [NodeID], to receivers: [NodeID],
        where accepts: (NodeID, ReplicaGroupID) -> Bool = { _, _ in true }
    ) -> Move? {
        let ofMessages = counts(of: GroupNumbers.storesMessages)
        let ofMembership = counts(of: GroupNumbers.storesAccounts)
        let fewestOfMessages = receivers.map { ofMessages[$0] ?? 0 }.min() ?? 0
        let fewestOfMembership = receivers.map { ofMembership[$0] ?? 0 }.min() ?? 0
        // Gains are compared first by the difference between the two nodes' counts. The second
        // number breaks ties: it is 1 if the replica to move does not lead.
        var best: (move: Move, gain: (Int, Int))?
        for group in movable {
            guard let assignment = groups[group] else { continue }
            let counts = GroupNumbers.storesMessages(group) ? ofMessages : ofMembership
            let fewest = GroupNumbers.storesMessages(group) ? fewestOfMessages : fewestOfMembership
            for from in assignment.voters where givers.contains(from) {
                let follows = from == assignment.preferredLeader ? 0 : 1
                let gainMaximum = ((counts[from] ?? 0) - fewest, follows)
                guard gainMaximum.0 >= 2, gainMaximum > best?.gain ?? (0, 0) else { continue }
                let staying = assignment.voters.filter { $0 != from }
                let before = neighbours(of: from, among: staying)
                for to in receivers where !assignment.voters.contains(to) {
                    let gain = ((counts[from] ?? 0) - (counts[to] ?? 0), follows)
                    guard gain.0 >= 2, gain > best?.gain ?? (0, 0) else { continue }
                    let after = neighbours(of: to, among: staying)
                    guard after.inZone <= before.inZone, after.onHost <= before.onHost,
                        accepts(to, group)
                    else { continue }
                    best = ((group, from, to), gain)
                }
            }
        }
        return best?.move
    }

    /// Returns a move that reduces the group's pairs of co-located voters; nil if no single move
    /// does.
    ///
    /// Moves for balance never add such pairs, so repeated calls come to an end.
    public func spreadingMove(in group: ReplicaGroupID, to receivers: [NodeID]) -> Move? {
        var givers = groups[group]?.voters ?? []
        while let from = mostDispensable(in: group, among: givers) {
            if let to = newcomer(to: group, replacing: from, among: receivers),
                colocatedPairs(of: group, after: (group, from, to)) < colocatedPairs(of: group)
            {
                return (group, from, to)
            }
            givers.removeAll { $0 == from }
        }
        return nil
    }

    /// The pairs of the group's voters that share a zone, and the pairs that share a host, as they
    /// would be after `move`.
    public func colocatedPairs(of group: ReplicaGroupID, after move: Move? = nil) -> (Int, Int) {
        let voters = (groups[group]?.voters ?? []).map { $0 == move?.from ? move?.to ?? $0 : $0 }
        return VoterSpread(voters.compactMap { places[$0] }).colocatedPairs
    }

    private func counts(of isCounted: (ReplicaGroupID) -> Bool) -> SortedMap<NodeID, Int> {
        var counts = SortedMap<NodeID, Int>()
        for (id, assignment) in groups where isCounted(id) {
            for voter in assignment.voters { counts[voter, default: 0] += 1 }
        }
        return counts
    }

    /// How many of `others` share the node's zone, and how many its host.
    private func neighbours(of node: NodeID, among others: [NodeID]) -> (inZone: Int, onHost: Int) {
        guard let place = places[node] else { return (0, 0) }
        let known = others.compactMap { places[$0] }
        return (known.count { $0.zone == place.zone }, known.count { $0.host == place.host })
    }

    /// Returns the next change of a leader: away from a node that should not lead, or else from one
    /// that leads too many groups.
    ///
    /// Repeated calls come to an end. Then no leader leads two groups more than another voter of
    /// one of its groups.
    ///
    /// - Parameters:
    ///   - able: the nodes that may lead.
    ///   - unable: the nodes that must not lead. A leader in neither set keeps its groups.
    ///   - settled: the groups that may change now.
    public func betterLeader(
        able: Set<NodeID>, unable: Set<NodeID>, among settled: [ReplicaGroupID]
    ) -> Change? {
        for group in settled {
            guard let assignment = groups[group] else { continue }
            let leader = assignment.preferredLeader
            let rivals = assignment.voters.filter { able.contains($0) && $0 != leader }
            guard let best = rivals.min(by: { ledLess($0, $1) }) else { continue }
            let gain = (led[leader] ?? 0) - (led[best] ?? 0)
            if unable.contains(leader) || (able.contains(leader) && gain >= 2) {
                return (group, assignment.led(by: best))
            }
        }
        return nil
    }

    private func ledLess(_ left: NodeID, _ right: NodeID) -> Bool {
        (led[left] ?? 0, left) < (led[right] ?? 0, right)
    }
}
