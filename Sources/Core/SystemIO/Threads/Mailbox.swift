public import Synchronization

/// Messages from any thread to one thread. Threads share nothing else.
///
/// Messages of one sender keep their order. The mailbox is unbounded, so senders must limit
/// themselves, for example to one pending batch. A message costs one lock, and one system call if
/// it wakes the receiver. The methods are inlinable, since generic code would look up the types of
/// the messages in each call.
public final class Mailbox<Message: Sendable>: Sendable {
    @usableFromInline struct State {
        @usableFromInline var messages = ContiguousArray<Message>()
        /// Whether the receiver has been woken since it last emptied the mailbox.
        @usableFromInline var hasSignaled = false
    }

    /// Signaled by the first message after the receiver has emptied the mailbox.
    public let wakeUp: WakeUp
    @usableFromInline let state = Mutex(State())

    public init() throws(SystemCallFailure) { wakeUp = try WakeUp() }

    @inlinable
    public func post(_ message: Message) {
        let mustSignal = state.withLock { state in
            state.messages.append(message)
            defer { state.hasSignaled = true }
            return !state.hasSignaled
        }
        if mustSignal { wakeUp.ring() }
    }

    /// Posts the messages and empties the array, both under the lock. The receiver therefore has
    /// the last references to their contents, and it is the receiver's thread that frees them.
    @inlinable
    public func post(taking messages: inout [Message]) {
        let mustSignal = state.withLock { state in
            state.messages.append(contentsOf: messages)
            messages.removeAll(keepingCapacity: true)
            defer { state.hasSignaled = true }
            return !state.hasSignaled
        }
        if mustSignal { wakeUp.ring() }
    }

    /// Takes all messages without waiting.
    ///
    /// - Parameter messages: replaced by the messages. Reuse the array to avoid allocations.
    @inlinable
    public func drain(into messages: inout ContiguousArray<Message>) {
        messages.removeAll(keepingCapacity: true)
        // Clear the signal first. A message that arrives in between is taken now, and only causes a
        // needless wake-up.
        wakeUp.clear()
        state.withLock { state in
            swap(&state.messages, &messages)
            state.hasSignaled = false
        }
    }

    /// Blocks this thread until there are messages, then takes all of them.
    @inlinable
    public func receive(into messages: inout ContiguousArray<Message>) {
        repeat {
            wakeUp.wait()
            drain(into: &messages)
        } while messages.isEmpty
    }
}
