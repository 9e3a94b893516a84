public import Base
public import Settings

extension PushPost {
    /// The request that brings a notice to an app on Android or iOS. A token does not tell which,
    /// so the message has the parts for both.
    public static func fcm(
        _ notice: PushNotice, of account: ServiceAccount, under settings: PushSettings.FCM,
        at now: WallTime
    ) -> PushPost {
        var message: JSONObject = ["token": .text(notice.token)]
        var android: JSONObject = [
            "priority": "normal", "ttl": .text("\(notice.lifetimeSeconds(at: now))s"),
        ]
        if let alert = notice.alert {
            message.set("notification", to: alert)
            var notification: JSONObject = ["sound": "default"]
            if let tag = notice.tag { notification.set("tag", to: .text(tag)) }
            android.set("notification", to: .object(notification))
            // Android demotes an app whose urgent messages show nothing.
            android.set("priority", to: "high")
        }
        var headers = JSONObject()
        for header in notice.apnsHeaders(at: now) {
            headers.set(header.name, to: .text(header.value))
        }
        message.set("data", to: strings(of: notice.members))
        message.set("android", to: .object(android))
        message.set(
            "apns", to: ["headers": .object(headers), "payload": ["aps": .object(notice.aps)]])
        let body: JSONValue = ["message": .object(message)]
        return PushPost(
            origin: settings.address?.origin ?? "https://fcm.googleapis.com",
            target: "/v1/projects/\(account.project)/messages:send",
            headers: [Header("content-type", "application/json")], body: body.encoded())
    }

    /// FCM takes only strings as `data`.
    private static func strings(of members: JSONObject) -> JSONValue {
        var strings = JSONObject()
        for member in members.members {
            let text =
                member.value.integer.map { String($0) } ?? member.value.bool.map { String($0) }
            let value = text.map { JSONValue.text($0) } ?? member.value
            strings.set(String(decoding: member.key.array, as: UTF8.self), to: value)
        }
        return .object(strings)
    }

    /// The request for an access token.
    ///
    /// Source: RFC 7523 §2.1.
    ///
    /// - Parameter assertion: the signed `WebToken.assertion`.
    public static func accessToken(for account: ServiceAccount, assertion: String) -> PushPost {
        let grant = "urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer"
        return PushPost(
            origin: account.tokenAddress.origin, target: account.tokenAddress.target,
            headers: [Header("content-type", "application/x-www-form-urlencoded")],
            body: Bytes("grant_type=\(grant)&assertion=\(assertion)"))
    }
}
