public import Base
internal import ChatTypes

extension ChatEntry {
    /// The message to which an amendment refers; for any other entry its own position.
    public var message: SequenceNumber { amendment?.target ?? seq }

    /// The edit whose text the entry shows in place of its own.
    public var replacingEdit: SequenceNumber? {
        for case .edited(let seq) in details { return seq }
        return nil
    }

    /// The entry for a reader who may not see its content. It is not `deleted`, which clients
    /// would apply to the message. Gateways of format 2 send the hash only beside `edited`.
    public var withheld: ChatEntry {
        var rest = self
        rest.body = MessageBody(text: Bytes())
        rest.details.removeAll(where: \.followsEdits)
        rest.details += [.edited(replacingEdit ?? seq), .bodyHash(EntryDigest.bodyHash(of: self))]
        return rest
    }
}

extension EntryDetail {
    /// Whether a later edit of the message can change it.
    public var followsEdits: Bool {
        switch self {
        case .data, .ciphertext, .replaces, .changed, .edited, .bodyHash: true
        case .amendment, .type, .title, .settings, .banned, .silencedUntil, .source, .by, .deleted,
            .reactions, .thread, .streak, .lifetime, .expired, .replies, .devices, .chatDeleted:
            false
        }
    }
}
