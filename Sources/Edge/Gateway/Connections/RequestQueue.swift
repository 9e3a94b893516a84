import Base
import ChatWire
import Settings

/// What a request counts for in the limits of its connection.
struct RequestWeight: Hashable, Sendable {
    enum Kind: Sendable {
        /// Any other request, such as a message. Its answer is small.
        case command
        /// The answer can be a whole page.
        case query
        /// The call sets read or delivered positions. It can wait long, because many marks share
        /// one log entry, so such calls do not wait for each other. A later query waits for them,
        /// and so sees the new positions.
        case marks
    }

    let bytes: Int
    let kind: Kind
}

/// The requests of one WebSocket: the number of those in progress, and those that wait.
///
/// Requests start in the order in which they arrived, so that messages to a chat keep their order.
struct RequestQueue: Sendable {
    struct Waiting: Sendable {
        let frame: ClientFrame
        let weight: RequestWeight
    }

    private var waiting: [Waiting] = []
    /// The index of the first request in `waiting` that has not started.
    private var front = 0
    private var waitingBytes = 0
    /// The number of requests in progress.
    private(set) var outstanding = 0
    private var outstandingBytes = 0
    private var outstandingQueries = 0
    private var outstandingMarks = 0
    /// A message in progress that needs look-ups before it is proposed. Later requests wait for its
    /// answer, so that they cannot overtake it.
    var barrier: FrameID?

    /// The most bytes of waiting requests. The same limit applies to those in progress.
    static let bytesMaximum = 4 << 20
    /// The assumed size of the answer to a query: a page of 512 KiB, plus JSON's escapes.
    private static let answerBytes = 640 << 10

    var hasWaiting: Bool { front < waiting.count }

    /// Whether the next request waits although none is in progress, because the client has not read
    /// earlier answers from its socket. It is `mutating` only so that Swift does not copy the
    /// queue.
    mutating func checkHeldBack() -> Bool { hasWaiting && outstanding == 0 }

    /// Whether a waiting query cannot start before the calls that set marks are answered. It is
    /// `mutating` for the same reason.
    mutating func checkQueryAwaitsMarks() -> Bool {
        outstandingMarks > 0 && hasWaiting && waiting[front].weight.kind == .query
    }

    /// The same as `hasWaiting`, but `mutating`, so that Swift does not copy the queue.
    mutating func checkWaiting() -> Bool { hasWaiting }

    /// Whether a command, as opposed to a query, can start without waiting.
    @inline(__always) func hasRoom(bytes: Int, maximum: Int) -> Bool {
        !hasWaiting && barrier == nil && outstanding < maximum
            && (outstanding == 0 || outstandingBytes + bytes <= Self.bytesMaximum)
    }

    /// Counts a command as in progress. Returns false if it must wait.
    mutating func admit(bytes: Int, maximum: Int) -> Bool {
        guard hasRoom(bytes: bytes, maximum: maximum) else { return false }
        outstanding += 1
        outstandingBytes += bytes
        return true
    }

    /// Queues a request. Returns false if too many wait already.
    mutating func append(_ frame: ClientFrame, bytes: Int, maximum: Int) -> Bool {
        guard waiting.count - front < maximum, waitingBytes + bytes <= Self.bytesMaximum else {
            return false
        }
        waitingBytes += bytes
        let weight = RequestWeight(bytes: bytes, kind: frame.requestKind)
        waiting.append(Waiting(frame: frame, weight: weight))
        return true
    }

    /// Takes the next request if it can start now.
    ///
    /// - Parameter backlog: the bytes that the socket has not sent yet.
    mutating func next(_ settings: GatewaySettings, backlog: Int) -> Waiting? {
        guard hasWaiting, barrier == nil, outstanding < settings.outstandingMaximum else {
            return nil
        }
        let next = waiting[front]
        guard outstanding == 0 || outstandingBytes + next.weight.bytes <= Self.bytesMaximum else {
            return nil
        }
        guard mayStart(next.weight.kind, settings, backlog: backlog) else { return nil }
        front += 1
        if front == waiting.count {
            waiting.removeAll(keepingCapacity: true)
            front = 0
        } else if front >= 64, front * 2 >= waiting.count {
            // Removing from the front moves all other elements, so it is done seldom.
            waiting.removeFirst(front)
            front = 0
        }
        waitingBytes -= next.weight.bytes
        if next.frame.isAnswered {
            outstanding += 1
            outstandingBytes += next.weight.bytes
            outstandingQueries += next.weight.kind == .query ? 1 : 0
            outstandingMarks += next.weight.kind == .marks ? 1 : 0
        }
        return next
    }

    /// Queries and marks wait while the client does not read the answers to earlier queries.
    private func mayStart(
        _ kind: RequestWeight.Kind, _ settings: GatewaySettings, backlog: Int
    ) -> Bool {
        if kind == .command { return true }
        if kind == .query, outstandingMarks > 0 { return false }
        if outstandingQueries == 0 { return backlog <= settings.sessionQueueBytesMaximum }
        return backlog + (outstandingQueries + 1) * Self.answerBytes
            <= settings.connectionQueueBytesMaximum
    }

    mutating func answered(_ id: FrameID, _ weight: RequestWeight) {
        if barrier == id { barrier = nil }
        outstanding -= 1
        outstandingBytes -= weight.bytes
        outstandingQueries -= weight.kind == .query ? 1 : 0
        outstandingMarks -= weight.kind == .marks ? 1 : 0
    }
}

extension CallFrame {
    /// Whether it is `PUT /v1/chats/{id}/marks`. The call is not routed yet when it is queued.
    fileprivate var setsMarks: Bool {
        let (start, end) = ("/v1/chats/".utf8, "/marks".utf8)
        return method.equals("PUT")
            && target.withUnsafeBytes { bytes in
                bytes.starts(with: start)
                    && bytes.dropFirst(start.count).drop { $0 != UInt8(ascii: "/") }
                        .elementsEqual(end)
            }
    }
}

extension ClientFrame {
    fileprivate var requestKind: RequestWeight.Kind {
        switch self {
        case .call(let call) where call.setsMarks: .marks
        case .get, .sync, .call: .query
        case .hello, .send, .mark, .ping, .watch, .typing, .signal, .unknown: .command
        }
    }

    /// Whether the frame is in progress until a group has answered.
    fileprivate var isAnswered: Bool {
        switch self {
        case .send, .get, .sync, .call: true
        case .hello, .mark, .ping, .watch, .typing, .signal, .unknown: false
        }
    }
}
