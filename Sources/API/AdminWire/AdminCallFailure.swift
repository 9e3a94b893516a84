import Base

/// Why a request to a node failed.
public enum AdminCallFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// The request was never sent, so it can be retried or sent to another node.
    case notReached(String)
    /// The node may have received the request and carried it out.
    case noAnswer(String)
    /// The node rejected the request.
    case refused(status: Int, AdminError)
    /// The response could not be decoded.
    case unreadable(String)

    /// Whether the node counts as down.
    public var isUnreachable: Bool {
        switch self {
        case .notReached, .noAnswer: true
        case .refused, .unreadable: false
        }
    }

    public var isNotFound: Bool { if case .refused(status: 404, _) = self { true } else { false } }

    /// How informative the failure is. Of several nodes' failures, the one with the highest weight
    /// is shown.
    public var weight: Int {
        switch self {
        case .notReached: 0
        case .noAnswer: 1
        case .unreadable: 2
        case .refused: 3
        }
    }

    /// Whether the node does not know the request, as one of 0.9 may during the upgrade.
    public var isUnknownPath: Bool {
        guard case .refused(status: 404, let error) = self else { return false }
        return error.message == "unknown path"
    }

    /// Whether the request has certainly had no effect, and another node may be able to carry it
    /// out.
    public var canTryAnotherNode: Bool {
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

    public var description: String {
        switch self {
        case .notReached(let reason), .noAnswer(let reason), .unreadable(let reason): reason
        case .refused(_, let error) where error.code == "unauthenticated":
            "the node rejects our admin token: does it run with the same secret directory?"
        case .refused where isUnknownPath:
            "the node runs an earlier version, which does not know this command: upgrade it"
        case .refused(_, let error): "\(error.message) (\(error.code))"
        }
    }

    /// Decodes the body of a successful response, and throws the refusal in any other.
    ///
    /// - Parameter accepted: an error status whose body has the same shape as a success.
    public static func read<Value>(
        status: Int, body: Bytes, alsoWith accepted: Int? = nil,
        _ decode: (Bytes) throws(AdminFailure) -> Value
    ) throws(AdminCallFailure) -> Value {
        let refusal: AdminError
        do throws(AdminFailure) {
            if (200...299).contains(status) || status == accepted {
                return try decode(body)
            }
            refusal = try AdminError.decode(body)
        } catch {
            let what = "unreadable response with status \(status): \(error)"
            throw .unreadable("\(what). Is this the cluster's admin port?")
        }
        // An admin port answers an unknown path with "not_found", and a client port with
        // "unknown_op".
        guard status != 404 || refusal.code != "unknown_op" else {
            throw .unreadable(
                "this is a node's client port, not its admin port: see adminPort in its file")
        }
        throw .refused(status: status, refusal)
    }
}
