public import Base
import ChatTypes

/// The body of `POST /v1/passwords`, which asks for a code to reset a forgotten password.
public struct ResetCodeRequest: Hashable, Sendable {
    public var name: String

    public init(name: String) { self.name = name }
}

/// The body of `PUT /v1/passwords`, which sets a new password with that code.
public struct PasswordResetRequest: Hashable, Sendable {
    public var name: String
    public var code: String
    public var password: Bytes

    public init(name: String, code: String, password: Bytes) {
        self.name = name
        self.code = code
        self.password = password
    }
}

/// The answer to `GET /v1/logins`: the ways to register and log in that the cluster offers.
public struct LogInsAnswer: Hashable, Sendable {
    /// An OpenID Connect provider, for the code flow with PKCE.
    public struct Provider: Hashable, Sendable {
        public var name: String
        public var title: String
        public var clientID: String
        public var scope: String
        public var authorizationEndpoint: String
        public var tokenEndpoint: String
        /// Whether clients give the code to the node, and not to the token endpoint.
        public var isExchangedByNode: Bool

        public init(
            name: String, title: String, clientID: String, scope: String,
            authorizationEndpoint: String, tokenEndpoint: String, isExchangedByNode: Bool = false
        ) {
            self.name = name
            self.title = title
            self.clientID = clientID
            self.scope = scope
            self.authorizationEndpoint = authorizationEndpoint
            self.tokenEndpoint = tokenEndpoint
            self.isExchangedByNode = isExchangedByNode
        }
    }

    public var isRegistrationOpen: Bool
    /// Whether the cluster can send users the codes for resetting forgotten passwords.
    public var hasPasswordReset: Bool
    public var providers: [Provider]
    /// Whether the cluster can send the codes that confirm e-mail addresses.
    public var hasEmailConfirmation = false
    /// The setting `accounts.reach`, which says whom users can find and write to: `everybody` or
    /// `shared_chat`.
    public var reach: String?

    public init(isRegistrationOpen: Bool, hasPasswordReset: Bool, providers: [Provider]) {
        self.isRegistrationOpen = isRegistrationOpen
        self.hasPasswordReset = hasPasswordReset
        self.providers = providers
    }
}

extension ResetCodeRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("name", name) }

    init(from fields: Fields) throws(ErrorReport) { name = try fields.accountName() }
}

extension PasswordResetRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("code", code)
        json.member("password", password)
    }

    init(from fields: Fields) throws(ErrorReport) {
        name = try fields.accountName()
        code = try fields.text("code")
        password = try fields.bytes("password")
    }
}

extension LogInsAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("registration", isRegistrationOpen)
        json.member("password_reset", hasPasswordReset)
        json.member("email_confirmation", ifTrue: hasEmailConfirmation)
        // Clients of 0.9 read here whether risky calls need proof.
        json.member("strict", true)
        json.member("reach", ifAny: reach)
        json.key("providers")
        json.beginArray()
        for provider in providers {
            json.beginObject()
            json.member("name", provider.name)
            json.member("title", provider.title)
            json.member("client_id", provider.clientID)
            json.member("scope", provider.scope)
            json.member("authorization_endpoint", provider.authorizationEndpoint)
            json.member("token_endpoint", provider.tokenEndpoint)
            json.member("exchange", ifTrue: provider.isExchangedByNode)
            json.endObject()
        }
        json.endArray()
    }

    init(from fields: Fields) throws(ErrorReport) {
        isRegistrationOpen = try fields.flag("registration")
        hasPasswordReset = try fields.flag("password_reset")
        hasEmailConfirmation = try fields.optionalFlag("email_confirmation") ?? false
        reach = try fields.optionalText("reach", bytes: 1...64)
        providers = try fields.list("providers") { (fields) throws(ErrorReport) in
            Provider(
                name: try fields.text("name"), title: try fields.text("title"),
                clientID: try fields.text("client_id"), scope: try fields.text("scope"),
                authorizationEndpoint: try fields.text("authorization_endpoint"),
                tokenEndpoint: try fields.text("token_endpoint"),
                isExchangedByNode: try fields.optionalFlag("exchange") ?? false)
        }
    }
}

extension Fields {
    fileprivate func accountName() throws(ErrorReport) -> String {
        try require("name", try optionalText("name", bytes: 1...EmailAddress.bytesMaximum))
    }
}
