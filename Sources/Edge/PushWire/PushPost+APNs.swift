public import Base
import ChatTypes
public import Settings

extension PushPost {
    /// Apple's tokens have 64 to 200 digits. The token is part of the path, and a far longer path
    /// might make APNs close the connection that all requests share.
    private static let deviceTokenDigitsMaximum = 512

    /// The request to APNs for a push notification. Nil if the token cannot be part of a path.
    public static func apns(
        _ notice: PushNotice, under settings: PushSettings.APNs, at now: WallTime
    ) -> PushPost? {
        guard (1...deviceTokenDigitsMaximum).contains(notice.token.utf8.count),
            notice.token.allSatisfy({ $0.isASCII && $0.isHexDigit })
        else { return nil }
        var aps = notice.aps
        if let alert = notice.alert { aps.set("alert", to: alert) }
        var payload = notice.members
        payload.set("aps", to: .object(aps))
        let app = settings.app(for: notice.options)
        let host = app.environment == .sandbox ? "api.sandbox.push.apple.com" : "api.push.apple.com"
        return PushPost(
            origin: settings.address?.origin ?? "https://\(host)",
            target: "/3/device/\(notice.token)",
            headers: [
                Header("content-type", "application/json"), Header("apns-topic", app.topic),
            ] + notice.apnsHeaders(at: now),
            body: JSONValue.object(payload).encoded())
    }
}

/// The parts of a request to APNs. A request to FCM contains them too, for apps on iOS.
extension PushNotice {
    /// Whether the notification shows nothing, and only tells the app that the user has read a
    /// chat.
    private var isSilent: Bool { if case .read = content { true } else { false } }

    /// The dictionary `aps`, which Apple's system reads, without its alert.
    var aps: JSONObject {
        var aps: JSONObject = isSilent ? ["content-available": 1] : ["sound": "default"]
        if let unreadTotal { aps.set("badge", to: .count(min(unreadTotal, UInt64(Int32.max)))) }
        if let tag { aps.set("thread-id", to: .text(tag)) }
        // This lets the app's extension decrypt the message before the phone shows it.
        if case .message(let message) = content, message.isSealed {
            aps.set("mutable-content", to: 1)
        }
        return aps
    }

    func apnsHeaders(at now: WallTime) -> [PushPost.Header] {
        // While a device is offline, APNs stores only one notification for each app. A silent
        // notification must not replace a stored visible one, so it expires at once.
        let seconds = isSilent ? 0 : lifetimeSeconds(at: now)
        let expiration = seconds == 0 ? 0 : now.seconds + seconds
        // A payload with a badge counts as an alert.
        let type = isSilent && unreadTotal == nil ? "background" : "alert"
        let headers = [
            PushPost.Header("apns-push-type", type),
            PushPost.Header("apns-priority", isSilent ? "5" : "10"),
            PushPost.Header("apns-expiration", String(expiration)),
        ]
        return headers + (tag.map { [PushPost.Header("apns-collapse-id", $0)] } ?? [])
    }
}

extension WallTime {
    var seconds: Int64 { milliseconds / 1000 }
}
