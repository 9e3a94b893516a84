import Base
import ClusterRequests

/// Holds the events for a webhook with the setting `externalIDs`, while the node looks up the app's
/// own ids of their users and chats.
///
/// One look-up runs at a time, for all events that have come before it. So the events keep their
/// order, and a busy hook needs few look-ups.
struct ExternalIDQueue: Sendable {
    /// The events of the running look-up.
    private var asked: [HookQueue.Item] = []
    private var waiting: [HookQueue.Item] = []

    /// Whether the `HookReader`s, which read replica groups and make the events, may begin new
    /// work. They may not while events wait for the next look-up, which bounds this queue.
    var hasRoom: Bool { waiting.isEmpty }

    mutating func add(_ items: [HookQueue.Item]) { waiting += items }

    /// The look-up to send now, if any. Pass its answer to `take`.
    mutating func nextLookup() -> ClusterRequest? {
        guard asked.isEmpty, !waiting.isEmpty else { return nil }
        swap(&asked, &waiting)
        return EventSubjects.lookUp(for: asked.map(\.event.subjects))
    }

    /// Takes the look-up's answer. Returns the events that are ready, or after a failure those that
    /// their readers must read again. These include the waiting events, which must not overtake the
    /// failed ones.
    mutating func take(
        _ answer: ClusterResponse
    ) -> (ready: [HookQueue.Item], failed: [HookQueue.Item]) {
        var items: [HookQueue.Item] = []
        swap(&items, &asked)
        guard let ids = ExternalIDs(answer) else {
            defer { waiting = [] }
            return ([], items + waiting)
        }
        for place in items.indices { items[place].event.add(ids) }
        return (items, [])
    }
}
