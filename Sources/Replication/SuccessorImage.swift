import Base
import Raft

/// All that a replica of a successor begins with.
public struct SuccessorImage: Sendable {
    /// Its first snapshot. It is the same on all voters.
    public let material: SnapshotMaterial
    /// The state in that snapshot, for `ReplicaRecovery`.
    public let restored: any Sendable
}

/// Makes a `SuccessorImage` on a worker. It encodes the state and decodes it again, so a successor
/// begins with exactly what a restart would give it.
struct SuccessorMaking<Machine: ReplicatedMachine>: MachineRestoration {
    let group: ReplicaGroupID
    let position: SnapshotPosition
    let encoding: SnapshotEncoding

    func restore() -> any Sendable {
        let machine = encoding.state.encode()
        var writer = ByteWriter(reserving: machine.count + 512)
        SnapshotBody.encode(encoding.time, encoding.rules, machine, into: &writer)
        let body = writer.take()
        return SuccessorImage(
            material: SnapshotMaterial(
                group: group, position: position, origin: .own,
                configuration: encoding.configuration, body: body),
            restored: StoredRestoration<Machine>(group: group, body: body).restore())
    }
}
