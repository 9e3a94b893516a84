public import Base
public import ChatTypes

/// The parts of a `ChatRecord` that many group chats never use.
public struct GroupExtras: Sendable {
    /// Remembers which invite an `Idempotency-Key` has created. The record stays when the invite is
    /// revoked or used up, so a retry gets the first answer.
    public struct Creation: Sendable {
        public let actor: UserID
        public let key: Bytes
        public let time: WallTime
        public let invite: Invite

        public init(actor: UserID, key: Bytes, time: WallTime, invite: Invite) {
            self.actor = actor
            self.key = key
            self.time = time
            self.invite = invite
        }
    }

    /// The creator of an invite. Invites from format 2 have no author.
    struct Author: Sendable {
        let user: UserID
        let invite: InviteSecret
    }

    /// The most invites of one group chat. A further invite is refused with `limit_reached`.
    public static let invitesMaximum = 100
    public static let bansMaximum = 10_000
    public static let silencesMaximum = 10_000
    /// The author that is recorded for invites from server keys that manage all chats. No user has
    /// this id, so these invites do not end when an admin bans a key's bot.
    public static let keyAuthor = UserID(0)

    /// Whether the title has changed since the group chat was created.
    public var isRenamed = false
    public var settings = GroupSettings()
    /// When each of the banned users was banned. None of them is a member.
    public var bans = UserTimes()
    /// When each silence ends. A silence forbids a member to write. Admins and owners have none,
    /// and a user who leaves the chat keeps it.
    public var silences = UserTimes()
    /// The oldest first. Invites that have expired or are used up stay until the next invite is
    /// created.
    public var invites: [Invite] = []
    private(set) var authors: [Author] = []
    /// In order of time.
    public var creations: [Creation] = []

    public init() {}

    /// The index in `invites` of the invite with this secret; nil unless that invite still works.
    public func index(of secret: InviteSecret, at now: WallTime) -> Int? {
        invites.firstIndex { $0.secret == secret && $0.terms.hold(at: now) }
    }

    /// Why a user who is not a member cannot use invites; nil if they can.
    public func refusal(of user: UserID, at now: WallTime) -> MembershipRefusal? {
        if bans[user] != nil { return .banned }
        // Otherwise leaving and joining again would end a silence.
        return silences[user].map { now < $0 } == true ? .silenced : nil
    }

    public mutating func add(_ invite: Invite, by author: UserID?) {
        authors.removeAll { [invites] author in !invites.contains { $0.secret == author.invite } }
        invites.append(invite)
        if let author { authors.append(Author(user: author, invite: invite.secret)) }
    }

    /// Whether a server key that manages all chats has created this invite.
    public func isByKey(_ secret: InviteSecret) -> Bool {
        authors.contains { $0.user == Self.keyAuthor && $0.invite == secret }
    }

    public mutating func endInvites(of user: UserID) {
        let ended = authors.filter { $0.user == user }.map(\.invite)
        invites.removeAll { ended.contains($0.secret) }
        authors.removeAll { $0.user == user }
    }

    /// Drops the invites and the idempotency keys that have expired.
    public mutating func forgetInvites(at now: WallTime) {
        invites.removeAll { !$0.terms.hold(at: now) }
        creations.removeAll { creation in
            let (age, overflows) = now.milliseconds.subtractingReportingOverflow(
                creation.time.milliseconds)
            return overflows || age > MembershipBounds.idempotencyKeyMilliseconds
        }
    }
}

extension GroupExtras: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: authors.isEmpty ? nil : authors)
        writer.write(isRenamed, settings, bans, silences, invites, creations)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        authors = try reader.readAddition() ?? []
        (isRenamed, settings, bans, silences, invites, creations) = try reader.readFields()
    }
}

extension GroupExtras.Author: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(user, invite) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, invite) = try reader.readFields()
    }
}

extension GroupExtras.Creation: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(actor, key, time, invite) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            actor: try reader.read(), key: try reader.readCounted().detached(),
            time: try reader.read(), invite: try reader.read())
    }
}
