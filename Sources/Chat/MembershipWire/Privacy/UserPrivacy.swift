public import Base
public import ChatTypes

/// A chat that a stranger began with a user or added the user to, until the user accepts it.
public struct ChatRequest: Hashable, Sendable, ByteCodable {
    public var from: UserID
    /// Only a direct chat stays when it is declined. The sender cannot write in it.
    public var isDeclined: Bool
    /// Whether it causes no notification, because its sender had asked within the day before.
    public var isSilent: Bool

    public init(from sender: UserID, isDeclined: Bool = false, isSilent: Bool = false) {
        from = sender
        self.isDeclined = isDeclined
        self.isSilent = isSilent
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(from)
        if isSilent { writer.write(ByteWriter.additionTag) }
        writer.write(isDeclined)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        from = try reader.read()
        isSilent = try reader.skipAdditionTag()
        isDeclined = try reader.readBool()
    }
}

/// The bounds of the requests that wait for one user.
public enum RequestBound: UInt8, Hashable, Sendable, ByteCodable {
    case chatsOfOneSender = 0
    case chats = 1
    case friendships = 2

    public var maximum: Int {
        switch self {
        case .chatsOfOneSender: 200
        case .chats: 2_000
        case .friendships: 1_000
        }
    }

    /// What it counts, for the words of a refusal.
    public var unit: String {
        switch self {
        case .chatsOfOneSender: "open chat requests from one sender"
        case .chats: "open chat requests"
        case .friendships: "open friend requests"
        }
    }
}

/// The choices of one user, and the senders who have asked or were declined lately.
public struct UserPrivacy: Hashable, Sendable {
    private static let declinedMilliseconds: UInt64 = 24 * 3_600_000
    /// More than all the requests that can wait for one user. One more replaces the oldest.
    private static let declinedMaximum = 4_096
    /// A further sender replaces the oldest in `asked`.
    private static let askedMaximum = 200

    public var choices = PrivacyChoices()
    private var declined = UserTimes()
    /// When each sender made the last request for a chat that was not silent. For a friend, the
    /// last addition to a group chat.
    private var asked = UserTimes()
    /// The same for friend requests. They must not silence a chat, because a hook may get no
    /// notifications of them.
    private var askedForFriendship = UserTimes()

    public init() {}

    public func hasDeclined(_ sender: UserID, at now: WallTime) -> Bool {
        declined[sender].map { Self.counts($0, at: now) } ?? false
    }

    public func timeOfDecline(_ sender: UserID) -> WallTime? { declined[sender] }

    public mutating func decline(_ sender: UserID, at now: WallTime) {
        declined.record(sender, at: now, keeping: Self.declinedMaximum)
    }

    /// A new request. It is silent if the sender has made one within a day that was not, whatever
    /// has become of that one.
    public mutating func takeRequest(from sender: UserID, at now: WallTime) -> ChatRequest {
        let isSilent = asked[sender].map { Self.counts($0, at: now) } ?? false
        if !isSilent { asked.record(sender, at: now, keeping: Self.askedMaximum) }
        return ChatRequest(from: sender, isSilent: isSilent)
    }

    /// Notes a friend request, and returns whether it may ring: not if a request of this sender
    /// could ring within the last day.
    public mutating func takeFriendRequest(from sender: UserID, at now: WallTime) -> Bool {
        let earlier = [asked[sender], askedForFriendship[sender]].compactMap(\.self)
        guard !earlier.contains(where: { Self.counts($0, at: now) }) else { return false }
        askedForFriendship.record(sender, at: now, keeping: Self.askedMaximum)
        return true
    }

    /// A new friend's earlier request for a chat must not pass for an addition.
    public mutating func befriend(_ sender: UserID) {
        declined[sender] = nil
        asked[sender] = nil
    }

    /// A friend has added the user to a group chat, by a call of their own.
    public mutating func recordAddition(by friend: UserID, at now: WallTime) {
        asked.record(friend, at: now, keeping: Self.askedMaximum)
    }

    /// The users who have asked or added this one within a day, ascending.
    public func recentSenders(at now: WallTime) -> [UserID] {
        asked.all.filter { Self.counts($0.time, at: now) }.map(\.user)
    }

    public mutating func admit(_ sender: UserID) { declined[sender] = nil }

    /// In both directions, because log time goes back after a clock was far ahead.
    static func counts(_ time: WallTime, at now: WallTime) -> Bool {
        let (age, overflows) = now.milliseconds.subtractingReportingOverflow(time.milliseconds)
        return !overflows && age.magnitude < declinedMilliseconds
    }
}

extension UserTimes {
    /// Also forgets the times that no longer count, and the oldest one if there is no room.
    fileprivate mutating func record(_ user: UserID, at now: WallTime, keeping maximum: Int) {
        removeAll { !UserPrivacy.counts($1, at: now) }
        if count >= maximum, let oldest = all.min(by: { $0.time < $1.time }) {
            self[oldest.user] = nil
        }
        self[user] = now
    }
}

extension UserPrivacy: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        // No `Reach`, with which the choices begin, has the byte of the addition's tag.
        writer.write(addition: asked.isEmpty && askedForFriendship.isEmpty ? nil : asked)
        writer.write(addition: askedForFriendship.isEmpty ? nil : askedForFriendship)
        writer.write(choices, declined)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        asked = try reader.readAddition() ?? UserTimes()
        askedForFriendship = try reader.readAddition() ?? UserTimes()
        (choices, declined) = try reader.readFields()
    }
}
