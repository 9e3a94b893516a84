public import Base

/// An account as operators see it. It never contains the password hash.
public struct UserStatus: AdminShape {
    public var user: UserID
    public var name: String
    public var displayName: String
    public var devices: [DeviceID]
    /// The number of chats that the user is a member of.
    public var chats: UInt64
    /// The user's home node.
    public var home: NodeID
    /// Whether log-ins are refused.
    public var isDisabled = false
    /// How the user logs in and can recover the account.
    public var access: AccessSummary?
    /// The app's id for the user.
    public var external: String?
    /// What the app has attached to the account: a JSON object.
    public var data: Bytes?

    public init(
        user: UserID, name: String, displayName: String, devices: [DeviceID], chats: UInt64,
        home: NodeID
    ) {
        self.user = user
        self.name = name
        self.displayName = displayName
        self.devices = devices
        self.chats = chats
        self.home = home
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("user", named: user)
        json.member("name", name)
        json.member("display_name", displayName)
        json.key("devices")
        json.beginArray()
        for device in devices { json.value(device.digits) }
        json.endArray()
        json.member("chats", chats)
        json.member("home", numbered: home)
        if isDisabled { json.member("disabled", true) }
        if let access { json.member("access", shape: access) }
        json.member("external", ifAny: external)
        if let data {
            json.key("data")
            json.raw(data)
        }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "user")
        user = try fields.named("user")
        name = try fields.text("name")
        displayName = try fields.text("display_name")
        chats = try fields.number("chats")
        home = try fields.numbered("home")
        isDisabled = try fields.flagIfAny("disabled")
        access = try fields.value("access").map(AccessSummary.init(from:))
        external = try fields.textIfAny("external")
        data = fields.value("data")?.encoded()
        devices = []
        guard let elements = fields.value("devices")?.array else {
            throw .invalidField("devices", expected: "a list")
        }
        for element in elements {
            guard let device = element.string.flatMap({ DeviceID(digits: $0) }) else {
                throw .invalidField("devices", expected: "a list of strings of digits")
            }
            devices.append(device)
        }
    }
}
