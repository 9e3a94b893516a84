public import Base

/// The questions whose answers have profiles.
public enum ProfileQuery: Hashable, Sendable {
    case account(name: String)
    case user(UserID)
    case profiles([UserID])
    /// Short profiles, without `about` and `data`.
    case people([UserID])
    /// Short profiles of those who were members of the chat when they were banned.
    case banned(in: ChatID)
    /// Short profiles of those who were no strangers when the user blocked them.
    case blocked(by: UserID)

    /// The query without a viewer, whose answer hides nothing. For bans and blocks it has only ids.
    public var plain: MembershipQuery {
        switch self {
        case .account(let name): .account(name: name)
        case .user(let user): .user(user)
        case .profiles(let users): .profiles(users)
        case .people(let users): .people(users)
        case .banned(let chat): .privacy(.bansForKey(of: chat))
        case .blocked(let user): .blocked(by: user)
        }
    }
}

/// A user who looks at profiles.
public struct Viewer: Hashable, Sendable {
    /// Whose profiles a viewer gets by their ids. Ids are small numbers, so without such a limit
    /// anybody could list all users by counting.
    public enum Scope: UInt8, Hashable, Sendable, ByteCodable {
        /// Those who share a chat, a friendship or a friend request with the viewer.
        case related = 0
        /// Also those whom the viewer may find in the directory.
        case relatedOrListed = 1
    }

    public var user: UserID
    /// Whether the viewer finds only bots and the members of the viewer's own chats.
    public var needsSharedChat: Bool
    /// Nil if the viewer has a name for the users, or the caller vouches for the ids.
    public var scope: Scope?
    /// The viewer's chats. They are sent along for membership groups that do not store the viewer's
    /// account.
    public var chats: [ChatID]?

    public init(_ user: UserID, needsSharedChat: Bool = false, scope: Scope? = nil) {
        self.user = user
        self.needsSharedChat = needsSharedChat
        self.scope = scope
    }
}

extension MembershipQuery {
    /// The profiles for a list that a user sees.
    public static func people(_ users: [UserID], for user: UserID) -> MembershipQuery {
        .privacy(.profiles(.people(users), for: Viewer(user)))
    }
}

extension ProfileQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .account(let name): writer.write(tag: 0, name)
        case .user(let user): writer.write(tag: 1, user)
        case .profiles(let users): writer.write(tag: 2, users)
        case .people(let users): writer.write(tag: 3, users)
        case .banned(let chat): writer.write(tag: 4, chat)
        case .blocked(let user): writer.write(tag: 5, user)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .account(name: try reader.readCountedText())
        case 1: self = .user(try reader.read())
        case 2: self = .profiles(try reader.readList())
        case 3: self = .people(try reader.readList())
        case 4: self = .banned(in: try reader.read())
        case 5: self = .blocked(by: try reader.read())
        case let tag: throw reader.unknown("query of profiles", tag: tag)
        }
    }
}

extension Viewer: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user)
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: chats)
        writer.write(added: .viewerScope, scope, before: needsSharedChat)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        user = try reader.read()
        chats = try reader.readAddition()
        (scope, needsSharedChat) = try reader.read(added: .viewerScope)
    }
}
