public import ChatWire
import Base

/// Compares pages of a chat's entries with what the benchmark has sent and the cluster has
/// acknowledged. A conversation is a chat's index among the benchmark's chats, and a position is an
/// entry's `seq`.
public struct PageCheck: Sendable {
    /// A request for a page of one conversation.
    public struct Request: Sendable {
        public let conversation: Int
        /// The page ends before this position; nil for the newest entries.
        public let before: UInt64?
        public let limit: Int

        public init(conversation: Int, before: UInt64?, limit: Int) {
            self.conversation = conversation
            self.before = before
            self.limit = limit
        }
    }

    /// The newest position of each conversation. Position 1 is the creation of the chat.
    public let heads: [UInt64]
    private let ledger: MessageLedger

    /// - Parameter ledger: the record of all sent messages. They must all be acknowledged.
    public init(_ ledger: MessageLedger, conversations: Int) {
        self.ledger = ledger
        heads = ledger.heads(conversations: conversations).map { max($0, 1) }
    }

    /// What is wrong with the page; nil if nothing is.
    public func fault(in page: EntryPage, for request: Request) -> String? {
        let head = heads[request.conversation]
        guard page.head.rawValue == head else {
            return "its head is \(page.head.rawValue), not \(head)"
        }
        let end = min(request.before ?? .max, head + 1)
        let positions = max(end, UInt64(request.limit) + 1) - UInt64(request.limit)..<end
        guard page.entries.map(\.seq.rawValue).elementsEqual(positions) else {
            return "its \(page.entries.count) entries are not those from \(positions.lowerBound)"
                + " to \(end - 1)"
        }
        let wrong = page.entries.first { !isAsSent($0, to: request.conversation) }
        return wrong.map { "entry \($0.seq.rawValue) is not what was sent" }
    }

    private func isAsSent(_ entry: EntryFrame, to conversation: Int) -> Bool {
        guard let id = entry.clientID else { return entry.seq.rawValue == 1 }
        guard let number = ledger.number(of: id), let record = ledger.record(number) else {
            return false
        }
        return record.conversation == UInt32(conversation) && record.seq == entry.seq.rawValue
            && entry.text == ledger.text(of: number)
    }
}
