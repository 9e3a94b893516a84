internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// Until a purge frees it, a deleted chat keeps its row, and its entries keep their `seq`. Hooks may
// still have to process the entries, and former members may report its messages as abuse.
//
// The `leave` that ends all memberships is pushed to nobody. The members get the event `deleted`,
// because an entry that names 10,000 users would go to each of them.

extension ChatState {
    /// Ends all memberships, and drops the title, the settings and the pins. Call it before adding
    /// the entry of the deletion.
    mutating func markAsDeleted() {
        // Former members may still report what they have received.
        endedMemberships.add(atDeletion: members.indices.map { endingMembership(of: $0) })
        newestFormerID = members.reduce(newestFormerID) { max($0, $1.newestID) }
        members = []
        membersDidChange()
        (isDeleted, title, groupRules) = (true, "", nil)
        (pins, authors, storedRare) = ([], MessageAuthors(), nil)
    }
}

extension ChatEntry {
    /// What a purge leaves of an entry of a deleted chat; nil if it has no content. The hash keeps
    /// the chat's chain right.
    ///
    /// Messages and edits get the form of expired messages. That form is the smallest, and no other
    /// purge changes it, so the order of purges does not matter.
    var purgedWithChat: ChatEntry? {
        if kind.hasBody { return expired }
        var rest = self
        switch (kind, amendment) {
        case (.react, let amendment?):
            guard case .react(_, let isOn) = amendment.action else { return nil }
            // An empty reaction is not valid, so the emoji becomes the replacement character.
            let blank = Amendment(
                .react(emoji: Bytes("\u{FFFD}"), isOn: isOn), of: amendment.target)
            rest.details = [.amendment(blank)]
            if let moderator { rest.details.append(.by(moderator)) }
        case (.title, _): rest.details = [.title("")]
        case (.settings, _): rest.details = [.settings(GroupSettings())]
        case (.join, _) where !details.isEmpty: rest.details = []
        default: return nil
        }
        if isImported { rest.details.append(.source(Bytes())) }
        rest.details += [.deleted, .bodyHash(EntryDigest.bodyHash(of: self))]
        return rest
    }

    /// An entry of a deleted chat as it is shown to hooks, in abuse reports, and in deliveries that
    /// were still under way. It is the same before and after the purge.
    var shownWithoutChat: ChatEntry {
        guard var shown = purgedWithChat else { return self }
        shown.details.removeAll { $0 == .expired }
        return shown
    }
}

extension MessageMachine {
    /// Set if a purge has been ordered to remove the content of deleted chats, and the membership
    /// groups have not been told yet. They need to know, because their logs may still have the
    /// titles and `data` of these chats. The value is the last purge's generation: the number of
    /// the flush that began it.
    public var purgeOfDeletedChats: UInt64? {
        chats.erasures.hasPurgedChats ? chats.erasures.generation : nil
    }

    /// The chat's index among the open chats, those that commands have touched since the last
    /// flush. The chat is added to them if necessary. Nil if it does not exist or is deleted.
    mutating func openUndeletedSlot(of chat: ChatID, in partition: Int) -> Int? {
        guard let slot = chats.openSlot(of: chat, in: partition),
            !chats.open[partition].chats[slot].isDeleted
        else { return nil }
        return slot
    }

    /// Records that the next purge must remove the content of a chat that was just deleted, and
    /// that the chat's claims must be released. A claim is the reference that keeps an attachment
    /// alive for a chat.
    ///
    /// - Parameter avatar: the chat's picture before the deletion.
    mutating func recordDeletion(of chat: ChatID, avatar: String?) {
        chats.erasures.recordDeletion(of: chat, at: applied.time)
        if let state = chats.asOpened(chat) { unfreed.add(state) }
        // With hooks, `apply` does this once it has recorded the deletion's entry for them.
        if hooks.isEmpty { unfreed.release(chat, from: hooks) }
        var claims = uses.removeAll(in: chat)
        if let picture = avatar.flatMap(AttachmentID.init(text:)) {
            claims.append(AttachmentClaim(picture, for: .groupPicture(chat)))
        }
        if isPlanted(.deletedChatKeepsFiles) { return }
        chats.erasures.recordDeletion(of: claims, at: applied.time)
    }
}
