import Base
import LogStorage
import Raft
import Replication
import Settings

/// What a replica on this node is made from.
///
/// Each replica has an id that no other ever had. The log records its creation and its removal
/// before this node tells anybody.
struct ReplicaBlueprint: Sendable {
    let group: GroupPlan
    private let replica: ReplicaID
    private let initialVoters: [NodeID]
    private let recovery: ReplicaRecovery
    private let seed: UInt64
    /// The number of message groups that this node stores.
    private var messageGroupsCount = 1

    /// An empty replica that a running node creates.
    init(_ group: GroupPlan, empty replica: ReplicaID, seed: UInt64) {
        self.group = group
        self.replica = replica
        initialVoters = []
        recovery = ReplicaRecovery(raft: .empty, snapshotBody: nil)
        self.seed = seed
    }

    /// A replica as the disk holds it at the start.
    init(
        _ group: GroupPlan, _ recovered: RecoveredGroup, _ image: SnapshotImage?,
        initialVoters: [NodeID], seed: UInt64
    ) {
        self.group = group
        replica = recovered.replica
        self.initialVoters = initialVoters
        recovery = ReplicaRecovery(
            raft: RaftRecovery(
                hardState: HardState(term: recovered.term, vote: recovered.vote),
                snapshot: recovered.snapshot.map {
                    SnapshotPosition(index: $0.index, term: $0.term)
                },
                configuration: image?.configuration ?? .empty, entries: recovered.entries),
            snapshotBody: image?.body, restored: image?.restored)
        self.seed = seed
    }

    /// A replica that begins with a given state. Either its group is the successor of a split
    /// group, and `replica` is the id of the parent's replica. Or an operator rebuilds a group that
    /// has lost all its replicas.
    init(_ group: GroupPlan, _ image: SuccessorImage, as replica: ReplicaID, seed: UInt64) {
        let material = image.material
        self.group = group
        self.replica = replica
        initialVoters = []
        recovery = ReplicaRecovery(
            raft: RaftRecovery(
                hardState: HardState(term: image.term, vote: nil),
                snapshot: material.position, configuration: material.configuration, entries: []),
            snapshotBody: material.body, restored: image.restored)
        self.seed = seed
    }

    /// A copy that knows how many message groups `node` stores. These groups share one memory
    /// budget for their unflushed entries.
    func sharingMemory(with groups: [GroupPlan], on node: NodeID) -> ReplicaBlueprint {
        var sharing = self
        sharing.messageGroupsCount = groups.count {
            $0.kind == .messages && $0.voters.contains(node)
        }
        return sharing
    }

    /// A random replica id. It is never 0, which stands for no replica.
    static func newID(_ random: inout SeededRandom) -> ReplicaID {
        ReplicaID(max(1, random.next()))
    }

    func make<Machine>(
        _: Machine.Type, in plan: NodePlan, at now: Instant
    ) throws(DecodeFailure) -> ReplicaInstance<Machine> {
        let member = RaftMember(node: plan.node, replica: replica)
        return try ReplicaInstance<Machine>(
            identity: RaftIdentity(group: group.id, member: member), initialVoters: initialVoters,
            limits: plan.settings.limits, recovery: recovery, settings: settings(in: plan),
            // Each group gets its own random numbers. The node's components use streams below
            // 1,000.
            random: SeededRandom(seed: seed).stream(1_000 + UInt64(group.id.rawValue)), at: now)
    }

    private func settings(in plan: NodePlan) -> ReplicaSettings {
        var settings = plan.settings.replica
        switch group.kind {
        case .coordination:
            // A follower answers its ZooKeeper clients only after it has applied their writes. So
            // it must learn at once what is committed.
            settings.raft.commitNoticeDelay = .zero
        case .membership: break
        case .messages:
            // Limit the memory of unflushed entries: all groups of a node together hold at most 16
            // times `sealBytes`.
            settings.sealBytes = settings.sealBytes * 16 / max(messageGroupsCount, 16)
        }
        return settings
    }
}

extension Recovery {
    /// The groups that the write-ahead log has, and those of the configuration file, ascending.
    func plans(and plan: NodePlan) -> [GroupPlan] {
        Set(groups.keys + plan.groups.map(\.id)).sorted().map(plan.group)
    }
}

extension NodeStartFailure {
    /// The failure for an intact snapshot that this program cannot decode, although another version
    /// may. The node must not start the replica empty: if all nodes run this program and did so, no
    /// copy would be left.
    init(_ failure: DecodeFailure, restoring recovered: RecoveredGroup, of group: ReplicaGroupID) {
        guard let file = recovered.snapshot?.file else {
            unreachable("\(group): nothing to decode, and yet: \(failure)")
        }
        self = .snapshot(file, failure)
    }
}
