import Base

/// Interprets the error responses of APNs, Apple's push service.
extension PushResponse {
    /// The known values of `reason`. Only these are logged, since other text might quote a token.
    private static let apnsReasons: Set<String> = [
        "BadCertificate", "BadCertificateEnvironment", "BadCollapseId", "BadDeviceToken",
        "BadEnvironmentKeyIdInToken", "BadEnvironmentKeyInToken", "BadExpirationDate",
        "BadMessageId", "BadPath", "BadPriority", "BadTopic", "DeviceTokenNotForTopic",
        "DuplicateHeaders", "ExpiredProviderToken", "ExpiredToken", "Forbidden", "IdleTimeout",
        "InternalServerError", "InvalidProviderToken", "InvalidPushType", "MethodNotAllowed",
        "MissingDeviceToken", "MissingProviderToken", "MissingTopic", "PayloadEmpty",
        "PayloadTooLarge", "ServiceUnavailable", "Shutdown", "TooManyProviderTokenUpdates",
        "TooManyRequests", "TopicDisallowed", "Unregistered", "UnrelatedKeyIdInToken",
    ]

    var apnsReason: String? { Self.word(body?["reason"], among: Self.apnsReasons) }

    var apnsAnswer: PushAnswer {
        let reason = apnsReason
        let outcome: PushAnswer.Outcome =
            switch (status, reason ?? "") {
            case (410, _): .dead
            // The topic is a setting, and has a route of its own.
            case (_, "BadTopic"), (_, "MissingTopic"), (_, "TopicDisallowed"):
                .serviceFailed(retryAfter: wait())
            case (_, "IdleTimeout"): .noticeFailed(retryAfter: wait())
            case (400, "BadDeviceToken"), (400, "DeviceTokenNotForTopic"): .tokenRefused
            case (_, "Forbidden"), (400, _), (404, _), (405, _), (413, _): .rejected
            // The provider token is the credential with which the node signs in to APNs. The limit
            // is on renewing it, so the node keeps the token and waits.
            case (_, "TooManyProviderTokenUpdates"):
                .serviceFailed(retryAfter: wait(atLeast: .seconds(60)))
            case (429, _): .deviceFailed(retryAfter: retryAfter ?? Self.throttledWait)
            // Apple asks for 15 minutes before this payload is retried. Other payloads need not
            // wait.
            case (500..<600, _): .noticeFailed(retryAfter: wait(atLeast: .seconds(15 * 60)))
            default: .serviceFailed(retryAfter: wait())
            }
        return answer(outcome, reason)
    }
}
