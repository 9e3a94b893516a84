public import Base
internal import ChatTypes
internal import Settings

extension MessageMachine {
    /// When the first text was deleted that no ordered purge covers.
    public var unpurgedSince: WallTime? {
        chats.erasures.isPurgeOrdered ? nil : chats.erasures.pendingSince
    }

    /// Notes what the entry of a post, which was just added, means for attachments and purges.
    mutating func noteContent(of post: Post, at seq: SequenceNumber) {
        guard let amendment = post.extras?.amendment else {
            if isPlanted(.attachmentUseForgotten) { return }
            // Programs of format 1 keep no such state, and no group has rules while they run.
            guard hasLoggedRules else { return }
            let ids = post.body.attachments.compactMap(AttachmentID.init(text:))
            return uses.add(ids, by: post.sender, in: post.chat, at: seq)
        }
        guard amendment.action == .delete else { return }
        uses.remove(amendment.target, in: post.chat)
        chats.erasures.noteDeletion(of: amendment.target, in: post.chat, at: applied.time)
    }

    mutating func erase(_ user: UserID) {
        let seal = lastSeal.number + 1
        chats.erasures.erase(user, seal: seal, at: applied.time)
        uses.removeAll(of: user)
        attachments.removeAll(of: user, seal: seal)
    }

    var purge: (any HistoryPurge)? {
        return chats.erasures.purge
    }
}
