public import Base

/// The 128 secret bits of an invite code. The gateway generates them.
public struct InviteSecret: Hashable, Sendable {
    public let high: UInt64
    public let low: UInt64

    public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }
}

/// How often and how long an invite works.
public struct InviteTerms: Hashable, Sendable {
    /// How many users may still join; nil for any number.
    public var uses: UInt64?
    /// When the invite expires; nil if it never does.
    public var expires: WallTime?

    public init(uses: UInt64? = nil, expires: WallTime? = nil) {
        self.uses = uses
        self.expires = expires
    }

    /// Whether the invite still works: it is neither used up nor expired.
    public func hold(at now: WallTime) -> Bool { uses != 0 && expires.map { now < $0 } ?? true }
}

/// Lets users join a group chat without being added.
public struct Invite: Hashable, Sendable {
    public var secret: InviteSecret
    public var terms: InviteTerms

    public init(secret: InviteSecret, terms: InviteTerms) {
        self.secret = secret
        self.terms = terms
    }
}

/// Asks for all invites of a group chat, or for the `GroupPreview` of one invite.
public struct InviteQuery: Hashable, Sendable {
    public var chat: ChatID
    public var user: UserID
    /// Nil for all invites.
    public var secret: InviteSecret?
    /// The caller's time, by which invites expire. Log time would not do, because it stands still
    /// while no command arrives.
    public var time: WallTime
    /// Whether the caller is a server key that may manage all chats without being a member. `user`
    /// is then its bot.
    public var isByKey = false

    public init(chat: ChatID, user: UserID, secret: InviteSecret?, time: WallTime) {
        self.chat = chat
        self.user = user
        self.secret = secret
        self.time = time
    }
}

/// What the holder of an invite sees of the group chat before joining.
public struct GroupPreview: Hashable, Sendable {
    public var title: String
    public var avatar: String
    public var membersCount: UInt32

    public init(title: String, avatar: String, membersCount: UInt32) {
        self.title = title
        self.avatar = avatar
        self.membersCount = membersCount
    }
}

extension InviteSecret: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(high, low) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (high, low) = try reader.readFields()
    }
}

extension Invite: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(secret, terms.uses, terms.expires)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        terms = InviteTerms()
        (secret, terms.uses, terms.expires) = try reader.readFields()
    }
}

extension InviteQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, user)
        // This writes one byte for a server key and nothing for a user, so that the queries of
        // users keep the encoding of earlier formats.
        writer.writeKeyMark(if: isByKey)
        writer.write(secret, time)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, user) = try reader.readFields()
        isByKey = try reader.skipKeyMark()
        (secret, time) = try reader.readFields()
    }
}

extension GroupPreview: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(title, avatar, membersCount) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (title, avatar, membersCount) = try reader.readFields()
    }
}
