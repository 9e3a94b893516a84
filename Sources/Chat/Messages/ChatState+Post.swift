internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

extension ChatState {
    /// The reply to a message names its recipients only in chats with up to this many members.
    static let recipientsMembersMaximum = 100

    /// Adds a member's or a key's message. Checks the sender first, then the client id, then the
    /// content.
    mutating func post(
        _ post: Post, at position: AppliedPosition, under rules: MessageRules,
        knowing findings: Findings, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        guard post.extras?.amendment == nil else {
            return amend(post, at: position, under: rules, knowing: findings, into: &effects)
        }
        let (member, isByKey) = (memberIndex(of: post.sender), admitsKey(with: post))
        guard member != nil || isByKey else { return .refused(refusalOfOutsider(with: post)) }
        if let outcome = outcome(ofIDIn: post, at: position.time, knowing: findings) {
            return outcome
        }
        let thread: OpenThread?
        do throws(MessageRefusal) {
            thread = try check(
                post, by: isByKey ? nil : member, at: position.time, under: rules, knowing: findings
            )
        } catch {
            return .refused(error)
        }
        let seen = recordSender(member, of: post, at: position, rules, findings, into: &effects)
        let entry = post.entry(at: entryTime(at: position.time))
        let lifetime = append(message: entry, to: thread, rules.expiry)
        if post.isHandshake {
            recordCommit(in: post, under: rules)
        } else {
            recordMessage(by: post.sender)
        }
        changedAt = position.index
        let followers = lifetime.map { recordRecipients(of: post, lasting: $0, in: thread, rules) }
        let outcome = announceMessage(
            by: post.sender, as: member, seen: seen, at: position.index, rules, into: &effects)
        announce(
            thread?.first, to: followers ?? [], isAfterReading: false, under: rules, into: &effects)
        return outcome
    }

    /// Notes whom the newest message concerns. Returns these members and its sender, if it is a
    /// reply.
    private mutating func recordRecipients(
        of post: Post, lasting lifetime: Lifetime, in thread: OpenThread?, _ rules: MessageRules
    ) -> [Int] {
        let message = message(at: head, by: post.sender, lasting: lifetime, in: thread?.first)
        if post.body.hasMentions {
            let blockers = post.extras?.blockers ?? []
            recordMentions(in: post.body, of: message, except: blockers, under: rules)
            if rules.has(.mentionAuthors) || !blockers.isEmpty {
                authors.record(head, by: post.sender)
            }
            recordLifetime(lifetime, of: head, rules.expiry)
        }
        recordUnread(message, under: rules)
        guard let thread, message.thread != nil else { return [] }
        return recordReply(message, in: thread, under: rules)
    }

    /// Checks a message with a new id. Returns its thread, if it is a reply.
    ///
    /// - Parameter member: nil for a key, which no rule of the group restricts.
    func check(
        _ post: Post, by member: Int?, at now: WallTime, under rules: MessageRules,
        knowing findings: Findings
    ) throws(MessageRefusal) -> OpenThread? {
        // Members who may not write must still renew their keys, and be able to leave.
        if let member, !post.isHandshake,
            let ban = refusalToWrite(by: member, at: now, isMessage: true)
        {
            throw ban
        }
        // It comes before `replyTo`, in which clients may repeat the thread.
        let thread = try openThread(
            of: post.extras?.thread, from: lowestReadable(by: member),
            knowing: (findings.target, findings.amendments), under: rules)
        var body = post.body
        if body.replyTo == thread?.first { body.replyTo = nil }
        if let refusal = refusal(of: body, by: member, under: rules) { throw refusal }
        if isEarly(post, at: now, knowing: findings) { throw .previousMissing }
        if let refusal = refusalOfContent(in: post, under: rules) { throw refusal }
        return thread
    }

    /// Adds a checked message. Returns its lifetime; nil for a commit or a proposal.
    @discardableResult
    mutating func append(message: ChatEntry, to thread: OpenThread?, _ expiry: Expiry) -> Lifetime?
    {
        if message.isHandshake {
            append(message)
            return nil
        }
        var entry = message
        let seconds = groupRules?.read { $0.settings.expireSeconds }
        let lifetime = expiry.lifetime(ofMessageAt: entry.time, lasting: seconds)
        if lifetime != Lifetime(start: entry.time) { entry.setLifetime(lifetime) }
        if let thread { append(entry, to: thread) } else { append(entry) }
        return lifetime
    }

    /// Adds a plain message that is new, breaks no rule and is stored as it is. Otherwise it
    /// returns nil and changes nothing.
    mutating func post(
        _ post: PlainPost, at position: AppliedPosition, under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) -> MessageOutcome? {
        let (key, hash) = (post.key, MessageIndex.hash(of: post.key, amongCount: entries.count))
        guard post.text.count <= rules.limits.textScalarsMaximum,
            groupRules?.read({ $0.takesPlainMessages }) ?? true,
            recent?.missingCount(inBatchOf: rules.limits.recentMessagesCount) ?? 2 > 1,
            let member = memberIndex(of: key.sender),
            case nil = key.id.refusal(at: position.time),
            case nil = refusalToWrite(by: member, at: position.time, isMessage: true),
            index.position(of: key, hash: hash, in: entries) == nil
        else { return nil }
        if let id = post.follows,
            index.position(of: MessageKey(sender: key.sender, id: id), in: entries) == nil
        {
            return nil
        }
        recordClientID(key, of: member, rules, into: &effects)
        let seen = post.seen.flatMap {
            let mark = Mark(chat: chat, user: key.sender, read: $0)
            return raise(member, to: mark, at: position.index, under: rules, knowing: Findings())
        }
        let time = entryTime(at: position.time)
        entries.append(post, at: time)
        aheadMilliseconds = max(aheadMilliseconds, key.id.time.milliseconds &- time.milliseconds)
        index.recordLast(of: entries, key: key, hash: hash)
        recordMessage(by: key.sender)
        let message = RecentMessage(
            seq: head, author: key.sender, lifetime: Lifetime(start: time), thread: nil)
        recent?.append(message)
        changedAt = position.index
        return announceMessage(
            by: key.sender, as: member, seen: seen, at: position.index, rules, into: &effects)
    }

    /// The effects and the reply of the newest entry, which is a message of this sender.
    @inline(__always)
    private mutating func announceMessage(
        by sender: UserID, as member: Int?, seen: Mark?, at index: LogIndex, _ rules: MessageRules,
        into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        effects.append(.appended(chat: chat, seq: head, readers: readers, removed: nil))
        if let member, let mark = recordOwnMessage(of: member, at: index, rules) ?? seen {
            announce(mark, of: member, under: rules, into: &effects)
        }
        return MessageOutcome(
            messageAt: entries.end, by: sender,
            to: members.count <= Self.recipientsMembersMaximum ? readers : [])
    }

    /// The refusal of the post's id, or the answer to a repeat. Nil for a new id, unless the post
    /// may only be a repeat.
    @inline(__always)
    func outcome(ofIDIn post: Post, at now: WallTime, knowing findings: Findings) -> MessageOutcome?
    {
        let refusal = post.clientID.refusal(at: now)
        switch refusal {
        // An id may have been accepted while log time was ahead: the first answer still holds.
        case nil, .clientIDEarly?:
            if isPlanted(.repeatAppendedAgain) { break }
            if let original = findings.original ?? original(of: post, at: now) {
                return answer(original)
            }
        default: break
        }
        if let refusal { return .refused(refusal) }
        return post.extras?.unseenAttachment.map { .refused(.attachmentUnseen($0)) }
    }

    /// Whether the message that the post follows is not in the chat, and could still be added.
    @inline(__always)
    func isEarly(_ post: Post, at now: WallTime, knowing findings: Findings) -> Bool {
        guard let id = post.follows, !findings.hasPrevious else { return false }
        if case .clientIDExpired? = id.refusal(at: now) { return false }
        return index.position(of: MessageKey(sender: post.sender, id: id), in: entries) == nil
    }

    /// Notes who adds an entry. Call it before, so that `seen` stays below that entry.
    ///
    /// - Parameter member: nil for a key whose bot is no member.
    /// - Returns: how `seen` has moved the member's positions.
    @inline(__always)
    mutating func recordSender(
        _ member: Int?, of post: Post, at position: AppliedPosition, _ rules: MessageRules,
        _ findings: Findings, into effects: inout [AppliedChange]
    ) -> Mark? {
        guard let member else {
            recordOutsider(with: post)
            return nil
        }
        recordClientID(
            MessageKey(sender: post.sender, id: post.clientID), of: member, rules, into: &effects)
        guard let seen = post.seen else { return nil }
        let mark = Mark(chat: chat, user: post.sender, read: seen, in: post.seenReadScopes)
        return raise(member, to: mark, at: position.index, under: rules, knowing: findings)
    }

    @inline(__always)
    private mutating func recordClientID(
        _ key: MessageKey, of member: Int, _ rules: MessageRules,
        into effects: inout [AppliedChange]
    ) {
        if rules.has(.acceptanceByAnswer), members[member].newestID == .zero {
            effects.append(.answered(chat: chat, user: key.sender, membersVersion: membersVersion))
        }
        members[member].newestID = max(members[member].newestID, key.id.time)
    }

    /// The open entry that `post` repeats.
    private func original(of post: Post, at now: WallTime) -> Findings.Original? {
        func position(of id: ClientMessageID) -> SequenceNumber? {
            index.position(of: MessageKey(sender: post.sender, id: id), in: entries)
        }
        // A lookup passes over expired ids and chooses the oldest entry as well, so the answer does
        // not depend on the seals.
        let found =
            post.hasDerivedID
            ? post.idsOfAttempts.filter { !$0.isExpired(at: now) }.compactMap(position).min()
            : position(of: post.clientID)
        guard let seq = found else { return nil }
        if isPlanted(.changedRepeatAppended), entries.entry(at: seq).isChanged { return nil }
        return Findings.Original(entries.entry(at: seq), repeatedBy: post)
    }

    /// The first answer, if this is the same message.
    private func answer(_ original: Findings.Original) -> MessageOutcome {
        guard original.match != .different else { return .refused(.clientIDConflict) }
        var posted = Posted(
            seq: original.seq, ord: original.ord, time: original.time, isDuplicate: true,
            recipients: [])
        posted.isChanged = original.match == .changed
        return MessageOutcome(.posted(posted))
    }

    /// - Parameter member: nil for a key.
    func refusal(
        of body: MessageBody, by member: Int?, under rules: MessageRules
    ) -> MessageRefusal? {
        if body.text.scalarsCount(exceeds: rules.limits.textScalarsMaximum) { return .tooLong }
        if body.mentionsAll, kind == .group, let member, members[member].role == .member {
            return .notAllowed
        }
        if let replyTo = body.replyTo, replyTo < lowestReadable(by: member) || replyTo > head {
            return .invalidField("reply_to")
        }
        return nil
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
