import Base

/// Interprets the error responses of the browsers' push services.
///
/// A 400, 401 or 403 only rejects the notice, because one subscription that was made with another
/// key can cause it.
extension PushResponse {
    /// The reasons with which Apple refuses the node's own VAPID token, whatever the subscription
    /// is.
    private static let vapidReasons: Set<String> = [
        "BadAuthorizationHeader", "BadJwtToken", "BadVapidPublicKey",
    ]
    /// The known values of `reason`. Only these are logged, since other text might quote a token.
    private static let webPushReasons: Set<String> = vapidReasons.union([
        "BadPath", "BadTtl", "BadUrgency", "BadWebPushRequest", "BadWebPushTopic", "ExpiredToken",
        "IdleTimeout", "InternalServerError", "MethodNotAllowed", "PayloadTooLarge",
        "ServiceUnavailable", "Shutdown", "TooManyRequests", "Unregistered", "VapidPkHashMismatch",
    ])

    /// Source: RFC 8030 §5, §7.2, §7.3 and §8.4; RFC 8292 §4.2.
    var webPushAnswer: PushAnswer {
        let reason = Self.word(body?["reason"], among: Self.webPushReasons)
        // Mozilla numbers its reasons.
        let number = body?["errno"]?.integer.flatMap { (100...999).contains($0) ? $0 : nil }
        let outcome: PushAnswer.Outcome =
            switch status {
            case 404, 410: .dead
            case _ where reason.map(Self.vapidReasons.contains) == true:
                .serviceFailed(retryAfter: wait())
            // Microsoft throttles with 406.
            case 406, 429: .deviceFailed(retryAfter: retryAfter ?? Self.throttledWait)
            // Mozilla answers 502 if it cannot pass the push on to one phone.
            case 502: .deviceFailed(retryAfter: wait())
            case 400 where reason == "IdleTimeout": .noticeFailed(retryAfter: wait())
            case 408, 500..<600: .noticeFailed(retryAfter: wait())
            default: .rejected
            }
        return answer(outcome, reason ?? number.map { "errno \($0)" })
    }
}
