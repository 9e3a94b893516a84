public import Base
public import ChatTypes

/// The body of `POST /v1/sessions/refresh`, which exchanges a refresh token for new tokens.
public struct RefreshRequest: Hashable, Sendable {
    /// The refresh token; nil if it comes in a cookie.
    public var refresh: Bytes?

    public init(refresh: Bytes?) { self.refresh = refresh }
}

/// The answer to `POST /v1/sessions/refresh`.
public struct RefreshAnswer: Hashable, Sendable {
    public var token: Bytes
    /// The next refresh token; nil if it is in a cookie.
    public var refresh: Bytes?
    /// When `token` expires.
    public var expires: WallTime

    public init(token: Bytes, refresh: Bytes?, expires: WallTime) {
        self.token = token
        self.refresh = refresh
        self.expires = expires
    }
}

/// The app on a device, as it describes itself in `hello`.
public struct ClientApp: Hashable, Sendable {
    public var name: String
    public var version: String

    /// The most bytes of the name, and of the version. A longer value is refused.
    public static let bytesMaximum = 64

    public init(name: String, version: String) {
        self.name = name
        self.version = version
    }
}

/// The answer to `GET /v1/devices`.
public struct DevicesAnswer: Hashable, Sendable {
    public struct Device: Hashable, Sendable {
        public var device: DeviceID
        public var client: ClientApp?
        /// Accurate to a day.
        public var lastSeen: WallTime?
        /// Whether the device has registered a token for push notifications.
        public var hasPush: Bool

        public init(device: DeviceID, client: ClientApp?, lastSeen: WallTime?, hasPush: Bool) {
            self.device = device
            self.client = client
            self.lastSeen = lastSeen
            self.hasPush = hasPush
        }
    }

    public var devices: [Device]

    public init(devices: [Device]) { self.devices = devices }
}

/// The body of `PUT /v1/devices/{id}/push`.
public struct PushRequest: Hashable, Sendable {
    public var provider: String
    public var token: String
    public var options: PushOptions

    public init(provider: String, token: String, options: PushOptions = PushOptions()) {
        self.provider = provider
        self.token = token
        self.options = options
    }
}

/// The answer to `GET /v1/push`.
public struct PushProviders: Hashable, Sendable {
    /// The push services to which the node itself sends. Notifications for other services go to the
    /// operator's webhooks.
    public var providers: [String]
    /// The `applicationServerKey` with which a browser subscribes, in base64url.
    public var webPushKey: String?

    public init(providers: [String], webPushKey: String?) {
        self.providers = providers
        self.webPushKey = webPushKey
    }
}

extension RefreshRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("refresh", ifAny: refresh) }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(refresh: try fields.optionalBytes("refresh"))
    }
}

extension RefreshAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("token", token)
        json.member("refresh", ifAny: refresh)
        json.member("expires", expires)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            token: try fields.bytes("token"), refresh: try fields.optionalBytes("refresh"),
            expires: try fields.time("expires"))
    }
}

extension ClientApp {
    init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            name: try fields.optionalText("name") ?? "",
            version: try fields.optionalText("version") ?? "")
        guard max(name.utf8.count, version.utf8.count) <= Self.bytesMaximum else {
            throw .invalidField("client", "has a name or version of more than 64 bytes")
        }
    }
}

extension JSONWriter {
    mutating func member(_ key: StaticString, ifAny client: ClientApp?) {
        guard let client else { return }
        self.key(key)
        beginObject()
        member("name", client.name)
        member("version", client.version)
        endObject()
    }
}

extension DevicesAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.members("devices", devices) }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            devices: try fields.list("devices") { device throws(ErrorReport) in
                try Device(from: device)
            })
    }
}

extension DevicesAnswer.Device: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("device", device)
        json.member("client", ifAny: client)
        json.member("last_seen", ifAny: lastSeen?.milliseconds)
        json.member("push", ifTrue: hasPush)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            device: try fields.identifier("device"),
            client: try fields.optionalFields("client").map(ClientApp.init),
            lastSeen: try fields.optionalTime("last_seen"),
            hasPush: try fields.optionalFlag("push") ?? false)
    }
}

extension PushRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("provider", provider)
        json.member("token", token)
        options.writeMembers(into: &json)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            provider: try fields.text("provider", atMost: AccountBounds.pushProviderBytesMaximum),
            token: try fields.text("token", atMost: AccountBounds.pushTokenBytesMaximum),
            options: PushOptions(
                environment: try fields.optionalChoice("environment"),
                bundleID: try fields.optionalText("bundle_id"),
                isDataOnly: try fields.optionalFlag("data_only") ?? false,
                channel: try fields.optionalText("channel")))
    }
}

extension PushProviders: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.key("providers")
        json.beginArray()
        for provider in providers { json.value(provider) }
        json.endArray()
        if let webPushKey { json.member("webpush_key", webPushKey) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            providers: try fields.texts("providers"),
            webPushKey: try fields.optionalText("webpush_key"))
    }
}
