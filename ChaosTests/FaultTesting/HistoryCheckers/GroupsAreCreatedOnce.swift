import Base
import ChatWire

/// A request that a client sent once takes effect once, even if nodes retry it among themselves.
/// Each group chat has a title of its own, so a second chat with that title shows a second effect.
enum GroupsAreCreatedOnce {
    /// - Returns: the number of rows of chat lists that it compared with a creation.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        // Only for lookups: its order is random.
        var chats: [String: ChatID] = [:]
        for index in history.changes.indices where history.changes[index].attemptsCount == 1 {
            chats[History.title(ofChange: index)] = history.changes[index].chat
        }
        for row in history.finalLists.flatMap(\.rows) {
            guard let title = row.title, let chat = chats[title] else { continue }
            count += 1
            if chat == row.chat { continue }
            violations.append(
                Violation("GroupsAreCreatedOnce", "one request created \(chat) and \(row.chat)"))
            break
        }
        return count
    }
}
