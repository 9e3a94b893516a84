public import Base
public import ChatTypes

/// The results of sending a test notification to each of a user's devices. The report leaves out
/// the devices' push tokens.
public struct PushTestReport: AdminShape {
    public enum Outcome: String, Sendable {
        case delivered
        /// The device's push token will never work again.
        case dead
        /// The push service has refused the notification, and a retry would fail too.
        case rejected
        /// A retry may succeed.
        case failed
        /// The node has sent nothing. It passes the notifications for this token to a hook, which
        /// is a server of the operator.
        case hooks
        /// Neither the node nor a hook takes the notifications for this token.
        case unserved
    }

    public struct Device: AdminShape {
        public var device: DeviceID
        /// The push service, such as `apns`, as the client has named it.
        public var provider: String
        public var options: PushOptions
        /// An `Outcome`, or one that a later version adds.
        public var outcome: String
        /// The push service's answer, or why the node has not asked any service.
        public var reason: String

        public init(
            _ device: DeviceID, provider: String, options: PushOptions = PushOptions(),
            _ outcome: Outcome, reason: String
        ) {
            self.device = device
            self.provider = provider
            self.options = options
            self.outcome = outcome.rawValue
            self.reason = reason
        }

        public var hasFailed: Bool { ![.delivered, .hooks].contains(Outcome(rawValue: outcome)) }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("device", named: device)
            json.member("provider", provider)
            options.writeMembers(into: &json)
            json.member("outcome", outcome)
            json.member("reason", reason)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "device")
            device = try fields.named("device")
            provider = try fields.text("provider")
            options = PushOptions(
                bundleID: try fields.textIfAny("bundle_id"),
                isDataOnly: try fields.flagIfAny("data_only"),
                channel: try fields.textIfAny("channel"))
            if fields.value("environment") != nil {
                options.environment = try fields.choice("environment", PushOptions.Environment.self)
            }
            outcome = try fields.text("outcome")
            reason = try fields.text("reason")
        }
    }

    public var user: UserID
    /// The node that has sent the notifications, with its own settings and keys.
    public var node: NodeID
    /// The devices that have a push token, ascending.
    public var devices: [Device]

    public init(user: UserID, node: NodeID, devices: [Device]) {
        self.user = user
        self.node = node
        self.devices = devices
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("user", named: user)
        json.member("node", numbered: node)
        json.member("devices", devices)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "push test")
        user = try fields.named("user")
        node = try fields.numbered("node")
        devices = try fields.list("devices")
    }
}
