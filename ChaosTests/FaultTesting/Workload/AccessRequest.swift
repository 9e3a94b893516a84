import Base
import ChatWire

/// A request with an `AccessOperation`.
public struct AccessRequest: Sendable {
    enum Credential: Equatable, Sendable {
        /// The client's own token.
        case token
        /// The operator's token, on the admin port.
        case admin
        case key(Bytes, onBehalfOf: UserID?)
    }

    let operation: AccessOperation
    /// The `key` of its calls in the history.
    let key: String
    /// The index of its group or server key in the workload.
    let subject: Int
    var route: APIRoute
    var body = Bytes()
    var input = JSONObject()
    var credential = Credential.token
    /// The user whom the request affects, and the number of its invite.
    var user: UserID?
    var invite: Int?
    /// The indexes of its records in the history. `call` is that of the current attempt.
    var change: Int?
    var send: Int?
    var call: Int?

    /// Whether the client keeps the connection open for the same request again. A node caches a
    /// server key for a connection's next request, and must drop it when the key is revoked.
    var keepsConnection: Bool { operation == .readAsBot || operation == .readOnBehalf }
}

/// A connection that stays open after its answer, for the same request again.
struct KeptConnection: Sendable {
    let id: ConnectionID
    let node: Int
    let request: AccessRequest
}
