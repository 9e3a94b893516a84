public import Base
import ChatTypes

/// The body of `POST /admin/v1/keys`, which creates a server key. The caller generates the key's
/// secret text and sends only its hash, so no node ever stores the secret.
public struct KeyCreation: AdminShape {
    /// The name of the bot: the account to which the key belongs.
    public var name: String
    /// SHA-256 of the key's text.
    public var hash: Bytes
    public var rights: [KeyRight]

    public init(name: String, hash: Bytes, rights: [KeyRight]) {
        self.name = name
        self.hash = hash
        self.rights = rights
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("hash", HexDigits.encode(hash))
        json.member("may", texts: rights.map(\.jsonName))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "request")
        name = try fields.botName()
        guard let hash = HexDigits.decode(try fields.text("hash")), hash.count == SHA256.digestBytes
        else { throw .invalidField("hash", expected: "64 hexadecimal digits") }
        self.hash = hash
        rights = try fields.rights()
    }
}

/// The body of `POST /admin/v1/keys/revoke`, and its response.
public struct KeyRevocation: AdminShape {
    /// The name of the bot.
    public var name: String
    /// The id of the key, which is stored as a device of its bot. Nil for all keys of the bot.
    public var key: DeviceID?

    public init(name: String, key: DeviceID?) {
        self.name = name
        self.key = key
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("key", ifAny: key?.digits)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "revocation")
        name = try fields.botName()
        key = try fields.namedIfAny("key")
    }
}

/// The body of `POST /admin/v1/keys/confirm`, which ends the suspension of a server key.
public struct KeyConfirmation: AdminShape {
    /// The name of the bot.
    public var name: String
    /// The id of the key. It may be nil if the bot has only one key.
    public var key: DeviceID?

    public init(name: String, key: DeviceID?) {
        self.name = name
        self.key = key
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("key", ifAny: key?.digits)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "confirmation")
        name = try fields.botName()
        key = try fields.namedIfAny("key")
    }
}

/// A server key as operators see it.
public struct KeyStatus: AdminShape {
    /// The id of the key, which is stored as a device of its bot.
    public var key: DeviceID
    /// The name of the bot: the account to which the key belongs.
    public var name: String
    /// The id of the bot.
    public var user: UserID
    public var rights: [KeyRight]
    public var created: WallTime
    /// Whether the key is refused until the operator confirms it.
    public var isSuspended = false
    /// The key's secret text. Only the output of `clusterctl key create` has it.
    public var token: String?

    public init(key: DeviceID, name: String, user: UserID, rights: [KeyRight], created: WallTime) {
        self.key = key
        self.name = name
        self.user = user
        self.rights = rights
        self.created = created
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("key", named: key)
        json.member("name", name)
        json.member("user", named: user)
        json.member("may", texts: rights.map(\.jsonName))
        json.member("created", created.milliseconds)
        if isSuspended { json.member("suspended", true) }
        json.member("token", ifAny: token)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "key")
        self.init(
            key: try fields.named("key"), name: try fields.text("name"),
            user: try fields.named("user"), rights: try fields.rights(),
            created: try fields.time("created"))
        isSuspended = try fields.flagIfAny("suspended")
        token = try fields.textIfAny("token")
    }
}

/// The response to `GET /admin/v1/keys`.
public struct KeyList: AdminShape {
    public var keys: [KeyStatus]

    public init(keys: [KeyStatus]) { self.keys = keys }

    public func writeMembers(into json: inout JSONWriter) { json.member("keys", keys) }

    public init(from value: JSONValue) throws(AdminFailure) {
        keys = try AdminFields(value, of: "answer").list("keys")
    }
}

extension AdminFields {
    fileprivate func botName() throws(AdminFailure) -> String {
        let name = try text("name")
        guard (1...64).contains(name.utf8.count) else {
            throw .invalidField("name", expected: "1 to 64 letters, digits, _, . or -")
        }
        return name
    }

    /// The rights in the field `may`, without duplicates and in the order of `KeyRight`.
    fileprivate func rights() throws(AdminFailure) -> [KeyRight] {
        let given = try textsIfAny("may").map { KeyRight(jsonName: $0) }
        guard !given.contains(nil) else {
            throw .invalidField("may", expected: "a list of \(KeyRight.jsonNames)")
        }
        return KeyRight.allCases.filter { given.contains($0) }
    }
}
