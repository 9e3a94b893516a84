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

        /// Whether the server rejected the call for now. The pool retries such a call.
        var isTemporary: Bool { [429, 500, 503, 504].contains(response.status) }
    }

    private struct Attempt {
        let call: PooledCall
        let number: Int
        var notBefore = Instant(nanoseconds: 0)
    }

    /// One connection. It is a class, because the search for a free connection would otherwise copy
    /// each decoder.
    private final class Slot {
        let server: SocketAddress
        var decoder = HTTPResponseDecoder(limits: HTTPLimits(bodyBytesMaximum: 64 << 20))
        /// The call that waits for its response here.
        var call: Attempt?

        init(server: SocketAddress) { self.server = server }
    }

    private let loop: SocketLoop
    /// The connections, by their keys in `loop`.
    private var slots: [UInt64: Slot] = [:]

    /// The most connections to one server.
    private let slotsPerServer: Int
    private let retryPause: Duration
    private var answers: [Answer] = []
    private var waiting: [Attempt] = []

    init(slotsPerServer: Int = 16, retryPause: Duration = .milliseconds(50)) throws(BenchFailure) {
        loop = try BenchFailure.catching(SocketLoop.init)
        self.slotsPerServer = slotsPerServer
        self.retryPause = retryPause
    }

    /// Makes all calls and waits for the responses. Retries calls that a server rejects as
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
        for (key, slot) in slots where slot.call != nil { drop(key) }
        waiting = []
        return responses
    }

    /// Adds a call. The next `collect` sends it.
    mutating func begin(_ call: PooledCall, number: Int) {
        waiting.append(Attempt(call: call, number: number))
    }

    /// Sends the calls that wait, and returns the first responses that arrive within `timeout`.
    mutating func collect(timeout: Duration = .milliseconds(20)) throws(BenchFailure) -> [Answer] {
        try awaitActivity(timeout: timeout)
        defer { answers = [] }
        return answers
    }

    /// Like `collect`, but keeps the responses for the next `collect`.
    mutating func awaitActivity(timeout: Duration) throws(BenchFailure) {
        let loop = loop
        try BenchFailure.catching {
            try dispatch(at: SystemClock.instant())
            try loop.wait(timeout: timeout) { key, event in
                switch event {
                case .connected: break
                case .received(let bytes): receive(bytes, over: key)
                case .closed: drop(key)
                }
            }
        }
    }

    // MARK: Starting calls

    private mutating func dispatch(at now: Instant) throws(SystemCallFailure) {
        let attempts = waiting
        waiting = []
        for attempt in attempts {
            guard attempt.notBefore <= now, let key = try slot(for: attempt.call.server) else {
                waiting.append(attempt)
                continue
            }
            slots[key]?.call = attempt
            loop.send(attempt.call.request, over: key)
        }
    }

    /// Returns a free connection to `server` or opens one; nil if the limit is reached.
    private mutating func slot(for server: SocketAddress) throws(SystemCallFailure) -> UInt64? {
        var count = 0
        for (key, slot) in slots where slot.server == server {
            if slot.call == nil { return key }
            count += 1
        }
        guard count < slotsPerServer else { return nil }
        let key = try loop.connect(to: server)
        slots[key] = Slot(server: server)
        return key
    }

    // MARK: Responses

    private mutating func receive(_ bytes: Bytes, over key: UInt64) {
        guard let slot = slots[key] else { return }
        slot.decoder.append(bytes)
        do throws(HTTPFailure) {
            guard let response = try slot.decoder.next() else { return }
            answered(slot, by: response)
            if !response.keepAlive { drop(key) }
        } catch {
            drop(key)
        }
    }

    private mutating func answered(_ slot: Slot, by response: HTTPResponse) {
        guard let call = slot.call else { return }
        slot.call = nil
        let answer = Answer(number: call.number, response: response)
        answers.append(answer)
        if answer.isTemporary { retryLater(call) }
    }

    /// Closes the connection and retries its call later.
    private mutating func drop(_ key: UInt64) {
        loop.close(key)
        if let call = slots.removeValue(forKey: key)?.call { retryLater(call) }
    }

    private mutating func retryLater(_ attempt: Attempt) {
        let notBefore = SystemClock.instant() + retryPause
        waiting.append(Attempt(call: attempt.call, number: attempt.number, notBefore: notBefore))
    }
}
