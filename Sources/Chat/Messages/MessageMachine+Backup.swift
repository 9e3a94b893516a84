public import Base
public import MessageWire

// What a backup and its checks read of a message group's state.

extension MessageMachine {
    /// The version of the last membership change that the chat has here; 0 if it does not exist.
    public func membersVersion(of chat: ChatID) -> UInt64 {
        chats.withChat(chat) { state, _ in state.membersVersion } ?? 0
    }

    /// The flushes whose history file is not written yet, the oldest first. Each of them can make
    /// its file. But only the first can also encode the state of its chats, as a flush otherwise
    /// does, because that step builds on the result of the previous flush.
    public var unwrittenFlushes: [any PendingFlush] {
        chats.unwritten.map { PendingMessageFlush($0, over: chats.packedPartitions) }
    }

    /// The bytes of an attachment part whose file is not written yet; nil for any other part.
    public func unwrittenBytes(of part: AttachmentPart) -> Bytes? { attachments.unwritten[part] }

    /// Visits the claims on this group's attachments. A claim is a reference that keeps an
    /// attachment alive, for example for a chat's messages or as a user's picture. A running call
    /// that is about to use an attachment has a claim on it too.
    public func forEachClaim(_ body: (AttachmentClaim) -> Void) {
        attachments.records.visitAll { id, record in
            for claim in record.claims { body(AttachmentClaim(id, for: claim.place)) }
        }
    }

    /// Visits the claims that this group's messages need, once for each message.
    public func forEachNeededClaim(_ body: (AttachmentClaim) -> Void) {
        uses.visitAll { id, chat in body(AttachmentClaim(id, for: .messages(of: chat))) }
    }
}
