public import Base
public import ChatTypes

/// The answer to `GET /v1/threads`. It can be short or empty although more pages follow.
public struct ThreadPage: Hashable, Sendable {
    /// The most threads on one page. A higher `limit` in a request is reduced to this.
    public static let limitMaximum: Int = 50

    /// The thread with the newest reply comes first.
    public var threads: [ThreadRow]
    /// The authors of the threads' first messages and replies.
    public var people: [UserProfile] = []
    /// For the next page; nil after the last one.
    public var cursor: String?

    public init(threads: [ThreadRow], cursor: String?) {
        self.threads = threads
        self.cursor = cursor
    }
}

/// One of a user's threads.
public struct ThreadRow: Hashable, Sendable {
    public var chat: ChatID
    /// The `seq` of the thread's first message.
    public var thread: SequenceNumber
    /// The first message, shortened if it is long. Nil if the user may not read it, or has hidden
    /// it by clearing the chat's history.
    public var first: EntryFrame?
    /// `replies.count` is 0 before the first reply, and does not count deleted or expired replies,
    /// although these may still count as unread.
    public var replies: Replies
    public var state: ThreadState
    /// The time by which the list is ordered: that of the newest reply, if there is one.
    public var active: WallTime

    public init(
        chat: ChatID, thread: SequenceNumber, replies: Replies, state: ThreadState, active: WallTime
    ) {
        self.chat = chat
        self.thread = thread
        self.replies = replies
        self.state = state
        self.active = active
    }
}

/// The body of `PUT /v1/chats/{id}/threads/{id}`.
public struct FollowingRequest: Hashable, Sendable {
    public var isFollowing: Bool

    public init(isFollowing: Bool) { self.isFollowing = isFollowing }
}

extension ThreadPage: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("threads", threads)
        json.members("people", people)
        json.endPage(cursor: cursor)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            threads: try fields.list("threads", ThreadRow.init(from:)),
            cursor: try fields.optionalText("cursor"))
        people = try fields.list("people", UserProfile.init(from:))
    }
}

extension ThreadRow: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("chat", chat)
        json.member("thread", thread)
        if let first {
            json.key("first")
            json.shortened(first)
        }
        json.key("replies")
        replies.write(into: &json)
        state.writeMembers(into: &json)
        json.member("active", active)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            chat: try fields.identifier("chat"), thread: try fields.sequence("thread"),
            replies: try Replies(
                try fields.require("replies", try fields.optionalFields("replies"))),
            state: try ThreadState(fields), active: try fields.time("active"))
        if let entry = try fields.optionalFields("first") { first = try EntryFrame(from: entry) }
    }
}

extension FollowingRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("following", isFollowing) }

    init(from fields: Fields) throws(ErrorReport) { isFollowing = try fields.flag("following") }
}
