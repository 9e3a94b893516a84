import Base
import ChatWire
import MembershipWire

/// Which request of a client a result answers, and in which form.
struct RequestContext: Hashable, Sendable {
    enum Form: Hashable, Sendable {
        /// The connection's HTTP request with this number.
        case exchange(UInt64)
        /// A frame. The weight is what it counts for in the connection's limits.
        case frame(FrameID, RequestWeight)
        /// An HTTP call over the WebSocket.
        case call(FrameID, RequestWeight)
    }

    let connection: ConnectionID
    let form: Form
    /// Set for a call that revokes tokens. If the call is refused, `holdBack` delays the answer
    /// until all nodes know of the earlier revocations in this scope. The refused call may be a
    /// retry whose first attempt has revoked the tokens.
    var revokes: RevocationScope?
    /// The fields of the body that the call does not read; nil if there are none.
    var ignored: [String]?
    /// The name of the caller's server key, for the audit log. The request keeps it, since its
    /// connection may close before the answer.
    @OnHeap var keyName: String?
}
