public import Base

/// Checks assertions, the JSON Web Tokens with which an app's server logs its users in, if they are
/// signed with a shared secret. HS256 is the only algorithm.
public struct AssertionVerifier: Sendable {
    public static let algorithm = "HS256"

    private let keys: [(id: Bytes, code: HMAC)]

    /// - Parameter keys: the shared secrets, by the `kid` in a token's header.
    public init(keys: SortedMap<String, Bytes> = SortedMap()) {
        self.keys = keys.map { (Bytes($0.key), HMAC(key: $0.value)) }
    }

    /// Returns the payload, which is not parsed before its signature is verified.
    public func claims(of text: String) throws(AssertionFailure) -> JSONObject {
        let token = try SignedClaims(text)
        guard token.algorithm == Self.algorithm else { throw .invalid("alg must be HS256") }
        guard hasSigned(token) else { throw .forged }
        return try token.claims()
    }

    public func hasSigned(_ token: SignedClaims) -> Bool {
        guard let key = key(named: token.header["kid"]) else { return false }
        return ConstantTime.equal(key.code(for: token.signed), token.signature)
    }

    /// `kid` may be left out while there is only one key.
    private func key(named id: JSONValue?) -> HMAC? {
        guard let id else { return keys.count == 1 ? keys[0].code : nil }
        return keys.first { $0.id == id.bytes }?.code
    }
}
