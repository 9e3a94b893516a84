public import Base
import ChatWire
public import Membership

// Tokens that are not valid any more, although they have not expired.
extension GatewayInstance {
    /// From now on no token that these revoke gives access, and the sockets opened with one are
    /// closed. The node may tell the membership group so.
    public mutating func revoke(
        _ revocations: [Revocation], at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        for revocation in revocations where revoked.add(revocation, at: now) {
            for connection in sessions.connections(of: revocation.user) {
                guard let identity = sessions[connection]?.identity, !revoked.accepts(identity)
                else { continue }
                if revocation.isDisabled {
                    closeSocket(connection, .accountDisabled)
                } else {
                    closeSocket(connection, .authenticationFailed, after: Self.tokenRevoked)
                }
            }
        }
        end(&directives)
    }

    static let tokenRevoked = ErrorReport(.unauthenticated, "the token was revoked")
}
