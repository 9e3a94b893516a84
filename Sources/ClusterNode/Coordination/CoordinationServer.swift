import Base
import Coordination
import CoordinationService

/// The coordination service of a node, this node's own session with it, and how far the service
/// follows the replica of the tree.
struct CoordinationServer: Sendable {
    /// A client's connection on some node.
    struct Proposer: Hashable, Sendable {
        var node: NodeID
        var stream: CoordinationStream
    }

    var service: CoordinationServiceInstance
    var session: ClusterSession
    var connections: Set<ConnectionID> = []
    private var directives = DirectiveQueue<CoordinationServiceDirective>()
    var leadership = CoordinationLeadership.unknown
    /// The newest leader's term of which the replica has applied an entry, as the service knows it.
    var settledTerm = Term.zero
    /// The last entry that the replica applied, as the service knows it.
    var appliedThrough = LogIndex.zero
    var installationsCount = 0
    /// The node that this one has transferred the group to, until it is told of silent sessions.
    var successor: NodeID?
    /// Proposers of whose commands this node has refused one. None of their later commands may go
    /// into the log, also if this node leads again before they arrive. So they are remembered until
    /// their node has stopped their stream, or the link to it breaks.
    var refused: Set<Proposer> = []
    /// Connections here with a command that was refused in this turn, and the node that did so.
    var ended: [(stream: CoordinationStream, refusedBy: NodeID)] = []

    init(service: CoordinationServiceInstance, session: ClusterSession) {
        self.service = service
        self.session = session
    }

    var hasDirectives: Bool { !directives.isEmpty }
    mutating func takeDirectives() -> [CoordinationServiceDirective] { directives.take() }
    mutating func reuse(_ taken: consuming [CoordinationServiceDirective]) {
        directives.reuse(taken)
    }

    /// Calls the service with the tree as it is now.
    mutating func call(
        _ machine: CoordinationMachine,
        _ body: (
            inout CoordinationServiceInstance, CoordinationMachine,
            inout [CoordinationServiceDirective]
        ) -> Void
    ) {
        body(&service, machine, &directives.waiting)
    }

    mutating func endTurn() { service.endTurn(into: &directives.waiting) }

    mutating func close(_ connection: ConnectionID) { directives.append(.close(connection)) }

    mutating func forgetRefusals(of node: NodeID) { refused = refused.filter { $0.node != node } }

    // MARK: Requests that name proposers

    /// This bit is set in the request ids of proposals, and in no others.
    private static let mark: UInt64 = 1 << 63

    static func isProposal(_ request: RequestID) -> Bool { request.rawValue & mark != 0 }

    static func request(of stream: CoordinationStream) -> RequestID {
        switch stream {
        // Nothing waits for its result.
        case .housekeeping: RequestID(mark)
        case .connection(let connection): RequestID(mark | connection.rawValue)
        }
    }

    static func stream(of request: RequestID) -> CoordinationStream {
        let connection = request.rawValue & ~mark
        return .connection(ConnectionID(connection))
    }
}

extension CommandFailure {
    /// The number that stands for it between nodes.
    var code: UInt8 {
        switch self {
        case .noLeader: 1
        case .overloaded: 2
        case .unknown: 3
        }
    }

    init?(code: UInt8) {
        switch code {
        case 1: self = .noLeader
        case 2: self = .overloaded
        case 3: self = .unknown
        default: return nil
        }
    }
}
