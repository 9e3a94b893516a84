public import Base
import Raft

/// The initial state of a replica whose group was created by a split, or rebuilt after it lost
/// every replica.
public struct SuccessorImage: Sendable {
    /// Its first snapshot. It is the same on all voters.
    public let material: SnapshotMaterial
    /// The state machine of that snapshot, already decoded, for `ReplicaRecovery`.
    public let restored: any Sendable
    /// The replica's first term.
    public let term: Term
}

/// Makes a `SuccessorImage` on a worker thread, from the final state of the group that was split.
/// Requests for the successor's partitions wait meanwhile.
struct SuccessorMaking<Machine: ReplicatedMachine>: MachineRestoration {
    let parent: Machine
    /// The successor and its partitions.
    let share: GroupShare
    let position: SnapshotPosition
    let configuration: RaftConfiguration
    let time: WallTime
    let rules: MachineRules

    func restore() -> any Sendable {
        let machine = parent.successor(share)
        var writer = ByteWriter()
        SnapshotBody.begin(time, rules, into: &writer)
        machine.snapshot.encode(into: &writer)
        return SuccessorImage(
            material: SnapshotMaterial(
                group: share.group, position: position, origin: .own,
                configuration: configuration, body: writer.take()),
            restored: StoredRestoration<Machine>.Outcome.success(machine), term: position.term)
    }
}
