import ClientCore

// Separate read positions for the main conversation and for each thread, and the threads that the
// user follows.
extension RookeryClient {
    /// Moves the user's read position in the main conversation (`withoutReplies`), in one thread,
    /// or in the whole chat. If the user has read to the end, pass the chat's `head`.
    public func markRead(
        _ chat: ChatID, through seq: SequenceNumber, in threads: ThreadFilter
    ) async throws(ChatClientFailure) {
        var marks = MarksRequest(delivered: seq, read: seq)
        marks.threads = threads
        try await mark(chat, marks)
    }

    /// How far the other members have received a chat, and in `threadRead` how far they have read
    /// one of its threads.
    public func receipts(
        of chat: ChatID, thread: SequenceNumber
    ) async throws(ChatClientFailure) -> [Receipt] {
        let path = "/v1/chats/\(chat.digits)/receipts?thread=\(thread.rawValue)"
        return try await perform("GET", path).value(ReceiptsAnswer.self).receipts.map { member in
            var receipt = Receipt(chat: chat, user: member.user, delivered: member.delivered)
            (receipt.thread, receipt.threadRead) = (thread, member.read)
            return receipt
        }
    }

    /// Makes later replies in a thread count as unread and notify the user.
    public func follow(thread: SequenceNumber, in chat: ChatID) async throws(ChatClientFailure) {
        try await put(FollowingRequest(isFollowing: true), thread: thread, in: chat)
    }

    /// Stops following a thread, until the user writes or is mentioned there. It also marks the
    /// thread as read.
    public func unfollow(thread: SequenceNumber, in chat: ChatID) async throws(ChatClientFailure) {
        try await put(FollowingRequest(isFollowing: false), thread: thread, in: chat)
    }

    /// One page of the user's threads, in one chat or in all, with the newest reply first. It may
    /// be empty: go on with its `cursor` until that is nil.
    public func threads(
        in chat: ChatID? = nil, onlyUnread: Bool = false, cursor: String? = nil,
        limit: Int = 50
    ) async throws(ChatClientFailure) -> ThreadPage {
        guard limit > 0 else { throw .invalid("limit is \(limit), and must be at least 1") }
        var path = "/v1/threads?limit=\(min(limit, ThreadPage.limitMaximum))"
        if let chat { path += "&chat=\(chat.digits)" }
        if onlyUnread { path += "&unread=true" }
        if let cursor { path += "&cursor=\(cursor.percentEncoded)" }
        return try await perform("GET", path).value(ThreadPage.self)
    }

    private func put(
        _ request: FollowingRequest, thread: SequenceNumber, in chat: ChatID
    ) async throws(ChatClientFailure) {
        let path = "/v1/chats/\(chat.digits)/threads/\(thread.rawValue)"
        try await perform("PUT", path, request.encoded())
    }
}
