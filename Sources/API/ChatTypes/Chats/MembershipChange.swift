public import Base

/// One change of a chat's members or settings. `Membership` decides it, the chat's message group
/// applies it.
///
/// The versions of one chat are 1, 2, 3, ...; the message group applies each once and in order.
/// Only `repair` may skip some.
public struct MembershipChange: Hashable, Sendable {
    public enum Action: Hashable, Sendable {
        /// Creates the chat with its first members. An import can give it an earlier `time`. The
        /// chat is end-to-end encrypted only if `isSealed` says so, whatever `settings` say.
        indirect case create(
            kind: ChatKind, history: HistoryAccess, title: String, members: [ChatMember],
            time: WallTime? = nil, isSealed: Bool = false, settings: GroupSettings? = nil)
        case join([ChatMember])
        case leave(UserID)
        case role(UserID, ChatRole)
        /// Whether a member of a direct chat may write. It adds no entry.
        case mayWrite(UserID, Bool)
        case title(String)
        /// New values for the settings that are not nil.
        indirect case settings(GroupSettings)
        /// Forbids a member to write until that time. Time 0 lifts the restriction.
        case silence(UserID, until: WallTime)
        /// A member is removed, and cannot return through an invite.
        case ban(UserID)
        /// Replaces the chat's members and settings with those in the `ChatImage`, whichever
        /// changes the chat has had. It is sent if the membership group and the message group
        /// disagree after a loss of data.
        indirect case repair(ChatImage)
        /// Tells an end-to-end encrypted chat that the actor's devices have changed.
        case devices(DeviceChange)
        /// Ends the chat for good, and with it the memberships of these users.
        case delete(members: [UserID])

        /// The one user who leaves the chat through this action, if there is one.
        public var leaver: UserID? {
            switch self {
            case .leave(let user), .ban(let user): user
            case .create, .join, .role, .mayWrite, .title, .settings, .silence, .repair, .devices,
                .delete:
                nil
            }
        }

        /// All users who leave the chat through this action.
        public var leavers: [UserID] {
            if case .delete(let members) = self { members } else { leaver.map { [$0] } ?? [] }
        }
    }

    public var chat: ChatID
    public var version: UInt64
    /// The user who made the change.
    public var actor: UserID
    public var action: Action
    /// The time that an import wants for the entry, in place of log time.
    public var importTime: WallTime?

    public init(
        chat: ChatID, version: UInt64, actor: UserID, importTime: WallTime? = nil, action: Action
    ) {
        self.chat = chat
        self.version = version
        self.actor = actor
        self.importTime = importTime
        self.action = action
    }
}

extension MembershipChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, version, actor)
        writer.write(importTime: importTime)
        writer.write(action)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, version, actor) = try reader.readFields()
        importTime = try reader.readImportTime()
        action = try reader.read()
    }
}

/// The encoding in commands for a message group. The outbox in a membership group's state encodes
/// `create` differently.
extension MembershipChange.Action: ByteCodable {
    /// The first byte of an encoded action. `create` has several tags, because its optional fields
    /// were added one by one, and commands without them keep their bytes. `createEarlier` has a
    /// `time`.
    public enum Tag {
        public static let create: UInt8 = 0
        static let join: UInt8 = 1
        static let leave: UInt8 = 2
        static let role: UInt8 = 3
        static let mayWrite: UInt8 = 4
        static let createEarlier: UInt8 = 5
        static let title: UInt8 = 64
        static let settings: UInt8 = 65
        static let silence: UInt8 = 66
        static let ban: UInt8 = 67
        static let repair: UInt8 = 96
        static let createSealed: UInt8 = 97
        static let devices: UInt8 = 150
        static let createWithData: UInt8 = 170
        static let delete: UInt8 = 180
        static let createWithSettings: UInt8 = 235
    }

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .create(let kind, let history, let title, let users, let time, let sealed, let all?):
            if let data = all.data, all == GroupSettings(data: data) {
                writer.write(tag: Tag.createWithData, kind, history, title, users, time)
                writer.write(sealed, data)
            } else {
                writer.write(tag: Tag.createWithSettings, kind, history, title, users, time)
                writer.write(sealed, all)
            }
        case .create(let kind, let history, let title, let members, let time, true, nil):
            writer.write(tag: Tag.createSealed, kind, history, title, members, time)
        case .create(let kind, let history, let title, let members, let time, false, nil):
            writer.write(time == nil ? Tag.create : Tag.createEarlier)
            writer.write(kind, history, title, members)
            if let time { writer.write(time) }
        case .join(let members): writer.write(tag: Tag.join, members)
        case .leave(let user): writer.write(tag: Tag.leave, user)
        case .role(let user, let role): writer.write(tag: Tag.role, user, role)
        case .mayWrite(let user, let mayWrite): writer.write(tag: Tag.mayWrite, user, mayWrite)
        case .title(let title): writer.write(tag: Tag.title, title)
        case .settings(let settings): writer.write(tag: Tag.settings, settings)
        case .silence(let user, let time): writer.write(tag: Tag.silence, user, time)
        case .ban(let user): writer.write(tag: Tag.ban, user)
        case .repair(let image): writer.write(tag: Tag.repair, image)
        case .devices(let change): writer.write(tag: Tag.devices, change)
        case .delete(let members): writer.write(tag: Tag.delete, members)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case let tag where tag == Tag.create || tag == Tag.createEarlier:
            self = .create(
                kind: try reader.read(), history: try reader.read(),
                title: try reader.readCountedText(), members: try reader.readList(),
                time: tag == Tag.create ? nil : try WallTime(from: &reader))
        case Tag.createSealed:
            self = try reader.readCase {
                .create(kind: $0, history: $1, title: $2, members: $3, time: $4, isSealed: true)
            }
        case let tag where tag == Tag.createWithData || tag == Tag.createWithSettings:
            self = .create(
                kind: try reader.read(), history: try reader.read(),
                title: try reader.readCountedText(), members: try reader.readList(),
                time: try reader.readOptional(), isSealed: try reader.readBool(),
                settings: tag == Tag.createWithData
                    ? GroupSettings(data: try AppData(from: &reader))
                    : try GroupSettings(from: &reader))
        case Tag.join: self = .join(try reader.readList())
        case Tag.leave: self = .leave(try reader.read())
        case Tag.role: self = try reader.readCase(Self.role)
        case Tag.mayWrite: self = try reader.readCase(Self.mayWrite)
        case Tag.title: self = .title(try reader.readCountedText())
        case Tag.settings: self = .settings(try reader.read())
        case Tag.silence: self = try reader.readCase(Self.silence)
        case Tag.ban: self = .ban(try reader.read())
        case Tag.repair: self = .repair(try reader.read())
        case Tag.devices: self = .devices(try reader.read())
        case Tag.delete: self = .delete(members: try reader.readList())
        case let tag: throw reader.unknown("membership change", tag: tag)
        }
    }
}
