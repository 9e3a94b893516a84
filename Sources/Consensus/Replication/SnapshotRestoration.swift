public import Base
import Raft

/// A received snapshot, which a worker thread decodes, because a large state would stall the event
/// loop.
struct SnapshotRestoration<Machine: ReplicatedMachine>: MachineRestoration {
    /// The decoded state, and the bytes to save as the body of the snapshot's file.
    typealias Outcome = Result<(SnapshotState<Machine>.Restored, body: Bytes), DecodeFailure>

    let group: ReplicaGroupID
    /// The received bytes, which have been checked against `checksum`.
    let bytes: Bytes
    let checksum: UInt32

    func restore() -> any Sendable {
        do throws(DecodeFailure) {
            let stream = try SnapshotStream(bytes, checksum: checksum)
            let body = try SnapshotBody(stream.body)
            var machine = try Machine(group: group, restoring: body.machine)
            if let rules = body.rules { machine.follow(rules) }
            let restored = SnapshotState<Machine>.Restored(
                machine: machine, contents: .boxed(machine.flushedContents), logTime: body.time,
                rules: body.rules, configuration: stream.configuration, bytes: stream.body.count,
                bodyChecksum: stream.bodyChecksum)
            return Outcome.success((restored, body: stream.body))
        } catch {
            return Outcome.failure(error)
        }
    }
}

/// Decodes the body of a snapshot file. A starting node decodes those of several groups in
/// parallel.
public struct StoredRestoration<Machine: ReplicatedMachine>: MachineRestoration {
    typealias Outcome = Result<Machine, DecodeFailure>

    private let group: ReplicaGroupID
    private let body: Bytes

    public init(group: ReplicaGroupID, body: Bytes) {
        self.group = group
        self.body = body
    }

    public func restore() -> any Sendable {
        do throws(DecodeFailure) {
            let bytes = try SnapshotBody(body).machine
            return Outcome.success(try Machine(group: group, restoring: bytes))
        } catch {
            return Outcome.failure(error)
        }
    }
}
