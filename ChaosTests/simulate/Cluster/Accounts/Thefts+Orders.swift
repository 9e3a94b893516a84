import Base
import ChatWire
import Credentials
import FaultTesting

// The requests of the episodes, each with its meaning for the checker.

extension Thefts {
    struct IDToken {
        /// The short name under which the history records the token.
        let name: String
        let subject: String
        let text: String
    }
}

extension Thefts.Order {
    typealias LogIn = Thefts.LogIn

    /// - Parameter route: the method, a space, and the target.
    init(_ action: AccountCall.Action, _ route: String, _ body: JSONObject = [:], by logIn: LogIn) {
        self.init(AccountCall(action, of: logIn.user, by: logIn.id), route, body)
        token = logIn.token
    }

    init(_ call: AccountCall, _ route: String, _ body: JSONObject) {
        self.init(call: call, route: route, body: body)
    }

    var request: Request {
        let (method, target) = (route.prefix { $0 != " " }, route.drop { $0 != "/" })
        let request = Request(String(method), String(target), body.count > 0 ? .object(body) : nil)
        return token.map(request.with) ?? request
    }

    /// The same order with a secret in the field `member` of its body.
    func showing(_ secret: AccountCall.Secret, _ text: String, in member: String) -> Self {
        var order = self
        order.body.set(member, to: .text(text))
        order.call.secrets.append(secret)
        return order
    }

    func proven(by account: Thefts.Account, in member: String = "password") -> Self {
        showing(.password(account.password), account.password, in: member)
    }

    func showing(step: UInt64, of secret: Bytes) -> Self {
        let digits = String(String(1_000_000 + TOTP.code(of: secret, in: step)).dropFirst())
        return showing(.step(step), digits, in: "otp")
    }

    // MARK: Log-ins

    static func logIn(_ user: UserID, name: String, password: String) -> Self {
        Self(AccountCall(.logIn, of: user), "POST /v1/sessions", ["name": .text(name)])
            .showing(.password(password), password, in: "password")
    }

    static func logIn(to account: Thefts.Account, on device: DeviceID? = nil) -> Self {
        var order = logIn(account.user, name: account.name, password: account.password)
        if let device { order.body.set("device", to: .text(device.digits)) }
        return order
    }

    static func logIn(with token: Thefts.IDToken) -> Self {
        Self(AccountCall(.logIn, of: nil), "POST /v1/sessions", [:])
            .showing(
                .idToken(token.name, of: .identity(token.subject)), token.text, in: "assertion")
    }

    static func refresh(_ logIn: LogIn, as action: AccountCall.Action = .refresh) -> Self {
        Self(
            AccountCall(action, of: logIn.user, by: logIn.id), "POST /v1/sessions/refresh",
            ["refresh": .string(logIn.refresh)])
    }

    /// Tries the log-in's token with a call that a node answers without asking a replica group.
    static func use(_ logIn: LogIn) -> Self { Self(.use, "GET /v1/gateway", by: logIn) }

    static func list(by logIn: LogIn) -> Self { Self(.listLogIns, "GET /v1/sessions", by: logIn) }

    static func end(_ ended: LogIn, by logIn: LogIn) -> Self {
        Self(.end(logIn: ended.id), "DELETE /v1/sessions/\(ended.id)", by: logIn)
    }

    static func endOthers(by logIn: LogIn) -> Self {
        Self(.endOthers, "DELETE /v1/sessions/others", by: logIn)
    }

    // MARK: Passwords and the second factor

    static func changePassword(of account: Thefts.Account, to new: String) -> Self {
        Self(.changePassword, "PUT /v1/users/me/password", ["new": .text(new)], by: account.logIn)
            .proven(by: account, in: "old")
    }

    static func reset(_ account: Thefts.Account, to new: String, with code: String) -> Self {
        Self(
            AccountCall(.resetPassword, of: account.user), "PUT /v1/passwords",
            ["name": .text(account.name), "password": .text(new)]
        ).showing(.mailedCode(code), code, in: "code")
    }

    static func beginFactor(by logIn: LogIn) -> Self {
        Self(.beginFactor, "POST /v1/users/me/totp", by: logIn)
    }

    static func enableFactor(by logIn: LogIn) -> Self {
        Self(.enableFactor, "PUT /v1/users/me/totp", by: logIn)
    }

    // MARK: Addresses and identities

    static func setAddress(_ address: String, by logIn: LogIn) -> Self {
        Self(.setAddress(address), "PATCH /v1/users/me", ["email": .text(address)], by: logIn)
    }

    static func confirm(_ address: String, with code: String, by logIn: LogIn) -> Self {
        Self(.take(.address(address)), "PUT /v1/users/me/email", by: logIn)
            .showing(.mailedCode(code), code, in: "code")
    }

    static func link(_ token: Thefts.IDToken, by logIn: LogIn) -> Self {
        Self(
            .take(.identity(token.subject)), "POST /v1/users/me/identities",
            ["assertion": .text(token.text)], by: logIn)
    }

    static func find(_ key: AccountCall.Key, by logIn: LogIn) -> Self {
        switch key {
        case .identity: Self(.find(key), "GET /v1/users/me/identities", by: logIn)
        case .address: Self(.find(key), "GET /v1/users/me", by: logIn)
        }
    }
}
