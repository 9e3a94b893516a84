public import Base

/// Stores or gives out the key packages of MLS, which the cluster does not read. Since format 3.
public enum KeyPackageCommand: Hashable, Sendable {
    /// Adds to the stock of the log-in's device. Without `lastResort`, the stored one stays.
    case store(of: UserID, by: LogInID, oneTime: [Bytes], lastResort: Bytes?)
    case claim(KeyPackageClaim)
}

/// Asks for one package of each device of some users.
public struct KeyPackageClaim: Hashable, Sendable {
    public var claimant: Viewer
    /// The claimant's. It gets no package of its own.
    public let device: DeviceID
    public var users: [UserID]
    /// False for a server key.
    public let needsConsent: Bool

    public init(by claimant: Viewer, on device: DeviceID, of users: [UserID], needsConsent: Bool) {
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

/// What a device has left.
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
        case .store(let user, let logIn, let oneTime, let lastResort):
            writer.write(tag: 0, user, logIn, oneTime, lastResort)
        case .claim(let claim): writer.write(tag: 1, claim)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.store)
        case 1: self = .claim(try reader.read())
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
