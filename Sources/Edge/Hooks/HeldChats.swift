import Base

/// Chats that wait for another attempt.
struct HeldChats: Sendable {
    /// Held chats of one reader.
    static let countMaximum = 8_192
    /// Each look passes all chats.
    private static let lookInterval: Duration = .milliseconds(100)

    private var times = SortedMap<ChatID, Instant>()
    /// No chat is due before. Nil if none waits.
    private(set) var nextDue: Instant?

    var count: Int { times.count }

    mutating func hold(_ chat: ChatID, until time: Instant) {
        times[chat] = time
        nextDue = min(time, nextDue ?? time)
    }

    /// Returns whether the chat was waiting.
    mutating func remove(_ chat: ChatID) -> Bool { times.removeValue(forKey: chat) != nil }

    mutating func takeDue(at now: Instant) -> [ChatID] {
        guard let nextDue, nextDue <= now else { return [] }
        var (due, rest) = ([ChatID](), SortedMap<ChatID, Instant>())
        for (chat, time) in times {
            if time <= now { due.append(chat) } else { rest[chat] = time }
        }
        times = rest
        self.nextDue = times.values.min().map { max($0, now + Self.lookInterval) }
        return due
    }
}
