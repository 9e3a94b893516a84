import Base

/// Chats whose events for a webhook or a push service must wait, for example for a retry. Each has
/// the time at which it is due.
struct HeldChats: Sendable {
    /// The most chats that wait for a retry, for one replica group and one webhook or push service.
    static let countMaximum = 8_192

    private var times = DeadlineQueue<ChatID>()

    /// Nil if none waits.
    var nextDue: Instant? { times.earliestNanoseconds.map(Instant.init(nanoseconds:)) }
    var count: Int { times.count }

    mutating func hold(_ chat: ChatID, until time: Instant) {
        times.set(chat, atNanoseconds: time.nanoseconds)
    }

    /// Returns whether the chat was waiting.
    mutating func remove(_ chat: ChatID) -> Bool { times.cancel(chat) }

    mutating func takeDue(at now: Instant) -> [ChatID] {
        var due: [ChatID] = []
        while let chat = times.popDue(atNanoseconds: now.nanoseconds) { due.append(chat) }
        return due
    }
}
