public import Base
internal import ChatTypes

// How later edits affect what an entry shows. An edit does not change the stored message. It is an
// entry of its own, and is applied to a copy when the message is read.

extension ChatEntry {
    /// For an edit, a deletion, a reaction or a pin, the message to which it refers. For any other
    /// entry, its own position.
    public var message: SequenceNumber { amendment?.target ?? seq }

    /// The edit whose text the entry shows in place of its own.
    public var replacingEdit: SequenceNumber? {
        for case .edited(let seq) in details { return seq }
        return nil
    }

    /// A copy without content, for a reader who may not see the content. It keeps the content's
    /// hash, from which the chat's digest can still be calculated. It is not marked `deleted`,
    /// because clients would then delete the whole message. It is marked `edited`, because gateways
    /// of format 2 send the hash only for such entries.
    public var withheld: ChatEntry {
        var rest = self
        rest.body = MessageBody(text: Bytes())
        rest.details.removeAll(where: \.followsEdits)
        rest.details += [.edited(replacingEdit ?? seq), .bodyHash(EntryDigest.bodyHash(of: self))]
        return rest
    }
}

extension EntryDetail {
    /// Whether a later edit of the message can change this detail.
    public var followsEdits: Bool {
        switch self {
        case .data, .ciphertext, .replaces, .changed, .edited, .bodyHash: true
        case .amendment, .type, .title, .settings, .banned, .silencedUntil, .source, .by, .deleted,
            .reactions, .thread, .streak, .lifetime, .expired, .replies, .devices, .chatDeleted:
            false
        }
    }
}
