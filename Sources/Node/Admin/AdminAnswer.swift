import AdminWire
import Base
import ChatTypes
import ClusterRequests
import HTTPWire
import MembershipWire
import MessageWire

/// The response to an operator.
public struct AdminAnswer: Error, Sendable {
    public var status: Int
    public var body: Bytes
    public var headers = HTTPHeaders()

    public init(status: Int, body: Bytes) {
        self.status = status
        self.body = body
    }

    public static func refusal(_ status: Int, _ code: String, _ message: String) -> AdminAnswer {
        AdminAnswer(status: status, body: AdminError(code: code, message: message).encoded())
    }

    /// The HTTP status, error code and message for a response that an operation did not expect.
    public static func describe(
        _ answer: ClusterResponse
    ) -> (status: Int, code: String, message: String) {
        switch answer {
        case .failed(.noQuorum): (503, "no_quorum", "a group that this needs has no leader")
        case .failed(.timeout): (504, "timeout", "no reply in time; the change may have been made")
        case .failed(.undecodable):
            (500, "internal", "the leader's reply cannot be decoded; the change may have been made")
        case .failed(.overloaded): (503, "overloaded", "too many requests are waiting")
        case .failed(.diskFull): (503, "overloaded", "the disk of the group's leader is full")
        case .failed(.groupEnded): (503, "not_ready", "a group was just split: ask again")
        case .failed(.notReady): (503, "not_ready", "this node is not ready: ask another one")
        case .found(.refused(.notFound)): (404, "not_found", "no such user")
        case .membership(.refused(.notFound)): (404, "not_found", "no such user or device")
        case .membership(.refused(.nameTaken)): (409, "name_taken", "the name is taken")
        case .membership(.refused(.invalidField(let field))):
            (400, "invalid_field", "\(field): \(FieldRules.rule(of: field))")
        case .membership(.refused(.disabled)): (403, "not_allowed", "the account is disabled")
        case .membership(.refused(.access(.obstacle(let obstacle)))):
            (409, "not_allowed", obstacle.reason)
        // Only `CreateKey` can meet other limits, and it names them itself.
        case .membership(.refused(.limitReached)):
            (409, "limit_reached", RefusedCommand.sizeLimit.description)
        case .message(.refused(.notAllowed)):
            (409, "change_running", "a conflicting command has reached a message group first")
        case .membership(let reply): (500, "internal", "unexpected: \(reply)")
        case .found(let found): (500, "internal", "unexpected: \(found)")
        case .message, .page, .list, .treeIndex: (500, "internal", "unexpected type of answer")
        }
    }
}
