import Base
import ChatWire
import Credentials
import HTTPWire

/// The last valid token of an HTTP connection. Further requests with it need no HMAC.
struct VerifiedToken: Sendable {
    /// The value of `Authorization`.
    let field: Bytes
    let claims: AccessToken
    /// `LogIns.revocationsCount` at the check. New epochs and unread lists raise it too.
    let revocations: UInt64
}

extension GatewayInstance {
    /// Returns the decoded token of the request, or the error to send.
    mutating func verifyToken(of request: HTTPRequest, on connection: ConnectionID) -> Result<
        AccessToken, ErrorReport
    > {
        guard let value = request.headers.onlyValue(of: "Authorization") else {
            return .failure(.tokenRequired)
        }
        let (field, revocations) = (Bytes(value), logIns.revocationsCount)
        // Clients share the connections of a proxy, so the time must not reveal the last token.
        if let last = exchanges.update(connection, { $0.token }) ?? nil,
            ConstantTime.equal(last.field, field), last.revocations == revocations,
            now.wall < last.claims.expires
        {
            return .success(last.claims)
        }
        let result = logIns.verify(request, at: now.wall)
        if case .success(let claims) = result {
            let token = VerifiedToken(field: field, claims: claims, revocations: revocations)
            exchanges.update(connection) { $0.token = token }
        }
        return result
    }
}
