public import Base
internal import ChatTypes
internal import MessageWire

// Records what deletions, edits and the erasure of a user leave for a purge to remove, and keeps
// `uses` up to date, the table of the messages that have attachments.

extension MessageMachine {
    /// The time of the oldest deletion or edit whose text still waits for a purge. Nil if there is
    /// none, or if the next flush will already begin that purge.
    public var unpurgedSince: WallTime? {
        chats.erasures.isPurgeOrdered ? nil : chats.erasures.pendingSince
    }

    /// After an entry was added to a chat, updates which attachments are in use and what a purge
    /// must remove.
    ///
    /// `partition` and `slot` locate the chat among those that commands have touched since the last
    /// flush.
    mutating func recordContent(of seq: SequenceNumber, _ partition: Int, _ slot: Int) {
        let (chat, stored) = chats.open[partition].chats.read(at: slot) {
            ($0.chat, $0.entries.encoded(at: seq))
        }
        // A message that has only a text leaves nothing to record.
        guard stored.plainText == nil else { return }
        let entry = stored.decoded
        let target = entry.message
        switch entry.amendment?.action {
        case nil:
            // A new message. Plan its purge if it expires. MLS commits and proposals (handshake
            // messages) never expire, so their attachments stay in use.
            if let lifetime = entry.storedLifetime { recordEnd(of: lifetime) }
            recordUses(of: entry, in: chat, lasting: entry.isHandshake ? .endless : entry.lifetime)
        case .delete?:
            // If the deleted message has expired already, it stays in `uses` until a purge. Without
            // that record, its attachment would count as an unused upload, which its owner can
            // download.
            if uses.confirmExpiry(of: target, in: chat, rules.expiry) {
                planPurge(at: applied.time)
            } else {
                uses.remove(target, in: chat)
            }
            chats.erasures.recordDeletion(of: target, in: chat, at: applied.time)
        case .edit?:
            if entry.editedFields.contains(.attachments) {
                uses.remove(target, in: chat)
                recordUses(of: entry, in: chat, lasting: entry.storedLifetime)
            }
            // The tree that indexes the chat's edits says which of them hold the message's present
            // fields, which a purge must keep. Edits from before format 3 are not in it, and their
            // replaced texts are not purged.
            let tree = chats.open[partition].chats[slot].entries.tree
            guard let state = tree?.node(at: 0, toward: target)?.summary?.state else { return }
            chats.erasures.recordEdit(of: target, in: chat, to: state, at: applied.time)
        case .react?, .pin?: break
        }
    }

    /// Records that the entry's message, or the message that it edits, uses the entry's
    /// attachments.
    private mutating func recordUses(
        of entry: ChatEntry, in chat: ChatID, lasting lifetime: Lifetime?
    ) {
        // Nodes of format 1 do not record uses, and all replicas must have the same state. So uses
        // are recorded only for imports, or once the log has an entry with rules. A log of format 1
        // has none, so that entry shows that no such node is running.
        guard hasLoggedRules || entry.isImported, let body = entry.body else { return }
        let message = AttachmentUses.Message(
            sender: entry.from, attachments: body.attachments.compactMap(AttachmentID.init(text:)),
            lifetime: rules.has(.attachmentTimes) ? lifetime : nil)
        uses.add(message, in: chat, at: entry.message)
    }

    mutating func erase(_ user: UserID) {
        let flush = lastFlush.number + 1
        chats.erase(user, at: applied.time)
        uses.removeAll(of: user)
        let before = attachments.removed.count
        attachments.removeAll(of: user, flush: flush)
        // Removing attachments' files costs a snapshot, so flushes pause between removals. End that
        // pause, so that the next flush removes the user's files.
        if attachments.removed.count > before { chats.erasures.removalPause = nil }
    }

    /// Tells the hooks which members may have fewer unread messages now, so that they can correct
    /// the count on the app's icon. These are all members who have not read to the end of the
    /// erased user's chats, including chats that the user has left lately.
    func announceErasure(of user: UserID, into effects: inout [AppliedChange]) {
        guard !hooks.isEmpty else { return }
        for chat in userChats[user] + departures.chats(leftBy: user, after: .zero) {
            _ = chats.withChat(chat) { state, _ in
                let behind = state.members.indices.filter {
                    state.members[$0].unreadAfter < state.head
                }
                return state.announceRetraction(to: behind, author: nil, into: &effects)
            }
        }
    }

    var purge: (any HistoryPurge)? {
        return chats.erasures.purge
    }
}
