import Base
import ChatWire

/// At the end, each user's chat list has exactly the chats that the user can read, each with its
/// last entry, the newest first.
enum ListsAreWhole {
    static func check(_ history: History, into violations: inout [Violation]) {
        for list in history.finalLists {
            var expected = SortedMap<ChatID, SequenceNumber>()
            for reading in history.finalReadings
            where reading.user == list.user && reading.entries != nil {
                expected[reading.chat] = reading.head
            }
            var listed = SortedMap<ChatID, SequenceNumber>()
            // The workload cannot know a chat whose creation was never answered. It stays empty.
            for row in list.rows
            where row.head.rawValue > 1
                || history.finalReadings.contains(where: { $0.chat == row.chat })
            {
                listed[row.chat] = row.head
            }
            if listed != expected {
                violations.append(
                    Violation("ListsAreWhole", "\(list.user) sees \(listed), expected \(expected)"))
            }
            let times = list.rows.compactMap(\.last?.time)
            if times != times.sorted(by: >) {
                violations.append(
                    Violation("ListsAreWhole", "\(list.user) sees chats in the order of \(times)"))
            }
        }
    }
}
