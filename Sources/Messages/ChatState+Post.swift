internal import Base
import Settings

extension ChatState {
    /// The reply to a message names its recipients only in chats with up to this many members.
    static let recipientsMembersMaximum = 100

    /// Adds a member's message. Checks the membership first, then the client id, then the content.
    mutating func post(
        _ post: Post, at position: AppliedPosition, under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        guard let member = memberIndex(of: post.sender) else { return .refused(.notFound) }
        rememberAgain(at: position.time, under: rules)
        let key = MessageKey(sender: post.sender, id: post.clientID)
        if let refusal = DuplicateWindow.refusal(of: post.clientID, at: position.time) {
            // The id was accepted while log time was ahead: the first answer still holds.
            if case .clientIDEarly = refusal, let first = window.position(of: key, in: entries) {
                return answerRepeat(of: post, first: first)
            }
            return .refused(refusal)
        }
        if let first = window.position(of: key, in: entries) {
            return answerRepeat(of: post, first: first)
        }
        guard members[member].mayWrite else { return .refused(.notAllowed) }
        if let refusal = refusal(of: post.body, by: member, under: rules) {
            return .refused(refusal)
        }
        if let previous = post.follows, isAwaited(previous, of: post.sender, at: position.time) {
            return .refused(.previousMissing)
        }
        // `seen` counts as read before the sender's own message is added above it.
        let seen = post.seen.flatMap {
            raise(member, delivered: nil, read: $0, at: position.index)
        }
        let time = entryTime(at: position.time)
        entries.append(
            ChatEntry(
                seq: .zero, ord: 0, time: time, from: post.sender, kind: .message,
                clientID: post.clientID, body: post.body, digest: 0))
        changedAt = position.index
        if post.body.hasMentions, !rules.ignoresMentions(in: post.body) {
            noteMentions(in: post.body, by: post.sender, at: head)
        }
        window.remember(key, at: head, by: timeToRemember(post.clientID, at: position, rules))
        window.forget(at: position.time)
        effects.append(.appended(chat: chat, seq: head, readers: readers, removed: nil))
        if let mark = noteOwnMessage(of: member, at: head, position.index) ?? seen {
            effects.append(.marked(mark, left: unread(of: member)))
        }
        return MessageOutcome(
            posted: Posted(
                seq: head, ord: entries.ord, time: time, isDuplicate: false, recipients: []),
            by: post.sender,
            to: members.count <= Self.recipientsMembersMaximum ? readers : [])
    }

    /// Whether a message is not in the chat, and could still be added.
    private func isAwaited(_ id: ClientMessageID, of sender: UserID, at now: WallTime) -> Bool {
        if case .clientIDExpired? = DuplicateWindow.refusal(of: id, at: now) { return false }
        return window.position(of: MessageKey(sender: sender, id: id), in: entries) == nil
    }

    /// After log time was set back, ids are accepted again that were forgotten before. The entries
    /// hold all of them.
    private mutating func rememberAgain(at now: WallTime, under rules: MessageRules) {
        guard window.hasForgotten(idsAcceptedAt: now) else { return }
        #if PLANTED_FAULTS
            if rules.plantedFault == .duplicateWindowLostInSnapshot { return }
        #endif
        window = DuplicateWindow(acceptingAt: now)
        #if PLANTED_FAULTS
            if rules.plantedFault == .idsLostWhenTimeIsSetBack { return }
        #endif
        var seq = SequenceNumber.zero
        while seq < head {
            seq = seq.next
            let entry = entries.entry(at: seq)
            guard let id = entry.clientID, window.mustRemember(id) else { continue }
            window.remember(MessageKey(sender: entry.from, id: id), at: seq, by: id.time)
        }
    }

    /// The first answer, if this is the same message.
    private func answerRepeat(of post: Post, first: SequenceNumber) -> MessageOutcome {
        let entry = entries.entry(at: first)
        guard let body = entry.body, body.isSame(as: post.body) else {
            return .refused(.clientIDConflict)
        }
        return MessageOutcome(
            .posted(
                Posted(
                    seq: entry.seq, ord: entry.ord, time: entry.time, isDuplicate: true,
                    recipients: [])))
    }

    private func refusal(
        of body: MessageBody, by member: Int, under rules: MessageRules
    ) -> MessageRefusal? {
        if body.text.scalarsCount(exceeds: rules.limits.textScalarsMaximum) { return .tooLong }
        if body.mentionsAll, kind == .group, members[member].role == .member { return .notAllowed }
        if let replyTo = body.replyTo, replyTo < lowestReadable(by: member) || replyTo > head {
            return .invalidField("reply_to")
        }
        return nil
    }

    private mutating func noteOwnMessage(
        of member: Int, at seq: SequenceNumber, _ index: LogIndex
    ) -> Mark? {
        guard let read = members[member].noteOwnMessage(at: seq) else { return nil }
        return raise(member, delivered: nil, read: read, at: index)
    }

    private func timeToRemember(
        _ id: ClientMessageID, at position: AppliedPosition, _ rules: MessageRules
    ) -> WallTime {
        #if PLANTED_FAULTS
            if rules.plantedFault == .idRememberedByArrival { return position.time }
        #endif
        return id.time
    }
}

extension MessageBody {
    /// Compares bytes: whether two strings are equal depends on the version of Unicode.
    func isSame(as other: MessageBody) -> Bool {
        text == other.text && replyTo == other.replyTo && mentions == other.mentions
            && mentionsAll == other.mentionsAll && attachments.count == other.attachments.count
            && zip(attachments, other.attachments).allSatisfy { $0.utf8.elementsEqual($1.utf8) }
    }
}

extension Bytes {
    /// Whether this UTF-8 text has more than `maximum` Unicode scalars.
    func scalarsCount(exceeds maximum: Int) -> Bool {
        // A scalar has at least one byte, so most texts need no counting.
        guard count > maximum else { return false }
        let scalars = withUnsafeBytes { bytes in
            bytes.reduce(0) { $1 & 0xC0 == 0x80 ? $0 : $0 + 1 }
        }
        return scalars > maximum
    }
}
