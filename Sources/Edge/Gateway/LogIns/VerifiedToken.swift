import Base
import ChatWire
import Credentials
import HTTPWire

/// The last valid token of an HTTP connection. Further requests with it need no HMAC.
struct VerifiedToken: Sendable {
    /// The value of `Authorization`.
    let field: Bytes
    let claims: AccessToken
    /// `LogIns.revocationsCount` when the token was verified. That count rises with each
    /// revocation, and with any other change that can invalidate tokens.
    let revocations: UInt64
}

extension LogIns {
    /// Returns the decoded token of the request, or the error to send.
    ///
    /// - Parameter last: the last valid token of the request's connection.
    func verify(
        _ request: HTTPRequest, after last: inout VerifiedToken?, at now: WallTime
    ) -> Result<AccessToken, ErrorReport> {
        guard let value = request.headers.onlyValue(of: "Authorization") else {
            return .failure(.tokenRequired)
        }
        let field = Bytes(value)
        // Compare in constant time. Behind a proxy, the last token may be another client's.
        if let last, ConstantTime.equal(last.field, field), last.revocations == revocationsCount,
            now < last.claims.expires
        {
            return .success(last.claims)
        }
        let result = verify(request, at: now)
        if case .success(let claims) = result {
            last = VerifiedToken(field: field, claims: claims, revocations: revocationsCount)
        }
        return result
    }
}
