import Base
import CoordinationService
import Replication

/// A command of the coordination service on its way to the log.
struct Proposal: Sendable {
    var command: Bytes
    var proposer: Proposer
    /// The one term in which the command may reach the log; nil for any.
    var term: Term?
}

/// Where a command comes from: a ZooKeeper client's connection on some node, or the leader itself.
struct Proposer: Hashable, Sendable {
    var node: NodeID
    /// The connection, or `housekeeping` for the leader's own commands.
    var stream: CoordinationStream

    /// The proposer in the form in which the replica names it when it reports a failed command.
    var requester: Requester { Requester(node: node, request: stream.request) }
}

extension Proposer {
    init(_ requester: Requester) {
        self.init(node: requester.node, stream: CoordinationStream(requester.request))
    }
}

extension CoordinationStream {
    /// This bit is set in the request ids of proposals, and in no others.
    static let requestMark: UInt64 = 1 << 63

    init(_ request: RequestID) {
        self = .connection(ConnectionID(request.rawValue & ~Self.requestMark))
    }

    var request: RequestID {
        switch self {
        // The leader's own commands share one id, because nothing waits for their results.
        case .housekeeping: RequestID(Self.requestMark)
        case .connection(let connection): RequestID(Self.requestMark | connection.rawValue)
        }
    }
}

extension CommandFailure {
    /// Why the log lost or refused a command; nil if it committed the command.
    init?(_ result: RequestResult) {
        switch result {
        case .done: return nil
        case .notLeader, .ended: self = .noLeader
        case .overloaded, .diskFull: self = .overloaded
        case .lost, .unknown: self = .unknown
        }
    }
}
