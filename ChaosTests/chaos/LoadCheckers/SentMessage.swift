public import Base
public import ChatWire

/// A message of a run, with what its sender knows of it.
public struct SentMessage: Hashable, Sendable {
    public enum Outcome: Hashable, Sendable {
        /// The sender does not know whether the message was committed.
        case unknown
        case acknowledged(SendReceipt, at: Instant)
        case refused(ErrorReport)
    }

    public let chat: ChatID
    public let from: UserID
    public let id: ClientMessageID
    public let text: Bytes
    /// When the message was first passed to the client.
    public let sentAt: Instant
    public var outcome = Outcome.unknown

    public init(chat: ChatID, from: UserID, id: ClientMessageID, text: Bytes, sentAt: Instant) {
        self.chat = chat
        self.from = from
        self.id = id
        self.text = text
        self.sentAt = sentAt
    }

    /// The acknowledgement; nil if there was none.
    public var receipt: SendReceipt? {
        if case .acknowledged(let receipt, _) = outcome { receipt } else { nil }
    }
}
