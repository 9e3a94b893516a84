public import Base

/// How a user logs in, and can recover the account. It contains no secret.
public struct AccessSummary: AdminShape {
    /// How far the recovery address is known to belong to the user.
    public enum Standing: String, CaseIterable, Hashable, Sendable {
        /// The user has only typed the address, so it gets no codes for resetting the password.
        case entered
        /// A server key or the operator has set the address, or it dates from a release that did
        /// not confirm addresses.
        case vouched
        /// The user has entered a code that was sent to the address.
        case confirmed
    }

    public var hasPassword: Bool
    /// The unused recovery codes of the second factor (TOTP). Nil while that factor is off.
    public var recoveryCodesCount: Int?
    /// The address to which codes for resetting the password go.
    public var recoveryEmail: String?
    /// Nil without an address.
    public var standing: Standing?
    /// A new address that waits for its confirmation, and then replaces the confirmed one.
    public var nextEmail: String?

    public init(hasPassword: Bool) { self.hasPassword = hasPassword }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("password", hasPassword)
        json.member("totp", recoveryCodesCount != nil)
        if let recoveryCodesCount { json.member("recovery_codes_left", Int64(recoveryCodesCount)) }
        json.member("recovery_email", ifAny: recoveryEmail)
        json.member("standing", ifAny: standing?.rawValue)
        json.member("next_email", ifAny: nextEmail)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "access")
        hasPassword = try fields.flag("password")
        if try fields.flag("totp") { recoveryCodesCount = try fields.size("recovery_codes_left") }
        recoveryEmail = try fields.textIfAny("recovery_email")
        if recoveryEmail != nil { standing = try fields.choice("standing", Standing.self) }
        nextEmail = try fields.textIfAny("next_email")
    }
}

/// A log-in of a user, as operators see it.
public struct LogInStatus: AdminShape {
    public var id: String
    public var device: DeviceID
    /// The name and the version of the app; empty if the app has not reported them.
    public var client: String
    /// Log-ins from before an upgrade were not recorded one by one. One row stands for all of them
    /// on a device, and has nil here.
    public var began: WallTime?
    public var refreshed: WallTime?
    /// The address from which the log-in began or was last refreshed.
    public var ip: String?

    public init(id: String, device: DeviceID, client: String) {
        self.id = id
        self.device = device
        self.client = client
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("login", id)
        json.member("device", named: device)
        json.member("client", client)
        if let began { json.member("began", began.milliseconds) }
        if let refreshed { json.member("refreshed", refreshed.milliseconds) }
        json.member("ip", ifAny: ip)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "log-in")
        id = try fields.text("login")
        device = try fields.named("device")
        client = try fields.text("client")
        if fields.value("began") != nil { began = try fields.time("began") }
        if fields.value("refreshed") != nil { refreshed = try fields.time("refreshed") }
        ip = try fields.textIfAny("ip")
    }
}

/// The response to `GET /admin/v1/users/<id or name>/logins`.
public struct LogInStatusList: AdminShape {
    public var logIns: [LogInStatus]

    public init(logIns: [LogInStatus]) { self.logIns = logIns }

    public func writeMembers(into json: inout JSONWriter) { json.member("logins", logIns) }

    public init(from value: JSONValue) throws(AdminFailure) {
        logIns = try AdminFields(value, of: "answer").list("logins")
    }
}

/// An outside identity: a user's id at an app or an OpenID Connect provider.
public struct IdentityStatus: AdminShape {
    /// The id under which the user sees this identity. It is a hash of `external`.
    public var id: String
    /// The id that the app or the provider has given the user.
    public var external: String
    /// The provider's name in the configuration file; nil for an app, or if the name is not known.
    public var issuer: String?
    /// When the identity was added to the account. Nil if the account was created with it.
    public var linked: WallTime?

    public init(id: String, external: String) {
        self.id = id
        self.external = external
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("id", id)
        json.member("external", external)
        json.member("issuer", ifAny: issuer)
        if let linked { json.member("linked", linked.milliseconds) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "identity")
        id = try fields.text("id")
        external = try fields.text("external")
        issuer = try fields.textIfAny("issuer")
        if fields.value("linked") != nil { linked = try fields.time("linked") }
    }
}

/// The response to `GET /admin/v1/users/<id or name>/identities`.
public struct IdentityList: AdminShape {
    public var identities: [IdentityStatus]

    public init(identities: [IdentityStatus]) { self.identities = identities }

    public func writeMembers(into json: inout JSONWriter) { json.member("identities", identities) }

    public init(from value: JSONValue) throws(AdminFailure) {
        identities = try AdminFields(value, of: "answer").list("identities")
    }
}
