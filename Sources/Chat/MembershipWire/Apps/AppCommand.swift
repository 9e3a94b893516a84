public import Base
public import ChatTypes

/// A command for the accounts and keys of apps, or for moderation.
public enum AppCommand: Hashable, Sendable {
    /// Logs in with an assertion that the node has verified: a signed token in which the app's
    /// server names a user. It creates the account or updates its profile, and logs in on the given
    /// device or on a new one.
    case logIn(AppUser, DeviceID?)
    /// Creates an account. If one has this external id (the app's own id for the user), it is
    /// returned unchanged. `name` and the password's `hash` are both empty for an account without a
    /// password.
    case createUser(AppUser, name: String, hash: Bytes)
    /// This command and `createDirect` return the existing chat if one has this external id. `time`
    /// is when an imported chat began.
    case createGroup(CreateGroup, external: Bytes, time: WallTime? = nil)
    case createDirect(actor: UserID, other: UserID, external: Bytes, time: WallTime? = nil)
    case editProfile(UserID, ProfileChange, avatar: Bytes)
    /// Creates a server key, and its bot unless that exists. A retry returns the same key.
    case createKey(name: String, hash: Bytes, rights: [KeyRight])
    /// Without a device id, it revokes all server keys of the bot.
    case revokeKeys(name: String, DeviceID?)
    /// Ends the suspension of one server key. Without a device id, the bot must have only one key.
    case confirmKey(name: String, DeviceID?)
    case report(Report)
    /// Records that the operator's server behind this hook has accepted all reports up to and
    /// including `through`.
    case moveHook(name: String, through: ReportID)
    case audit(AuditBatch)
    case createChat(AppChat)
    /// Merges these fields into the app's own JSON fields for the user.
    case editData(UserID, AppData)
    /// Marks a report as dealt with. The reply is `reported`, and `isNew` says whether the report
    /// was open.
    case closeReport(ReportID)

    /// Whether a node may send the command again when its outcome is unknown.
    public var isRepeatable: Bool {
        switch self {
        case .moveHook, .audit, .closeReport: true
        // After an erasure, a late retry would store the reported message again.
        case .report: false
        // A deletion frees the external id, so a late retry would create the user or chat again.
        case .createUser, .createGroup, .createDirect: false
        case .createChat(let chat): chat.external == nil && chat.plain.isRepeatable
        case .logIn, .editProfile, .createKey, .revokeKeys, .confirmKey, .editData: false
        }
    }
}

/// The replies to an `AppCommand` that no other command has.
public enum AppReply: Hashable, Sendable {
    /// `generation` is the number by which tokens name the log-in. If another device or log-in had
    /// to make room, `revokedAt` is the log index at which its tokens were revoked.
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
        case .logIn(let user, let device): writer.write(tag: 0, user, device)
        case .createUser(let user, let name, let hash): writer.write(tag: 1, user, name, hash)
        case .createGroup(let group, let external, let time):
            writer.write(tag: 2, group, external, time)
        case .createDirect(let actor, let other, let external, let time):
            writer.write(tag: 3, actor, other, external, time)
        case .editProfile(let user, let change, let avatar):
            writer.write(tag: 4, user, change, avatar)
        case .createKey(let name, let hash, let rights): writer.write(tag: 5, name, hash, rights)
        case .revokeKeys(let name, let key): writer.write(tag: 6, name, key)
        case .report(let report): writer.write(tag: 7, report)
        case .moveHook(let name, let report): writer.write(tag: 8, report, name)
        case .audit(let batch): writer.write(tag: 9, batch)
        case .createChat(let chat): writer.write(tag: 170, chat)
        case .editData(let user, let data): writer.write(tag: 171, user, data)
        case .closeReport(let report): writer.write(tag: 210, report)
        case .confirmKey(let name, let key): writer.write(tag: 220, name, key)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.logIn)
        case 1: self = try reader.readCase(Self.createUser)
        case 2: self = try reader.readCase(Self.createGroup)
        case 3: self = try reader.readCase(Self.createDirect)
        case 4: self = try reader.readCase(Self.editProfile)
        case 5: self = try reader.readCase(Self.createKey)
        case 6: self = try reader.readCase(Self.revokeKeys)
        case 7: self = .report(try reader.read())
        case 8:
            let report: ReportID = try reader.read()
            self = .moveHook(name: try reader.readCountedText(), through: report)
        case 9: self = .audit(try reader.read())
        case 170: self = .createChat(try reader.read())
        case 171: self = try reader.readCase(Self.editData)
        case 210: self = .closeReport(try reader.read())
        case 220: self = try reader.readCase(Self.confirmKey)
        case let tag: throw reader.unknown("command of apps", tag: tag)
        }
    }
}

extension AppReply: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .loggedIn(let user, let device, let generation, let revocation):
            writer.write(tag: 0, user, device, generation, revocation)
        case .user(let user, let isNew): writer.write(tag: 1, user, isNew)
        case .key(let key): writer.write(tag: 2, key)
        case .reported(let report, let isNew): writer.write(tag: 3, report, isNew)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.loggedIn)
        case 1: self = try reader.readCase(Self.user)
        case 2: self = .key(try reader.read())
        case 3: self = try reader.readCase(Self.reported)
        case let tag: throw reader.unknown("reply to apps", tag: tag)
        }
    }
}
