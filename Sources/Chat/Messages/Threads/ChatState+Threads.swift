internal import Base
internal import ChatTypes
internal import MessageWire

// Adds replies to threads. A thread is stored with its first message, in the summary that the
// chat's index (`AmendmentTree`) keeps of that message's edits and reactions. Applying a command
// reads no file, so the leader looks up a flushed first message and its summary, and passes them in
// `flushed`.

/// A thread that was looked up or begun for a new reply. `append(_:to:)` stores the change.
struct OpenThread {
    let first: SequenceNumber
    /// The summary of the first message. Its `thread` is never nil.
    fileprivate var summary: AmendmentSummary
    fileprivate let flushed: FlushedAmendments?
    /// The author of the first message, and the users whom that message now mentions by name. It is
    /// set only for the first reply, which makes these users follow the thread.
    fileprivate(set) var named: (by: UserID, users: [UserID])?

    var replies: MessageThread {
        guard let thread = summary.thread else { unreachable("\(first) has no thread") }
        return thread
    }
}

extension ChatState {
    /// The thread for a reply to `first`, if it has room for one.
    func openThread(
        of first: SequenceNumber?, from lowest: SequenceNumber,
        knowing flushed: (target: TargetState?, index: FlushedAmendments?),
        under rules: MessageRules
    ) throws(MessageRefusal) -> OpenThread? {
        guard let first else { return nil }
        var found = try thread(of: first, from: lowest, knowing: flushed, under: rules)
        // Dropping the purged replies may make room. Without `horizons`, nothing counts as purged.
        if !rules.expiry.horizons.isEmpty, found.replies.isFull {
            found.summary.thread?.removePurged(rules.expiry)
        }
        guard !found.replies.isFull else { throw .tooManyReplies }
        return found
    }

    /// Finds or begins the thread of a message. A thread can get replies even after its first
    /// message is deleted or has expired. Since format 4, a user who may read one of the replies
    /// need not be able to read the first message.
    ///
    /// - Parameter lowest: the first entry that the user may read.
    func thread(
        of first: SequenceNumber, from lowest: SequenceNumber,
        knowing flushed: (target: TargetState?, index: FlushedAmendments?),
        under rules: MessageRules
    ) throws(MessageRefusal) -> OpenThread {
        // `recent` is set once the chat follows the rules of format 4.
        guard first >= lowest || recent != nil && first > .zero, first <= head else {
            throw .invalidField("thread")
        }
        guard let target = openTarget(at: first) ?? flushed.target,
            var summary = summary(of: first, knowing: flushed.index)
        else { throw .unreadable }
        // A thread begins at a message that is neither an MLS commit or proposal (`isHandshake`)
        // nor a reply in a thread.
        guard let author = target.author, let facts = target.facts, !facts.isHandshake,
            facts.thread == nil, first >= lowest || summary.thread?.hasReply(from: lowest) == true
        else { throw .invalidField("thread") }
        let isNew = summary.thread == nil
        if isNew {
            guard !summary.state.isDeleted, !rules.expiry.hasEnded(facts.lifetime) else {
                throw .invalidField("thread")
            }
            summary.thread = MessageThread(startedBy: author)
        }
        var thread = OpenThread(first: first, summary: summary, flushed: flushed.index)
        if isNew, rules.has(.followersByMention), rules.erased[author] == nil {
            let body = openBody(at: summary.state.mentionsEdit ?? first)
            thread.named = (author, body?.mentions ?? flushed.index?.mentions ?? [])
        }
        return thread
    }

    /// Adds a reply to the chat and to its thread.
    mutating func append(_ entry: ChatEntry, to thread: OpenThread) {
        // Consecutive replies form a streak. Each reply stores where its streak begins, so that a
        // page of the main conversation can skip the whole streak.
        let last = LastReply(after: entries.end, following: rare.lastReply)
        var (entry, summary) = (entry, thread.summary)
        entry.details.append(.streak(last.streak))
        append(entry)
        rare.lastReply = last
        let lifetime = entry.storedLifetime ?? Lifetime(start: entry.time)
        let reply = MessageThread.Reply(
            seq: head, author: entry.from, lifetime: lifetime,
            bundle: entries.end.amendments.count + 1)
        summary.thread?.add(reply, flushedCount: entries.base.amendments.count)
        entries.indexThread(summary, of: thread.first, knowing: thread.flushed)
    }

    /// Removes a reply from its thread, after the newest entry has deleted it.
    mutating func removeReply(
        _ reply: SequenceNumber, from first: SequenceNumber, knowing flushed: FlushedAmendments?
    ) {
        guard var summary = summary(of: first, knowing: flushed) else { return }
        summary.thread?.remove(reply)
        entries.indexThread(summary, of: first, knowing: flushed)
    }
}
