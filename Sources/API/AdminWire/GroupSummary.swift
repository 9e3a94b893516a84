public import Base

/// A replica group as its leader reports it, or as the most advanced replica does if none leads.
public struct GroupSummary: Hashable {
    public var group: ReplicaGroupID
    public var kind: GroupStatus.Kind
    /// Nil if no replica leads. A node that was queried counts as the leader only if it says so
    /// itself.
    public var leader: NodeID?
    public var term: Term
    public var commit: LogIndex
    public var applied: LogIndex
    /// The last index in the reporting replica's log.
    public var last: LogIndex
    /// The voters and learners.
    public var members: [GroupMember]
    /// Whether the voters are changing, so that Raft's configuration has an old and a new set.
    public var isJoint: Bool
    /// The node that should lead.
    public var preferred: NodeID?
    /// The initial voters that have not been reachable yet. A new group starts only after all its
    /// initial voters have answered once.
    public var waitsFor: [NodeID]
    /// All reported replicas, ascending by node.
    public var replicas: [GroupStatus]

    /// Combines the reports of replicas into one summary for each group, ascending by group.
    ///
    /// - Parameters:
    ///   - planned: the groups that should exist. They are listed even if no replica is reported.
    ///   - queried: all nodes that were asked, including those that did not answer. If such a node
    ///     does not say that it leads, it does not count as the leader.
    public static func summarize(
        _ replicas: [GroupStatus], planned: [PlannedGroup], queried: [NodeID]
    ) -> [GroupSummary] {
        var groups: SortedMap<ReplicaGroupID, [GroupStatus]> = SortedMap()
        for replica in replicas {
            groups[replica.group] = (groups[replica.group] ?? []) + [replica]
        }
        var summaries = groups.map { group, replicas in
            summary(of: replicas.sorted { $0.node < $1.node }, group, queried: queried)
        }
        for plan in planned where groups[plan.group] == nil {
            summaries.append(GroupSummary(absent: plan))
        }
        return summaries.sorted { $0.group < $1.group }
    }

    /// A group that no node reported.
    private init(absent plan: PlannedGroup) {
        group = plan.group
        kind = plan.kind
        leader = nil
        term = .zero
        commit = .zero
        applied = .zero
        last = .zero
        members = []
        isJoint = false
        preferred = nil
        waitsFor = []
        replicas = []
    }

    private init(_ replica: GroupStatus, leader: NodeID?, replicas: [GroupStatus]) {
        group = replica.group
        kind = replica.kind
        self.leader = leader
        term = replica.term
        commit = replica.commit
        applied = replica.applied
        last = replica.last
        members = replica.members
        isJoint = replica.isJoint
        preferred = replica.preferred
        waitsFor = leader == nil ? Set(replicas.flatMap(\.waitsFor)).sorted() : []
        self.replicas = replicas
    }

    private static func summary(
        of replicas: [GroupStatus], _ group: ReplicaGroupID, queried: [NodeID]
    ) -> GroupSummary {
        let leading = replicas.filter { $0.role == .leader }.max { $0.term < $1.term }
        if let leading { return GroupSummary(leading, leader: leading.node, replicas: replicas) }
        guard let best = replicas.max(by: isLessAdvanced) else {
            unreachable("group \(group) has no reported replica")
        }
        // No queried node says that it leads, so a report that names one of them is out of date.
        let claimed = best.leader.flatMap { queried.contains($0) ? nil : $0 }
        return GroupSummary(best, leader: claimed, replicas: replicas)
    }

    private static func isLessAdvanced(_ left: GroupStatus, _ right: GroupStatus) -> Bool {
        (left.term, left.commit, left.applied) < (right.term, right.commit, right.applied)
    }

    /// Nil for the coordination group, and if no replica reports its partitions.
    public var partitions: PartitionRange? { replicas.compactMap(\.partitions).first }

    /// The number of accounts in a membership group, according to its most advanced replica.
    public var accounts: UInt64? {
        replicas.filter { $0.accounts != nil }.max { $0.applied < $1.applied }?.accounts
    }

    /// Whether successors serve its partitions.
    public var hasEnded: Bool { replicas.contains(where: \.hasEnded) }

    /// The replicas whose state has another hash than that of a replica at the same applied index.
    public var differing: [GroupStatus] {
        replicas.filter { replica in
            replicas.contains {
                $0.applied == replica.applied && $0.digest != nil && replica.digest != nil
                    && $0.digest != replica.digest
            }
        }
    }

    /// The sets of voters that must each give a majority: one set, or the old and the new one while
    /// the configuration is joint.
    public var electorates: [[GroupMember]] {
        let new = members.filter { [.voter, .incoming].contains($0.standing) }
        let old = members.filter { [.voter, .outgoing].contains($0.standing) }
        return isJoint ? [old, new] : [new]
    }

    /// The voters. While the configuration is joint, these are the new voters.
    public var voters: [NodeID] { nodes(.voter, .incoming) }

    public func nodes(_ standings: GroupMember.Standing...) -> [NodeID] {
        members.filter { standings.contains($0.standing) }.map(\.node)
    }
}
