public import Base
public import MembershipWire

/// The friends of one user, open friend requests, and whom the user has blocked.
public struct FriendList: Sendable {
    private static let relationsMaximum =
        MembershipBounds.friendsMaximum + RequestBound.friendships.maximum

    var relations: SortedMap<UserID, FriendRelation> = SortedMap()
    /// Ascending.
    private(set) var blocked: [UserID] = []
    /// The blocked users who, at the time of the block, were no friends and had sent no request.
    private var blockedStrangers: [UserID] = []

    /// A user can block any id, so the list of blocks names only these.
    var blockedAcquaintances: [UserID] { Set(blocked).subtracting(blockedStrangers).sorted() }

    public init() {}

    var incomingCount: Int { relations.values.count { $0 == .incoming } }

    /// Whether the user has reached the limit of friends. The user's own open friend requests count
    /// towards it, and incoming ones do not.
    var isFull: Bool { relations.count - incomingCount >= MembershipBounds.friendsMaximum }

    /// Whether no further relation can be stored. Calls are refused at the limits of friends and of
    /// friend requests, but concurrent calls in several membership groups can exceed those.
    var isOverfull: Bool { relations.count >= Self.relationsMaximum }

    /// Orders the users for looking up their profiles. An answer has only the first `peopleMaximum`
    /// profiles. If there are more users, the senders of friend requests come last, so that theirs
    /// are left out.
    public static func named(_ users: [UserID], _ relations: [FriendRelation]) -> [UserID] {
        guard users.count > MembershipBounds.peopleMaximum else { return users }
        return zip(users, relations).sorted { $0.1 != .incoming && $1.1 == .incoming }.map(\.0)
    }

    func hasBlocked(_ user: UserID) -> Bool {
        let place = lowerBound(of: user)
        return place < blocked.count && blocked[place] == user
    }

    public mutating func block(_ user: UserID, asStranger isStranger: Bool) {
        blocked.insert(user, at: lowerBound(of: user))
        if isStranger { blockedStrangers.append(user) }
    }

    mutating func unblock(_ user: UserID) {
        blocked.remove(at: lowerBound(of: user))
        blockedStrangers.removeAll { $0 == user }
    }

    private func lowerBound(of user: UserID) -> Int {
        blocked.indices.lowerBound { blocked[$0] < user }
    }
}

extension FriendList: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.writeList(relations.keys) { $0.write($1) }
        for relation in relations.values { writer.write(relation) }
        let strangers: [UserID]? = blockedStrangers.isEmpty ? nil : blockedStrangers
        writer.write(added: .blockedStrangers, strangers, before: blocked)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let users: [UserID] = try reader.readList()
        try reader.expect(users.isAscending, "order of friends")
        for user in users { relations[user] = try reader.read() }
        let strangers: [UserID]?
        (strangers, blocked) = try reader.read(added: .blockedStrangers)
        blockedStrangers = strangers ?? []
        try reader.expect(blocked.isAscending, "order of blocked users")
        try reader.expect(
            users.count <= Self.relationsMaximum
                && blocked.count <= MembershipBounds.blockedMaximum, "number of friends")
    }
}
