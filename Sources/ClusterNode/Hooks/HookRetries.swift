import Base

/// Decides from a hook's answers when to try again, and with how many events.
///
/// After a failure the hook gets a pause, then the same events one by one. An event that it refuses
/// alone holds up only its chat.
struct HookRetries: Sendable {
    private struct HeldChat: Sendable {
        var failuresCount = 0
        var retryAt: Instant
        /// Of the hook, at the last attempt.
        var acceptedCount: UInt64
        /// Since when the chat's event is known to be the cause: the hook accepted others.
        var blamedSince: Instant?
    }

    enum Verdict {
        /// Nothing is posted before then.
        case pause(until: Instant)
        /// Go on with other chats.
        case holdChat
        case skipEvent
    }

    private static let pauseMaximum: Duration = .seconds(300)
    private static let parkingDelay: Duration = .seconds(600)
    private static let skippingDelay: Duration = .seconds(3_600)
    private static let heldMaximum = 256

    private var failuresCount = 0
    private var failingSince: Instant?
    private var acceptedCount: UInt64 = 0
    /// So many events still go one by one.
    private var singlesCount = 0
    private var held = SortedMap<ChatID, HeldChat>()
    /// The last answer of a hook that has failed for a long time.
    private(set) var parkedBy: HookAnswer?

    func goesAlone(_ chat: ChatID) -> Bool { singlesCount > 0 || held[chat] != nil }

    func heldChats(at now: Instant) -> [ChatID] {
        held.filter { $0.value.retryAt > now }.map(\.key)
    }

    func nextRetry(after time: Instant) -> Instant? {
        held.values.map(\.retryAt).filter { $0 > time }.min()
    }

    mutating func noteSuccess(in chat: ChatID) {
        (failuresCount, failingSince, parkedBy) = (0, nil, nil)
        acceptedCount += 1
        singlesCount = max(0, singlesCount - 1)
        release(chat)
    }

    mutating func release(_ chat: ChatID) { held.removeValue(forKey: chat) }

    /// - Parameter chat: that of the first event.
    mutating func noteFailure(
        _ answer: HookAnswer, of eventsCount: Int, in chat: ChatID, at now: Instant
    ) -> Verdict {
        let since = failingSince ?? now
        failingSince = since
        if now - since >= Self.parkingDelay { parkedBy = answer }
        if case .status = answer {
            if let known = held[chat] { return refusedAgain(chat, known, at: now) }
            singlesCount = eventsCount > 1 ? eventsCount : 0
            if eventsCount == 1, held.count < Self.heldMaximum {
                held[chat] = HeldChat(
                    retryAt: now + Self.pause(after: 0), acceptedCount: acceptedCount)
            }
        }
        failuresCount += 1
        return .pause(until: now + Self.pause(after: failuresCount - 1))
    }

    private mutating func refusedAgain(_ chat: ChatID, _ known: HeldChat, at now: Instant)
        -> Verdict
    {
        var next = known
        if acceptedCount > known.acceptedCount {
            if let since = known.blamedSince, now - since >= Self.skippingDelay {
                release(chat)
                return .skipEvent
            }
            next.blamedSince = known.blamedSince ?? now
        }
        next.acceptedCount = acceptedCount
        next.failuresCount += 1
        next.retryAt = now + Self.pause(after: next.failuresCount)
        held[chat] = next
        return .holdChat
    }

    private static func pause(after earlierFailures: Int) -> Duration {
        min(.seconds(1 << min(earlierFailures, 9)), pauseMaximum)
    }
}
