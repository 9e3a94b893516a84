public import Base
public import Settings

/// A JSON Web Token that waits for its signature.
///
/// Source: RFC 7519, RFC 7515 §7.1.
public struct WebToken: Hashable, Sendable {
    /// The header and the claims.
    public let signingInput: Bytes

    private init(header: JSONObject, claims: JSONValue) {
        let parts = [JSONValue.object(header), claims].map { Base64URL.encode($0.encoded()) }
        signingInput = Bytes(parts.joined(separator: "."))
    }

    public func signed(with signature: Bytes) -> String {
        String(decoding: signingInput.array, as: UTF8.self) + "." + Base64URL.encode(signature)
    }

    /// The token that identifies the node to a Web Push service. It lasts half of the 24 hours that
    /// are allowed, so that a clock may be wrong in either direction.
    ///
    /// Source: RFC 8292 §2.
    public static func vapid(
        for origin: String, under settings: PushSettings.WebPush, at now: WallTime
    ) -> WebToken {
        WebToken(
            header: ["typ": "JWT", "alg": "ES256"],
            claims: [
                "aud": .text(origin), "exp": .integer(now.seconds + 12 * 3600),
                "sub": .text(settings.contact),
            ])
    }

    /// The provider token for APNs, which accepts it for an hour.
    public static func provider(keyID: String, team: String, at now: WallTime) -> WebToken {
        WebToken(
            header: ["alg": "ES256", "kid": .text(keyID)],
            claims: ["iss": .text(team), "iat": .integer(now.seconds)])
    }

    /// The token that the node exchanges at Google for an access token.
    ///
    /// Source: RFC 7523 §3.
    public static func assertion(of account: ServiceAccount, at now: WallTime) -> WebToken {
        var header: JSONObject = ["typ": "JWT", "alg": "RS256"]
        if let keyID = account.keyID { header.set("kid", to: .text(keyID)) }
        return WebToken(
            header: header,
            claims: [
                "iss": .text(account.email),
                "scope": "https://www.googleapis.com/auth/firebase.messaging",
                "aud": .text(account.audience), "iat": .integer(now.seconds),
                "exp": .integer(now.seconds + 3600),
            ])
    }
}
