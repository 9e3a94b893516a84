internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// A deleted chat keeps its row and the positions of its entries. Hooks may still be behind in it,
// its former members may report it, and a repair must find that it is deleted.

extension ChatState {
    /// Ends all memberships before the next entry, and takes all texts out of the row.
    mutating func markAsDeleted() {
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
    /// the chat's digests right.
    ///
    /// Messages and edits get the form of expired ones. It is the smallest, and no other purge
    /// changes it, so the order of purges does not matter.
    var purgedWithChat: ChatEntry? {
        if kind.hasBody { return expired }
        var rest = self
        switch (kind, amendment) {
        case (.react, let amendment?):
            guard case .react(_, let isOn) = amendment.action else { return nil }
            // A reaction can be any short text, but no empty one.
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

    /// The entry of a deleted chat as hooks, late events and reports get it, before and after the
    /// purge.
    var shownWithoutChat: ChatEntry {
        guard var shown = purgedWithChat else { return self }
        shown.details.removeAll { $0 == .expired }
        return shown
    }
}

extension MessageMachine {
    /// The generation of the last purge, if a purge has covered deleted chats and the membership
    /// groups do not know yet. Their logs may still have the titles and `data` of these chats.
    public var purgeOfDeletedChats: UInt64? {
        chats.erasures.hasPurgedChats ? chats.erasures.generation : nil
    }

    /// The chat's place among the open chats, to which it is added if need be. Nil if it does not
    /// exist or is deleted.
    mutating func openLivingSlot(of chat: ChatID, in partition: Int) -> Int? {
        guard let slot = chats.openSlot(of: chat, in: partition),
            !chats.open[partition].chats[slot].isDeleted
        else { return nil }
        return slot
    }

    /// Lists a chat that was just deleted for the next purge, and its files for their release.
    ///
    /// - Parameter avatar: the chat's picture until then.
    mutating func recordDeletion(of chat: ChatID, avatar: String?) {
        chats.erasures.recordDeletion(of: chat, at: applied.time)
        var claims = uses.removeAll(in: chat)
        if let picture = avatar.flatMap(AttachmentID.init(text:)) {
            claims.append(AttachmentClaim(picture, for: .groupPicture(chat)))
        }
        if isPlanted(.deletedChatKeepsFiles) { return }
        chats.erasures.recordDeletion(of: claims, at: applied.time)
    }
}
