public import Base
import ChatTypes

/// The body of `POST /v1/users`.
public struct UserRequest: Hashable, Sendable {
    public var name: String
    public var password: Bytes
    public var displayName: String?
    public var email: String?

    public init(name: String, password: Bytes) {
        self.name = name
        self.password = password
    }
}

/// The answer to `POST /v1/users`.
public struct UserAnswer: Hashable, Sendable {
    public var user: UserID

    public init(user: UserID) { self.user = user }
}

/// The body of `POST /v1/sessions`: a log-in with a password.
public struct SessionRequest: Hashable, Sendable {
    public var name: String
    public var password: Bytes
    /// The device's id from an earlier log-in; nil for a new device.
    public var device: DeviceID?
    /// The refresh token goes into a cookie that scripts cannot read.
    public var wantsCookie = false
    /// The one-time code, for an account with a second factor.
    public var otp: String?

    public init(name: String, password: Bytes, device: DeviceID? = nil) {
        self.name = name
        self.password = password
        self.device = device
    }
}

/// The answer to `POST /v1/sessions`.
public struct SessionAnswer: Hashable, Sendable {
    public var token: Bytes
    /// The refresh token; nil if it is in a cookie.
    public var refresh: Bytes?
    public var user: UserID
    public var device: DeviceID
    /// When the token expires.
    public var expires: WallTime
    /// The node to which the client should connect.
    public var gateway: HomeNodeAnswer
    /// Whether this log-in stands in for the password. Sensitive calls usually need the password
    /// again (`Proof`), but not just after a log-in. False if the user has logged in with an
    /// assertion (a JSON Web Token of the app or an identity provider) whose `auth_time` is too
    /// old.
    public var isProof = true

    public init(
        token: Bytes, refresh: Bytes?, user: UserID, device: DeviceID, expires: WallTime,
        gateway: HomeNodeAnswer
    ) {
        self.token = token
        self.refresh = refresh
        self.user = user
        self.device = device
        self.expires = expires
        self.gateway = gateway
    }
}

/// The answer to `GET /v1/gateway`: the user's present home node.
public struct HomeNodeAnswer: Hashable, Sendable {
    public var node: NodeID
    public var url: String
    public var ringEpoch: RingEpoch
    /// How long to wait before connecting.
    public var afterMilliseconds: Int
    /// The URLs of other nodes, for when `url` cannot be reached.
    public var others: [String] = []

    public init(node: NodeID, url: String, ringEpoch: RingEpoch, afterMilliseconds: Int = 0) {
        self.node = node
        self.url = url
        self.ringEpoch = ringEpoch
        self.afterMilliseconds = afterMilliseconds
    }
}

extension UserRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("password", password)
        json.member("display_name", ifAny: displayName)
        json.member("email", ifAny: email)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            name: try fields.text("name", atMost: AccountBounds.nameBytesMaximum),
            password: try fields.bytes("password"))
        displayName = try fields.optionalText(
            "display_name", atMost: AccountBounds.displayNameBytesMaximum)
        email = try fields.optionalText("email", atMost: EmailAddress.bytesMaximum)
    }
}

extension UserAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("user", user) }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(user: try fields.identifier("user"))
    }
}

extension SessionRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("password", password)
        if let device { json.member("device", device) }
        json.member("cookie", ifTrue: wantsCookie)
        json.member("otp", ifAny: otp)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            name: try fields.text("name", atMost: EmailAddress.bytesMaximum),
            password: try fields.bytes("password"),
            device: try fields.optionalIdentifier("device"))
        wantsCookie = try fields.optionalFlag("cookie") ?? false
        otp = try fields.oneTimeCode()
    }
}

extension SessionAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("token", token)
        json.member("refresh", ifAny: refresh)
        json.member("user", user)
        json.member("device", device)
        json.member("expires", expires)
        if !isProof { json.member("proof", false) }
        json.key("gateway")
        json.beginObject()
        gateway.writeMembers(into: &json)
        json.endObject()
    }

    init(from fields: Fields) throws(ErrorReport) {
        let gateway = try fields.require("gateway", try fields.optionalFields("gateway"))
        self.init(
            token: try fields.bytes("token"), refresh: try fields.optionalBytes("refresh"),
            user: try fields.identifier("user"), device: try fields.identifier("device"),
            expires: try fields.time("expires"), gateway: try HomeNodeAnswer(from: gateway))
        isProof = try fields.optionalFlag("proof") ?? true
    }
}

extension HomeNodeAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("node", Int64(node.rawValue))
        json.member("url", url)
        json.member("ring_epoch", ringEpoch.rawValue)
        json.member("after_ms", Int64(afterMilliseconds))
        json.members("others", others)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            node: try fields.node("node"), url: try fields.text("url"),
            ringEpoch: RingEpoch(try fields.number("ring_epoch")),
            afterMilliseconds: Int(try fields.number("after_ms")))
        others = try fields.texts("others")
    }
}
