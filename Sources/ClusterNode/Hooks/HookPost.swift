public import Base
import Gateway
import Membership
import Messages
public import Settings

/// One request to a hook. A worker signs and sends it.
public struct HookPost: Sendable {
    public let hook: HookSettings
    public let body: Bytes

    /// The value of `Rookery-Signature`.
    public func signature(with key: Bytes, at time: WallTime) -> String {
        let prefix = "\(time.milliseconds / 1_000)."
        return prefix
            + HexDigits.encode(HMAC(key: key).code(for: Bytes(Array(prefix.utf8) + body.array)))
    }

    init(_ events: some Sequence<HookEvent>, to hook: HookSettings) {
        self.init(documents: events.map(\.document), to: hook)
    }

    /// - Parameter documents: a JSON object for each event.
    init(documents: [Bytes], to hook: HookSettings) {
        var json = JSONWriter()
        json.beginObject()
        json.key("events")
        json.beginArray()
        for document in documents { json.raw(document) }
        json.endArray()
        json.endObject()
        self.hook = hook
        body = json.take()
    }
}

public enum HookAnswer: Hashable, Sendable, CustomStringConvertible {
    case status(Int)
    /// Why no valid answer came.
    case none(String)

    public var description: String {
        switch self {
        case .status(let status): "status \(status)"
        case .none(let reason): LogLine.foreign(reason)
        }
    }
}

/// What a hook is told about one entry.
struct HookEvent: Sendable {
    let chat: ChatID
    let seq: SequenceNumber
    /// The same in each repeat.
    let id: String
    /// A JSON object.
    let document: Bytes

    init(_ found: FoundEntry) {
        self.init(found, suffix: "", kind: found.kindName) { json in
            json.key("entry")
            json.raw(found.document)
        }
    }

    /// A push notification.
    init(_ found: FoundEntry, for user: UserID, on device: PushDevice, unread: UnreadTotals?) {
        self.init(found, suffix: "-" + device.device.digits, kind: HookSettings.notify) { json in
            json.member("user", user.digits)
            json.member("device", device.device.digits)
            json.member("provider", device.target.provider)
            json.member("token", device.target.token)
            json.member("unread_total", ifAny: unread?.messages)
            json.key("entry")
            json.raw(found.shortDocument)
        }
    }

    private init(
        _ found: FoundEntry, suffix: String, kind: String, rest: (inout JSONWriter) -> Void
    ) {
        chat = found.chat
        seq = found.entry.seq
        id = "\(found.chat.digits)-\(found.entry.seq.rawValue)\(suffix)"
        var json = JSONWriter(reserving: 512)
        json.beginObject()
        json.member("event", id)
        json.member("kind", kind)
        rest(&json)
        json.endObject()
        document = json.take()
    }
}
