import AdminWire
import Base
import Gateway
import HTTPWire
import Membership
import Messages

/// What an operator's request to a replica group is for.
enum AdminOperation: Sendable {
    case app(AppRequest)
    case describeUser
    /// The devices of a user who is known by name or id.
    case listDevices
    case changeUser(AccountChange)
    /// The change is made: show the account.
    case userChanged(UserID, AccountChange.Action)
    /// The first of these message groups carries the command out, then the others.
    case everyGroup(MessageCommand, left: [ReplicaGroupID])
    /// The home node of a user who is known by name.
    case findOwner
    case importUser(name: String)
    case issueToken(name: String, device: String)
    case tokenDevice(UserID, label: String)
    /// The log index that this node must apply before it answers a read of the coordination tree.
    case readTree(PendingTreeReads.Subject)
}

struct AdminAnswer: Sendable {
    var status: Int
    var body: Bytes
    var headers = HTTPHeaders()

    init(status: Int, body: Bytes) {
        self.status = status
        self.body = body
    }

    static var formatIsTooOld: AdminAnswer {
        let message = "the cluster still writes format 1: see \"clusterctl upgrade\""
        return AdminAnswer(
            status: 503, body: AdminError(code: "not_ready", message: message).encoded())
    }

    /// The error for any answer but the expected one.
    init(failing answer: ClusterResponse) {
        let (status, code, message) = Self.describe(answer)
        self.status = status
        body = AdminError(code: code, message: message).encoded()
    }

    static func describe(
        _ answer: ClusterResponse
    ) -> (status: Int, code: String, message: String) {
        switch answer {
        case .failed(.noQuorum): (503, "no_quorum", "a group that this needs has no leader")
        case .failed(.timeout): (504, "timeout", "no reply in time; the change may have been made")
        case .failed(.overloaded): (503, "overloaded", "too many requests are waiting")
        case .failed(.diskFull): (503, "overloaded", "the disk of the group's leader is full")
        case .failed(.notReady): (503, "not_ready", "this node is still starting")
        case .found(.refused(.notFound)): (404, "not_found", "no such user")
        case .membership(.refused(.notFound)): (404, "not_found", "no such user or device")
        case .membership(.refused(.nameTaken)): (409, "name_taken", "the name is taken")
        case .membership(.refused(.invalidField(let field))):
            (400, "invalid_field", "invalid value for \(field)")
        case .membership(.refused(.disabled)): (403, "not_allowed", "the account is disabled")
        case .membership(.refused(.limitReached)): (409, "limit_reached", "limit reached")
        case .membership(let reply): (500, "internal", "unexpected: \(reply)")
        case .found(let found): (500, "internal", "unexpected: \(found)")
        case .message, .page, .list: (500, "internal", "unexpected type of answer")
        }
    }
}

extension AdminRequest.Refusal {
    var answer: (status: Int, AdminError) {
        switch self {
        case .unknownPath: (404, AdminError(code: "not_found", message: "unknown path"))
        case .otherMethod(let method):
            (
                405,
                AdminError(code: "unknown_op", message: "this path accepts only \(method.rawValue)")
            )
        case .malformed(let failure):
            (400, AdminError(code: "malformed", message: "\(failure)"))
        }
    }
}
