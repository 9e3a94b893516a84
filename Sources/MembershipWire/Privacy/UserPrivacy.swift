public import Base
public import ChatTypes

/// A chat that a stranger began with a user or added the user to, until the user accepts it.
public struct ChatRequest: Hashable, Sendable, ByteCodable {
    public var from: UserID
    /// Only a direct chat stays when it is declined. The sender cannot write in it.
    public var isDeclined: Bool

    public init(from sender: UserID, isDeclined: Bool = false) {
        from = sender
        self.isDeclined = isDeclined
    }

    public func encode(into writer: inout ByteWriter) { writer.write(from, isDeclined) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (from, isDeclined) = try reader.readFields()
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

/// The choices of one user, and the senders whom that user has declined lately.
public struct UserPrivacy: Hashable, Sendable {
    private static let declinedMilliseconds: UInt64 = 24 * 3_600_000
    /// More than all the requests that can wait for one user. One more replaces the oldest.
    private static let declinedMaximum = 4_096

    public var choices = PrivacyChoices()
    private var declined = UserTimes()

    public init() {}

    public func hasDeclined(_ sender: UserID, at now: WallTime) -> Bool {
        declined[sender].map { Self.counts($0, at: now) } ?? false
    }

    public func timeOfDecline(_ sender: UserID) -> WallTime? { declined[sender] }

    public mutating func decline(_ sender: UserID, at now: WallTime) {
        declined.removeAll { !Self.counts($1, at: now) }
        if declined.count >= Self.declinedMaximum,
            let oldest = declined.all.min(by: { $0.time < $1.time })
        {
            declined[oldest.user] = nil
        }
        declined[sender] = now
    }

    public mutating func admit(_ sender: UserID) { declined[sender] = nil }

    /// In both directions, because log time goes back after a clock was far ahead.
    static func counts(_ time: WallTime, at now: WallTime) -> Bool {
        let (age, overflows) = now.milliseconds.subtractingReportingOverflow(time.milliseconds)
        return !overflows && age.magnitude < declinedMilliseconds
    }
}

extension UserPrivacy: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(choices, declined) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (choices, declined) = try reader.readFields()
    }
}
