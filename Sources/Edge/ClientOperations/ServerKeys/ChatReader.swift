import Base
import ClusterRequests
import MessageWire

/// The caller of an operation that reads a chat.
struct ChatReader: Sendable {
    let user: UserID
    /// Whether the caller is a server key that need not be a member.
    var isKey = false

    func request(_ query: MessageQuery, about chat: ChatID) -> ClusterRequest {
        .query(isKey ? .byKey(query) : query, chat: chat)
    }

    func ask(_ query: MessageQuery, about chat: ChatID) -> Step {
        .ask(request(query, about: chat))
    }
}
