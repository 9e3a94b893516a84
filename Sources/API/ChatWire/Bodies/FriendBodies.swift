public import Base

/// The body of `POST /v1/friends`.
public struct FriendRequest: Hashable, Sendable {
    public var user: UserID

    public init(user: UserID) { self.user = user }
}

/// The answer to `GET /v1/friends`.
public struct FriendsAnswer: Hashable, Sendable {
    public enum Relation: String, CaseIterable, Sendable {
        case friend
        /// The other user asks for a friendship.
        case incoming
        /// This user asks the other one.
        case outgoing
    }

    public struct Friend: Hashable, Sendable {
        public var user: UserID
        public var relation: Relation
        /// Whether the user is online. It is known only for friends.
        public var state: Presence.State?

        public init(user: UserID, relation: Relation) {
            self.user = user
            self.relation = relation
        }
    }

    public var friends: [Friend]
    /// The profiles of the users in `friends`.
    public var people: [UserProfile]

    public init(friends: [Friend], people: [UserProfile]) {
        self.friends = friends
        self.people = people
    }
}

/// The answer to `GET /v1/blocks`.
public struct BlocksAnswer: Hashable, Sendable {
    public var blocks: [UserID]
    /// The profiles of those who were friends, or had an open request, when they were blocked.
    public var people: [UserProfile] = []

    public init(blocks: [UserID]) { self.blocks = blocks }
}

extension FriendRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("user", user) }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(user: try fields.identifier("user"))
    }
}

extension FriendsAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("friends", friends)
        json.members("people", people)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            // Leave out relations that a later release has added.
            friends: try fields.list("friends") { friend throws(ErrorReport) in
                Relation(rawValue: try friend.text("relation")) == nil
                    ? nil : try Friend(from: friend)
            }.compactMap(\.self),
            people: try fields.list("people") { user throws(ErrorReport) in
                try UserProfile(from: user)
            })
    }
}

extension FriendsAnswer.Friend: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("user", user)
        json.member("relation", relation.rawValue)
        json.member("state", ifAny: state?.rawValue)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(user: try fields.identifier("user"), relation: try fields.choice("relation"))
        state = try fields.optionalText("state").map { Presence.State(rawValue: $0) ?? .offline }
    }
}

extension BlocksAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("blocks", ifAny: blocks)
        if !people.isEmpty { json.members("people", people) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(blocks: try fields.identifiers("blocks"))
        if fields.optional("people") != nil {
            people = try fields.list("people", UserProfile.init(from:))
        }
    }
}
