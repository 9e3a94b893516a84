public import Base
import Coordination
import Membership
import Messages
public import Raft
public import Replication

/// What the replicas say about their logs and leaders, whatever their state machines are. `slots`
/// says in which array a group's replica is, and `pulses` has a cached summary of each replica.
extension ReplicaSet {
    public func raft(of group: ReplicaGroupID) -> RaftInstance? {
        switch slots[group] {
        case .coordination: coordination.span[0].raft
        case .membership(let index): membership.span[index].raft
        case .messages(let index): messages.span[index].raft
        case nil: nil
        }
    }

    /// Shows `body` the replica's Raft without copying it.
    public func readRaft(of group: ReplicaGroupID, _ body: (RaftInstance) -> Void) {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { body($0.raft) }
        case .membership(let index): membership.read(at: index) { body($0.raft) }
        case .messages(let index): messages.read(at: index) { body($0.raft) }
        case nil: return
        }
    }

    /// The id of this node's replica. It is needed for each Raft message, and `raft(of:)` would
    /// copy the replica's Raft state.
    public func replicaID(of group: ReplicaGroupID) -> ReplicaID? {
        switch slots[group] {
        case .coordination: coordination.span[0].raft.identity.replica
        case .membership(let index): membership.span[index].raft.identity.replica
        case .messages(let index): messages.span[index].raft.identity.replica
        case nil: nil
        }
    }

    public func isLeader(of group: ReplicaGroupID) -> Bool { pulses[group]?.isLeader ?? false }

    /// Whether this node leads the group and has applied an entry of its own term. Before that, as
    /// after a crash, its state may be as old as its last snapshot.
    public func isCaughtUpLeader(of group: ReplicaGroupID) -> Bool {
        guard isLeader(of: group) else { return false }
        return switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.hasAppliedOwnTerm }
        case .membership(let index): membership.read(at: index) { $0.hasAppliedOwnTerm }
        case .messages(let index): messages.read(at: index) { $0.hasAppliedOwnTerm }
        case nil: false
        }
    }

    /// How the group ended in a split. Nil if this node has no replica of the group, or if its
    /// replica has applied no split.
    public func end(of group: ReplicaGroupID) -> GroupEnd? {
        hasEnded(group) ? loggedRules(of: group)?.end : nil
    }

    public func hasEnded(_ group: ReplicaGroupID) -> Bool { pulses[group]?.endIndex != nil }

    /// Whether so many history flushes wait for the disk that the replica takes no more commands.
    public func isBackedUp(_ group: ReplicaGroupID) -> Bool { pulses[group]?.isBackedUp ?? false }

    /// The other replicas from which this node can fetch the group's history files (runs).
    public func runSources(of group: ReplicaGroupID) -> [RaftMember] {
        if case .messages(let index)? = slots[group] {
            messages.read(at: index) { $0.runSources }
        } else {
            []
        }
    }

    public func leader(of group: ReplicaGroupID) -> NodeID? { pulses[group]?.leader }

    public func applied(of group: ReplicaGroupID) -> LogIndex {
        switch slots[group] {
        case .coordination: coordination.span[0].applied
        case .membership(let index): membership.span[index].applied
        case .messages(let index): messages.span[index].applied
        case nil: .zero
        }
    }

    /// The time of the newest entry in all logs; nil without a replica.
    public var lastLogTime: WallTime? {
        let times: [WallTime] =
            coordination.indices.map { coordination.span[$0].lastTimeInLog() }
            + membership.indices.map { membership.span[$0].lastTimeInLog() }
            + messages.indices.map { messages.span[$0].lastTimeInLog() }
        return times.max()
    }

    public func lastIndex(of group: ReplicaGroupID) -> LogIndex {
        switch slots[group] {
        case .coordination: coordination.span[0].raft.lastIndex
        case .membership(let index): membership.span[index].raft.lastIndex
        case .messages(let index): messages.span[index].raft.lastIndex
        case nil: .zero
        }
    }

    public func stateBytes(of group: ReplicaGroupID) -> Int {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.stateBytes }
        case .membership(let index): membership.read(at: index) { $0.stateBytes }
        case .messages(let index): messages.read(at: index) { $0.stateBytes }
        case nil: 0
        }
    }

    /// The sizes that, together with the history files, decide when a group is split. The
    /// coordination group never splits. Attachments that are only in the bucket take no disk space,
    /// so they do not count.
    public func sizes(of group: ReplicaGroupID) -> (snapshotBytes: Int, attachmentBytes: Int) {
        switch slots[group] {
        case .membership(let index): membership.read(at: index) { ($0.snapshotBytes, 0) }
        case .messages(let index):
            messages.read(at: index) {
                ($0.snapshotBytes, $0.machine.attachmentBytes - $0.machine.coldBytes)
            }
        case .coordination, nil: (0, 0)
        }
    }

    /// The size of the replica's last snapshot.
    func snapshotBytes(of group: ReplicaGroupID) -> Int {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.snapshotBytes }
        case .membership(let index): membership.read(at: index) { $0.snapshotBytes }
        case .messages(let index): messages.read(at: index) { $0.snapshotBytes }
        case nil: 0
        }
    }

    /// The size of the last snapshots of all replicas.
    public var snapshotBytes: Int { groups.reduce(0) { $0 + snapshotBytes(of: $1) } }

    /// The rules in a group's log; nil if it has none yet, or if no replica is here.
    public func loggedRules(of group: ReplicaGroupID) -> MachineRules? {
        switch slots[group] {
        case .coordination: coordination.span[0].loggedRules
        case .membership(let index): membership.span[index].loggedRules
        case .messages(let index): messages.span[index].loggedRules
        case nil: nil
        }
    }

    /// The newest version (revision) of the cluster's settings that any replica here has applied.
    public var latestRevision: UInt64 {
        groups.reduce(0) { max($0, loggedRules(of: $1)?.revision ?? 0) }
    }

    /// A hash of the whole state, which is equal on replicas that have applied the same entries. It
    /// is slow to compute.
    public func digest(of group: ReplicaGroupID) -> UInt64 {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.machine.digest }
        case .membership(let index): membership.read(at: index) { $0.machine.digest }
        case .messages(let index): messages.read(at: index) { $0.machine.digest }
        case nil: 0
        }
    }

    /// A copy-on-write view of the replica's state machine, for a worker to read.
    public func snapshot(of group: ReplicaGroupID) -> (any MachineSnapshot)? {
        switch slots[group] {
        case .coordination: return coordination.span[0].machine.snapshot
        case .membership(let index): return membership.span[index].machine.snapshot
        case .messages(let index): return messages.span[index].machine.snapshot
        case nil: return nil
        }
    }

    /// The state of a group, for a backup.
    public func captured(_ group: ReplicaGroupID) -> CapturedState? {
        switch slots[group] {
        case .membership(let index): membership.span[index].captured
        case .messages(let index): messages.span[index].captured
        case .coordination: coordination.span[0].captured
        case nil: nil
        }
    }

    /// Whether a replica has stopped for good, because it does not know the rules in its log, or
    /// because its committed entries differ from its leader's.
    public var hasStopped: Bool {
        coordination.readFirst { $0.isStopped } == true
            || membership.span.indices.contains { membership.span[$0].isStopped }
            || messages.span.indices.contains { messages.span[$0].isStopped }
    }

    public func hasReplica(of group: ReplicaGroupID) -> Bool { slots[group] != nil }

    public var nextDeadline: Instant? { pulses.nextDeadline }
}
