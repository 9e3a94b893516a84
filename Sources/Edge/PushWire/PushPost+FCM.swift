public import Base
import ChatTypes
public import Settings

extension PushPost {
    /// The request to FCM (Firebase Cloud Messaging) for a push notification to an app on Android
    /// or iOS.
    public static func fcm(
        _ notice: PushNotice, of account: ServiceAccount, under settings: PushSettings.FCM,
        at now: WallTime
    ) -> PushPost {
        var message = JSONObject()
        message.set(isInstallationID(notice.token) ? "fid" : "token", to: .text(notice.token))
        // Android demotes an app whose urgent messages show nothing.
        var android: JSONObject = [
            "priority": notice.alert == nil ? "normal" : "high",
            "ttl": .text("\(notice.lifetimeSeconds(at: now))s"),
        ]
        if notice.options.isDataOnly {
            // The app shows the notification itself. With `notification` or a `collapse_key`, FCM
            // would throttle and replace messages. The price is Google's limit of 100 such messages
            // for a device that is off. There is no section for iOS: the texts would be in it
            // twice, and exceed the size limit.
            message.set("data", to: strings(of: notice.membersWithTexts))
        } else {
            if let alert = notice.alert {
                message.set("notification", to: alert)
                android.set("notification", to: notice.androidNotification)
            }
            message.set("data", to: strings(of: notice.members))
            // A token does not reveal whether it is for Android or iOS, so send the parts for both.
            message.set("apns", to: notice.applePart(at: now))
        }
        message.set("android", to: .object(android))
        let body: JSONValue = ["message": .object(message)]
        return PushPost(
            origin: settings.address?.origin ?? "https://fcm.googleapis.com",
            target: "/v1/projects/\(account.project)/messages:send",
            headers: [Header("content-type", "application/json")], body: body.encoded())
    }

    /// A device registers either a registration token or a Firebase installation id (`fid`). An
    /// installation id has 22 characters of base64url, or 11 if Firebase took it over from its
    /// earlier Instance ID. Its first four bits are 0111, so its first character is c, d, e or f.
    /// Registration tokens are far longer.
    private static func isInstallationID(_ token: String) -> Bool {
        [11, 22].contains(token.utf8.count) && token.prefix(1).allSatisfy { "cdef".contains($0) }
            && token.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
    }

    /// Converts the object's numbers and Booleans to strings, because FCM takes only strings as
    /// `data`.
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

extension PushNotice {
    /// How Android shows the alert.
    fileprivate var androidNotification: JSONValue {
        var notification: JSONObject = ["sound": "default"]
        if let tag { notification.set("tag", to: .text(tag)) }
        if let channel = options.channel { notification.set("channel_id", to: .text(channel)) }
        return .object(notification)
    }

    /// What FCM passes on to APNs.
    fileprivate func applePart(at now: WallTime) -> JSONValue {
        var headers = JSONObject()
        for header in apnsHeaders(at: now) { headers.set(header.name, to: .text(header.value)) }
        return ["headers": .object(headers), "payload": ["aps": .object(aps)]]
    }
}
