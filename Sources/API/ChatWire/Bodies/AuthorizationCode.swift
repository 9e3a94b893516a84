import Base

/// What a client has got from an OpenID Connect provider, for the node to exchange for an ID token.
public struct AuthorizationCode: Hashable, Sendable {
    /// The provider's `name` in the node's configuration file.
    public var issuer: String
    public var code: String
    /// The secret of PKCE (RFC 7636 §4.1).
    public var verifier: String
    public var redirectURI: String
    /// The value that the ID token's claim `nonce` must have.
    public var nonce: String?

    public init(
        issuer: String, code: String, verifier: String, redirectURI: String, nonce: String? = nil
    ) {
        self.issuer = issuer
        self.code = code
        self.verifier = verifier
        self.redirectURI = redirectURI
        self.nonce = nonce
    }
}

extension AuthorizationCode: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("issuer", issuer)
        json.member("code", code)
        json.member("verifier", verifier)
        json.member("redirect_uri", redirectURI)
        json.member("nonce", ifAny: nonce)
    }

    init(from fields: Fields) throws(ErrorReport) {
        func text(_ name: StaticString, _ bytes: ClosedRange<Int>) throws(ErrorReport) -> String {
            try fields.require(name, try fields.optionalText(name, bytes: bytes))
        }
        issuer = try text("issuer", 1...64)
        code = try text("code", 1...4_096)
        verifier = try text("verifier", 43...128)
        redirectURI = try text("redirect_uri", 1...2_048)
        nonce = try fields.optionalText("nonce", bytes: 1...256)
    }
}
