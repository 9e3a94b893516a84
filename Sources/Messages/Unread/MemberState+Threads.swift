internal import Base

// A member's positions in the columns of a chat, and what they leave unread.
extension MemberState {
    /// The index in `threads`.
    func thread(_ first: SequenceNumber) -> Int? {
        let index = threads.indices.lowerBound { threads[$0].first < first }
        return index < threads.count && threads[index].first == first ? index : nil
    }

    /// Her position in the thread of this message.
    func read(in first: SequenceNumber) -> SequenceNumber {
        thread(first).map { threads[$0].position.read } ?? threadsRead
    }

    /// Nothing up to here is unread, in any column.
    var unreadAfter: SequenceNumber {
        threads.reduce(read) { $1.mayHaveUnread ? min($0, $1.position.read) : $0 }
    }

    /// Of all columns, in no order.
    var allMentions: [SequenceNumber] {
        threads.reduce(main.mentions) {
            $1.position.mentions.isEmpty ? $0 : $0 + $1.position.mentions
        }
    }

    /// Whether the message is in the main column, in a thread that she follows, or an unread
    /// mention of her.
    func attends(to message: RecentMessage) -> Bool {
        guard let first = message.thread else { return true }
        return thread(first).map { threads[$0].includes(message.seq) } ?? false
    }

    /// The part of `Concerns.isUnread` that the chat's log decides alone.
    func hasUnread(_ message: RecentMessage) -> Bool {
        message.author != user && message.seq > message.thread.map(read(in:)) ?? read
            && attends(to: message)
    }

    // MARK: Changing

    /// Moves her positions in all threads forward. Returns false if they were at `seq` or above.
    mutating func raiseThreads(to seq: SequenceNumber) -> Bool {
        guard seq > threadsRead else { return false }
        threadsRead = seq
        for index in threads.indices { threads[index].position.raise(to: seq) }
        return true
    }

    /// Finds or adds a thread, and returns its index. A new one may replace the one of least worth.
    mutating func openThread(_ first: SequenceNumber, limit: Int) -> Int {
        if let index = thread(first) { return index }
        while threads.count >= limit, let index = leastThread { threads.remove(at: index) }
        let index = threads.indices.lowerBound { threads[$0].first < first }
        threads.insert(MemberThread(of: first, read: threadsRead), at: index)
        return index
    }

    /// Whether `openThread` would cost her no choice and nothing unread.
    func hasRoom(for first: SequenceNumber, limit: Int) -> Bool {
        thread(first) != nil || threads.count < limit
            || threads.count { $0.worth.rank != .read } < limit
    }

    private var leastThread: Int? { threads.indices.min { threads[$0].worth < threads[$1].worth } }

    /// Changes her position in the column of a message, if she has one there.
    mutating func updatePosition(of message: RecentMessage, _ body: (inout ReadPosition) -> Void) {
        guard let first = message.thread else { return body(&main) }
        if let index = thread(first) { body(&threads[index].position) }
    }

    mutating func forgetMentions(where isGone: (SequenceNumber) -> Bool) {
        main.forgetMentions(where: isGone)
        for index in threads.indices where !threads[index].position.mentions.isEmpty {
            threads[index].position.forgetMentions(where: isGone)
        }
    }
}
