import Base
public import ChatTypes
public import Settings

/// Where a notification goes: FCM, one host of Web Push, or one app at APNs. Each route has its own
/// queue, so one that fails delays no other.
public struct PushRoute: Hashable, Sendable {
    public let provider: PushProvider
    /// The position of this route among the provider's routes, in the order of `names`.
    public let index: Int

    /// Nil if the node's settings do not let it send to this token's push service. The operator's
    /// webhooks then get the token's notifications.
    public init?(
        provider name: String, token: String, options: PushOptions,
        under settings: PushSettings
    ) {
        guard let provider = PushProvider(rawValue: name), settings.providers.contains(provider)
        else { return nil }
        let index: Int? =
            switch provider {
            case .webPush: WebPushSubscription(token: token)?.index(among: settings.hostsAllowed)
            case .fcm: 0
            // A token without options belongs to the first app. Nearly all tokens have none, so
            // this case saves building `apps`.
            case .apns where options.isEmpty: 0
            case .apns: settings.apns.flatMap { $0.apps.firstIndex(of: $0.app(for: options)) }
            }
        guard let index else { return nil }
        self.provider = provider
        self.index = index
    }

    /// The words after the provider's name that tell its routes apart, such as `at example.org`.
    /// Empty for FCM and for a single app at APNs, which have one route.
    public static func names(of provider: PushProvider, under settings: PushSettings) -> [String] {
        switch provider {
        case .webPush: return settings.hostsAllowed.map { "at \($0)" }
        case .fcm: return []
        case .apns:
            let apps = settings.apns?.apps ?? []
            return apps.count > 1 ? apps.map { "for \($0)" } : []
        }
    }

    /// Tells an operator why a token has no route.
    public static func causeOfAbsence(
        provider name: String, token: String, options: PushOptions, under settings: PushSettings
    ) -> String {
        guard let provider = PushProvider(rawValue: name) else {
            return "the node does not know this provider"
        }
        guard settings.providers.contains(provider) else {
            return "the configuration has no push.\(provider.rawValue)"
        }
        if let fault = options.fault(among: settings.apns?.apps ?? []) {
            return "its \(fault.field) \(fault.reason)"
        }
        guard let subscription = WebPushSubscription(token: token) else {
            return "the token is no Web Push subscription"
        }
        return "\(LogLine.foreign(subscription.endpoint.authority)) is not in push.hostsAllowed"
    }
}
