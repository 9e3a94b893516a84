public import Base

/// The fields with which a user proves that a call does not come from a stolen token.
public struct Proof: Hashable, Sendable {
    public var password: Bytes?
    /// Six digits of the authenticator app, or a recovery code.
    public var otp: String?

    public init(password: Bytes? = nil, otp: String? = nil) {
        self.password = password
        self.otp = otp
    }
}

/// The answer to `GET /v1/sessions`.
public struct SessionsAnswer: Hashable, Sendable {
    public struct LogIn: Hashable, Sendable {
        /// The id of the log-in, for `DELETE /v1/sessions/{key}`.
        public var id: String
        public var device: DeviceID
        public var client: ClientApp?
        /// Earlier releases did not record each log-in. One item stands for all such log-ins of a
        /// device, and has nil here.
        public var began: WallTime?
        public var refreshed: WallTime?
        /// The address from which the log-in began or was last refreshed.
        public var ip: String?
        /// Whether the call was made with this log-in.
        public var isCurrent = false

        public init(id: String, device: DeviceID) {
            self.id = id
            self.device = device
        }
    }

    /// The log-ins of the most recently used device come first.
    public var logIns: [LogIn]

    public init(logIns: [LogIn]) { self.logIns = logIns }
}

/// The body of `PUT /v1/users/me/email`, which confirms an address with the code that was sent to
/// it.
public struct ConfirmationRequest: Hashable, Sendable {
    public var code: String

    public init(code: String) { self.code = code }
}

/// The answer to `POST /v1/users/me/totp`: the secret for the authenticator app, which becomes the
/// account's second factor.
public struct FactorSecret: Hashable, Sendable {
    /// In base32, for typing.
    public var secret: String
    /// For a QR code.
    public var uri: String

    public init(secret: String, uri: String) {
        self.secret = secret
        self.uri = uri
    }
}

/// The answer to `PUT /v1/users/me/totp`.
public struct RecoveryCodesAnswer: Hashable, Sendable {
    public var codes: [String]

    public init(codes: [String]) { self.codes = codes }
}

/// An outside identity: a user's id at an app or an OpenID Connect provider, through which the user
/// can log in. This is also the answer to the call that links an identity to an account.
public struct LinkedIdentity: Hashable, Sendable {
    public var id: String
    /// The provider's name.
    public var issuer: String?
    /// When the identity was linked to the account. Nil if the account was created with it.
    public var linked: WallTime?
    /// The id that the app or the provider has given the user. Only server keys see it.
    public var external: Bytes?

    public init(id: String) { self.id = id }
}

/// The answer to `GET /v1/users/me/identities`.
public struct IdentitiesAnswer: Hashable, Sendable {
    public var identities: [LinkedIdentity]

    public init(identities: [LinkedIdentity]) { self.identities = identities }
}

extension Proof: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("password", ifAny: password)
        json.member("otp", ifAny: otp)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(password: try fields.optionalBytes("password"), otp: try fields.oneTimeCode())
    }
}

extension Fields {
    func oneTimeCode() throws(ErrorReport) -> String? { try optionalText("otp", bytes: 0...128) }
}

extension SessionsAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.members("sessions", logIns) }

    init(from fields: Fields) throws(ErrorReport) {
        logIns = try fields.list("sessions", LogIn.init(from:))
    }
}

extension SessionsAnswer.LogIn: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("login", id)
        json.member("device", device)
        json.member("client", ifAny: client)
        json.member("began", ifAny: began?.milliseconds)
        json.member("refreshed", ifAny: refreshed?.milliseconds)
        json.member("ip", ifAny: ip)
        json.member("current", ifTrue: isCurrent)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(id: try fields.text("login"), device: try fields.identifier("device"))
        client = try fields.optionalFields("client").map(ClientApp.init)
        began = try fields.optionalTime("began")
        refreshed = try fields.optionalTime("refreshed")
        ip = try fields.optionalText("ip")
        isCurrent = try fields.optionalFlag("current") ?? false
    }
}

extension ConfirmationRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("code", code) }

    init(from fields: Fields) throws(ErrorReport) {
        // The limit leaves room for the white space that a copied code may have.
        code = try fields.text("code", atMost: 1_024)
    }
}

extension FactorSecret: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("secret", secret)
        json.member("uri", uri)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(secret: try fields.text("secret"), uri: try fields.text("uri"))
    }
}

extension RecoveryCodesAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.members("recovery_codes", codes) }

    init(from fields: Fields) throws(ErrorReport) { codes = try fields.texts("recovery_codes") }
}

extension LinkedIdentity: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("id", id)
        json.member("issuer", ifAny: issuer)
        json.member("linked", ifAny: linked?.milliseconds)
        json.member("external", ifAny: external)
    }

    init(from fields: Fields) throws(ErrorReport) {
        id = try fields.text("id")
        issuer = try fields.optionalText("issuer")
        linked = try fields.optionalTime("linked")
        external = try fields.optionalBytes("external")
    }
}

extension IdentitiesAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.members("identities", identities) }

    init(from fields: Fields) throws(ErrorReport) {
        identities = try fields.list("identities", LinkedIdentity.init(from:))
    }
}
