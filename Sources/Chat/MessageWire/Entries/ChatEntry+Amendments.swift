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

    /// A copy without content, for a reader who may not see the content. It is not marked
    /// `deleted`, because clients would then delete the whole message. Gateways of format 7 need
    /// the content's hash to show it.
    public var withheld: ChatEntry {
        var rest = self
        rest.body = MessageBody(text: Bytes())
        rest.details.removeAll(where: \.followsEdits)
        rest.details += [.edited(replacingEdit ?? seq), .bodyHash(EntryDigest.bodyHash(of: self))]
        return rest
    }

    /// Whether this is an edit as `withheld` makes it. An edit that a later one has replaced by an
    /// empty text looks the same, and has nothing to show either.
    public var isWithheldEdit: Bool {
        kind == .edit && replacingEdit != nil && body?.text.isEmpty == true && data == nil
            && ciphertext == nil && editedFields.isEmpty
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
