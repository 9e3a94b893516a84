public import Base
public import ChatTypes

/// What a user or a server key does to a group chat.
public struct GroupCommand: Hashable, Sendable {
    public enum Change: Hashable, Sendable {
        case edit(GroupEdit)
        /// Forbids a member to write until this time; time 0 ends the silence. If `role` is set,
        /// the member gets that role first.
        case silence(UserID, until: WallTime, role: ChatRole?)
        case ban(UserID)
        case unban(UserID)
        /// `key` is the caller's `Idempotency-Key`; empty for none.
        case createInvite(Invite, key: Bytes)
        case revokeInvite(InviteSecret)
        /// The actor joins with an invite.
        case join(InviteSecret)
        /// Adds a user, or changes a member's role. This case and the next are like the
        /// `MembershipCommand`s of the same names, which have neither `isByKey` nor `importTime`.
        case setMember(UserID, role: ChatRole?)
        case removeMember(UserID)
        /// Deletes the group chat. A server key can also delete a direct chat.
        case delete
    }

    public var actor: UserID
    public var chat: ChatID
    public var change: Change
    /// Whether the actor is the bot of a server key that manages all chats.
    public var isByKey = false
    /// When a chat is imported from another messenger: the original time of the change, for the
    /// entries that the command adds. Nil otherwise.
    ///
    /// The message group moves the time into the range from the chat's last entry to log time. It
    /// cannot refuse the time, because the change is already decided.
    public var importTime: WallTime?

    public init(_ change: Change, in chat: ChatID, by actor: UserID) {
        self.actor = actor
        self.chat = chat
        self.change = change
    }
}

extension GroupCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(actor, chat)
        // This writes a byte only for a server key.
        writer.writeKeyMark(if: isByKey)
        writer.write(importTime: importTime)
        switch change {
        case .edit(let edit): writer.write(tag: 0, edit)
        case .silence(let user, let time, let role): writer.write(tag: 1, user, time, role)
        case .ban(let user): writer.write(tag: 2, user)
        case .createInvite(let invite, let key): writer.write(tag: 3, invite, key)
        case .revokeInvite(let secret): writer.write(tag: 4, secret)
        case .join(let secret): writer.write(tag: 5, secret)
        case .unban(let user): writer.write(tag: 96, user)
        case .setMember(let user, let role): writer.write(tag: 161, user, role)
        case .removeMember(let user): writer.write(tag: 162, user)
        case .delete: writer.write(tag: 180)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (actor, chat) = try reader.readFields()
        isByKey = try reader.skipKeyMark()
        importTime = try reader.readImportTime()
        switch try reader.read(UInt8.self) {
        case 0: change = .edit(try reader.read())
        case 1: change = try reader.readCase(Change.silence)
        case 2: change = .ban(try reader.read())
        case 3: change = try reader.readCase(Change.createInvite)
        case 4: change = .revokeInvite(try reader.read())
        case 5: change = .join(try reader.read())
        case 96: change = .unban(try reader.read())
        case 161: change = try reader.readCase(Change.setMember)
        case 162: change = .removeMember(try reader.read())
        case 180: change = .delete
        case let tag: throw reader.unknown("change of a group", tag: tag)
        }
    }
}
