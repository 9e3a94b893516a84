// What a bot needs to answer each message once, also across its own restarts.
extension RookeryClient {
    /// The messages of others after these positions, each once and in the order of its chat. A chat
    /// without a position begins where the user joined it.
    public nonisolated func inbox(after positions: InboxPositions = InboxPositions()) -> Inbox {
        Inbox(client: self, positions: positions)
    }

    /// The present end of each chat. An inbox that starts from these positions has only future
    /// messages.
    public func inboxHeads() async throws(ChatClientFailure) -> InboxPositions {
        var positions = InboxPositions()
        for row in try await chats() {
            var last = row.last
            do throws(ChatClientFailure) {
                if last == nil { last = try await entries(of: row.chat, limit: 1).entries.last }
            } catch {
                // The user may have left the chat since it was listed.
                guard error.code == .notFound else { throw error }
            }
            if let last { positions.advance(past: last) }
        }
        return positions
    }

    /// Answers a message exactly once. It is like `send`, but a retry for the same message and
    /// `part` adds nothing, even after a restart of the program. That holds while the message is
    /// less than seven days old. The answer goes to the message's thread, unless it names another
    /// one.
    ///
    /// - Parameter part: 0 to 4,095; it tells several answers to one message apart.
    public func answerOnce(_ message: ChatMessage, with answer: OutgoingMessage, part: UInt16 = 0)
        async throws(ChatClientFailure)
    {
        let id = try answerID(for: message, part: part)
        var answer = answer
        answer.thread = answer.thread ?? message.thread
        var draft = try draft(of: answer)
        draft.clientID = id
        do {
            _ = try await send(draft, to: message.chat)
        } catch {
            // An earlier call has already answered, with another text.
            if error.code == .clientIDConflict { return }
            // The id has the time of `message`. If the chat refuses it as too old, answer with a
            // new id, although a retry could then add a duplicate.
            guard error.code == .clientIDExpired else { throw error }
            try await send(answer, to: message.chat)
        }
    }

    /// The `client_id` that `answerOnce` uses. A bot that shows its unfinished answer through
    /// `signal` must name this id in those signals.
    public nonisolated func answerID(for message: ChatMessage, part: UInt16 = 0)
        throws(ChatClientFailure) -> ClientMessageID
    {
        guard part < 4_096 else { throw .invalid("part is \(part), and must be below 4096") }
        // Derive the id from the message's time and its digest, which is a hash that identifies it.
        // The formula must be the same in every release, and in the JavaScript library.
        return ClientMessageID(
            time: message.shownTime, random: (UInt64(part), 1 << 60 | message.digest >> 4))
    }

    /// Registers a stream through which `wakeInboxes` tells an `Inbox` of new messages.
    func addInboxAlarm(_ alarm: AsyncStream<Void>.Continuation) { inboxAlarms.append(alarm) }

    /// Wakes the reader of each `Inbox`, and forgets the readers that have ended.
    func wakeInboxes() {
        inboxAlarms.removeAll { if case .terminated = $0.yield() { true } else { false } }
    }
}
