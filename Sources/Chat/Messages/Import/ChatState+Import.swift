internal import Base
internal import ChatTypes
internal import MessageWire

// Adds messages, reactions and pins that are imported from another chat system. Each keeps its own
// time and author, and its id in that system (`source`). `findings` are what the leader has read in
// history files for the command, because applying a command reads no file.

extension ChatState {
    /// Adds imported entries, up to the first that is refused. Only a dry run goes on after a
    /// refusal. The entries count as unread for nobody. There are no effects, so no device or hook
    /// is told.
    mutating func add(
        _ batch: EntryImport, at position: AppliedPosition, under rules: MessageRules,
        knowing findings: Findings
    ) -> MessageReply {
        let before = head
        var (results, withoutExpiry) = ([ImportResult](), rules)
        // Ignore expiry here: in the other system, replies and reactions were made before their
        // messages expired.
        withoutExpiry.expiry.isUsed = false
        for (place, entry) in batch.entries.enumerated() {
            let found = place < findings.imported.count ? findings.imported[place] : .init()
            results.append(
                add(
                    entry, admitting: batch.formerMembers, at: position.time, under: withoutExpiry,
                    knowing: found, findings.amendments))
            if case .refused = results[place], !batch.isDryRun { break }
        }
        if head > before {
            changedAt = position.index
            readImport(after: before, at: position.index, under: rules)
        }
        return .imported(results, head: head)
    }

    /// Adds one entry, unless an earlier import has done so.
    ///
    /// - Parameter former: the authors who need not be members.
    private mutating func add(
        _ imported: ImportedEntry, admitting former: [UserID], at now: WallTime,
        under rules: MessageRules, knowing found: Findings.Imported, _ flushed: FlushedAmendments?
    ) -> ImportResult {
        guard imported.time >= .zero else { return .refused(.invalidField("time")) }
        let key = imported.key
        if let seq = found.seq ?? index.position(of: key, in: entries) { return .stored(seq) }
        if let id = imported.extras.unseenAttachment { return .refused(.attachmentUnseen(id)) }
        guard imported.time >= entries.end.time, imported.time <= now else {
            return .refused(.invalidField("time"))
        }
        let member = memberIndex(of: imported.from)
        guard member != nil || kind == .group && former.contains(imported.from) else {
            return .refused(.invalidField("from"))
        }
        let lowest = member.map { lowestReadable(by: $0) } ?? SequenceNumber(1)
        let refusalOfText: MessageRefusal? = imported.body.text.withUnsafeBytes {
            Self.refusal(ofText: $0, under: rules)
        }
        if let refusalOfText { return .refused(refusalOfText) }
        if let replyTo = imported.body.replyTo, replyTo < lowest || replyTo > head {
            return .refused(.invalidField("reply_to"))
        }
        var post = Post(chat: chat, sender: key.sender, clientID: key.id, body: imported.body)
        post.extras = imported.extras
        var entry = post.entry(at: imported.time)
        entry.details.append(.source(imported.source))
        if let amendment = imported.extras.amendment {
            guard amendment.action != .edit, amendment.action != .delete else {
                return .refused(.invalidField("kind"))
            }
            // The other system has decided who may pin.
            var amending = Amending(
                amendment: amendment, user: imported.from, lowest: lowest,
                isAdmin: true, usesTree: usesTree(under: rules),
                flushed: (found.target, flushed))
            switch check(&amending, under: rules) {
            case nil: append(entry, as: amending, unmentioning: [], under: rules)
            case .refused(let refusal)?: return .refused(refusal)
            // The reaction or pin would change nothing.
            default: return .refused(.invalidField("on"))
            }
        } else {
            do throws(MessageRefusal) {
                if let refusal = refusalOfContent(in: post, under: rules) { throw refusal }
                let thread = try openThread(
                    of: imported.extras.thread, from: lowest, knowing: (found.target, flushed),
                    under: rules)
                append(message: entry, to: thread, under: rules)
                if thread == nil { recent?.activity.record(at: entry.time, by: entry.from) }
            } catch {
                return .refused(error)
            }
        }
        updateGroupRules(in: entry)
        if let member {
            members[member].newestID = max(members[member].newestID, imported.time)
        } else {
            let wasComplete: Bool = hasAllFormerMembers
            recordFormerAuthor(imported.from)
            recordFormerMembers(wasComplete: wasComplete, under: rules)
        }
        return .stored(head)
    }

    /// Stores an author who is not a member as a former member. An export of that user's data must
    /// find this chat, although no entry says that the user has left.
    mutating func recordFormerAuthor(_ user: UserID) {
        guard formerMembers.count < Self.formerMembersMaximum, !formerMembers.contains(user) else {
            return
        }
        formerMembers.append(user)
    }
}
