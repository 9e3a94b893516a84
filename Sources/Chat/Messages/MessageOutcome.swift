public import Base
internal import MessageWire

/// The reply of `apply` to a `MessageCommand`. It is only encoded on the replica on which a request
/// waits for it.
public struct MessageOutcome: MachineReply {
    private enum Form: Sendable {
        /// A new message, whose `recipients` still include its sender.
        case added(Posted, sender: UserID)
        /// Indirect, so that the usual outcome is cheap to pass on.
        indirect case other(MessageReply)
    }

    private let form: Form

    init(_ reply: MessageReply) { form = .other(reply) }

    /// - Parameter readers: all members of the chat, or none if the reply shall name no recipients.
    init(messageAt end: ChatPosition, by sender: UserID, to readers: [UserID]) {
        let posted = Posted(
            seq: end.head, ord: end.ord, time: end.time, isDuplicate: false, recipients: readers)
        form = .added(posted, sender: sender)
    }

    static func refused(_ refusal: MessageRefusal) -> MessageOutcome {
        MessageOutcome(.refused(refusal))
    }

    /// The outcome as a `MessageReply`. This is slower than `encoded`, because it copies the
    /// recipients.
    var reply: MessageReply {
        switch form {
        case .added(var posted, let sender):
            posted.recipients.removeAll { $0 == sender }
            return .posted(posted)
        case .other(let reply): return reply
        }
    }

    /// This outcome, marked to say that the app's check has changed the post.
    var markedAsChanged: MessageOutcome {
        guard case .posted(var posted) = reply else { return self }
        posted.isChanged = true
        return MessageOutcome(.posted(posted))
    }

    /// The bytes of the `MessageReply`.
    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 64)
        encode(into: &writer)
        return writer.take()
    }

    public func encoded(in arena: inout ByteArena) -> Bytes { arena.make(encode) }

    private func encode(into writer: inout ByteWriter) {
        switch form {
        case .added(let posted, let sender): posted.encodeReply(without: sender, into: &writer)
        case .other(let reply): reply.encode(into: &writer)
        }
    }
}
