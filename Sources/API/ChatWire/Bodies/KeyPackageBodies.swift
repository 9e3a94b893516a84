public import Base
import ChatTypes

/// The body of `PUT /v1/devices/{id}/keys`. A device stores key packages of MLS (RFC 9420) in
/// advance, so that others can add it to end-to-end encrypted chats.
public struct KeyPackagesRequest: Hashable, Sendable {
    /// The one-time key packages of MLS. Each is given out once.
    public var packages: [Bytes]
    /// The key package that is given out when no one-time package is left. Nil keeps the stored
    /// one.
    public var lastResort: Bytes?
    /// The number of the packages' cipher suite in MLS. A device's packages are kept separately for
    /// each suite, and those without a suite form one more such stock.
    public var suite: UInt16?
    /// When the packages of this request are no longer given out.
    public var expires: WallTime?

    public init(
        packages: [Bytes] = [], lastResort: Bytes? = nil, suite: UInt16? = nil,
        expires: WallTime? = nil
    ) {
        self.suite = suite
        self.expires = expires
        self.packages = packages
        self.lastResort = lastResort
    }
}

extension KeyPackagesRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.key("packages")
        json.beginArray()
        for package in packages { json.value(Base64.encode(package)) }
        json.endArray()
        if let lastResort { json.member("last_resort", Base64.encode(lastResort)) }
        json.member("suite", ifAny: suite.map { UInt64($0) })
        if let expires { json.member("expires", expires) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        let bytesMaximum = KeyPackageBounds.bytesMaximum
        let texts = try fields.texts("packages", maximum: KeyPackageBounds.oneTimeMaximum)
        packages = try texts.map { text throws(ErrorReport) in
            try Fields.decode(base64: Bytes(text), of: "packages", bytesMaximum: bytesMaximum)
        }
        lastResort = try fields.optionalBase64("last_resort", bytesMaximum: bytesMaximum)
        suite = try fields.cipherSuite()
        expires = try fields.optionalTime("expires")
    }
}

extension Fields {
    /// RFC 9420 §17.1 reserves the number 0.
    fileprivate func cipherSuite() throws(ErrorReport) -> UInt16? {
        guard let number = try optionalNumber("suite") else { return nil }
        guard let suite = UInt16(exactly: number), suite > 0 else {
            throw .invalidField("suite", "must be the number of a cipher suite, from 1 to 65535")
        }
        return suite
    }
}

/// The answer to `PUT /v1/devices/{id}/keys`: what the device has now in the request's suite.
public struct KeyPackagesAnswer: Hashable, Sendable {
    /// The number of its one-time packages.
    public var count: Int
    public var hasLastResort: Bool

    public init(count: Int, hasLastResort: Bool) {
        self.count = count
        self.hasLastResort = hasLastResort
    }
}

extension KeyPackagesAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("key_packages", Int64(count))
        json.member("last_resort", hasLastResort)
    }

    init(from fields: Fields) throws(ErrorReport) {
        count = Int(try fields.number("key_packages"))
        hasLastResort = try fields.flag("last_resort")
    }
}

/// The body of `POST /v1/keys`, which claims a key package for each device of some users.
public struct ClaimKeysRequest: Hashable, Sendable {
    /// Up to `KeyPackageBounds.usersMaximum`.
    public var users: [UserID]
    /// The cipher suite of the claimant's MLS group.
    public var suite: UInt16?

    public init(users: [UserID], suite: UInt16? = nil) {
        self.users = users
        self.suite = suite
    }
}

extension ClaimKeysRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("users", ifAny: users)
        json.member("suite", ifAny: suite.map { UInt64($0) })
    }

    init(from fields: Fields) throws(ErrorReport) {
        _ = try fields.require("users", fields.optional("users"))
        users = try fields.identifiers("users", maximum: KeyPackageBounds.usersMaximum)
        suite = try fields.cipherSuite()
    }
}

/// The key package that a claim got for one device.
public struct ClaimedKey: Hashable, Sendable {
    public var user: UserID
    public var device: DeviceID
    public var package: Bytes
    /// Whether others may get the same package.
    public var isLastResort: Bool

    public init(user: UserID, device: DeviceID, package: Bytes, isLastResort: Bool) {
        self.user = user
        self.device = device
        self.package = package
        self.isLastResort = isLastResort
    }
}

/// The answer to `POST /v1/keys`.
public struct ClaimKeysAnswer: Hashable, Sendable {
    /// Ascending by user and device.
    public var keys: [ClaimedKey]

    public init(keys: [ClaimedKey]) { self.keys = keys }
}

extension ClaimKeysAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.objects("keys", keys) { json, key in
            json.member("user", key.user)
            json.member("device", key.device)
            json.member("package", Base64.encode(key.package))
            json.member("last_resort", ifTrue: key.isLastResort)
        }
    }

    init(from fields: Fields) throws(ErrorReport) {
        keys = try fields.list("keys") { key throws(ErrorReport) in
            ClaimedKey(
                user: try key.identifier("user"), device: try key.identifier("device"),
                package: try key.base64("package"),
                isLastResort: try key.optionalFlag("last_resort") ?? false)
        }
    }
}
