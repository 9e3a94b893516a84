public import Base

/// Asks what `sender` may do to `user`, such as begin a chat.
public struct UserQuestion: Hashable, Sendable, ByteCodable {
    public let user: UserID
    public let sender: UserID

    public init(_ user: UserID, about sender: UserID) {
        self.user = user
        self.sender = sender
    }

    public func encode(into writer: inout ByteWriter) { writer.write(user, sender) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, sender) = try reader.readFields()
    }
}

/// The answer to a `UserQuestion`. A command carries one for each user of another membership group,
/// so all replicas decide by the same facts. The facts are not locked, and may have changed since.
public struct UserFacts: Hashable, Sendable, ByteCodable {
    /// The facts that are true or false, as flags. They have nothing to do with read marks.
    public struct Marks: OptionSet, Hashable, Sendable, ByteCodable {
        public static let exists = Marks(rawValue: 1)
        /// The account exists and is not deleted.
        public static let living = Marks(rawValue: 2)
        /// The user has blocked the sender.
        public static let blocking = Marks(rawValue: 4)
        /// The user has declined the direct chat with the sender.
        public static let declinedChat = Marks(rawValue: 8)
        /// This flag and the next two say that the user has reached a limit.
        public static let fullOfChats = Marks(rawValue: 16)
        public static let fullOfFriends = Marks(rawValue: 32)
        public static let fullOfFriendRequests = Marks(rawValue: 64)

        public let rawValue: UInt8

        public init(rawValue: UInt8) { self.rawValue = rawValue }
    }

    public let user: UserID
    /// The number of the last cross-partition command that the user's group had queued when it gave
    /// these facts. It lets the deciding group notice that they may be outdated.
    public let lastCommandNumber: UInt64
    public var marks: Marks = []
    /// Whether a chat from the sender would be a chat request.
    public var needsConsent = false
    /// Why the user's privacy settings or limits forbid a chat request from the sender; nil if they
    /// allow it.
    public var refusalOfRequest: MembershipRefusal?
    /// When the user declined a request of the sender, who may then not ask again for a day. The
    /// deciding group judges whether that day is over, because log time in the user's group stands
    /// still while it gets no commands.
    public var declined: WallTime?

    public init(_ user: UserID, lastCommandNumber: UInt64) {
        self.user = user
        self.lastCommandNumber = lastCommandNumber
    }

    public func hasDeclined(at now: WallTime) -> Bool {
        declined.map { UserPrivacy.counts($0, at: now) } == true
    }

    public func refusalOfRequest(at now: WallTime) -> MembershipRefusal? {
        hasDeclined(at: now) ? .notAllowed : refusalOfRequest
    }

    /// Why the user cannot get one more chat; nil if the user can. `isAsked` says whether the chat
    /// may be a chat request to this user. It is false for the user who creates the chat.
    public func refusal(asked isAsked: Bool, at now: WallTime) -> MembershipRefusal? {
        if isAsked, needsConsent { return refusalOfRequest(at: now) }
        return marks.contains(.fullOfChats) ? .limitReached : nil
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(user, lastCommandNumber, marks, needsConsent, refusalOfRequest, declined)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, lastCommandNumber, marks, needsConsent, refusalOfRequest, declined) =
            try reader.readFields()
    }
}
