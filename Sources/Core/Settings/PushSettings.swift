public import Base

/// A service that takes notifications for devices. The raw value is the `provider` with which a
/// device registers its push token.
public enum PushProvider: String, CaseIterable, Hashable, Sendable {
    case webPush = "webpush"
    case fcm
    case apns
}

/// The push services to which the node itself sends. A service without settings is off.
public struct PushSettings: Hashable, Sendable {
    public struct WebPush: Hashable, Sendable {
        /// How a push service reaches the operator: a `mailto:` or an `https:` address.
        public var contact: String
        /// For tests: requests go here, with the path of their subscription.
        public var address: HookAddress?

        public init(contact: String) { self.contact = contact }
    }

    public struct FCM: Hashable, Sendable {
        /// For tests, an address in place of Google's. The address for access tokens is in the
        /// service account's file.
        public var address: HookAddress?

        public init() {}
    }

    public struct APNs: Hashable, Sendable {
        public var keyID: String
        public var team: String
        /// The app's bundle id, for push tokens that name none.
        public var topic: String
        /// The further bundle ids that tokens may name.
        public var otherTopics: [String] = []
        /// Whether the key is for Apple's development environment, the sandbox, and not for
        /// production. A push token that names no environment gets the key's environment.
        public var isSandbox = false
        /// The id of a second key, with which a node in production serves the sandbox too.
        public var sandboxKeyID: String?
        /// For tests, in place of Apple's.
        public var address: HookAddress?

        public init(keyID: String, team: String, topic: String) {
            self.keyID = keyID
            self.team = team
            self.topic = topic
        }
    }

    /// The most elements of `hostsAllowed`.
    public static let hostsMaximum = 32
    public static let otherTopicsMaximum = 8

    public var webPush: WebPush?
    public var fcm: FCM?
    @OnHeap public var apns: APNs?
    /// Where Web Push subscriptions may point. `*.` stands for any names below a domain. A host
    /// without a port means port 443.
    public var hostsAllowed = [
        "fcm.googleapis.com", "jmt17.google.com", "*.push.services.mozilla.com", "*.push.apple.com",
        "*.notify.windows.com",
    ]
    /// Whether notifications carry the text of their message.
    public var showsTexts = true
    /// The services whose notifications have no total of unread messages.
    public var providersWithoutBadges: [PushProvider] = []

    public init() {}

    /// The services that are on.
    public var providers: [PushProvider] {
        PushProvider.allCases.filter { provider in
            switch provider {
            case .webPush: webPush != nil
            case .fcm: fcm != nil
            case .apns: apns != nil
            }
        }
    }
}
