public import Base
import ChatWire
public import Credentials
import HTTPWire

/// Caches the valid tokens of recent HTTP requests, so that further requests need no HMAC. All
/// connections share it, because a proxy sends each request over any of its connections.
public struct VerifiedTokens: Sendable {
    private struct Key: RawRepresentable, Hashable, Sendable {
        let rawValue: UInt64
    }

    private struct Token: Sendable {
        /// The value of `Authorization`.
        let field: Bytes
        let claims: AccessToken
    }

    /// They take about 3 MB. A full cache is emptied.
    private static let tokensMaximum: Int = 8_192

    /// It is secret, so that the time of a lookup tells nothing about other clients' tokens.
    private let seed: UInt64
    private var tokens: HashTable<Key, Token> = HashTable()
    /// `LogIns.revocationsCount` when the tokens were verified. That count rises with each
    /// revocation, and with any other change that can invalidate tokens.
    private var revocations: UInt64 = 0

    public init(seed: UInt64) { self.seed = seed }

    /// Nil unless the token is cached and still valid.
    public func claims(of field: Bytes, revocations: UInt64, at now: WallTime) -> AccessToken? {
        guard revocations == self.revocations, let token = tokens[key(of: field)],
            ConstantTime.equal(token.field, field), now < token.claims.expires
        else { return nil }
        return token.claims
    }

    public mutating func insert(_ claims: AccessToken, for field: Bytes, revocations: UInt64) {
        if revocations != self.revocations || tokens.count == Self.tokensMaximum {
            tokens.removeAll()
        }
        self.revocations = revocations
        let key: Key = self.key(of: field)
        tokens[key] = Token(field: field, claims: claims)
    }

    private func key(of field: Bytes) -> Key { Key(rawValue: XXH64.hash(field, seed: seed)) }
}

extension LogIns {
    /// Like `verify`, but it uses and fills the cache.
    mutating func verifyToken(
        of request: HTTPRequest, at now: WallTime
    ) -> Result<AccessToken, ErrorReport> {
        guard let value = request.headers.onlyValue(of: "Authorization") else {
            return .failure(.tokenRequired)
        }
        let (field, revocations): (Bytes, UInt64) = (Bytes(value), revocationsCount)
        if let claims = verified.claims(of: field, revocations: revocations, at: now) {
            return .success(claims)
        }
        let result: Result<AccessToken, ErrorReport> = verify(request, at: now)
        if case .success(let claims) = result {
            verified.insert(claims, for: field, revocations: revocations)
        }
        return result
    }
}
