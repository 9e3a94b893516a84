public import Base
public import Settings

extension PushPost {
    /// The Web Push request that delivers a notification to a browser.
    ///
    /// Source: RFC 8030 §5, RFC 8291 §4.
    ///
    /// - Parameter body: the notice's `webPushPayload`, encrypted for the subscription.
    public static func webPush(
        _ notice: PushNotice, encrypted body: Bytes, to subscription: WebPushSubscription,
        under settings: PushSettings.WebPush, at now: WallTime
    ) -> PushPost {
        var headers = [
            Header("content-type", "application/octet-stream"),
            Header("content-encoding", "aes128gcm"),
            // Microsoft's service refuses 0.
            Header("ttl", String(max(1, notice.lifetimeSeconds(at: now)))),
            // With a lower urgency, a sleeping phone gets the push only when it wakes up.
            Header("urgency", "high"),
        ]
        if let tag = notice.tag, !subscription.isAtGoogle {
            // A push replaces an undelivered one with the same topic. The topic is made from the
            // tag, which names the chat. Apple decodes a topic as base64url, and Mozilla documents
            // only letters and digits: 32 hexadecimal digits suit both. The HMAC keeps a service
            // from seeing who shares a chat.
            let code = HMAC(key: subscription.authSecret).code(for: Bytes(tag))
            headers.append(Header("topic", HexDigits.encode(code.slice(0..<16))))
        }
        return PushPost(
            origin: settings.address?.origin ?? subscription.origin,
            target: subscription.endpoint.target, headers: headers, body: body)
    }
}

extension WebPushSubscription {
    /// The origin of the subscription's push service.
    public var origin: String { endpoint.origin }

    /// Whether the push service is Google's, which must get no `Topic` header. Google treats a
    /// topic as an FCM collapse key. For a device that is off, it keeps the pushes of only four
    /// keys. And after 20 pushes with a key, it delivers only one every 3 minutes.
    fileprivate var isAtGoogle: Bool {
        let host = endpoint.host.lowercased()
        return host.hasSuffix(".googleapis.com") || host.hasSuffix(".google.com")
    }
}

extension PushNotice {
    /// Mozilla promises a body of only 2,744 bytes for Firefox on Android. Encryption adds 103. A
    /// subscription does not reveal the system, so this holds for all of Web Push.
    private static let webPushBytesMaximum = 2_744 - 103

    /// The JSON that the browser's service worker gets, shortened to fit. Nil for a notice that
    /// shows nothing, since browsers end a subscription whose pushes show nothing.
    public var webPushPayload: Bytes? {
        if case .read = content { return nil }
        let payload = JSONValue.object(membersWithTexts).encoded()
        let excess = payload.count - Self.webPushBytesMaximum
        guard excess > 0, case .message(var message) = content else { return payload }
        if message.ciphertext != nil {
            // A ciphertext cannot be cut, so the app fetches it.
            message.ciphertext = nil
        } else {
            let room = PushText.escapedBytes(message.shortText.utf8) - excess
            message.text = PushText.cut(message.text ?? "", to: room)
        }
        var shorter = self
        shorter.content = .message(message)
        return JSONValue.object(shorter.membersWithTexts).encoded()
    }
}
