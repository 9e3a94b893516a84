import Base

/// Changes for one message group: how many are in flight, and which chats wait for their turn.
struct OutboxLane: Sendable {
    struct ID: Hashable, Sendable {
        enum Kind: Hashable, Sendable {
            /// Changes that were just decided, or whose callers wait.
            case live
            /// What an earlier leader left behind, and what did not fit into the other lane.
            case backlog
        }

        var group: ReplicaGroupID
        var kind: Kind
    }

    var inFlightCount = 0
    private var waiting: [ChatID] = []
    /// The chats before it have had their turn.
    private var head = 0

    mutating func append(_ chat: ChatID) { waiting.append(chat) }

    mutating func popFirst() -> ChatID? {
        guard head < waiting.count else { return nil }
        let chat = waiting[head]
        head += 1
        // This frees at least half of the array, so the moves stay in proportion to the chats.
        if head * 2 >= waiting.count {
            waiting = Array(waiting[head...])
            head = 0
        }
        return chat
    }
}
