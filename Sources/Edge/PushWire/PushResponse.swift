public import Base
public import Settings

/// The HTTP response of a push service. `answer(of:)` says what it means for the notification.
///
/// - A 429 fails only the device, because the limit may be that of one device.
/// - `IdleTimeout` fails only the notice, because the next attempt has a new connection.
/// - So do 408 and 5xx at FCM and Web Push, which answer so to single requests while they accept
///   all others.
public struct PushResponse: Hashable, Sendable {
    /// The wait after a 429 without `Retry-After`.
    static let throttledWait = Duration.seconds(10)

    let status: Int
    /// Nil unless the body is JSON.
    let body: JSONValue?
    let retryAfter: Duration?

    public init(status: Int, body: Bytes, retryAfter: Duration? = nil) {
        self.status = status
        self.body = body.isEmpty ? nil : JSONValue(document: body)
        self.retryAfter = retryAfter
    }

    public func answer(of provider: PushProvider) -> PushAnswer {
        guard !(200..<300).contains(status) else { return answer(.delivered, nil) }
        return switch provider {
        case .webPush: webPushAnswer
        case .fcm: fcmAnswer
        case .apns: apnsAnswer
        }
    }

    /// Whether the service has refused the token that authorizes the node, so that a retry with a
    /// new token may succeed.
    public func asksForNewToken(of provider: PushProvider) -> Bool {
        switch provider {
        case .webPush: false
        case .fcm: status == 401 && fcmCode == nil
        case .apns: status == 403 && apnsReason == "ExpiredProviderToken"
        }
    }

    /// - Parameter word: a reason from this module's fixed lists. The response's own text is never
    ///   used, since it may quote a token.
    func answer(_ outcome: PushAnswer.Outcome, _ word: String?) -> PushAnswer {
        PushAnswer(outcome, reason: "status \(status)" + (word.map { ", \($0)" } ?? ""))
    }

    /// The time before a retry: `Retry-After` or `least`, whichever is longer.
    func wait(atLeast least: Duration = .zero) -> Duration { max(least, retryAfter ?? .zero) }

    /// The value if it is one of the `known` strings, and otherwise nil.
    static func word(_ value: JSONValue?, among known: Set<String>) -> String? {
        value?.string.flatMap { known.contains($0) ? $0 : nil }
    }
}

extension PushAnswer {
    /// For a request that got no answer.
    public static func unanswered(by provider: PushProvider, reason: String) -> PushAnswer {
        let wait = provider == .fcm ? PushResponse.fcmWaitMinimum : .zero
        return PushAnswer(.serviceFailed(retryAfter: wait), reason: reason)
    }
}
