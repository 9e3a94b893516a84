public import Base
public import ClusterRequests
import Membership
public import NodeReplicas
public import Placement
import Raft
import Settings

/// Makes the groups agree again after a restore or a recovery (see `Timeline`). It works for each
/// membership group that this node leads, with one request at a time for each.
///
/// There are two repairs. A `Resynchronisation` sends another membership group fresh copies of the
/// data that both store, such as blocks between their users. A `ChatReconciliation` compares the
/// chats' members and settings with a message group. A leader begins a repair with each other group
/// when it is elected, and again whenever the tables show a new recovery of any group. After a
/// split, it begins one with each successor. Each repair first asks for the other group's timeline,
/// and nearly always ends there, because nothing was lost. When a repair is done, the membership
/// group records the timelines of both groups. So a leader that takes over repeats only the repairs
/// that were not finished. It repeats these from their beginning, because their progress is kept
/// only in the leader's memory.
public struct ChatReconciler: Sendable {
    /// What the reconciler reads of the cluster's tables.
    public struct Tables: Sendable {
        /// The map of the membership groups.
        let accounts: PartitionMap
        /// The map of the message groups.
        let partitions: PartitionMap
        let recoveries: SortedMap<ReplicaGroupID, GroupRecovery>

        public init(
            accounts: PartitionMap, partitions: PartitionMap,
            recoveries: SortedMap<ReplicaGroupID, GroupRecovery>
        ) {
            self.accounts = accounts
            self.partitions = partitions
            self.recoveries = recoveries
        }
    }

    private var rounds: SortedMap<ReplicaGroupID, Round> = SortedMap()

    public init() {}

    /// Call it about once a second. Pass the response to each request to `answered`.
    public mutating func start(
        _ replicas: ReplicaSet, _ tables: Tables
    ) -> [(group: ReplicaGroupID, request: ClusterRequest)] {
        if isPlanted(.chatsNotReconciled) { return [] }
        let led = replicas.membershipGroups.filter { replicas.isLeader(of: $0) }
        for (group, round) in rounds where !round.isWaiting && !led.contains(group) {
            rounds[group] = nil
        }
        return led.compactMap { group in
            rounds[group, default: Round(of: group)].start(replicas, tables).map { (group, $0) }
        }
    }

    /// Returns the group's next request.
    public mutating func answered(
        _ response: ClusterResponse, for group: ReplicaGroupID, _ replicas: ReplicaSet,
        _ tables: Tables
    ) -> ClusterRequest? {
        rounds.update(group) { $0.answered(response, replicas, tables) } ?? nil
    }
}

/// The repairs that the leader of one membership group has to make.
private struct Round: Sendable {
    /// What began the round. Another term or another recovery begins it anew.
    private struct Occasion: Equatable, Sendable {
        let term: Term
        let recoveries: [GroupRecovery]
    }

    /// The work with one other group.
    private enum Job: Sendable {
        case resynchronisation(Resynchronisation)
        case reconciliation(ChatReconciliation)

        var other: ReplicaGroupID {
            switch self {
            case .resynchronisation(let resynchronisation): resynchronisation.receiver.group
            case .reconciliation(let reconciliation): reconciliation.group
            }
        }

        mutating func request(
            _ accounts: borrowing MembershipMachine, _ partitions: PartitionMap
        ) -> ClusterRequest? {
            switch self {
            case .resynchronisation(let resynchronisation):
                return resynchronisation.request(of: accounts.group)
            case .reconciliation(var reconciliation):
                defer { self = .reconciliation(reconciliation) }
                return reconciliation.request(accounts, partitions)
            }
        }

        /// Takes the response to the job's request. Returns false if that request must be retried
        /// later.
        mutating func take(
            _ response: ClusterResponse, _ accounts: borrowing MembershipMachine
        ) -> Bool {
            switch self {
            case .resynchronisation(var resynchronisation):
                defer { self = .resynchronisation(resynchronisation) }
                return resynchronisation.take(response, accounts)
            case .reconciliation(var reconciliation):
                defer { self = .reconciliation(reconciliation) }
                return reconciliation.take(response, accounts)
            }
        }
    }

    private let group: ReplicaGroupID
    private var occasion: Occasion?
    /// The other membership groups and the message groups that have got a job on this occasion.
    private var others: [ReplicaGroupID] = []
    /// The jobs that are left. The first one is running.
    private var jobs: [Job] = []
    /// Whether a request is in flight.
    private(set) var isWaiting = false

    init(of group: ReplicaGroupID) { self.group = group }

    mutating func start(_ replicas: ReplicaSet, _ tables: ChatReconciler.Tables) -> ClusterRequest?
    {
        guard !isWaiting else { return nil }
        let present = presentOccasion(replicas, tables)
        if present != occasion { (occasion, others, jobs) = (present, [], []) }
        guard occasion != nil else { return nil }
        follow(tables)
        while !jobs.isEmpty {
            let request = replicas.withMembership(of: group) {
                jobs[0].request($0, tables.partitions)
            }
            if let request {
                isWaiting = true
                return request
            }
            jobs.removeFirst()
        }
        return nil
    }

    /// Adds a job for each new group, and drops the jobs for groups that were split.
    private mutating func follow(_ tables: ChatReconciler.Tables) {
        let serving = tables.accounts.membershipGroups + tables.partitions.messageGroups
        guard serving != others else { return }
        let (known, present) = (Set(others + [group]), Set(serving))
        jobs.removeAll { !present.contains($0.other) }
        for share in tables.accounts.shares where !known.contains(share.group) {
            jobs.append(.resynchronisation(Resynchronisation(to: share)))
        }
        for other in tables.partitions.messageGroups where !known.contains(other) {
            jobs.append(.reconciliation(ChatReconciliation(of: other)))
        }
        others = serving
    }

    /// Returns the next request. After a failure, the job moves to the end of the queue.
    mutating func answered(
        _ response: ClusterResponse, _ replicas: ReplicaSet, _ tables: ChatReconciler.Tables
    ) -> ClusterRequest? {
        isWaiting = false
        guard !jobs.isEmpty, presentOccasion(replicas, tables) == occasion else {
            (occasion, others, jobs) = (nil, [], [])
            return nil
        }
        guard replicas.withMembership(of: group, { jobs[0].take(response, $0) }) == true else {
            jobs.append(jobs.removeFirst())
            return nil
        }
        return start(replicas, tables)
    }

    /// Nil unless this node leads the group and has applied all entries of earlier terms. Also nil
    /// if the group was split, or has not yet begun its new timeline after a recovery or a restore.
    private func presentOccasion(_ replicas: ReplicaSet, _ tables: ChatReconciler.Tables)
        -> Occasion?
    {
        guard replicas.isLeader(of: group), replicas.end(of: group) == nil,
            let raft = replicas.raft(of: group),
            raft.term(at: replicas.applied(of: group)) == raft.term,
            replicas.loggedRules(of: group)?.timelines.isCurrent(in: raft.era) == true
        else { return nil }
        return Occasion(term: raft.term, recoveries: tables.recoveries.values)
    }
}
