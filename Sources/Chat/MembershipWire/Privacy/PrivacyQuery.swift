public import Base

/// A question about what one user may learn of others.
public enum PrivacyQuery: Hashable, Sendable {
    /// Asks for the user's privacy settings.
    case choices(of: UserID)
    /// Answered like `ProfileQuery.plain`, but only with what the viewer may see.
    case profiles(ProfileQuery, for: Viewer)
    /// No longer supported: leaders refuse it. The case remains so that its tag is not used again.
    case directory(String, position: UInt64, for: Viewer)
    /// Asks, for each sign, which users of its audience must not get it.
    case withheld([SignOfLife])
    /// Asks in which of these pairs the recipient `by` hides from the sender `user` that they are
    /// offline. It names no chat, so `withheld` replaces it with `Feature.presenceInRequests`.
    case absencesHidden(among: [UserBlock])
    /// The members of a chat who have blocked a user.
    case blockers(of: UserID, in: ChatID)
    /// Asks who is banned from a chat. It is refused unless the user is its admin or its owner.
    case bans(of: ChatID, for: UserID)

    /// The user's friends, then the partners of the user's direct chats: `peopleMaximum` at most.
    case contacts(of: UserID)
    /// Asks which of the listed users `directoryByWords` would find, in the same order.
    case directoryMatches(String, among: [UserID], for: Viewer)
    /// Searches the directory of users, a limited number of accounts from `position` on. Each word
    /// of the text must begin a word of the account's name or display name.
    case directoryByWords(String, position: UInt64, for: Viewer)
    /// Answered with the sender if this friend request is open, and otherwise with no user.
    case friendRequest(from: UserID, to: UserID)
    /// Like `bans`, for a server key that manages all chats.
    case bansForKey(of: ChatID)
    /// Asks for all that a search needs to show its hits to a user: the short profiles of their
    /// senders, who are ascending, and what the user has cleared. It needs
    /// `Feature.clearedInSearch`.
    case hitContext(senders: [UserID], for: UserID)
}

/// Something that tells other members of a chat whether a user is active, so privacy settings and
/// blocks can withhold it.
public struct SignOfLife: Hashable, Sendable {
    public enum Kind: UInt8, Hashable, Sendable, ByteCodable {
        /// A read receipt. Before `Feature.presenceInRequests`, also a delivery receipt.
        case receipt = 0
        /// A typing indicator, or a value that one member's app sends to the others without storing
        /// it.
        case signal = 1
        /// A delivery receipt. An app sends it by itself, so it shows when the user is online. It
        /// is withheld wherever a `receipt` is. It needs `Feature.presenceInRequests`.
        case delivery = 2
        /// The user's id among the offline recipients in the acknowledgement of a message. It needs
        /// `Feature.presenceInRequests`.
        case absence = 3
    }

    public var kind: Kind
    public var user: UserID
    public var chat: ChatID
    /// The users who would get it.
    public var audience: [UserID]

    public init(_ kind: Kind, of user: UserID, in chat: ChatID, to audience: [UserID]) {
        self.kind = kind
        self.user = user
        self.chat = chat
        self.audience = audience
    }
}

extension PrivacyQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .choices(let user): writer.write(tag: 0, user)
        case .profiles(let query, let viewer): writer.write(tag: 1, query, viewer)
        case .directory(let text, let position, let viewer):
            writer.write(tag: 2, text, position, viewer)
        case .withheld(let signs): writer.write(tag: 3, signs)
        case .absencesHidden(let pairs): writer.write(tag: 4, pairs)
        case .blockers(let user, let chat): writer.write(tag: 5, user, chat)
        case .bans(let chat, let user): writer.write(tag: 6, chat, user)
        case .contacts(let user): writer.write(tag: 7, user)
        case .directoryMatches(let text, let users, let viewer):
            writer.write(tag: 8, text, users, viewer)
        case .directoryByWords(let text, let position, let viewer):
            writer.write(tag: 9, text, position, viewer)
        case .friendRequest(let sender, let user): writer.write(tag: 10, sender, user)
        case .bansForKey(let chat): writer.write(tag: 160, chat)
        case .hitContext(let senders, let user): writer.write(tag: 253, senders, user)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .choices(of: try reader.read())
        case 1: self = try reader.readCase(Self.profiles)
        case 2: self = try reader.readCase(Self.directory)
        case 3: self = .withheld(try reader.readList())
        case 4: self = .absencesHidden(among: try reader.readList())
        case 5: self = try reader.readCase(Self.blockers)
        case 6: self = try reader.readCase(Self.bans)
        case 7: self = .contacts(of: try reader.read())
        case 8: self = try reader.readCase(Self.directoryMatches)
        case 9: self = try reader.readCase(Self.directoryByWords)
        case 10: self = try reader.readCase(Self.friendRequest)
        case 160: self = .bansForKey(of: try reader.read())
        case 253: self = try reader.readCase(Self.hitContext)
        case let tag: throw reader.unknown("privacy query", tag: tag)
        }
    }
}

extension SignOfLife: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(kind, user, chat, audience) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (kind, user, chat, audience) = try reader.readFields()
    }
}
