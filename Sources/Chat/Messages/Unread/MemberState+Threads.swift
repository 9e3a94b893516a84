internal import Base

// A member's read positions in the threads of a chat, and what they leave unread. A thread is named
// by the `seq` of its first message. A member who has no element in `threads` for it has read it up
// to `threadsRead`.
extension MemberState {
    /// The index in `threads` of the thread with this first message. Inlined, because a call would
    /// copy the member's state.
    @inline(__always) func thread(_ first: SequenceNumber) -> Int? {
        let index = threads.indices.lowerBound { threads[$0].first < first }
        return index < threads.count && threads[index].first == first ? index : nil
    }

    /// The member's read position in the thread with this first message.
    @inline(__always) func read(in first: SequenceNumber) -> SequenceNumber {
        guard let index = thread(first) else { return threadsRead }
        return threads.read(at: index) { $0.position.read }
    }

    /// Nothing up to here is unread, in the main conversation or in any thread.
    var unreadAfter: SequenceNumber {
        var lowest: SequenceNumber = read
        for index in threads.indices where threads[index].mayHaveUnread {
            lowest = min(lowest, threads[index].position.read)
        }
        return lowest
    }

    /// The member's unread mentions in the main conversation and all threads, in no order.
    var allMentions: [SequenceNumber] {
        var all: [SequenceNumber] = main.mentions
        for index in threads.indices where !threads[index].position.mentions.isEmpty {
            all += threads[index].position.mentions
        }
        return all
    }

    /// Whether `allMentions` has `seq`. Inlined, because a call would copy the member's state.
    @inline(__always) func hasMention(at seq: SequenceNumber) -> Bool {
        for index in threads.indices where threads[index].position.mentions.contains(seq) {
            return true
        }
        return main.mentions.contains(seq)
    }

    /// Whether the message is in the main conversation, is in a thread that the member follows, or
    /// is an unread mention of the member.
    func attends(to message: RecentMessage) -> Bool {
        guard let first = message.thread else { return true }
        return thread(first).map { threads[$0].includes(message.seq) } ?? false
    }

    /// Like `Concerns.isUnread`, but it ignores blocks, expiry, erasures, and whether the member
    /// has cleared the chat.
    func hasUnread(_ message: RecentMessage) -> Bool {
        message.author != user && message.seq > message.thread.map(read(in:)) ?? read
            && attends(to: message)
    }

    // MARK: Changing

    /// Moves the member's positions in all threads forward. Returns false if they were at `seq` or
    /// above.
    mutating func raiseThreads(to seq: SequenceNumber) -> Bool {
        guard seq > threadsRead else { return false }
        threadsRead = seq
        for index in threads.indices { threads[index].position.raise(to: seq) }
        return true
    }

    /// Finds or adds the member's state for a thread, and returns its index. A thread has a
    /// `choice` if the member has explicitly followed or unfollowed it, or a reply has mentioned
    /// the member by name. A member keeps `limit` such threads and as many others, so that busy
    /// threads cannot undo a choice. A new thread replaces the one with the least `worth`: read
    /// threads go before unread ones, and among equals the least recently used goes first.
    ///
    /// - Parameter author: the sender of the reply that needs the thread. If an unread thread must
    ///   go, and a quarter of the threads have only this sender's replies, one of those goes. So a
    ///   blocked sender displaces at most that quarter.
    /// - Parameter isChosen: whether the caller will set the thread's `choice`.
    mutating func openThread(
        _ first: SequenceNumber, limit: Int, for author: UserID? = nil, isChosen: Bool = false
    ) -> Int {
        if let index = thread(first) { return index }
        var new = MemberThread(of: first, read: threadsRead)
        // Threads with and without a choice can both be above their limit, because a thread can
        // gain or lose its choice.
        for hasChoice in [true, false] {
            let maximum = hasChoice == isChosen ? limit - 1 : limit
            while let index = threadToDrop(hasChoice: hasChoice, keeping: maximum, for: author) {
                if threads.remove(at: index).mayHaveUnread { new.hasDisplacedUnread = true }
            }
        }
        let index = threads.indices.lowerBound { threads[$0].first < first }
        threads.insert(new, at: index)
        return index
    }

    /// Whether `openThread` can add the thread without dropping one that is unread and has no
    /// `choice`.
    func hasRoom(for first: SequenceNumber, limit: Int) -> Bool {
        thread(first) != nil || threads.count { $0.choice == nil && $0.mayHaveUnread } < limit
    }

    private func threadToDrop(hasChoice: Bool, keeping maximum: Int, for author: UserID?) -> Int? {
        guard threads.count > maximum else { return nil }
        func least(_ some: [Int]) -> Int? { some.min { threads[$0].worth < threads[$1].worth } }
        let all = threads.indices.filter { (threads[$0].choice != nil) == hasChoice }
        guard all.count > maximum, let index = least(all) else { return nil }
        guard let author, threads[index].mayHaveUnread else { return index }
        let own = all.filter { threads[$0].activity.isOnly(by: author, or: user) }
        return own.count > maximum / 4 ? least(own) : index
    }

    /// Changes the member's position in the main conversation or, for a reply, in its thread. Does
    /// nothing if the member has no position in that thread.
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
