import Base

/// The entries and abuse reports that a hook has refused, and has not accepted since. Each holds up
/// its chat, or the later reports, for as long as that takes. A hook that accepts other events
/// looks healthy meanwhile, so operators are told which event it is.
struct RefusedEvents: Sendable {
    private struct Refusal: Sendable {
        let reader: HookReaderID
        let seq: SequenceNumber
        let event: String
        let since: Instant
        var answer: HookAnswer
        /// Whether the event was still refused after `HookRetries.parkingDelay`.
        var isOverdue = false
    }

    /// At most one for each chat that waits. Reports have the chat 0.
    private var refusals = SortedMap<ChatID, Refusal>()

    /// The event that has been refused for the longest time; nil if none is overdue.
    var parked: HookObservation? {
        let oldest: Refusal? = refusals.values.filter { $0.isOverdue }.min { $0.since < $1.since }
        return oldest.map { HookObservation.parkedAt(event: $0.event, $0.answer) }
    }

    /// Records that a request with only this event has failed. Returns whether the event has become
    /// overdue by that.
    mutating func record(_ answer: HookAnswer, to item: HookQueue.Item, at now: Instant) -> Bool {
        let event = item.event
        guard var refusal = refusals[event.chat], refusal.reader == item.reader,
            refusal.seq == event.seq
        else {
            refusals[event.chat] = Refusal(
                reader: item.reader, seq: event.seq, event: event.id, since: now, answer: answer)
            return false
        }
        let wasOverdue = refusal.isOverdue
        refusal.answer = answer
        refusal.isOverdue = now - refusal.since >= HookRetries.parkingDelay
        refusals[event.chat] = refusal
        return refusal.isOverdue && !wasOverdue
    }

    mutating func recordSuccess(of items: [HookQueue.Item]) {
        guard !refusals.isEmpty else { return }
        for item in items where item.event.receiver == nil {
            guard let refusal = refusals[item.event.chat], refusal.seq <= item.event.seq else {
                continue
            }
            refusals[item.event.chat] = nil
        }
    }

    /// Forgets the events of all other readers. Their groups' next leaders send them.
    mutating func keep(_ readers: [HookReaderID]) {
        var kept = SortedMap<ChatID, Refusal>()
        for (chat, refusal) in refusals where readers.contains(refusal.reader) {
            kept.append(refusal, forKey: chat)
        }
        refusals = kept
    }
}
