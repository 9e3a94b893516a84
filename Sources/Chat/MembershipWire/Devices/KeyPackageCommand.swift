public import Base

/// Stores or gives out MLS key packages, with which members add a device to an end-to-end encrypted
/// chat. The cluster does not parse them.
public enum KeyPackageCommand: Hashable, Sendable {
    /// Adds packages for the log-in's device. Each of `oneTime` is given out once. The package of
    /// last resort is given out when no one-time package can be. If `lastResort` is nil, the stored
    /// one stays.
    case store(
        of: UserID, by: LogInID, oneTime: [Bytes], lastResort: Bytes?,
        KeyPackageLabel = KeyPackageLabel())
    case claim(KeyPackageClaim)

    fileprivate var hasLabel: Bool {
        if case .store(_, _, _, _, let label) = self { label != KeyPackageLabel() } else { false }
    }
}

/// What a device says about the packages that it stores.
public struct KeyPackageLabel: Hashable, Sendable, ByteCodable {
    /// The number of a cipher suite of MLS.
    public let suite: UInt16?
    public let expires: WallTime?

    public init(suite: UInt16? = nil, expires: WallTime? = nil) {
        self.suite = suite
        self.expires = expires
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (suite, expires) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(suite, expires) }
}

/// Asks for one package of each device of some users.
public struct KeyPackageClaim: Hashable, Sendable {
    /// The user who asks. A `Viewer` also says which other users this user may find.
    public var claimant: Viewer
    /// The claimant's own device, for which no package is returned.
    public let device: DeviceID
    public var users: [UserID]
    /// Whether the owners' privacy settings can refuse the claim. False for a server key.
    public let needsConsent: Bool
    /// The wanted cipher suite. `KeyPackageCommand` encodes it, and not this type, because the
    /// command's tag says whether there is one.
    public var suite: UInt16?

    public init(
        by claimant: Viewer, on device: DeviceID, of users: [UserID], needsConsent: Bool,
        suite: UInt16? = nil
    ) {
        self.suite = suite
        self.claimant = claimant
        self.device = device
        self.users = users
        self.needsConsent = needsConsent
    }
}

/// What a claim gets for one device.
public struct GivenKeyPackage: Hashable, Sendable {
    public let user: UserID
    public let device: DeviceID
    public let bytes: Bytes
    public let isLastResort: Bool

    public init(user: UserID, device: DeviceID, bytes: Bytes, isLastResort: Bool) {
        self.user = user
        self.device = device
        self.bytes = bytes
        self.isLastResort = isLastResort
    }
}

/// How many key packages a device has left.
public struct KeyPackageCount: Hashable, Sendable {
    public let device: DeviceID
    public let oneTimeCount: UInt8
    public let hasLastResort: Bool

    public init(device: DeviceID, oneTimeCount: UInt8, hasLastResort: Bool) {
        self.device = device
        self.oneTimeCount = oneTimeCount
        self.hasLastResort = hasLastResort
    }
}

extension KeyPackageCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .store(let user, let logIn, let oneTime, let lastResort, let label):
            writer.write(tag: hasLabel ? 2 : 0, user, logIn, oneTime, lastResort)
            if hasLabel { writer.write(label) }
        case .claim(let claim):
            guard let suite = claim.suite else { return writer.write(tag: 1, claim) }
            writer.write(tag: 3, claim, suite)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase { .store(of: $0, by: $1, oneTime: $2, lastResort: $3) }
        case 1: self = .claim(try reader.read())
        case 2:
            self = try reader.readCase(Self.store)
            try reader.expect(hasLabel, "key packages without a label")
        case 3:
            var claim: KeyPackageClaim = try reader.read()
            claim.suite = try reader.read(UInt16.self)
            self = .claim(claim)
        case let tag: throw reader.unknown("command of key packages", tag: tag)
        }
    }
}

extension KeyPackageClaim: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(claimant, device, users, needsConsent)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (claimant, device, users, needsConsent) = try reader.readFields()
    }
}

extension GivenKeyPackage: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, device, bytes, isLastResort)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, device, bytes, isLastResort) = try reader.readFields()
    }
}

extension KeyPackageCount: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(device, oneTimeCount, hasLastResort)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (device, oneTimeCount, hasLastResort) = try reader.readFields()
    }
}
