import Base

/// A push service or the hook. For a node, each one is a separate route that can fail alone.
public enum Receiver: String, CaseIterable, Sendable {
    case firstWebPush = "the first Web Push host"
    case secondWebPush = "the second Web Push host"
    case fcm = "FCM"
    case apns = "APNs"
    case hook = "the hook"

    /// The host name of a Web Push service; nil for the other receivers.
    public var webPushHost: String? {
        switch self {
        case .firstWebPush: "first.invalid"
        case .secondWebPush: "second.invalid"
        case .fcm, .apns, .hook: nil
        }
    }

    /// The `provider` of its tokens.
    var provider: String {
        switch self {
        case .firstWebPush, .secondWebPush: "webpush"
        case .fcm: "fcm"
        case .apns: "apns"
        case .hook: "pager"
        }
    }
}

/// A push token of a scene. Its text includes its `Health`, which tells the simulated receiver how
/// to answer, during the faults and after them.
public struct PushToken: Hashable, Sendable, CustomStringConvertible {
    public enum Health: String, CaseIterable, Sendable {
        case sound
        /// The first attempt at each message fails.
        case flaky
        /// Its first notification meets an overload with `Retry-After`.
        case busy
        /// The first message of a direct chat always fails, and the node is told to retry it only
        /// after the run has ended. So a script must send a second message.
        case picky
        /// Every attempt fails.
        case failing
        /// The receiver reports that the token is no longer valid.
        case dead

        /// A token that does not come from a scene is `sound`.
        public init(ofToken text: String) {
            let word = text.utf8.split(separator: UInt8(ascii: "~")).dropFirst().first
            self = word.flatMap { Self(rawValue: String(decoding: $0, as: UTF8.self)) } ?? .sound
        }
    }

    let number: Int
    public let receiver: Receiver
    let health: Health

    public init(_ number: Int, at receiver: Receiver, _ health: Health = .sound) {
        (self.number, self.receiver, self.health) = (number, receiver, health)
    }

    public var description: String { "the \(health) token \(number) at \(receiver.rawValue)" }

    /// Whether a notification for this token is eventually delivered.
    var canRing: Bool { health != .failing && health != .dead }

    /// The token as a device of this scene registers it.
    public func text(inScene scene: Int) -> String {
        let name = "s\(scene)t\(number)~\(health)~"
        guard let host = receiver.webPushHost else { return name }
        // Nothing is encrypted in a simulation, so the keys only need their form.
        let keys: JSONValue = [
            "p256dh": .text(Base64URL.encode(Bytes([UInt8](repeating: 4, count: 65)))),
            "auth": .text(Base64URL.encode("sixteen bytes ok")),
        ]
        let subscription: JSONValue = ["endpoint": .text("https://\(host)/\(name)"), "keys": keys]
        return subscription.json
    }
}
