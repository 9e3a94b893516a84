import Base
import FaultTesting

/// What the hook has heard of deleted chats.
struct DeletionEvents: Sendable {
    /// The positions of the `leave` entries with `chat_deleted` that the hook has accepted.
    private(set) var leaves = SortedMap<ChatID, Set<Int64>>()
    /// The number of entries that came without their content, in a request with such a `leave`.
    private(set) var withheldCount = 0

    /// Checks that a request with a chat's deletion has none of that chat's content. A node reads
    /// all entries of one chat in a request together, so it has read them after the deletion.
    mutating func record(
        _ events: [JSONValue], outcome: ReceiverCall.Outcome, into violations: inout [Violation]
    ) {
        let entries = events.filter { $0["device"] == nil }.compactMap { $0["entry"] }
        for leave in entries where leave["chat_deleted"] == true {
            let chat = ChatID(leave["chat"]?.bytes?.decimalNumber ?? 0)
            let own = entries.filter { $0["chat"] == leave["chat"] }
            if let entry = own.first(where: { !ContentMarker.all(in: $0.encoded()).isEmpty }) {
                let text = "the hook gets \(entry.json) with the deletion of \(chat)"
                violations.append(Violation(Deletions.servedLate, text))
            }
            withheldCount += own.count { $0["deleted"] == true }
            if outcome == .delivered {
                leaves[chat, default: []].insert(leave["seq"]?.integer ?? 0)
            }
        }
    }
}
