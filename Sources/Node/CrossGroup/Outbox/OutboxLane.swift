import Base

/// A queue of chats whose membership changes wait in the outbox for one message group, and the
/// number of changes in flight. Each message group has two such lanes, so that a long backlog does
/// not delay new changes.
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
    /// The index of the first chat in `waiting` that has not been taken yet.
    private var head = 0

    mutating func append(_ chat: ChatID) { waiting.append(chat) }

    mutating func popFirst() -> ChatID? {
        guard head < waiting.count else { return nil }
        let chat = waiting[head]
        head += 1
        // Compact only when half of the array is unused, so that the amortised cost is constant.
        if head * 2 >= waiting.count {
            waiting = Array(waiting[head...])
            head = 0
        }
        return chat
    }
}
