import Base

/// An OAuth 2 access token, which authorizes requests to FCM until it expires.
public struct FCMAccessToken: Hashable, Sendable {
    public let text: String
    public let lifetime: Duration
}

/// Interprets the responses of FCM, Google's push service, and of Google's server for access
/// tokens. Only the error codes that are listed here are logged, since other text might quote a
/// token.
///
/// `THIRD_PARTY_AUTH_ERROR` only rejects the notice: it means that the project has no key for
/// iPhones.
extension PushResponse {
    /// Google asks senders to wait at least this long before any retry.
    static let fcmWaitMinimum = Duration.seconds(10)
    private static let accessTokenBytesMaximum = 4096
    private static let fcmCodes: Set<String> = [
        "APNS_AUTH_ERROR", "INTERNAL", "INVALID_ARGUMENT", "QUOTA_EXCEEDED", "SENDER_ID_MISMATCH",
        "THIRD_PARTY_AUTH_ERROR", "UNAVAILABLE", "UNREGISTERED", "UNSPECIFIED_ERROR",
    ]
    /// The fields of a request that name the device: by registration token, or by installation id.
    private static let tokenFields: Set<String> = ["message.token", "message.fid"]
    /// The statuses that all of Google's APIs share.
    private static let googleStatuses: Set<String> = [
        "DEADLINE_EXCEEDED", "FAILED_PRECONDITION", "INTERNAL", "INVALID_ARGUMENT", "NOT_FOUND",
        "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "UNAUTHENTICATED", "UNAVAILABLE",
    ]
    /// Source: RFC 6749 §5.2, and Google's additions.
    private static let grantErrors: Set<String> = [
        "access_denied", "admin_policy_enforced", "deleted_client", "disabled_client",
        "invalid_client", "invalid_grant", "invalid_request", "invalid_scope", "org_internal",
        "unauthorized_client", "unsupported_grant_type",
    ]

    /// FCM's own code. An answer without one comes from Google's servers in front of FCM.
    var fcmCode: String? {
        let details = body?["error"]?["details"]?.array ?? []
        return details.compactMap { Self.word($0["errorCode"], among: Self.fcmCodes) }.first
    }

    /// Whether the device's token is at fault. FCM answers `INVALID_ARGUMENT` to a wrong payload
    /// too, and only the error's field or text tells the two apart.
    private var blamesToken: Bool {
        let details = body?["error"]?["details"]?.array ?? []
        let fields = details.flatMap { $0["fieldViolations"]?.array ?? [] }
            .compactMap { $0["field"]?.string }
        guard fields.isEmpty else { return fields.allSatisfy(Self.tokenFields.contains) }
        return body?["error"]?["message"]?.string?.hasPrefix("The registration token") == true
    }

    var fcmAnswer: PushAnswer {
        let code = fcmCode
        let delay = wait(atLeast: Self.fcmWaitMinimum)
        let outcome: PushAnswer.Outcome =
            switch status {
            case 410: .dead
            case 400..<500 where code == "UNREGISTERED": .dead
            case 429: .deviceFailed(retryAfter: wait(atLeast: .seconds(60)))
            case 400..<500 where code == "SENDER_ID_MISMATCH": .tokenRefused
            case 400 where blamesToken: .tokenRefused
            case 400, 404, 413: .rejected
            case 400..<500 where code != nil: .rejected
            case 408, 500..<600: .noticeFailed(retryAfter: delay)
            default: .serviceFailed(retryAfter: delay)
            }
        return answer(
            outcome, code ?? Self.word(body?["error"]?["status"], among: Self.googleStatuses))
    }

    /// What an answer to `PushPost.accessToken` grants. Nil if it has no token that can be part
    /// of a header.
    ///
    /// Source: RFC 6749 §5.1.
    public var accessToken: FCMAccessToken? {
        guard status == 200, let text = body?["access_token"]?.string,
            (1...Self.accessTokenBytesMaximum).contains(text.utf8.count),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else { return nil }
        // Assume an hour if no lifetime is stated, and do not believe one of over 12 hours.
        let seconds = body?["expires_in"]?.integer ?? 3600
        return FCMAccessToken(text: text, lifetime: .seconds(min(max(1, seconds), 12 * 3600)))
    }

    /// The answer for the push notifications that waited for an access token, if this response
    /// grants none.
    public var accessRefusal: PushAnswer {
        var refusal = answer(
            .serviceFailed(retryAfter: wait(atLeast: Self.fcmWaitMinimum)),
            Self.word(body?["error"], among: Self.grantErrors))
        refusal.reason = "no access token: \(refusal.reason)"
        return refusal
    }
}
