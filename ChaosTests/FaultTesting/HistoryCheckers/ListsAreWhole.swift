import Base
import ChatWire

/// At the end, each user's chat list has exactly the chats that the user can read, each with its
/// last entry, the most recently active first.
enum ListsAreWhole {
    /// - Returns: the number of lists that have a chat, or should have one.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        let hasUnanswered = history.changes.contains { $0.chat == nil }
        let answered = Set(history.changes.lazy.compactMap(\.chat))
        /// Whether the chat may come from a creation without an answer. No client writes in it.
        func isUnanswered(_ chat: ChatID, at head: SequenceNumber) -> Bool {
            head.rawValue == 1 && hasUnanswered && !answered.contains(chat)
        }
        for list in history.finalLists {
            var expected = SortedMap<ChatID, SequenceNumber>()
            for reading in history.finalReadings
            where reading.user == list.user && reading.entries != nil {
                guard !isUnanswered(reading.chat, at: reading.head) else { continue }
                expected[reading.chat] = reading.head
            }
            var listed = SortedMap<ChatID, SequenceNumber>()
            for row in list.rows where !isUnanswered(row.chat, at: row.head) {
                listed[row.chat] = row.head
            }
            if !list.rows.isEmpty || !expected.isEmpty { count += 1 }
            if listed != expected {
                violations.append(
                    Violation("ListsAreWhole", "\(list.user) sees \(listed), expected \(expected)"))
            }
            let times = list.rows.compactMap { $0.active ?? $0.last?.time }
            if times != times.sorted(by: >) {
                violations.append(
                    Violation("ListsAreWhole", "\(list.user) sees chats in the order of \(times)"))
            }
        }
        return count
    }
}
