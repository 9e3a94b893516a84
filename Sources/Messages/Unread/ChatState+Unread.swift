internal import Base
internal import ChatTypes
internal import MessageWire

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

    /// As `apply` sees them: at log time, and without her blocks and what she has cleared.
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

    /// Notes the chat's newest message. Only one in a batch visits the members.
    mutating func noteUnread(_ message: RecentMessage, under rules: MessageRules) {
        recent?.append(message)
        guard recent?.missingCount(inBatchOf: rules.limits.recentMessagesCount) ?? 1 <= 0,
            let leaving = recent?.endBatch(at: entries.end).filter(rules.isPresent),
            let newest = leaving.last?.seq
        else { return }
        for member in members.indices where members[member].unreadAfter < newest {
            members[member].addOlder(leaving, rules.expiry)
        }
    }

    /// An edit has made an earlier reply unread for this member.
    mutating func noteUnread(_ reply: RecentMessage, for member: Int, under rules: MessageRules) {
        if reply.seq > recent?.completeAfter.seq ?? reply.seq {
            recent?.restore(reply)
        } else if rules.isPresent(reply) {
            members[member].addOlder([reply], rules.expiry)
        }
    }

    /// Call it before the message's mentions end.
    mutating func noteDeletion(of message: RecentMessage, under rules: MessageRules) {
        guard let border = recent?.completeAfter.seq else { return }
        recent?.remove(message.seq)
        // An expired or erased message may never have been added to the sums.
        guard message.seq <= border, rules.isPresent(message) else { return }
        for member in members.indices where members[member].hasUnread(message) {
            members[member].updatePosition(of: message) { position in
                guard let older = position.older, message.seq <= older.last else { return }
                position.older = older.limited(to: older.count - 1)
            }
        }
    }
}

extension MemberState {
    /// Adds those of the messages that she has not read.
    fileprivate mutating func addOlder(_ messages: [RecentMessage], _ expiry: Expiry) {
        for message in messages where hasUnread(message) {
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
