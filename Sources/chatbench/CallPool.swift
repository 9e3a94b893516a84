import Base
import HTTPWire
import SystemIO

/// One HTTP request to one server.
struct PooledCall {
    let server: SocketAddress
    let request: Bytes
}

/// Makes many HTTP calls in parallel. Each uses a connection that no other call shares meanwhile.
struct CallPool: ~Copyable {
    /// A response, with the number that its call was given.
    struct Answer {
        let number: Int
        let response: HTTPResponse

        /// Whether the server rejected the call for now. The pool repeats such a call.
        var isTemporary: Bool { [429, 500, 503, 504].contains(response.status) }
    }

    private struct Attempt {
        let call: PooledCall
        let number: Int
        var notBefore = Instant(nanoseconds: 0)
    }

    /// A class, because it owns a descriptor.
    private final class Slot {
        let server: SocketAddress
        let socket: StreamSocket
        var queue = SendQueue()
        var decoder = HTTPResponseDecoder(limits: HTTPLimits(bodyBytesMaximum: 64 << 20))
        var isConnected = false
        /// The call that waits for its response here.
        var call: Attempt?

        init(server: SocketAddress, socket: consuming StreamSocket) {
            self.server = server
            self.socket = socket
        }
    }

    private var poll: EventPoll
    private let buffer = ReadBuffer()
    private var ready: [EventPoll.Ready] = []
    private var slots: [Slot?] = []

    private let slotsPerServer: Int
    private let retryPause: Duration
    private var answers: [Answer] = []
    private var waiting: [Attempt] = []

    init(
        poll: consuming EventPoll, slotsPerServer: Int = 16,
        retryPause: Duration = .milliseconds(50)
    ) {
        self.poll = poll
        self.slotsPerServer = slotsPerServer
        self.retryPause = retryPause
    }

    /// Makes all calls and waits for the responses. Repeats calls that a server rejects as
    /// temporarily impossible.
    ///
    /// - Returns: a response for each call, in order: nil where none arrived within `timeout`, the
    ///   last error response where no better one arrived.
    mutating func perform(
        _ calls: [PooledCall], timeout: Duration
    ) throws(BenchFailure) -> [HTTPResponse?] {
        let start = SystemClock.instant()
        var responses = [HTTPResponse?](repeating: nil, count: calls.count)
        var unansweredCount = calls.count
        for (number, call) in calls.enumerated() { begin(call, number: number) }
        while unansweredCount > 0, SystemClock.instant() < start + timeout {
            for answer in try collect() {
                responses[answer.number] = answer.response
                if !answer.isTemporary { unansweredCount -= 1 }
            }
        }
        waiting = []
        for index in slots.indices where slots[index]?.call != nil { slots[index] = nil }
        return responses
    }

    /// Adds a call. It leaves with the next `collect`.
    mutating func begin(_ call: PooledCall, number: Int) {
        waiting.append(Attempt(call: call, number: number))
    }

    /// Sends the calls that wait, and returns the first responses that arrive within `timeout`.
    mutating func collect(timeout: Duration = .milliseconds(20)) throws(BenchFailure) -> [Answer] {
        try awaitActivity(timeout: timeout)
        defer { answers = [] }
        return answers
    }

    /// The same, but keeps the responses for the next `collect`.
    mutating func awaitActivity(timeout: Duration) throws(BenchFailure) {
        do throws(SystemCallFailure) {
            try turn(timeout: timeout)
        } catch {
            throw .unreachable(error.description)
        }
    }

    private mutating func turn(timeout: Duration) throws(SystemCallFailure) {
        try dispatch(at: SystemClock.instant())
        try poll.wait(timeout: timeout, into: &ready)
        for event in ready {
            guard let slot = slots[Int(event.key)] else { continue }
            if !slot.isConnected {
                connected(slot, at: Int(event.key))
            } else if event.isReadable || event.isBroken {
                read(slot, at: Int(event.key))
            }
            if let slot = slots[Int(event.key)] { flush(slot, at: Int(event.key)) }
        }
    }

    // MARK: Starting calls

    private mutating func dispatch(at now: Instant) throws(SystemCallFailure) {
        let attempts = waiting
        waiting = []
        for attempt in attempts {
            guard attempt.notBefore <= now, let index = try slot(for: attempt.call.server),
                let slot = slots[index]
            else {
                waiting.append(attempt)
                continue
            }
            slot.call = attempt
            slot.queue.append(attempt.call.request)
            if slot.isConnected { flush(slot, at: index) }
        }
    }

    /// Returns a free connection to `server` or opens one; nil if the limit is reached.
    private mutating func slot(for server: SocketAddress) throws(SystemCallFailure) -> Int? {
        var free: Int?
        var count = 0
        for (index, slot) in slots.enumerated() {
            guard let slot else {
                free = index
                continue
            }
            guard slot.server == server else { continue }
            if slot.call == nil { return index }
            count += 1
        }
        guard count < slotsPerServer else { return nil }
        let index = free ?? slots.count
        if free == nil { slots.append(nil) }
        let slot = Slot(server: server, socket: try StreamSocket.connect(to: server))
        try poll.add(slot.socket, key: UInt64(index), for: [.reading, .writing])
        slots[index] = slot
        return index
    }

    // MARK: Connections

    private mutating func connected(_ slot: Slot, at index: Int) {
        do throws(SystemCallFailure) {
            try slot.socket.finishConnecting()
            try poll.change(slot.socket, key: UInt64(index), to: .reading)
            slot.isConnected = true
        } catch {
            drop(slot, at: index)
        }
    }

    private mutating func flush(_ slot: Slot, at index: Int) {
        guard slot.isConnected, !slot.queue.isEmpty else { return }
        do throws(SystemCallFailure) {
            try slot.queue.flush(to: slot.socket)
            try poll.change(
                slot.socket, key: UInt64(index),
                to: slot.queue.isEmpty ? .reading : [.reading, .writing])
        } catch {
            drop(slot, at: index)
        }
    }

    private mutating func read(_ slot: Slot, at index: Int) {
        do throws(SystemCallFailure) {
            switch try slot.socket.read(into: buffer) {
            case .wouldBlock: return
            case .ended: return drop(slot, at: index)
            case .read(let count): slot.decoder.append(buffer.bytes(count))
            }
        } catch {
            return drop(slot, at: index)
        }
        do throws(HTTPFailure) {
            guard let response = try slot.decoder.next() else { return }
            answered(slot, by: response)
            if !response.keepAlive { drop(slot, at: index) }
        } catch {
            drop(slot, at: index)
        }
    }

    private mutating func answered(_ slot: Slot, by response: HTTPResponse) {
        guard let call = slot.call else { return }
        slot.call = nil
        let answer = Answer(number: call.number, response: response)
        answers.append(answer)
        if answer.isTemporary { repeatLater(call) }
    }

    /// Closes the connection and repeats its call later.
    private mutating func drop(_ slot: Slot, at index: Int) {
        slots[index] = nil
        if let call = slot.call { repeatLater(call) }
    }

    private mutating func repeatLater(_ attempt: Attempt) {
        let notBefore = SystemClock.instant() + retryPause
        waiting.append(Attempt(call: attempt.call, number: attempt.number, notBefore: notBefore))
    }
}

extension EventPoll {
    static func made() throws(BenchFailure) -> EventPoll {
        do throws(SystemCallFailure) {
            return try EventPoll()
        } catch {
            throw .unreachable(error.description)
        }
    }
}
