internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// Checks amendments and adds them to a chat. An amendment is an edit, a deletion, a reaction or a
// pin. It is an entry of its own, and its target is an earlier message. The chat's index
// (`AmendmentTree`) keeps a summary of each target's amendments.
//
// `findings` are what the leader has read in history files for the command, because applying a
// command reads no file. A `member` of type `Int` is an index into `members`.

/// An edit, a deletion, a reaction or a pin while it is checked and added to a chat.
struct Amending {
    /// An emoji can be written with or without variation selectors. If the message already has a
    /// reaction with the emoji, `check` puts that reaction's spelling here.
    var amendment: Amendment
    /// The sender. If a moderator removes a reaction, it is the user whose reaction that is.
    let user: UserID
    /// The first entry that the amendment may refer to.
    let lowest: SequenceNumber
    /// Whether the sender may delete the messages of others, and pin in a group chat.
    let isAdmin: Bool
    /// Whether the amendment goes into the `AmendmentTree`, and follows the rules of
    /// `Feature.amendmentTrees`.
    let usesTree: Bool
    /// What the leader has looked up in history files: the target message, and the nodes of the
    /// index that lead to its summary.
    let flushed: (target: TargetState?, index: FlushedAmendments?)

    /// The author and the summary of the target message, once the amendment is checked. There is no
    /// summary before format 3.
    fileprivate(set) var checked: (author: UserID, summary: AmendmentSummary?)?
    /// The target's lifetime and thread, once the amendment is checked.
    fileprivate(set) var facts: TargetState.Facts?
}

extension ChatState {
    /// Adds an amendment from a member or a server key. It also tells the members whose unread
    /// counts a deletion or an edit of mentions has lowered.
    mutating func amend(
        _ post: Post, at position: AppliedPosition, under rules: MessageRules,
        knowing findings: Findings, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        let member = memberIndex(of: post.sender)
        guard var amending = amending(post, by: member, under: rules, knowing: findings) else {
            return .refused(refusalOfOutsider(with: post))
        }
        if let outcome = outcome(ofIDIn: post, at: position.time, knowing: findings) {
            return outcome
        }
        if let refusal = refusal(of: amending, in: post, by: member, at: position.time, rules) {
            return .refused(refusal)
        }
        if isEarly(post, at: position.time, knowing: findings) { return .refused(.previousMissing) }
        if let reply = check(&amending, under: rules) { return MessageOutcome(reply) }
        let seen = recordSender(member, of: post, at: position, rules, findings, into: &effects)
        let entry = post.entry(at: entryTime(at: position.time))
        let mayRetract = entry.kind == .delete || !entry.editedFields.isDisjoint(with: .anyMentions)
        let target = mayRetract ? message(amendedBy: amending) : nil
        let unread = target.map { target in
            members.indices.filter { members[$0].hasUnread(target) }
        }
        append(entry, as: amending, unmentioning: post.extras?.blockers ?? [], under: rules)
        changedAt = position.index
        effects.append(.appended(chat: chat, seq: head, readers: readers, removed: nil))
        if let seen, let member { announce(seen, of: member, under: rules, into: &effects) }
        if let target, let unread {
            let lowered = unread.filter { entry.kind == .delete || !members[$0].hasUnread(target) }
            announceRetraction(to: lowered, author: target.author, into: &effects)
        }
        // The target is a reply in a thread, so the thread's unread counts may have changed.
        if let reply = target, let first = reply.thread {
            let told = members(in: first, before: reply.seq)
            announceReplies(in: first, to: told, under: rules, into: &effects)
        }
        return MessageOutcome(.posted(newestEntry(isDuplicate: false)))
    }

    /// Prepares the post's amendment for its checks. Nil if the sender is neither a member nor a
    /// server key that may make this post without being one (`admitsKey`).
    func amending(
        _ post: Post, by member: Int?, under rules: MessageRules, knowing findings: Findings
    ) -> Amending? {
        guard let extras = post.extras, let amendment = extras.amendment else { return nil }
        let isByKey = admitsKey(with: post)
        guard isByKey || member != nil else { return nil }
        let lowest = lowestReadable(by: isByKey ? nil : member)
        let isAdmin = kind == .group && member.map { members[$0].role != .member } == true
        return Amending(
            amendment: amendment, user: post.reactor ?? post.sender, lowest: lowest,
            isAdmin: isAdmin || isByKey,
            usesTree: usesTree(under: rules) || extras.hasExtendedFields,
            flushed: (findings.target, findings.amendments))
    }

    /// Whether the chat indexes new amendments in an `AmendmentTree`, and not in the list of
    /// records from before format 3.
    func usesTree(under rules: MessageRules) -> Bool {
        rules.has(.amendmentTrees) || entries.end.amendments.hasTree
    }

    /// Why the sender may not make such an amendment, whatever its target is.
    func refusal(
        of amending: Amending, in post: Post, by member: Int?, at time: WallTime,
        _ rules: MessageRules
    ) -> MessageRefusal? {
        let action = amending.amendment.action
        // This also stops deletions, or a member could take away the evidence for a complaint.
        if isFrozen, !admitsKey(with: post) { return .frozen }
        // A `reactor` is another user whose reaction the sender removes.
        if post.reactor != nil { return amending.isAdmin ? nil : .notAllowed }
        guard let member, action == .delete || !admitsKey(with: post) else {
            guard action == .edit else { return nil }
            return refusalOfContent(in: post, under: rules)
                ?? refusal(of: post.body, by: nil, under: rules)
        }
        // Users who may not write can still take back what they wrote.
        if action != .delete, let refusal = refusalToWrite(by: member, at: time, isMessage: false) {
            return refusal
        }
        if action == .edit, amending.usesTree, members[member].role == .member,
            groupRules?.read({ $0.settings.posting }) == .admins
        {
            return .adminsOnly
        }
        if action == .edit, let refusal = refusalOfContent(in: post, under: rules) {
            return refusal
        }
        return refusal(of: post.body, by: member, under: rules)
    }

    // MARK: The target

    /// Checks the amendment against its target, and returns nil if it must be added. Otherwise it
    /// returns a refusal, or the reply that the amendment changes nothing.
    func check(_ amending: inout Amending, under rules: MessageRules) -> MessageReply? {
        let seq = amending.amendment.target
        guard seq >= amending.lowest, seq <= head else { return .refused(.targetMissing) }
        guard var target = openTarget(at: seq) ?? amending.flushed.target else {
            return .refused(.unreadable)
        }
        guard let author = target.author else { return .refused(.targetMissing) }
        guard target.facts?.isHandshake != true else { return .refused(.invalidField("seq")) }
        var summary: AmendmentSummary?
        if amending.usesTree {
            guard let found = self.summary(of: seq, knowing: amending.flushed.index) else {
                return .refused(.unreadable)
            }
            if case .react(let emoji, let isOn) = amending.amendment.action {
                // Clients of format 2 would take another spelling of the emoji for a different
                // reaction.
                let spelling = found.reactions.spelling(of: emoji)
                amending.amendment.action = .react(emoji: spelling, isOn: isOn)
            }
            target.adopt(found, for: amending.user)
            summary = found
        } else {
            visitOpenRecords(of: seq) { target.follow($0, for: amending.user) }
        }
        (amending.checked, amending.facts) = ((author, summary), target.facts)
        return objection(to: amending, of: target, by: author, under: rules)
    }

    /// The target of a checked amendment, as unread counts need it. Nil for an imported message,
    /// which is unread for nobody. But a chat that has had no command in format 4, and so has no
    /// `recent`, still counts by the rules of format 3, which make no such exception.
    func message(amendedBy amending: Amending) -> RecentMessage? {
        guard let author = amending.checked?.author,
            recent == nil || amending.facts?.isImported != true
        else { return nil }
        // The `Findings` of format 2 do not have the lifetime.
        let lifetime = amending.facts?.lifetime ?? Lifetime(start: entries.end.time)
        return message(
            at: amending.amendment.target, by: author, lasting: lifetime, in: amending.facts?.thread
        )
    }

    /// The entry at `seq` as the target of an amendment; nil if that entry is flushed.
    func openTarget(at seq: SequenceNumber) -> TargetState? {
        entries.contains(seq) ? TargetState(entries.entry(at: seq)) : nil
    }

    /// A refusal, or the reply that the amendment changes nothing; nil if it must be added.
    private func objection(
        to amending: Amending, of target: TargetState, by author: UserID, under rules: MessageRules
    ) -> MessageReply? {
        let amendment = amending.amendment
        let isAllowed =
            switch amendment.action {
            case .edit: author == amending.user
            case .delete: author == amending.user || amending.isAdmin
            case .react: true
            case .pin: kind == .direct || amending.isAdmin
            }
        guard isAllowed else { return .refused(.notAllowed) }
        let unchanged = MessageReply.posted(newestEntry(isDuplicate: true))
        if target.isDeleted {
            return amendment.action == .delete ? unchanged : .refused(.targetMissing)
        }
        // An expired message comes back if the retention is lifted before a purge. So it must still
        // be possible to delete or unpin it.
        let isRemoval = amendment.action == .delete || amendment.action == .pin(isOn: false)
        if !isRemoval, rules.expiry.hasEnded(target.facts?.lifetime) {
            return .refused(.targetMissing)
        }
        switch amendment.action {
        case .edit, .delete: return nil
        case .react(let emoji, let isOn):
            guard target.emojis.contains(emoji) != isOn else { return unchanged }
            let isFull =
                target.emojis.count >= Amendment.reactionsMaximum
                || amending.checked?.summary?.reactions.isFull == true
            return isOn && isFull ? .refused(.tooManyReactions) : nil
        case .pin(let isOn):
            // Erasing a user removes the pins of the user's messages, so none may be added.
            if isOn, amending.usesTree, rules.erased[author] != nil { return unchanged }
            guard pins.contains(amendment.target) != isOn else { return unchanged }
            let isFull = keptPins(for: amending, rules.expiry).count >= Amendment.pinsMaximum
            return isOn && isFull ? .refused(.tooManyPins) : nil
        }
    }

    /// The pins that remain if a further message is pinned. Pins of expired messages are dropped
    /// only when there is no room, because such messages come back if the retention is lifted.
    private func keptPins(for amending: Amending, _ expiry: Expiry) -> [SequenceNumber] {
        guard pins.count >= Amendment.pinsMaximum, expiry.isUsed else { return pins }
        return pins.filter { seq in
            amending.flushed.index?.expiredPins.contains(seq) != true
                && !expiry.hasEnded(openTarget(at: seq)?.facts?.lifetime)
        }
    }

    private func newestEntry(isDuplicate: Bool) -> Posted {
        Posted(
            seq: head, ord: entries.ord, time: entries.end.time, isDuplicate: isDuplicate,
            recipients: [])
    }

    /// The summary of the target message. Nil only if the leader has failed to look it up.
    func summary(
        of target: SequenceNumber, knowing flushed: FlushedAmendments?
    ) -> AmendmentSummary? {
        do throws(NodePlace) {
            if let known = try entries.root?.summary(of: target, knowing: flushed) { return known }
        } catch {
            return nil
        }
        var summary: AmendmentSummary? = AmendmentSummary()
        if entries.base.amendments.lastRecorded > target {
            summary = flushed?.recorded.first { $0.target == target }?.summary
        }
        visitOpenRecords(of: target) { summary?.follow($0) }
        return summary
    }

    /// Visits the unflushed amendments of `target` from before format 3, the oldest first.
    private func visitOpenRecords(of target: SequenceNumber, _ body: (AmendmentRecord) -> Void) {
        let count = Int(
            entries.end.amendments.recordedCount - entries.base.amendments.recordedCount)
        let first = (0..<count).lowerBound { entries.amendments[$0].seq <= target }
        for index in first..<count where entries.amendments[index].amendment.target == target {
            body(entries.amendments[index])
        }
    }

    // MARK: Adding

    /// Adds the entry of a checked amendment, and changes the index, the pins and the mentions.
    ///
    /// - Parameter blockers: the users who have blocked the sender, and whom an edit therefore does
    ///   not mention.
    mutating func append(
        _ entry: ChatEntry, as amending: Amending, unmentioning blockers: [UserID],
        under rules: MessageRules
    ) {
        let expiry = rules.expiry
        guard let author = amending.checked?.author, var summary = amending.checked?.summary else {
            return append(entry)
        }
        var entry = entry
        entry.details[0] = .amendment(amending.amendment)
        let lifetime = amending.facts?.lifetime
        var inheritsLifetime = entry.kind == .edit
        if isPlanted(.editOutlivesMessage) { inheritsLifetime = false }
        if inheritsLifetime { entry.setLifetime(lifetime) }
        if amending.amendment.action == .pin(isOn: true) { pins = keptPins(for: amending, expiry) }
        entries.beginTree()
        append(entry)
        if let record = entries.amendments.last { summary.follow(record) }
        let (target, flushed) = (amending.amendment.target, amending.flushed.index)
        entries.index(summary, of: target, knowing: flushed)
        switch amending.amendment.action {
        case .edit:
            followMentions(
                inEdit: entry, as: amending, to: summary.state, except: blockers, under: rules)
            if entry.body?.hasMentions == true { recordLifetime(lifetime, of: target, expiry) }
        case .delete:
            if let message = message(amendedBy: amending) {
                recordDeletion(of: message, under: rules)
            }
            forgetMentions(at: target)
            if let first = amending.facts?.thread {
                removeReply(target, from: first, knowing: flushed)
            }
        case .pin(isOn: true): authors.record(target, by: author)
        case .pin, .react: break
        }
    }

    /// Updates `pins`. Only the last pin, unpin or deletion of a message matters, so it is safe to
    /// replay amendments when a snapshot is loaded.
    mutating func recordPins(in amendment: Amendment) {
        switch amendment.action {
        case .edit, .react: return
        case .delete, .pin: pins.removeAll { $0 == amendment.target }
        }
        guard amendment.action == .pin(isOn: true) else { return }
        let place = pins.indices.lowerBound { pins[$0] < amendment.target }
        pins.insert(amendment.target, at: place)
    }
}
