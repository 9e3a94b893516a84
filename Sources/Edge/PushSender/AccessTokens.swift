import Base
import PushWire

/// The access token for FCM, and when to fetch the next one.
struct AccessTokens {
    /// The token as the value of an `Authorization` header, and when to stop using it.
    private var current: (authorization: String, expiresAt: Instant)?
    private var renewsAt = Instant(nanoseconds: 0)
    /// When the running fetch of a token began; nil if none runs.
    private var fetchBeganAt: Instant?

    func authorization(at now: Instant) -> String? {
        current.flatMap { now < $0.expiresAt ? $0.authorization : nil }
    }

    /// Returns whether the caller must fetch a token now, and then report how that ended.
    mutating func beginFetch(at now: Instant) -> Bool {
        guard fetchBeganAt == nil, authorization(at: now) == nil || renewsAt <= now else {
            return false
        }
        fetchBeganAt = now
        return true
    }

    mutating func fetched(_ token: FCMAccessToken) {
        guard let began = fetchBeganAt else { unreachable("no fetch is in flight") }
        fetchBeganAt = nil
        // The margin lets a request arrive before its token expires.
        current = ("Bearer \(token.text)", began + token.lifetime * 19 / 20)
        renewsAt = began + token.lifetime * 3 / 4
    }

    /// Records a failed fetch. The old token stays in use until it expires.
    mutating func fetchFailed(at now: Instant) {
        fetchBeganAt = nil
        renewsAt = now + .seconds(60)
    }

    /// Forgets the token after FCM has refused it, unless a newer token has replaced it already.
    mutating func drop(_ authorization: String) {
        if current?.authorization == authorization { current = nil }
    }
}
