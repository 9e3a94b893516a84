public import ChatTypes
public import Settings

/// One bundle id in one environment of APNs. A device token is valid for only one of these.
public struct AppleApp: Hashable, Sendable, CustomStringConvertible {
    /// The app's bundle id, which APNs calls the topic.
    public let topic: String
    public let environment: PushOptions.Environment

    public var description: String { "\(topic) in \(environment.jsonName)" }
}

extension PushSettings.APNs {
    /// The apps to which the node sends. The first app is used for push tokens that were registered
    /// without options.
    public var apps: [AppleApp] {
        let first: PushOptions.Environment = isSandbox ? .sandbox : .production
        let environments = sandboxKeyID == nil ? [first] : [first, .sandbox]
        return environments.flatMap { environment in
            ([topic] + otherTopics).map { AppleApp(topic: $0, environment: environment) }
        }
    }

    /// The app of a push token that was registered with these options. The result need not be one
    /// of `apps`.
    public func app(for options: PushOptions) -> AppleApp {
        AppleApp(
            topic: options.bundleID ?? topic,
            environment: options.environment ?? (isSandbox ? .sandbox : .production))
    }
}

extension PushOptions {
    /// The error for an option that matches none of these apps; nil if the options are valid.
    /// Without apps there is nothing to check, because a hook (a webhook at the operator's server)
    /// then sends the notifications.
    public func fault(among apps: [AppleApp]) -> Fault? {
        guard !apps.isEmpty else { return nil }
        if let bundleID, !apps.contains(where: { $0.topic == bundleID }) {
            return Fault("bundle_id", "is neither push.apns.topic nor in push.apns.otherTopics")
        }
        if let environment, !apps.contains(where: { $0.environment == environment }) {
            let setting = environment == .sandbox ? "sandboxKeyID" : "environment: \"production\""
            return Fault("environment", "is not served, since push.apns has no \(setting)")
        }
        return nil
    }
}
