internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// Keeps `recent` and the members' older messages in step with the chat's log.
extension ChatState {
    /// Begins to count by the rules of format 4. No count and no position changes by it.
    mutating func beginRecentMessages() {
        let end = entries.end
        recent = RecentMessages(after: end)
        for member in members.indices {
            members[member].main.older = OlderMessages(of: members[member], at: end)
        }
    }

    /// The rule as `apply` knows it: at log time, and without her blocks and what she has cleared.
    func concerns(of member: Int, under rules: MessageRules) -> Concerns {
        Concerns(of: summary(for: member), erased: rules.erased, rules.expiry)
    }

    /// The message at `seq` for the rule of `Concerns`.
    func message(
        at seq: SequenceNumber, by author: UserID, lasting lifetime: Lifetime,
        in thread: SequenceNumber?
    ) -> RecentMessage {
        RecentMessage(
            seq: seq, author: author, lifetime: lifetime,
            thread: seq > recent?.start ?? seq ? thread : nil)
    }

    /// Notes the chat's newest message. Only the last message of a batch visits the members.
    mutating func recordUnread(_ message: RecentMessage, under rules: MessageRules) {
        recent?.append(message)
        guard recent?.missingCount(inBatchOf: rules.limits.recentMessagesCount) ?? 1 <= 0,
            let leaving = recent?.endBatch(at: entries.end).filter(rules.isPresent),
            let newest = leaving.last?.seq
        else { return }
        // In a large group most members have read all of a batch or none, and wrote none of it.
        let (main, replies) = (
            leaving.filter { $0.thread == nil }, leaving.filter { $0.thread != nil }
        )
        let whole = OlderMessages?(main, rules.expiry)
        for member in members.indices where members[member].unreadAfter < newest {
            let (user, read) = (members[member].user, members[member].read)
            // A member's messages are summed before they are added, as `whole` is. Otherwise the
            // result would depend on when the group was sealed.
            let unread =
                main.allSatisfy { $0.seq > read && $0.author != user }
                ? whole : OlderMessages?(main.filter(members[member].hasUnread), rules.expiry)
            if let unread { members[member].main.older.add(unread, rules.expiry) }
            if !members[member].threads.isEmpty { members[member].addOlder(replies, rules.expiry) }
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

    /// Stops counting a deleted message. Call it before the message's mentions end.
    mutating func recordDeletion(of message: RecentMessage, under rules: MessageRules) {
        recent?.remove(message.seq)
        removeOlder(message, under: rules) { _ in true }
    }

    /// - Parameter told: the indexes of members who may have lost an unread message.
    func announceRetraction(to told: [Int], author: UserID?, into effects: inout [AppliedChange]) {
        let positions = told.map {
            Mark(chat: chat, user: members[$0].user, read: members[$0].read)
        }
        if !positions.isEmpty { effects.append(.retracted(positions, author: author)) }
    }

    /// Stops counting a reply for the members whom it concerned only by a mention, after an edit
    /// that leaves only `users` mentioned. Call it before the other mentions end.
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
        // The sum from format 3 has no timer, even if its messages have one.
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

extension MemberState {
    /// Adds those of the messages that she has not read.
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
