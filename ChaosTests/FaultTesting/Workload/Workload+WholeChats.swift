import Base
import ChatWire

/// The key `wholeChats`: chats stay so short that one page holds them. Each read then returns a
/// whole list, which the checker Elle needs.
extension Workload {
    /// The operations on one chat. Half of them are messages. Each adds at most one entry, and a
    /// page has up to 200.
    private static let shortChatOperationsMaximum = 60

    /// The client's oldest chat that is still short. Taking the oldest makes all clients use the
    /// same chats.
    mutating func takeShortChat(_ client: Int) -> ChatID? {
        let chat = clients[client].chats.keys.first {
            operationsCounts[$0] ?? 0 < Self.shortChatOperationsMaximum
        }
        if let chat { operationsCounts[chat, default: 0] += 1 }
        return chat
    }

    mutating func useShortChat(_ client: Int, _ chat: ChatID, _ world: inout some ClientWorld) {
        switch clients[client].random.below(100) {
        case 0..<30: sendLive(client, chat, &world)
        case 30..<50: post(client, chat, &world)
        case 50..<53: repost(client)
        default: clients[client].queuedRequests.append(.readWhole(chat))
        }
    }
}
