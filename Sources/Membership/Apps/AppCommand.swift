public import Base
public import ChatTypes

/// A command for the accounts and keys of apps, or for moderation. Since format 2.
public enum AppCommand: Hashable, Sendable {
    /// The assertion was verified. Creates the account or updates its profile, and opens a device.
    case logIn(AppUser, DeviceID?)
    /// Returns an existing account unchanged. `name` and `hash` are both empty for an account
    /// without a password.
    case createUser(AppUser, name: String, hash: Bytes)
    /// Returns the chat with this external id if there is one, and so does the next one. `time`
    /// is when an imported chat began.
    case createGroup(CreateGroup, external: Bytes, time: WallTime? = nil)
    case createDirect(actor: UserID, other: UserID, external: Bytes, time: WallTime? = nil)
    case editProfile(UserID, ProfileChange, avatar: Bytes)
    /// Creates the bot as well, unless it exists. A repeat returns the same key.
    case createKey(name: String, hash: Bytes, rights: [KeyRight])
    /// Without an id, all keys of the bot.
    case revokeKeys(name: String, DeviceID?)
    case report(Report)
    /// A hook has accepted the reports up to this one.
    case moveHook(name: String, through: ReportID)
    case audit(AuditBatch)

    /// Whether a late second execution would change nothing.
    public var isRepeatable: Bool {
        switch self {
        case .createUser, .createGroup, .createDirect, .report, .moveHook, .audit: true
        case .logIn, .editProfile, .createKey, .revokeKeys: false
        }
    }
}

/// Those replies to an `AppCommand` that no other command has.
public enum AppReply: Hashable, Sendable {
    /// `revokedAt` names the revocation if another device had to make room.
    case loggedIn(UserID, DeviceID, generation: UInt32, revokedAt: LogIndex?)
    case user(UserID, isNew: Bool)
    case key(ServerKey)
    case reported(ReportID, isNew: Bool)

    var revocation: LogIndex? {
        if case .loggedIn(_, _, _, let index) = self { index } else { nil }
    }
}

extension AppCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .logIn(let user, let device):
            writer.write(user, tag: 0)
            writer.write(optional: device)
        case .createUser(let user, let name, let hash):
            writer.write(user, tag: 1)
            writer.writeCounted(name)
            writer.writeCounted(hash)
        case .createGroup(let group, let external, let time):
            writer.write(group, tag: 2)
            writer.writeCounted(external)
            writer.write(optional: time)
        case .createDirect(let actor, let other, let external, let time):
            writer.write(actor, tag: 3)
            writer.write(other)
            writer.writeCounted(external)
            writer.write(optional: time)
        case .editProfile(let user, let change, let avatar):
            writer.write(user, tag: 4)
            writer.write(change)
            writer.writeCounted(avatar)
        case .createKey(let name, let hash, let rights):
            writer.write(UInt8(5))
            writer.writeCounted(name)
            writer.writeCounted(hash)
            writer.write(list: rights)
        case .revokeKeys(let name, let key):
            writer.write(UInt8(6))
            writer.writeCounted(name)
            writer.write(optional: key)
        case .report(let report): writer.write(report, tag: 7)
        case .moveHook(let name, let report):
            writer.write(report, tag: 8)
            writer.writeCounted(name)
        case .audit(let batch): writer.write(batch, tag: 9)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .logIn(try reader.read(), try reader.readOptional())
        case 1:
            self = .createUser(
                try reader.read(), name: try reader.readCountedText(),
                hash: try reader.readCounted())
        case 2:
            self = .createGroup(
                try reader.read(), external: try reader.readCounted(),
                time: try reader.readOptional(WallTime.self))
        case 3:
            self = .createDirect(
                actor: try reader.read(), other: try reader.read(),
                external: try reader.readCounted(), time: try reader.readOptional(WallTime.self))
        case 4:
            self = .editProfile(
                try reader.read(), try reader.read(), avatar: try reader.readCounted())
        case 5:
            self = .createKey(
                name: try reader.readCountedText(), hash: try reader.readCounted(),
                rights: try reader.readList())
        case 6: self = .revokeKeys(name: try reader.readCountedText(), try reader.readOptional())
        case 7: self = .report(try reader.read())
        case 8:
            let report: ReportID = try reader.read()
            self = .moveHook(name: try reader.readCountedText(), through: report)
        case 9: self = .audit(try reader.read())
        case let tag: throw reader.unknown("command of apps", tag: tag)
        }
    }
}

extension AppReply: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .loggedIn(let user, let device, let generation, let revocation):
            writer.write(user, tag: 0)
            writer.write(device)
            writer.write(generation)
            writer.write(optional: revocation)
        case .user(let user, let isNew):
            writer.write(user, tag: 1)
            writer.write(isNew)
        case .key(let key): writer.write(key, tag: 2)
        case .reported(let report, let isNew):
            writer.write(report, tag: 3)
            writer.write(isNew)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0:
            self = .loggedIn(
                try reader.read(), try reader.read(), generation: try reader.read(),
                revokedAt: try reader.readOptional())
        case 1: self = .user(try reader.read(), isNew: try reader.readBool())
        case 2: self = .key(try reader.read())
        case 3: self = .reported(try reader.read(), isNew: try reader.readBool())
        case let tag: throw reader.unknown("reply to apps", tag: tag)
        }
    }
}

extension ByteWriter {
    /// A case of an enumeration with its first value.
    fileprivate mutating func write(_ value: some ByteCodable, tag: UInt8) {
        write(tag)
        write(value)
    }

    /// The `app` case of a command, a reply, a query or an answer.
    mutating func write(app value: some ByteCodable) { write(value, tag: 80) }
}
