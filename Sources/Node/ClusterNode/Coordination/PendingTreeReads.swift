import Admin
import AdminWire
import Base
import ClusterRequests
import Coordination
import NodeReplicas
import Placement
import ZooKeeperWire

/// Operators' reads of the coordination tree that wait until this node has applied enough.
///
/// Each waits for the leader's commit index (a read barrier), so that it sees every change that was
/// acknowledged before the read began.
struct PendingTreeReads: Sendable {
    /// An operator gets an answer within this time. `clusterctl` waits a little longer.
    private static let answerTimeout: Duration = .seconds(10)

    /// Answered once this node has applied everything through `index`.
    private struct Pending: Sendable {
        var connection: ConnectionID
        var subject: TreeSubject
        var index: LogIndex
        var deadline: Instant
    }

    typealias Response = (answer: AdminAnswer, connection: ConnectionID)

    private var pending: [Pending] = []

    var isEmpty: Bool { pending.isEmpty }
    var nextDeadline: Instant? { pending.isEmpty ? nil : pending.map(\.deadline).min() }

    mutating func wait(
        _ connection: ConnectionID, for subject: TreeSubject, through index: LogIndex,
        at now: Instant
    ) {
        pending.append(
            Pending(
                connection: connection, subject: subject, index: index,
                deadline: now + Self.answerTimeout))
    }

    /// Answers the reads whose log index the replica of `node` has applied.
    ///
    /// - Parameter voters: the coordination group's voters. If this node has no replica, the
    ///   refusal tells the operator to ask them.
    mutating func answer(
        from replicas: ReplicaSet, node: NodeID, voters: [NodeID], at now: WallTime
    ) -> [Response] {
        guard let tree = replicas.tree else {
            return take { _ in true }.map { (Self.noReplica(on: node, voters), $0.connection) }
        }
        let applied = replicas.applied(of: GroupNumbers.coordination)
        return take { $0.index <= applied }.map {
            (Self.answer($0.subject, from: tree, at: now), $0.connection)
        }
    }

    mutating func expire(on node: NodeID, at now: Instant) -> [Response] {
        take { $0.deadline <= now }.map { read in
            let message = "\(node) has not yet applied what is committed (\(read.index))"
            return (.refusal(504, "timeout", message), read.connection)
        }
    }

    /// Removes and returns the reads for which `isOver` is true.
    private mutating func take(where isOver: (Pending) -> Bool) -> [Pending] {
        guard pending.contains(where: isOver) else { return [] }
        let taken = pending.filter(isOver)
        pending.removeAll(where: isOver)
        return taken
    }

    // MARK: Answers

    /// Why a read cannot begin; nil if it can. `subject` is what the operator reads: a znode, or
    /// the list of ZooKeeper sessions.
    static func refusal(
        of subject: TreeSubject, replicas: ReplicaSet, node: NodeID, voters: [NodeID]
    ) -> AdminAnswer? {
        if case .znode(let question) = subject, let fault = ZnodePath(Bytes(question.path)).fault {
            let message = "\(question.path) is not a path: \(fault.reason)"
            return .refusal(400, "invalid_field", message)
        }
        return !replicas.hasTree ? noReplica(on: node, voters) : nil
    }

    /// The answer to a read whose barrier has ended without a log index.
    static func refusal(afterBarrier failure: GatewayFailure) -> AdminAnswer {
        switch failure {
        case .noQuorum, .notReady, .groupEnded:
            .refusal(
                503, "no_quorum",
                "the coordination group has no leader: no majority of its voters is connected")
        case .timeout: .refusal(504, "timeout", "the leader did not answer in time")
        case .undecodable: .refusal(500, "internal", "the leader's answer cannot be decoded")
        case .overloaded, .diskFull: .refusal(503, "overloaded", "too many requests are waiting")
        }
    }

    private static func noReplica(on node: NodeID, _ voters: [NodeID]) -> AdminAnswer {
        let names = voters.map { "\($0)" }.joined(separator: ", ")
        let message =
            voters.isEmpty
            ? "no node of this cluster has a replica of the coordination tree"
            : "\(node) has no replica of the coordination tree yet; ask one of \(names)"
        return .refusal(503, "not_ready", message)
    }

    private static func answer(
        _ subject: TreeSubject, from machine: CoordinationMachine, at now: WallTime
    ) -> AdminAnswer {
        switch subject {
        case .sessions:
            return AdminAnswer(status: 200, body: machine.sessionsReport(at: now).encoded())
        case .znode(let question):
            do throws(ZooKeeperError) {
                return AdminAnswer(status: 200, body: try machine.status(question).encoded())
            } catch {
                return error == .noNode
                    ? .refusal(404, "not_found", "no node \(question.path)")
                    : .refusal(500, "internal", "unexpected: \(error)")
            }
        }
    }
}

extension ZnodePathFault {
    fileprivate var reason: String {
        switch self {
        case .relative: "it must begin with a slash"
        case .endsInSlash: "it must not end in a slash"
        case .emptyComponent(let offset): "two slashes at byte \(offset)"
        case .relativeComponent(let offset): ". or .. before byte \(offset)"
        case .forbiddenCharacter(let offset): "a forbidden character at byte \(offset)"
        }
    }
}
