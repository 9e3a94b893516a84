public import Base
public import ChatTypes

/// A chat that a stranger began with a user or added the user to, until the user accepts it.
public struct ChatRequest: Hashable, Sendable, ByteCodable {
    public var from: UserID
    /// After a decline, the sender cannot write in the chat. Only a direct chat can be in this
    /// state, because a user who declines a group chat leaves it.
    public var isDeclined: Bool
    /// Whether the request causes no notification, because another request from its sender had
    /// notified the user within the previous day.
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

/// The limits on the chat requests and friend requests that wait for one user.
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

    /// What the limit counts, for the error message.
    public var unit: String {
        switch self {
        case .chatsOfOneSender: "open chat requests from one sender"
        case .chats: "open chat requests"
        case .friendships: "open friend requests"
        }
    }
}

/// One user's privacy settings, and the senders who have recently made a chat request or friend
/// request, or were declined.
public struct UserPrivacy: Hashable, Sendable {
    /// How long a declined sender may not ask again. The times in `asked` and `askedForFriendship`
    /// expire after the same interval.
    private static let declinedMilliseconds: UInt64 = 24 * 3_600_000
    /// The most declined senders that are remembered, which is more than the requests that can wait
    /// for one user. A further sender replaces the oldest.
    private static let declinedMaximum = 4_096
    /// The most senders in `asked`. A further sender replaces the oldest.
    private static let askedMaximum = 200

    public var choices = PrivacyChoices()
    /// When the user last declined each sender.
    private var declined = UserTimes()
    /// When each sender last made a chat request that notified the user. For a friend, it is the
    /// time of the last addition to a group chat.
    private var asked = UserTimes()
    /// When each sender last made a friend request that notified the user. This is a separate
    /// table, because a hook can be configured without friend requests, and the user then gets no
    /// notification of them. They must therefore not suppress the notification of a chat request.
    private var askedForFriendship = UserTimes()

    public init() {}

    public func hasDeclined(_ sender: UserID, at now: WallTime) -> Bool {
        declined[sender].map { Self.counts($0, at: now) } ?? false
    }

    public func timeOfDecline(_ sender: UserID) -> WallTime? { declined[sender] }

    public mutating func decline(_ sender: UserID, at now: WallTime) {
        declined.record(sender, at: now, keeping: Self.declinedMaximum)
    }

    /// Records a new chat request. It is silent if a chat request from the same sender has notified
    /// the user within the last day, even if that request is no longer open.
    public mutating func takeRequest(from sender: UserID, at now: WallTime) -> ChatRequest {
        let isSilent = asked[sender].map { Self.counts($0, at: now) } ?? false
        if !isSilent { asked.record(sender, at: now, keeping: Self.askedMaximum) }
        return ChatRequest(from: sender, isSilent: isSilent)
    }

    /// Records a friend request, and returns whether it may notify the user. It may not if a
    /// request from this sender was allowed to notify within the last day.
    public mutating func takeFriendRequest(from sender: UserID, at now: WallTime) -> Bool {
        let earlier = [asked[sender], askedForFriendship[sender]].compactMap(\.self)
        guard !earlier.contains(where: { Self.counts($0, at: now) }) else { return false }
        askedForFriendship.record(sender, at: now, keeping: Self.askedMaximum)
        return true
    }

    /// Forgets the sender, who has become a friend. For friends, `asked` means an addition to a
    /// group chat, so an earlier chat request must not stay there.
    public mutating func befriend(_ sender: UserID) {
        declined[sender] = nil
        asked[sender] = nil
    }

    /// Records that a friend has added the user to a group chat. Additions by imports and server
    /// keys are not recorded.
    public mutating func recordAddition(by friend: UserID, at now: WallTime) {
        asked.record(friend, at: now, keeping: Self.askedMaximum)
    }

    /// The users who have sent a chat request or added this user to a group chat within the last
    /// day, ascending.
    public func recentSenders(at now: WallTime) -> [UserID] {
        asked.all.filter { Self.counts($0.time, at: now) }.map(\.user)
    }

    /// Forgets that the user has declined this sender.
    public mutating func admit(_ sender: UserID) { declined[sender] = nil }

    /// Whether `time` is less than a day from `now`. It may also be later than `now`, because log
    /// time goes back when a clock that was far ahead is corrected.
    static func counts(_ time: WallTime, at now: WallTime) -> Bool {
        let (age, overflows) = now.milliseconds.subtractingReportingOverflow(time.milliseconds)
        return !overflows && age.magnitude < declinedMilliseconds
    }
}

extension UserTimes {
    /// Stores the user's time. It drops the times that are more than a day away, and the oldest if
    /// there is no room.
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
        // `write(addition:)` writes an optional value behind a tag. The first byte of `choices`
        // never equals that tag, so the reader can tell the two apart. Both tables have the same
        // tag, so `asked` is written even when empty if the second one follows.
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
