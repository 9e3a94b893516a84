public import Base
public import ChatWire

/// A chat's log as one node returned it, page by page.
public struct ChatReading: Hashable, Sendable {
    public let chat: ChatID
    public let node: NodeID
    /// In the order received.
    public var entries: [EntryFrame]
    /// The head in the last page.
    public var head: SequenceNumber

    public init(
        chat: ChatID, node: NodeID, entries: [EntryFrame] = [], head: SequenceNumber = .zero
    ) {
        self.chat = chat
        self.node = node
        self.entries = entries
        self.head = head
    }
}
