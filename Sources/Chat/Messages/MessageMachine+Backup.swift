public import Base
public import MessageWire

extension MessageMachine {
    /// The version of the last membership change that the chat has here; 0 if it does not exist.
    public func membersVersion(of chat: ChatID) -> UInt64 {
        chats.withChat(chat) { state, _ in state.membersVersion } ?? 0
    }

    /// The entries of all seals without a run, the oldest first. Only the first of them can pack
    /// its rows, because each seal's rows build on those of the seal before.
    public var unwrittenFlushes: [any PendingFlush] {
        chats.unwritten.map { PendingMessageFlush($0, over: chats.packedPartitions) }
    }

    /// Nil unless the part is in memory, because it is no file yet.
    public func unwrittenBytes(of part: AttachmentPart) -> Bytes? { attachments.unwritten[part] }

    /// Shows the claims on this group's attachments. Each hold has one.
    public func forEachClaim(_ body: (AttachmentClaim) -> Void) {
        attachments.records.visitAll { id, record in
            for claim in record.claims { body(AttachmentClaim(id, for: claim.place)) }
        }
    }

    /// Shows the claims that this group's messages need, once for each message.
    public func forEachNeededClaim(_ body: (AttachmentClaim) -> Void) {
        uses.visitAll { id, chat in body(AttachmentClaim(id, for: .messages(of: chat))) }
    }
}
