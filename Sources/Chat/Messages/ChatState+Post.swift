internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// Checks messages and adds them to a chat. A `member` of type `Int` is an index into `members`.
// `findings` are what the leader has read in history files for the command, because applying a
// command reads no file.

extension ChatState {
    /// The acknowledgement of a message lists its recipients only in chats with up to this many
    /// members.
    static let recipientsMembersMaximum = 100

    /// Adds a message from a member or a server key, exactly once.
    ///
    /// A sender who gets no answer cannot tell whether the message was stored, and must send it
    /// again. That must not add the message twice, even if another replica leads by then.
    ///
    /// So each message has a client id, which its sender chooses and its entry stores. If the chat
    /// has an entry with the same sender and id, the post adds nothing and gets the first answer.
    /// With other content, it is refused as `clientIDConflict`. An id contains its time, and is
    /// refused after 7 days, which bounds the search. `index` finds the ids since the last flush,
    /// and the leader looks up older ones and passes them in `findings`.
    ///
    /// For example, Anna's "hello" becomes entry 42, but the leader crashes before it answers. Her
    /// app sends the same id again. The new leader finds entry 42, and answers with `seq` 42 and
    /// `isDuplicate`.
    ///
    /// The checks run in this order: the sender, the client id, the content. So the retry gets that
    /// answer even if Anna was silenced in the meantime.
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
        let lifetime = append(message: entry, to: thread, under: rules)
        // A handshake is an MLS commit or proposal.
        if post.isHandshake {
            recordCommit(in: post, under: rules)
        } else {
            recordMessage(by: post.sender, at: lifetime?.start ?? entry.time)
        }
        changedAt = position.index
        let followers = lifetime.map { recordRecipients(of: post, lasting: $0, in: thread, rules) }
        let outcome = announceMessage(
            by: post.sender, as: member, seen: seen, at: position.index, rules, into: &effects)
        if let first = thread?.first, let followers {
            announceReplies(in: first, to: followers, under: rules, into: &effects)
        }
        return outcome
    }

    /// Whether the work for the post may grow with the number of members. The last message of a
    /// batch of `recent` changes the state of all of them. Inlined, because a call would copy the
    /// chat for each message.
    @inline(__always)
    func mayVisitAllMembers(for post: Post, under rules: MessageRules) -> Bool {
        if let amendment = post.extras?.amendment {
            switch amendment.action {
            case .edit, .delete: return true
            case .react, .pin: return false
            }
        }
        let missingCount: Int =
            recent?.missingCount(inBatchOf: rules.limits.recentMessagesCount) ?? 2
        return post.extras?.thread != nil || post.body.mentionsAll || missingCount <= 1
    }

    /// Records the newest message for unread counts and mentions. If it is a reply in a thread,
    /// this returns the indexes in `members` of its sender and of the members to whom it is
    /// relevant.
    private mutating func recordRecipients(
        of post: Post, lasting lifetime: Lifetime, in thread: OpenThread?, _ rules: MessageRules
    ) -> [Int] {
        let message = message(at: head, by: post.sender, lasting: lifetime, in: thread?.first)
        if post.body.hasMentions {
            // A mention does not count for users who have blocked the sender.
            let blockers = post.extras?.blockers ?? []
            recordMentions(in: post.body, of: message, except: blockers, under: rules)
            // Older rules record the author of a mention only if `blockers` is not empty.
            if rules.has(.mentionAuthors) || !blockers.isEmpty {
                authors.record(head, by: post.sender)
            }
            recordLifetime(lifetime, of: head, rules.expiry)
        }
        recordUnread(message, under: rules)
        guard let thread, message.thread != nil else { return [] }
        return recordReply(message, in: thread, under: rules)
    }

    /// Why the member may not add a message with this text at log time `now`; nil if they may.
    /// Every rule on a message's sender or text belongs here, because the fast path for a
    /// `PlainPost` does not call `check`.
    ///
    /// - Parameter member: nil for a sender whom the rules of the group chat do not restrict.
    @inline(__always)
    private func refusalToPost(
        text: UnsafeRawBufferPointer, by member: Int?, at now: WallTime, under rules: MessageRules
    ) -> MessageRefusal? {
        if let member, let ban = refusalToWrite(by: member, at: now, isMessage: true) { return ban }
        return Self.refusal(ofText: text, under: rules)
    }

    /// Checks a message with a new id. Returns its thread, if it is a reply.
    ///
    /// - Parameter member: nil for a server key, which the rules of the group chat do not restrict.
    func check(
        _ post: Post, by member: Int?, at now: WallTime, under rules: MessageRules,
        knowing findings: Findings
    ) throws(MessageRefusal) -> OpenThread? {
        // In an encrypted chat, members who may not write must still send MLS commits and
        // proposals, to renew their keys or to leave.
        let writer: Int? = post.isHandshake ? nil : member
        let ban: MessageRefusal? = post.body.text.withUnsafeBytes {
            refusalToPost(text: $0, by: writer, at: now, under: rules)
        }
        if let ban { throw ban }
        // The thread is checked before `replyTo`, because clients may name the thread's first
        // message there too.
        let thread = try openThread(
            of: post.extras?.thread, from: lowestReadable(by: member),
            knowing: (findings.target, findings.amendments), under: rules)
        var body = post.body
        if body.replyTo == thread?.first { body.replyTo = nil }
        if let refusal = refusalOfReferences(in: body, by: member) { throw refusal }
        if isEarly(post, at: now, knowing: findings) { throw .previousMissing }
        if let refusal = refusalOfContent(in: post, under: rules) { throw refusal }
        return thread
    }

    /// Adds a checked message. Returns its lifetime, which decides when it expires; nil for an MLS
    /// commit or proposal.
    @discardableResult
    mutating func append(
        message: ChatEntry, to thread: OpenThread?, under rules: MessageRules
    ) -> Lifetime? {
        if message.isHandshake {
            append(message)
            return nil
        }
        var entry = message
        let seconds = groupRules?.read { $0.settings.expireSeconds }
        let written = rules.writingTime(ofEntryAt: entry.time, now: rules.expiry.now)
        let lifetime = rules.expiry.lifetime(ofMessageAt: written, lasting: seconds)
        // The entry stores its lifetime only if that does not follow from its time alone.
        if lifetime != Lifetime(start: entry.time) { entry.setLifetime(lifetime) }
        if let thread { append(entry, to: thread) } else { append(entry) }
        return lifetime
    }

    /// The fast path for a message with only a text. It adds the message if that is new, breaks no
    /// rule and needs no further fields. Otherwise it returns nil and changes nothing.
    ///
    /// `recent`, the list behind the unread counts, is shortened after each batch of
    /// `recentMessagesCount` messages, which changes the state of all members. So this also returns
    /// nil for the last message of a batch.
    mutating func post(
        _ post: PlainPost, at position: AppliedPosition, under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) -> MessageOutcome? {
        let (key, hash) = (post.key, MessageIndex.hash(of: post.key, amongCount: entries.count))
        let time = entryTime(at: position.time)
        guard rules.writingTime(ofEntryAt: time, now: position.time) == time,
            groupRules?.read({ $0.takesPlainMessages }) ?? true,
            recent?.missingCount(inBatchOf: rules.limits.recentMessagesCount) ?? 2 > 1,
            let member = memberIndex(of: key.sender),
            case nil = key.id.refusal(at: position.time),
            case nil = refusalToPost(text: post.text, by: member, at: position.time, under: rules),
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
        entries.append(post, at: time)
        aheadMilliseconds = max(aheadMilliseconds, key.id.time.milliseconds &- time.milliseconds)
        index.recordLast(of: entries, key: key, hash: hash)
        recordMessage(by: key.sender, at: time)
        let message = RecentMessage(
            seq: head, author: key.sender, lifetime: Lifetime(start: time), thread: nil)
        recent?.append(message, at: time)
        changedAt = position.index
        return announceMessage(
            by: key.sender, as: member, seen: seen, at: position.index, rules, into: &effects)
    }

    /// Makes the effects and the reply for the newest entry, which is a message of this sender.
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

    /// Checks the post's client id. Returns the first answer for a retry, a refusal, or nil if the
    /// post may go on. The gateway sets `unseenAttachment` if the post names an attachment that its
    /// sender may not see. Such a post succeeds only as a retry.
    @inline(__always)
    func outcome(ofIDIn post: Post, at now: WallTime, knowing findings: Findings) -> MessageOutcome?
    {
        let refusal = post.clientID.refusal(at: now)
        switch refusal {
        // An id whose time now lies too far in the future may have been accepted while log time was
        // ahead. The first answer then still holds.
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

    /// Whether the post has overtaken the message that it `follows`: that message is not in the
    /// chat, and could still be added.
    @inline(__always)
    func isEarly(_ post: Post, at now: WallTime, knowing findings: Findings) -> Bool {
        guard let id = post.follows, !findings.hasPrevious else { return false }
        if case .clientIDExpired? = id.refusal(at: now) { return false }
        return index.position(of: MessageKey(sender: post.sender, id: id), in: entries) == nil
    }

    /// Records the sender's client id, and moves the read position to the post's `seen`, the last
    /// entry that the sender's device has displayed. Call this before adding the entry, so that
    /// `seen` cannot cover the new entry.
    ///
    /// - Parameter member: nil for a server key whose bot is not a member.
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

    /// Records the time of the member's newest client id. The member's first post also accepts a
    /// chat request, which the effect `answered` reports.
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

    /// The entry of an earlier attempt of `post`, if it was added since the last flush.
    private func original(of post: Post, at now: WallTime) -> Findings.Original? {
        func position(of id: ClientMessageID) -> SequenceNumber? {
            index.position(of: MessageKey(sender: post.sender, id: id), in: entries)
        }
        // An id that is derived from an `Idempotency-Key` changes each day, so an earlier attempt
        // may have another id. Skip expired ids and choose the oldest entry, as the leader's lookup
        // in flushed entries does. The answer then does not depend on when the group has flushed.
        let found =
            post.hasDerivedID
            ? post.idsOfAttempts.filter { !$0.isExpired(at: now) }.compactMap(position).min()
            : position(of: post.clientID)
        guard let seq = found else { return nil }
        if isPlanted(.changedRepeatAppended), entries.entry(at: seq).isChanged { return nil }
        return Findings.Original(entries.entry(at: seq), repeatedBy: post)
    }

    /// The answer that the first attempt got, or a conflict if the content differs.
    private func answer(_ original: Findings.Original) -> MessageOutcome {
        guard original.match != .different else { return .refused(.clientIDConflict) }
        var posted = Posted(
            seq: original.seq, ord: original.ord, time: original.time, isDuplicate: true,
            recipients: [])
        posted.isChanged = original.match == .changed
        return MessageOutcome(.posted(posted))
    }

    /// Why the chat refuses this body; nil if it does not.
    ///
    /// - Parameter member: nil for a server key.
    func refusal(
        of body: MessageBody, by member: Int?, under rules: MessageRules
    ) -> MessageRefusal? {
        if let refusal = body.text.withUnsafeBytes({ Self.refusal(ofText: $0, under: rules) }) {
            return refusal
        }
        return refusalOfReferences(in: body, by: member)
    }

    /// Why a message, an edit or an imported entry may not have this UTF-8 text; nil if it may.
    @inline(__always)
    static func refusal(
        ofText text: UnsafeRawBufferPointer, under rules: MessageRules
    ) -> MessageRefusal? {
        let maximum: Int = rules.limits.textScalarsMaximum
        // A scalar has at least one byte, so most texts need no counting.
        guard text.count > maximum else { return nil }
        let scalarsCount: Int = text.reduce(0) { $1 & 0xC0 == 0x80 ? $0 : $0 + 1 }
        return scalarsCount > maximum ? .tooLong : nil
    }

    /// Checks the body's mention of everybody, and the message to which it replies.
    private func refusalOfReferences(in body: MessageBody, by member: Int?) -> MessageRefusal? {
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
