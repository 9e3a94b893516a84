import AdminWire

/// Why a request to a node failed.
enum AdminCallFailure: Error, Hashable, CustomStringConvertible {
    /// The request was never sent, so it can be retried or sent to another node.
    case notReached(String)
    /// The node may have received the request and carried it out.
    case noAnswer(String)
    /// The node rejected the request.
    case refused(status: Int, AdminError)
    /// The response could not be decoded.
    case unreadable(String)

    /// Whether the node counts as down.
    var isUnreachable: Bool {
        switch self {
        case .notReached, .noAnswer: true
        case .refused, .unreadable: false
        }
    }

    /// How informative the failure is. Of several nodes' failures, the one with the highest weight
    /// is shown.
    var weight: Int {
        switch self {
        case .notReached: 0
        case .noAnswer: 1
        case .unreadable: 2
        case .refused: 3
        }
    }

    /// Whether the node does not know the request, as one of 0.9 may during the upgrade.
    var isUnknownPath: Bool {
        guard case .refused(status: 404, let error) = self else { return false }
        return error.message == "unknown path"
    }

    /// Whether the request has certainly had no effect, and another node may be able to carry it
    /// out.
    var canTryAnotherNode: Bool {
        switch self {
        case .notReached: true
        case .refused where isUnknownPath: true
        // With 409, the node has found that too few of the group's voters answer, and every node
        // would find the same. With 503, the node has merely failed to reach a leader.
        case .refused(status: 409, let error) where error.code == "no_quorum": false
        case .refused(_, let error): ["no_quorum", "not_ready", "overloaded"].contains(error.code)
        case .noAnswer, .unreadable: false
        }
    }

    var description: String {
        switch self {
        case .notReached(let reason), .noAnswer(let reason), .unreadable(let reason): reason
        case .refused(_, let error) where error.code == "unauthenticated":
            "the node rejects our admin token: does it run with the same secret directory?"
        case .refused where isUnknownPath:
            "the node runs an earlier version, which does not know this command: upgrade it"
        case .refused(_, let error): "\(error.message) (\(error.code))"
        }
    }

    /// The failure that ends a command, with `prefix` before its message.
    func asControlFailure(_ prefix: String = "") -> ControlFailure {
        let message = "\(prefix)\(self)"
        return switch self {
        case .notReached, .noAnswer: .unreachable(message)
        case .refused(_, let error): .refused(message, code: error.code)
        case .unreadable: .bad(message)
        }
    }
}
