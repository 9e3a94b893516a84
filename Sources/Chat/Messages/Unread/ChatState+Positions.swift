internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// Moves how far members have received and read a chat. Since cluster format 4, only a member's own
// call does that, so a read receipt always means that the member has read. The one exception is an
// import, and that never moves a position past an unread message.
//
// A `member` of type `Int` is an index into `members`. The chat's `head` is its newest entry. An
// entry's `ord` is the number of messages up to and including it. `recent` lists the newest
// messages, from which unread messages are counted, and a member's `main.older` counts the unread
// ones before those. A chat without `recent` follows the rules before format 4, in which threads
// have no read positions of their own. `findings` are what the leader has read in history files for
// the command, because applying a command reads no file.
extension ChatState {
    /// Returns false and changes nothing if the mark's user is not a member.
    @inline(never) mutating func apply(
        _ mark: Mark, at index: LogIndex, under rules: MessageRules, knowing findings: Findings,
        into effects: inout [AppliedChange]
    ) -> Bool {
        guard let member = memberIndex(of: mark.user) else { return false }
        let hadAnswered = hasAnswered(member)
        if let moved = raise(member, to: mark, at: index, under: rules, knowing: findings) {
            announce(moved, of: member, under: rules, into: &effects)
        }
        if rules.has(.acceptanceByAnswer), !hadAnswered, hasAnswered(member) {
            effects.append(.answered(chat: chat, user: mark.user, membersVersion: membersVersion))
        }
        return true
    }

    /// Moves a member's positions forward, at most to the head. Returns what changed; nil if
    /// nothing did.
    mutating func raise(
        _ member: Int, to mark: Mark, at index: LogIndex, under rules: MessageRules,
        knowing findings: Findings
    ) -> Mark? {
        let before = members[member].delivered
        if let delivered = mark.delivered {
            members[member].raiseDelivered(to: min(delivered, head))
        }
        var moved = Mark(chat: chat, user: members[member].user)
        if let target = mark.read.map({ min($0, head) }), target > members[member].read,
            let ord = ord(at: target, for: member, findings)
        {
            members[member].raiseRead(to: target, ord: ord)
            if members[member].main.older != nil, let recent {
                members[member].limitOlder(after: target, ord: ord, in: recent)
            }
            moved.read = target
        }
        if recent == nil {
            _ = members[member].raiseThreads(to: members[member].read)
        } else {
            raiseThreads(of: member, to: mark, recording: &moved, under: rules)
        }
        if members[member].delivered > before { moved.delivered = members[member].delivered }
        guard moved.read != nil || moved.threadRead != nil else {
            return moved.delivered == nil ? nil : moved
        }
        members[member].changedAt = index
        return moved
    }

    private mutating func raiseThreads(
        of member: Int, to mark: Mark, recording moved: inout Mark, under rules: MessageRules
    ) {
        if moved.read != nil { moved.threads = .unchanged }
        guard let wanted = mark.threadRead else { return }
        guard let first = mark.thread else {
            let target = min(wanted, members[member].read)
            guard members[member].raiseThreads(to: target) else { return }
            return moved.threads = target == moved.read ? .likeRead : .all(through: target)
        }
        let (target, limit) = (min(wanted, head), rules.limits.threadPositionsMaximum)
        // A member keeps positions for a limited number of threads. This thread may not even exist,
        // since that is not checked here. So its position must not displace that of an unread
        // thread.
        guard first > .zero, target > max(first, members[member].read(in: first)),
            members[member].hasRoom(for: first, limit: limit)
        else { return }
        let isNew = members[member].thread(first) == nil
        let thread = members[member].openThread(first, limit: limit)
        members[member].threads[thread].position.raise(to: target)
        moved.threads = .one(first, through: target)
        if isNew { limitThreads() }
    }

    /// The `ord` of an entry. Nil only if the leader has failed to look it up.
    private func ord(at seq: SequenceNumber, for member: Int, _ findings: Findings) -> UInt64? {
        if entries.contains(seq) { return entries.ord(at: seq) }
        return entries.base.ord(at: seq) ?? members[member].own.first { $0.seq == seq }?.ord
            ?? findings.ord(of: chat, at: seq).map { min($0, seq.rawValue) }
    }

    /// Adds the effects that report the positions that `raise` has moved, and what remains unread.
    /// It is `mutating` only so that callers do not copy the chat.
    mutating func announce(
        _ moved: Mark, of member: Int, under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) {
        let hasReceipt = streamsReceiptsSingly(under: rules)
        guard moved.read != nil || moved.threadRead != nil else {
            return effects.append(.marked(moved, left: UnreadCounts(), hasReceipt: hasReceipt))
        }
        let left =
            hasReadAll(member) ? UnreadCounts() : concerns(of: member, under: rules).unread.counts
        effects.append(.marked(moved, left: left, hasReceipt: hasReceipt))
        guard moved.threadRead != nil, moved.threads != .likeRead else { return }
        announce(moved.thread, to: [member], isAfterReading: true, under: rules, into: &effects)
    }

    /// Whether the member certainly has nothing unread, as after most read receipts.
    @inline(__always) private func hasReadAll(_ member: Int) -> Bool {
        recent != nil && members[member].read == head && members[member].threads.isEmpty
            && members[member].main.older == nil && members[member].main.mentions.isEmpty
    }

    /// Imported entries count as read by the members who had nothing unread before the import.
    /// Before format 4, they count as read by all.
    ///
    /// - Parameter before: the chat's head before the import.
    mutating func readImport(
        after before: SequenceNumber, at index: LogIndex, under rules: MessageRules
    ) {
        for member in members.indices
        where recent == nil || concerns(of: member, under: rules).unreadMessages.counts.total == 0 {
            // The member may not have seen the replies in unfollowed threads. So the position in
            // all threads moves only if it was at the head.
            let readScopes: ThreadFilter =
                members[member].threadsRead == before ? .everything : .withoutReplies
            let mark = Mark(chat: chat, user: members[member].user, read: head, in: readScopes)
            _ = raise(member, to: mark, at: index, under: rules, knowing: Findings())
        }
    }

    /// Whether a member has written in the chat or, in a group chat, has read something. Either
    /// accepts a chat request.
    @inline(__always) func hasAnswered(_ member: Int) -> Bool {
        members[member].newestID != .zero
            || kind == .group && members[member].read > members[member].joined
    }
}
