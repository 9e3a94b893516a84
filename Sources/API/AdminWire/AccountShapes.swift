public import Base

/// An account to import, with its crypt(3) password hash: the body of `POST /admin/v1/users`.
public struct UserImport: AdminShape {
    public var name: String
    public var displayName: String
    public var hash: String
    public var email: String?
    /// The account's id in the system from which it is imported.
    public var external: String?

    public init(name: String, displayName: String, hash: String) {
        self.name = name
        self.displayName = displayName
        self.hash = hash
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("display_name", displayName)
        json.member("hash", hash)
        json.member("email", ifAny: email)
        json.member("external", ifAny: external)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "user")
        name = try fields.text("name")
        displayName = try fields.textIfAny("display_name") ?? name
        hash = try fields.text("hash")
        email = try fields.textIfAny("email")
        external = try fields.textIfAny("external")
    }
}

/// The response to an import: the account's id.
public struct UserImported: AdminShape {
    public var user: UserID

    public init(user: UserID) { self.user = user }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("user", named: user)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        user = try fields.named("user")
    }
}

/// The body of `POST /admin/v1/tokens`: an account's name, and the name of the device to create for
/// the token.
public struct TokenRequest: AdminShape {
    public var name: String
    public var device: String

    public init(name: String, device: String) {
        self.name = name
        self.device = device
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("device", device)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "request")
        name = try fields.text("name")
        device = try fields.textIfAny("device") ?? "clusterctl"
    }
}

/// A token for the client API, with its user, device and expiry time.
public struct IssuedToken: AdminShape {
    public var token: String
    public var user: UserID
    public var device: DeviceID
    public var expires: WallTime

    public init(token: String, user: UserID, device: DeviceID, expires: WallTime) {
        self.token = token
        self.user = user
        self.device = device
        self.expires = expires
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("token", token)
        json.member("user", named: user)
        json.member("device", named: device)
        json.member("expires", expires.milliseconds)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        token = try fields.text("token")
        user = try fields.named("user")
        device = try fields.named("device")
        expires = WallTime(milliseconds: try fields.number("expires"))
    }
}
