import Base
import ChatWire

/// The messages that are not acknowledged, in the order in which the application sent them.
///
/// Each has a number, which is also the `id` of its frame. Numbers are consecutive, so a lookup is
/// arithmetic. An answered message leaves an empty slot; empty slots at the front are removed.
struct SendQueue: Sendable {
    struct PendingSend: Sendable {
        let chat: ChatID
        let draft: MessageDraft
        var state = State.queued
        var failuresCount = 0
    }

    enum State: Sendable {
        /// Not sent on this connection yet.
        case queued
        /// Sent; the answer is pending.
        case sent(answerBy: Instant)
        /// Rejected with a temporary error; it will be sent again.
        case paused(until: Instant)
    }

    private var slots: [PendingSend?] = []
    /// Slots before this one are empty.
    private var front = 0
    /// The number of `slots[0]`.
    private var firstNumber: Int64 = 1
    /// No slot before this one is queued.
    private var nextQueued = 0
    /// The number of all pending messages.
    private(set) var count = 0
    /// The number of messages sent on this connection and not answered.
    private(set) var sentCount = 0

    private static let emptySlotsMaximum = 64

    mutating func append(chat: ChatID, draft: MessageDraft) {
        slots.append(PendingSend(chat: chat, draft: draft))
        count += 1
    }

    /// Removes the message with this number; nil if it was answered before.
    mutating func remove(_ number: Int64) -> PendingSend? {
        guard let index = index(of: number), let message = slots[index] else { return nil }
        if case .sent = message.state { sentCount -= 1 }
        slots[index] = nil
        count -= 1
        while front < slots.count, slots[front] == nil { front += 1 }
        nextQueued = max(nextQueued, front)
        removeEmptySlots()
        return message
    }

    /// Removes the message with this id, if it is pending. O(count).
    mutating func remove(_ id: ClientMessageID, of chat: ChatID) {
        let index = slots.firstIndex { $0?.draft.clientID == id && $0?.chat == chat }
        if let index { _ = remove(firstNumber + Int64(index)) }
    }

    /// The next message to send. It counts as sent from now on.
    mutating func takeQueued(answerBy deadline: Instant) -> SendFrame? {
        while nextQueued < slots.count {
            let index = nextQueued
            nextQueued += 1
            guard let message = slots[index], case .queued = message.state else { continue }
            slots[index]?.state = .sent(answerBy: deadline)
            sentCount += 1
            return SendFrame(
                id: .number(firstNumber + Int64(index)), chat: message.chat, draft: message.draft)
        }
        return nil
    }

    /// How often the message with this number has got a temporary error; nil if it is no longer
    /// pending.
    func failuresCount(of number: Int64) -> Int? {
        guard let index = index(of: number) else { return nil }
        return slots[index]?.failuresCount
    }

    /// Delays a message that has got a temporary error.
    mutating func pause(_ number: Int64, until: Instant) {
        guard let index = index(of: number), let message = slots[index] else { return }
        if case .sent = message.state { sentCount -= 1 }
        slots[index]?.state = .paused(until: until)
        slots[index]?.failuresCount += 1
    }

    /// Queues the messages whose pause has ended. O(count).
    mutating func resume(at now: Instant) {
        for index in front..<slots.count {
            guard case .paused(let until)? = slots[index]?.state, until <= now else { continue }
            slots[index]?.state = .queued
            nextQueued = min(nextQueued, index)
        }
    }

    /// Queues all messages again, because the connection has changed.
    mutating func restart() {
        for index in front..<slots.count where slots[index] != nil {
            slots[index]?.state = .queued
        }
        nextQueued = front
        sentCount = 0
    }

    /// The earliest deadline for an answer and the earliest end of a pause. O(count).
    func deadlines() -> (answer: Instant?, pause: Instant?) {
        var (answer, pause): (Instant?, Instant?)
        for index in front..<slots.count {
            switch slots[index]?.state {
            case .sent(let due): answer = min(answer ?? due, due)
            case .paused(let until): pause = min(pause ?? until, until)
            case .queued, nil: continue
            }
        }
        return (answer, pause)
    }

    private func index(of number: Int64) -> Int? {
        let index = number - firstNumber
        return index >= front && index < slots.count ? Int(index) : nil
    }

    /// Removes empty slots in large batches, so that each slot is moved a bounded number of times.
    private mutating func removeEmptySlots() {
        guard front == slots.count || front >= Self.emptySlotsMaximum && front * 2 >= slots.count
        else {
            return
        }
        slots.removeFirst(front)
        firstNumber += Int64(front)
        nextQueued -= front
        front = 0
    }
}
