import ClientCore

/// Something that happens in the user's chats or to the connection. `RookeryClient.events()`
/// delivers these.
public enum ChatEvent: Hashable, Sendable {
    case connected(NodeID)
    /// The connection has ended. The client connects again by itself, and then reports the entries
    /// that it has missed.
    case disconnected
    /// The next entry of a chat, if it is a message. That includes the user's own messages.
    case message(ChatMessage)
    /// The next entry of a chat, if it is no message: an edit, a deletion, a reaction, a pin, or a
    /// change of the group chat. A message that is already deleted or expired also comes this way.
    case entry(EntryFrame)
    /// The user was added to a chat or removed, has read it, or has changed its settings. After a
    /// reply in one of the user's threads, the change `read` also comes, with the new unread
    /// counts.
    case chat(ConversationChange)
    case receipt(Receipt)
    /// Whether users are online. It comes for the users given to `RookeryClient.watch`.
    case presence([Presence])

    var isConnection: Bool { if case .connected = self { true } else { false } }

    var carriedEntry: EntryFrame? {
        switch self {
        case .message(let message): message.entry
        case .entry(let entry): entry
        case .connected, .disconnected, .chat, .receipt, .presence: nil
        }
    }

    init?(_ report: ChatClientReport) {
        switch report {
        case .welcomed(let welcome): self = .connected(welcome.node)
        case .disconnected, .stopped: self = .disconnected
        case .entry(let entry) where entry.hasUnknownKind: return nil
        case .entry(let entry): self = ChatMessage(entry).map(Self.message) ?? .entry(entry)
        case .changed(let change): self = .chat(change)
        case .receipt(let receipt): self = .receipt(receipt)
        case .presence(let users): self = .presence(users)
        case .acknowledged, .refused, .skipped, .caughtUp, .left, .notice: return nil
        }
    }
}
