public import Base
import ClusterNode
import FaultTesting
import Raft

/// Checks the rules of Raft for all replicas of all groups. It runs after each turn (iteration of
/// the event loop) of a node, and looks only at replicas that have changed.
public struct RaftChecker: Sendable {
    private var trails: [SortedMap<ReplicaGroupID, ReplicaTrail>]
    private var committed = SortedMap<ReplicaGroupID, CommittedLog>()
    private(set) var elections = ElectionSafety()
    var electionRate: ElectionsAreRare = ElectionsAreRare()
    private var logs = SortedMap<ReplicaGroupID, LogsMatch>()
    private var states = SortedMap<ReplicaGroupID, StateMachineSafety>()
    var votes = VotesOnce()
    /// How often a replica was seen with a changed state, and with a higher commit index.
    private(set) var changesCount: Int = 0
    private(set) var commitsCount: Int = 0
    /// How often a leader was seen with new entries, and with a higher commit index.
    private(set) var leaderAppendsCount: Int = 0
    private(set) var leaderCommitsCount: Int = 0
    /// The new leaders whose logs had to contain an entry that was committed earlier.
    private(set) var checkedLeadersCount: Int = 0

    public init(nodes: Int) {
        trails = Array(repeating: SortedMap(), count: nodes)
    }

    /// The last committed entry of each group that any node has reported.
    var commits: SortedMap<ReplicaGroupID, LogIndex> {
        var commits = SortedMap<ReplicaGroupID, LogIndex>()
        for (group, log) in committed { commits[group] = log.last }
        return commits
    }

    var comparedEntriesCount: Int { logs.values.reduce(0) { $0 + $1.comparisonsCount } }
    var comparedStatesCount: Int { states.values.reduce(0) { $0 + $1.comparisonsCount } }

    public mutating func processStarted(node: Int) {
        for group in trails[node].keys {
            trails[node].update(group) { $0.forgetProcess() }
        }
    }

    /// Lets a successor's log begin after its parent's end. Call it before any replica has an entry
    /// of the successor.
    public mutating func begin(_ successor: ReplicaGroupID, after end: LogIndex) {
        committed[successor] = CommittedLog(group: successor, after: end)
    }

    /// Called after a node has lost data: its replicas are new ones.
    public mutating func forget(node: Int) { trails[node] = SortedMap() }

    /// Checks all replicas of a node after its turn.
    ///
    /// - Returns: whether one of them is the first to report a new commit.
    mutating func observe(
        _ instance: inout NodeInstance, on node: Int, at now: WorldTime,
        into violations: inout [Violation]
    ) -> Bool {
        var isFirst = false
        instance.forEachReplica { replica in
            electionRate.observe(replica, at: now, into: &violations)
            if observe(replica, on: node, into: &violations) { isFirst = true }
        }
        return isFirst
    }

    /// Checks one replica after a turn of its node.
    ///
    /// - Returns: whether it is the first to report a new commit.
    public mutating func observe(
        _ replica: some ObservedReplica, on node: Int, into violations: inout [Violation]
    ) -> Bool {
        let group = replica.group
        let position = trails[node].lowerBound(of: group)
        if position == trails[node].count || trails[node].keys[position] != group
            || trails[node].values[position].replicaID != replica.replicaID
        {
            trails[node][group] = ReplicaTrail(replicaID: replica.replicaID)
        } else if trails[node].values[position].isCurrent(replica) {
            return false
        }
        if committed[group] == nil { committed[group] = CommittedLog(group: group) }
        guard var trail = trails[node][group] else { return false }
        trails[node][group] = nil
        defer { trails[node][group] = trail }
        changesCount += 1
        checkOrder(replica, trail, on: node, into: &violations)
        let firstNew = trail.follow(replica) { prefix(group, $0, $1) }
        if let firstNew {
            checkAppendOnly(firstNew, replica, trail, on: node, into: &violations)
            recordEntries(from: firstNew, trail, group, on: node, into: &violations)
        }
        return recordProgress(replica, &trail, on: node, into: &violations)
    }

    private mutating func recordEntries(
        from first: LogIndex, _ trail: ReplicaTrail, _ group: ReplicaGroupID, on node: Int,
        into violations: inout [Violation]
    ) {
        var index = first
        while let mark = trail.mark(at: index) {
            logs[group, default: LogsMatch(group: group)]
                .record(prefix: mark.prefix, at: index, mark.term, on: node, into: &violations)
            index = index.next
        }
    }

    private mutating func recordProgress(
        _ replica: some ObservedReplica, _ trail: inout ReplicaTrail, on node: Int,
        into violations: inout [Violation]
    ) -> Bool {
        let group = replica.group
        let isNewLeaderTerm =
            replica.role == .leader && (trail.role != .leader || trail.term != replica.term)
        trail.role = replica.role
        trail.term = replica.term
        if isNewLeaderTerm {
            let leader = RaftMember(node: NodeID(UInt16(node + 1)), replica: replica.replicaID)
            elections.record(leader: leader, of: group, in: replica.term, into: &violations)
            if committed[group]?.check(leader: node, trail, into: &violations) == true {
                checkedLeadersCount += 1
            }
        }
        var isFirst = false
        if replica.commitIndex > trail.commit {
            commitsCount += 1
            checkOwnTerm(replica, isNewLeaderTerm: isNewLeaderTerm, on: node, into: &violations)
            let before = trail.commit
            let (commit, seen) = (replica.commitIndex, trail)
            isFirst =
                committed.update(group) {
                    $0.record(seen, from: before, through: commit, on: node, into: &violations)
                } ?? false
            trail.commit = replica.commitIndex
        }
        trail.applied = replica.appliedIndex
        return isFirst
    }

    /// Term, commit and applied index never decrease in one process; applied <= commit <= last.
    private func checkOrder(
        _ replica: some ObservedReplica, _ trail: ReplicaTrail, on node: Int,
        into violations: inout [Violation]
    ) {
        let isRising =
            replica.term >= trail.term && replica.commitIndex >= trail.commit
            && replica.appliedIndex >= trail.applied
        let isOrdered =
            replica.appliedIndex <= replica.commitIndex
            && replica.commitIndex <= replica.lastIndex
        if isRising && isOrdered { return }
        violations.append(
            Violation(
                "IndexesAreOrdered",
                "\(replica.group) on n\(node + 1): \(replica.term), applied"
                    + " \(replica.appliedIndex), commit \(replica.commitIndex), last"
                    + " \(replica.lastIndex); before \(trail.term), \(trail.applied),"
                    + " \(trail.commit)"))
    }

    /// A leader only appends to its log.
    private mutating func checkAppendOnly(
        _ firstNew: LogIndex, _ replica: some ObservedReplica, _ trail: ReplicaTrail, on node: Int,
        into violations: inout [Violation]
    ) {
        guard trail.role == .leader, replica.role == .leader, trail.term == replica.term else {
            return
        }
        leaderAppendsCount += 1
        guard let mark = trail.mark(at: firstNew), mark.term != replica.term else { return }
        violations.append(
            Violation(
                "LeaderAppendOnly",
                "n\(node + 1) leads \(replica.group) in \(replica.term) and replaced \(firstNew)"))
    }

    /// A leader commits only entries of its own term by counting replicas. Earlier entries are
    /// committed with them (Raft §5.4.2, Figure 8).
    private mutating func checkOwnTerm(
        _ replica: some ObservedReplica, isNewLeaderTerm: Bool, on node: Int,
        into violations: inout [Violation]
    ) {
        guard replica.role == .leader, !isNewLeaderTerm else { return }
        leaderCommitsCount += 1
        guard let term = replica.term(at: replica.commitIndex), term != replica.term else { return }
        violations.append(
            Violation(
                "OwnTermIsCounted",
                "n\(node + 1), leader of \(replica.group) in \(replica.term), committed"
                    + " \(replica.commitIndex)@\(term) by counting"))
    }

    public mutating func record(
        digest: UInt64, of group: ReplicaGroupID, at applied: LogIndex, on node: Int,
        into violations: inout [Violation]
    ) {
        states[group, default: StateMachineSafety(group: group)]
            .record(digest: digest, at: applied, on: node, into: &violations)
    }

    /// The committed entries of a group.
    func committedLog(of group: ReplicaGroupID) -> CommittedLog? { committed[group] }

    /// Hash of the log up to an entry, from any replica that had it.
    func prefix(_ group: ReplicaGroupID, _ index: LogIndex, _ term: Term) -> UInt64? {
        logs[group]?.prefix(index, term)
    }
}
