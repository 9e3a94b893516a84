import Raft
import Base

/// An event in a run.
enum RaftEvent: Sendable {
    case message(RaftEnvelope)
    case snapshotMessage(SnapshotMessage)
    /// A deadline of a host's instance may have been reached.
    case wake(host: Int, incarnation: UInt32)
    /// The running sync of a host has ended.
    case synced(host: Int, incarnation: UInt32)
    /// The connection of `host` to `peer` broke. `refused` means that a new one was refused.
    case connectionLost(host: Int, peer: Int, refused: Bool)
    case start(host: Int)
    case request(ClientRequest, host: Int)
    case answer(ClientAnswer)
    /// A client begins its next operation, or the request with the number `operation` has timed
    /// out.
    case client(Int, operation: UInt32)
    case fault
    /// A leadership transfer is requested.
    case transfer
    /// The end of a lasting fault, given by its position in the list of lasting faults.
    case faultEnds(Int)
    case sweep
}

/// A message in flight.
struct RaftEnvelope: Sendable {
    let from: Int32
    let to: Int32
    let fromReplica: ReplicaID
    let toReplica: ReplicaID
    /// The incarnation of the receiver that the message is for; 0 for any.
    let toIncarnation: UInt32
    let message: RaftMessage
}

/// A piece of a snapshot in flight, or the response to one.
struct SnapshotMessage: Sendable {
    enum Kind: Sendable {
        /// Piece number `part` of `parts`. The last one carries the state.
        case part(SavedSnapshot, part: Int, parts: Int)
        /// The number of received pieces.
        case received(Int)
        /// The receiver has the whole snapshot on disk, or cannot use it.
        case done(succeeded: Bool)
    }

    let from: Int
    let to: Int
    /// The replicas that send and receive it.
    let fromReplica: ReplicaID
    let toReplica: ReplicaID
    let toIncarnation: UInt32
    let position: SnapshotPosition
    let kind: Kind
}

/// A client's request to a host.
struct ClientRequest: Sendable {
    let client: Int
    let operation: UInt32
    /// A write makes `count` proposals. Only the last one is the client's command.
    let kind: OperationKind
    /// For a read: what the replica on the client's host has confirmed.
    let confirmation: LeaderConfirmation?
}

enum OperationKind: Hashable, Sendable {
    case write(count: Int)
    case read
}

struct ClientAnswer: Sendable {
    enum Outcome: Sendable {
        /// The write took effect at this index, or the read covers everything up to it.
        case done(at: LogIndex)
        /// The host does not serve the request; `leader` may.
        case refused(leader: Int?)
    }

    let client: Int
    let operation: UInt32
    let outcome: Outcome
}
