public import Base

/// The body of `POST /admin/v1/users/<id or name>/change`.
public struct AccountChange: AdminShape {
    public enum Action: String, CaseIterable, Hashable, Sendable {
        /// Log the user out everywhere and refuse log-ins.
        case disable
        case enable
        /// Set the password hash and log the user out everywhere.
        case resetPassword = "reset-password"
        /// Remove the user's device `device`, or all devices.
        case revoke
        /// Delete the account, its name, its texts and its attachments.
        case erase
        /// End one log-in.
        case revokeLogIn = "revoke-login"
        /// Turn the second factor off.
        case resetFactor = "reset-totp"
        /// Remove the password, and log the user out everywhere. The user can then log in only with
        /// an outside identity, which is an id at an app or an OpenID Connect provider.
        case removePassword = "remove-password"
        /// Remove an outside identity.
        case unlink
    }

    public var action: Action
    /// For `revoke`; nil for all devices.
    public var device: DeviceID?
    /// For `reset-password`: a crypt(3) string.
    public var hash: String?
    /// For `revoke-login` and `unlink`: the id of the log-in (`LogInStatus.id`) or of the identity
    /// (`IdentityStatus.id`).
    public var id: String?

    public init(_ action: Action, device: DeviceID? = nil, hash: String? = nil, id: String? = nil) {
        self.action = action
        self.device = device
        self.hash = hash
        self.id = id
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("action", action.rawValue)
        json.member("device", ifAny: device?.digits)
        json.member("hash", ifAny: hash)
        json.member("id", ifAny: id)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "change")
        action = try fields.choice("action")
        hash = try fields.textIfAny("hash")
        id = action == .revokeLogIn || action == .unlink ? try fields.text("id") : nil
        if let digits = try fields.textIfAny("device") {
            guard let device = DeviceID(digits: digits) else {
                throw .invalidField("device", expected: "a string of digits")
            }
            self.device = device
        }
        guard action != .resetPassword || hash != nil else {
            throw .invalidField("hash", expected: "a crypt(3) string")
        }
    }
}

/// A device of a user, as operators see it.
public struct DeviceStatus: AdminShape {
    public var device: DeviceID
    /// The name and the version of the app; empty if the app has not reported them.
    public var client: String
    /// The last log-in or refresh, accurate to a day; 0 if it is not known.
    public var lastSeen: WallTime
    /// Whether the device has registered a token for push notifications.
    public var hasPush: Bool

    public init(device: DeviceID, client: String, lastSeen: WallTime, hasPush: Bool) {
        self.device = device
        self.client = client
        self.lastSeen = lastSeen
        self.hasPush = hasPush
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("device", named: device)
        json.member("client", client)
        json.member("last_seen", lastSeen.milliseconds)
        json.member("push", hasPush)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "device")
        device = try fields.named("device")
        client = try fields.text("client")
        lastSeen = WallTime(milliseconds: try fields.number("last_seen"))
        hasPush = try fields.flag("push")
    }
}

/// The response to `GET /admin/v1/users/<id or name>/devices`.
public struct DeviceList: AdminShape {
    public var devices: [DeviceStatus]

    public init(devices: [DeviceStatus]) { self.devices = devices }

    public func writeMembers(into json: inout JSONWriter) {
        json.key("devices")
        json.list(devices)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        devices = try DeviceStatus.list(from: fields.value("devices"), named: "devices")
    }
}
