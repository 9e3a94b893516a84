public import Base

/// The questions whose answers have profiles.
public enum ProfileQuery: Hashable, Sendable {
    case account(name: String)
    case user(UserID)
    case profiles([UserID])
    /// Short profiles, without `about` and `data`.
    case people([UserID])
    /// Short profiles for a page about the viewer's `chats`. The `actors` have shown themselves
    /// there, as by writing, so all of them are named. The `others` may be there without their
    /// consent. They are named if they have accepted one of these chats, even if they have left it.
    case named(actors: [UserID], others: [UserID])
    /// Short profiles of the blocked users who were friends of the user, or had sent a request.
    case blocked(by: UserID)

    /// The query without a viewer, whose answer hides nothing. For blocks it has only ids.
    public var plain: MembershipQuery {
        switch self {
        case .account(let name): .account(name: name)
        case .user(let user): .user(user)
        case .profiles(let users): .profiles(users)
        case .people(let users): .people(users)
        case .named(let actors, let others): .people(actors + others)
        case .blocked(let user): .blocked(by: user)
        }
    }
}

/// A user who looks at profiles.
public struct Viewer: Hashable, Sendable {
    /// Whose profiles a viewer gets by their ids. Ids are small numbers, so without such a limit
    /// anybody could list all users by counting.
    public enum Scope: Hashable, Sendable {
        /// Friends, the senders of friend requests to the viewer, and the users who have accepted
        /// one of the viewer's chats.
        case related
        /// Also the users whom the viewer may find in the directory.
        case relatedOrListed
        /// For a viewer with `needsSharedChat`: the members of the viewer's chats. But a channel, a
        /// group chat in which only admins post, shows only its admins to an ordinary member.
        case confined
        /// What `confined` becomes once the chats' groups have been asked: the viewer's `chats` no
        /// longer have those channels, and these are their admins, ascending.
        case narrowed(admins: [UserID])
    }

    public var user: UserID
    /// Whether the viewer finds only bots and the members of the viewer's own chats.
    public var needsSharedChat: Bool
    /// Nil if the viewer has a name for the users, or the caller vouches for the ids.
    public var scope: Scope?
    /// The viewer's chats. They are sent along for membership groups that do not store the viewer's
    /// account. For `ProfileQuery.named`, they are only the chats of the page. Ascending.
    public var chats: [ChatID]?

    public init(_ user: UserID, needsSharedChat: Bool = false, scope: Scope? = nil) {
        self.user = user
        self.needsSharedChat = needsSharedChat
        self.scope = scope
    }

    /// This viewer after the answer to `PartitionQuery.openChats`.
    public func narrowed(to open: [ChatID], admins: [UserID]) -> Viewer {
        var viewer: Viewer = self
        viewer.chats = open.sorted()
        viewer.scope = .narrowed(
            admins: Array(Set(admins).sorted().prefix(MembershipBounds.peopleMaximum)))
        return viewer
    }
}

extension MembershipQuery {
    /// The profiles for a list that a user sees.
    public static func people(_ users: [UserID], for user: UserID) -> MembershipQuery {
        .privacy(.profiles(.people(users), for: Viewer(user)))
    }

    /// The profiles for a page about `chats`, which the viewer may read: see `ProfileQuery.named`.
    /// A viewer without a `scope` gets all of them. The `actors` come first, because a look-up
    /// returns a limited number of profiles. No user may be in the lists twice.
    public static func people(
        actors: [UserID], others: [UserID], in chats: [ChatID], for viewer: Viewer
    ) -> MembershipQuery {
        let first: [UserID] = Array(actors.prefix(MembershipBounds.peopleMaximum))
        let rest: [UserID] = Array(others.prefix(MembershipBounds.peopleMaximum - first.count))
        guard viewer.scope != nil, !rest.isEmpty else {
            return .people(first + rest, for: viewer.user)
        }
        // With these chats, no group needs to be asked for the viewer's.
        var reader: Viewer = viewer
        reader.chats = chats.sorted()
        return .privacy(.profiles(.named(actors: first, others: rest), for: reader))
    }
}

extension ProfileQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .account(let name): writer.write(tag: 0, name)
        case .user(let user): writer.write(tag: 1, user)
        case .profiles(let users): writer.write(tag: 2, users)
        case .people(let users): writer.write(tag: 3, users)
        case .named(let actors, let others): writer.write(tag: 4, actors, others)
        case .blocked(let user): writer.write(tag: 5, user)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .account(name: try reader.readCountedText())
        case 1: self = .user(try reader.read())
        case 2: self = .profiles(try reader.readList())
        case 3: self = .people(try reader.readList())
        case 4: self = .named(actors: try reader.readList(), others: try reader.readList())
        case 5: self = .blocked(by: try reader.read())
        case let tag: throw reader.unknown("query of profiles", tag: tag)
        }
    }
}

extension Viewer.Scope: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .related: writer.write(tag: 0)
        case .relatedOrListed: writer.write(tag: 1)
        case .confined: writer.write(tag: 2)
        case .narrowed(let admins): writer.write(tag: 3, admins)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .related
        case 1: self = .relatedOrListed
        case 2: self = .confined
        case 3: self = .narrowed(admins: try reader.readList())
        case let tag: throw reader.unknown("scope of a viewer", tag: tag)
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
