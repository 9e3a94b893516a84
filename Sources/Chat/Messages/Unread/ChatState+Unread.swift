internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// Keeps the data behind unread counts in step with the chat's log: the chat's list of its newest
// messages (`RecentMessages`), and each member's sums of the unread messages that have left that
// list (`OlderMessages`). Messages leave the list in batches, and those up to
// `recent.completeAfter` have left it. A `member` of type `Int` is an index into `members`.
extension ChatState {
    /// Switches the chat to the unread counts of format 4. That changes no count and no position.
    mutating func beginRecentMessages() {
        let end = entries.end
        recent = RecentMessages(after: end)
        for member in members.indices {
            members[member].main.older = OlderMessages(of: members[member], at: end)
        }
    }

    /// What is relevant to the member, as far as a command can know: at log time, and without
    /// regard to the users whom the member has blocked and the messages that the member has
    /// cleared. Only the membership group knows those.
    func concerns(of member: Int, under rules: MessageRules) -> Concerns {
        Concerns(of: summary(for: member), erased: rules.erased, rules.expiry)
    }

    /// The fields of the message at `seq` that decide whether it is unread. A reply from before
    /// format 4 counts as part of the main conversation.
    func message(
        at seq: SequenceNumber, by author: UserID, lasting lifetime: Lifetime,
        in thread: SequenceNumber?
    ) -> RecentMessage {
        RecentMessage(
            seq: seq, author: author, lifetime: lifetime,
            thread: seq > recent?.start ?? seq ? thread : nil)
    }

    /// Adds the chat's newest message to `recent`. If that completes a batch, the previous batch
    /// moves into the members' `OlderMessages`. Only then are the members visited.
    mutating func recordUnread(_ message: RecentMessage, under rules: MessageRules) {
        let time: WallTime = entries.end.time
        recent?.append(message, at: time)
        guard recent?.missingCount(inBatchOf: rules.limits.recentMessagesCount) ?? 1 <= 0,
            let leaving = recent?.endBatch(at: entries.end).filter(rules.isPresent),
            let newest = leaving.last?.seq
        else { return }
        // In a large chat, most members have read all of a batch or none, and wrote none of it. So
        // the sum of the whole batch is calculated once.
        let (main, replies) = (
            leaving.filter { $0.thread == nil }, leaving.filter { $0.thread != nil }
        )
        let whole = OlderMessages?(main, rules.expiry)
        let threads: [LeavingReplies]? =
            rules.has(.lateReplies) ? LeavingReplies.byThread(replies, rules.expiry) : nil
        for member in members.indices where members[member].unreadAfter < newest {
            let (user, read) = (members[member].user, members[member].read)
            // Both branches sum the messages first and then add the sums, so that they give the
            // same result. They must, because the branch can depend on when the group has flushed:
            // a flush drops from `recent` the messages that are unread for nobody.
            let unread =
                main.allSatisfy { $0.seq > read && $0.author != user }
                ? whole : OlderMessages?(main.filter(members[member].hasUnread), rules.expiry)
            if let unread { members[member].main.older.add(unread, rules.expiry) }
            guard !members[member].threads.isEmpty else { continue }
            if let threads {
                members[member].addOlder(threads, rules.expiry)
            } else {
                members[member].addOlder(replies, rules.expiry)
            }
        }
    }

    /// Counts an earlier reply that an edit has made unread for this member.
    mutating func recordUnread(_ reply: RecentMessage, for member: Int, under rules: MessageRules) {
        if reply.seq > recent?.completeAfter.seq ?? reply.seq {
            recent?.restore(reply)
        } else if rules.isPresent(reply) {
            members[member].addOlder([reply], rules.expiry)
        }
    }

    /// Stops counting a deleted message. Call it before the message is removed from the members'
    /// lists of unread mentions.
    mutating func recordDeletion(of message: RecentMessage, under rules: MessageRules) {
        recent?.remove(message.seq)
        removeOlder(message, under: rules) { _ in true }
    }

    /// Adds the effect that lets hooks correct the unread count on these members' app icons.
    ///
    /// - Parameter told: the indexes of members who may have lost an unread message.
    func announceRetraction(to told: [Int], author: UserID?, into effects: inout [AppliedChange]) {
        let positions = told.map {
            Mark(chat: chat, user: members[$0].user, read: members[$0].read)
        }
        if !positions.isEmpty { effects.append(.retracted(positions, author: author)) }
    }

    /// An edit has left only `users` mentioned in a reply. This stops counting the reply for the
    /// other members to whom it was relevant only through a mention. Call it before their mentions
    /// are removed.
    mutating func recordEndOfMentions(
        in reply: RecentMessage, except users: [UserID], under rules: MessageRules
    ) {
        guard let first = reply.thread else { return }
        removeOlder(reply, under: rules) { member in
            !users.contains(member.user)
                && member.thread(first).map { member.threads[$0].follows(reply.seq) } == false
        }
    }

    /// Takes an unread message out of the older messages of some members.
    private mutating func removeOlder(
        _ message: RecentMessage, under rules: MessageRules, of isChosen: (MemberState) -> Bool
    ) {
        // An expired or erased message may never have been added to the sums.
        guard message.seq <= recent?.completeAfter.seq ?? .zero, rules.isPresent(message) else {
            return
        }
        // Messages with and without an expiry time have separate sums. Those from format 3, up to
        // `recent.start`, were summed as having none, even if they have one.
        let hasTimer = message.lifetime.end != nil && message.seq > recent?.start ?? .zero
        for member in members.indices
        where members[member].hasUnread(message) && isChosen(members[member]) {
            members[member].updatePosition(of: message) { position in
                guard let older = position.older, message.seq <= older.last else { return }
                position.older = older.without(message, countedWithTimer: hasTimer)
            }
        }
    }
}

/// The replies of one thread that leave `RecentMessages` together. Most followers of a large thread
/// have read none of them, so their sum is calculated once.
private struct LeavingReplies {
    let thread: SequenceNumber
    /// Ascending, and never empty.
    let replies: [RecentMessage]
    let authors: Set<UserID>
    let whole: OlderMessages?

    /// In the order of the threads.
    static func byThread(_ replies: [RecentMessage], _ expiry: Expiry) -> [LeavingReplies] {
        var grouped: SortedMap<SequenceNumber, [RecentMessage]> = SortedMap()
        for reply in replies {
            if let thread = reply.thread { grouped[thread] = (grouped[thread] ?? []) + [reply] }
        }
        var all: [LeavingReplies] = []
        for (thread, own) in grouped {
            all.append(
                LeavingReplies(
                    thread: thread, replies: own, authors: Set(own.map(\.author)),
                    whole: OlderMessages?(own, expiry)))
        }
        return all
    }
}

extension MemberThread {
    /// Adds those of the replies that `user` has not read to the thread's `OlderMessages`.
    fileprivate mutating func addOlder(_ leaving: LeavingReplies, of user: UserID, _ expiry: Expiry)
    {
        let first: SequenceNumber = leaving.replies[0].seq
        var unread: OlderMessages? = leaving.whole
        if first <= position.read || !follows(first) || leaving.authors.contains(user) {
            unread = nil
            for reply in leaving.replies
            where reply.seq > position.read && reply.author != user && includes(reply.seq) {
                unread.add(reply, expiry)
            }
        }
        if let unread { position.older.add(unread, expiry) }
    }
}

extension MemberState {
    fileprivate mutating func addOlder(_ batch: [LeavingReplies], _ expiry: Expiry) {
        if isPlanted(.olderRepliesForgotten) { return }
        for leaving in batch {
            guard let index = thread(leaving.thread) else { continue }
            threads[index].addOlder(leaving, of: user, expiry)
        }
    }

    /// Adds those of the messages that the member has not read to the member's `OlderMessages`.
    fileprivate mutating func addOlder(_ messages: [RecentMessage], _ expiry: Expiry) {
        for message in messages where hasUnread(message) {
            if isPlanted(.olderRepliesForgotten), message.thread != nil { continue }
            updatePosition(of: message) { $0.older.add(message, expiry) }
        }
    }
}

extension MessageRules {
    /// Whether the message is neither erased nor expired at log time.
    fileprivate func isPresent(_ message: RecentMessage) -> Bool {
        (erased.isEmpty || erased[message.author] == nil) && !expiry.hasEnded(message.lifetime)
    }
}
