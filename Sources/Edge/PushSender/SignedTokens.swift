import Base
import PushWire
import Settings
import SystemIO

/// A cache of the JSON Web Tokens with which the node identifies itself to push services: one VAPID
/// token for each origin of Web Push, or one provider token for APNs.
struct SignedTokens {
    private struct Token {
        let authorization: String
        let signedAt: Moment

        /// A token contains the wall time, so it is also stale after the clock has jumped by a
        /// minute.
        func isYounger(than age: Duration, at now: Moment) -> Bool {
            let passed = now.monotonic - signedAt.monotonic
            let wall = Duration.milliseconds(now.wall.milliseconds - signedAt.wall.milliseconds)
            return passed < age && wall - passed < .seconds(60) && passed - wall < .seconds(60)
        }
    }

    /// The most cached tokens. Clients choose the origins, so for further origins a token is signed
    /// for each request.
    private static let originsMaximum = 256
    /// The age at which a VAPID token is renewed: half of its lifetime. Apple asks senders not to
    /// renew it more than once an hour.
    private static let vapidAge = Duration.seconds(6 * 3600)
    /// The age at which the provider token is renewed. APNs refuses tokens that are older than 60
    /// minutes, or that change within 20.
    private static let providerAge = Duration.seconds(40 * 60)
    private static let providerAgeMinimum = Duration.seconds(20 * 60)

    private var vapidTokens: [String: Token] = [:]
    private var providerToken: Token?
    private var providerTokenDroppedAt: Instant?

    /// The `Authorization` header for a Web Push service.
    ///
    /// Source: RFC 8292 §3.
    mutating func vapid(
        for origin: String, under settings: PushSettings.WebPush, key: P256Key, at now: Moment
    ) throws(CryptographyFailure) -> String {
        if let token = vapidTokens[origin], token.isYounger(than: Self.vapidAge, at: now) {
            return token.authorization
        }
        let signed = try Self.sign(.vapid(for: origin, under: settings, at: now.wall), with: key)
        let authorization = "vapid t=\(signed), k=\(Base64URL.encode(Bytes(key.publicPoint)))"
        vapidTokens = vapidTokens.filter { $0.value.isYounger(than: Self.vapidAge, at: now) }
        if vapidTokens.count < Self.originsMaximum {
            vapidTokens[origin] = Token(authorization: authorization, signedAt: now)
        }
        return authorization
    }

    /// The `Authorization` header for APNs.
    mutating func provider(
        _ keyID: String, of team: String, key: P256Key, at now: Moment
    ) throws(CryptographyFailure) -> String {
        if let providerToken, providerToken.isYounger(than: Self.providerAge, at: now) {
            return providerToken.authorization
        }
        let signed = try Self.sign(.provider(keyID: keyID, team: team, at: now.wall), with: key)
        let authorization = "bearer \(signed)"
        providerToken = Token(authorization: authorization, signedAt: now)
        return authorization
    }

    /// APNs has refused this token as expired. Returns whether the next request will have a new
    /// one. That happens at most once in 20 minutes: with a wrong clock all new tokens count as
    /// expired too, and APNs refuses tokens that change often.
    mutating func dropProviderToken(_ authorization: String, at now: Instant) -> Bool {
        guard providerToken?.authorization == authorization else { return true }
        if let last = providerTokenDroppedAt, now - last < Self.providerAgeMinimum { return false }
        providerToken = nil
        providerTokenDroppedAt = now
        return true
    }

    private static func sign(
        _ token: WebToken, with key: P256Key
    ) throws(CryptographyFailure) -> String {
        token.signed(with: Bytes(try key.sign(token.signingInput.array)))
    }
}
