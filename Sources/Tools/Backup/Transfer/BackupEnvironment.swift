import AdminWire
import Base

/// What a backup needs of the world besides its folder. Each call blocks, so the backup's code is
/// sequential. `clusterctl` implements it with sockets and the system's clock, and the simulator
/// by running its cluster until the answer or the time has come.
public protocol BackupEnvironment {
    /// The cluster's name in the configuration.
    var cluster: String { get }
    var nodes: [NodeID] { get }
    var now: Moment { get }

    /// Sends a request to these nodes at once. The answers ascend by node.
    func ask(_ nodes: [NodeID], _ request: AdminRequest, wait: AnswerWait) throws -> [BackupAnswer]
    /// Sends one node several requests at once. The answers are in the same order.
    func ask(_ node: NodeID, each requests: [AdminRequest]) throws -> [BackupAnswer]
    func pause(_ duration: Duration) throws
    func randomNumber() -> UInt64
}

/// How long a node may take to answer.
public enum AnswerWait: Hashable, Sendable {
    /// The node may have to ask a replica group.
    case group
    /// The node answers on its own. `limit` shortens the usual time for that.
    case node(limit: Duration?)
}

extension BackupEnvironment {
    func ask<Answer>(all nodes: [NodeID], _ call: AdminCall<Answer>) throws -> [BackupAnswer] {
        try ask(nodes, call.request, wait: .group)
    }

    /// Sends a request that is not worth a long wait for a node that hangs.
    func probe<Answer>(
        _ nodes: [NodeID], _ call: AdminCall<Answer>, limit: Duration? = nil
    ) throws -> [BackupAnswer] {
        try ask(nodes, call.request, wait: .node(limit: limit))
    }
}

/// One node's response, or why there is none.
public struct BackupAnswer: Sendable {
    public typealias Outcome = Result<(status: Int, body: Bytes), AdminCallFailure>

    let node: NodeID
    let outcome: Outcome

    public init(of node: NodeID, _ outcome: Outcome) { (self.node, self.outcome) = (node, outcome) }

    var isReached: Bool { if case .success = outcome { true } else { false } }

    func shape<Shape: AdminShape>(_ type: Shape.Type = Shape.self) throws(AdminCallFailure) -> Shape
    {
        let (status, body) = try outcome.get()
        return try AdminCallFailure.read(status: status, body: body) {
            bytes throws(AdminFailure) in try Shape.decode(bytes)
        }
    }
}
