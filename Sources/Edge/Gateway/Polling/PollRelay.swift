import Base
import ChatWire
import ClientOperations
import ClusterRequests

/// The requests of long-polling clients whose session is on another node. This node has passed them
/// on to that node, and awaits its answers. Such a client receives frames by `GET`, and sends
/// (posts) them by `POST`.
///
/// A proxy may give each request of a session to any node. The relay keeps no state of a session,
/// so any node can pass on the next request.
///
/// Each request ends exactly once: with its answer, at its deadline, when the link to the other
/// node breaks, or when this node turns its clients away.
struct PollRelay: Sendable {
    typealias Ending = (request: RequestContext, result: OperationResult)

    private struct Waiting: Sendable {
        let context: RequestContext
        let node: NodeID
        /// For a `GET`, which waits for frames, how many frames the client has acknowledged. Nil
        /// for other requests.
        let ack: UInt64?
        let postedBytes: Int
    }

    /// How long a node may take beyond the time that the client wants to wait. The sum stays below
    /// 30 seconds, after which proxies often end a request.
    private static let answerTimeout: Duration = .seconds(4)
    /// The most bytes of posted frames on their way to one node. The limit is for each node, so a
    /// node that hangs delays no posts to the others.
    private static let postedBytesMaximum = 8 << 20

    /// The posted bytes that each node has not answered.
    private var postedBytes: SortedMap<NodeID, Int> = SortedMap()
    private var waiting = HashTable<RequestID, Waiting>()
    private var deadlines = DeadlineQueue<RequestID>()

    var nextDeadline: Instant? { deadlines.earliestNanoseconds.map(Instant.init(nanoseconds:)) }

    /// Returns the id under which to send the request to its session's node.
    ///
    /// - Parameter countMaximum: the most waiting requests. They need a limit, because they stay
    ///   here after their clients have disconnected.
    mutating func add(
        _ request: PollRequest, for context: RequestContext, countMaximum: Int, at now: Instant,
        random: inout SeededRandom
    ) throws(ErrorReport) -> RequestID {
        let node = request.session.node
        var (ack, bytes, deadline) = (UInt64?.none, 0, now + Self.answerTimeout)
        switch request.action {
        case .receive(let given, let wait):
            (ack, deadline) = (given, deadline + .milliseconds(wait))
        case .post(let frames): bytes = frames.reduce(0) { $0 + $1.count }
        case .end: break
        }
        guard waiting.count < countMaximum else {
            throw Self.overloaded(
                "\(countMaximum) polls already wait for other nodes (gateway.connectionsMaximum)")
        }
        guard postedBytes[node, default: 0] + bytes <= Self.postedBytesMaximum else {
            throw Self.overloaded(
                "at most \(Self.postedBytesMaximum) bytes of frames may wait for another node")
        }
        // The id is random. A counter would start again after a restart, and a late answer for the
        // previous process would then bring one client the frames of another.
        var id = RequestID(random.next())
        while waiting[id] != nil { id = RequestID(random.next()) }
        waiting[id] = Waiting(context: context, node: node, ack: ack, postedBytes: bytes)
        postedBytes[node] = postedBytes[node, default: 0] + bytes
        deadlines.set(id, atNanoseconds: deadline.nanoseconds)
        return id
    }

    /// Takes the other node's answer. Returns nil if the request has ended before.
    mutating func answered(_ id: RequestID, status: UInt16, _ body: Bytes, by node: NodeID)
        -> Ending?
    {
        guard waiting[id]?.node == node, let request = remove(id) else { return nil }
        if (200..<300).contains(status) {
            return (request.context, .body(status: Int(status), body))
        }
        do throws(FrameFailure) {
            return (request.context, .refused(try ErrorReport(decoding: body)))
        } catch {
            return (request.context, .refused(.unexpectedAnswer))
        }
    }

    mutating func takeOverdue(at now: Instant) -> [Ending] {
        var endings: [Ending] = []
        while let id = deadlines.popDue(atNanoseconds: now.nanoseconds), let request = remove(id) {
            endings.append((request.context, Self.unanswered(by: request.node)))
        }
        return endings
    }

    /// The link to a node broke.
    mutating func lost(_ node: NodeID) -> [Ending] {
        postedBytes.removeValue(forKey: node)
        return end(waiting.sortedKeys().filter { waiting[$0]?.node == node })
    }

    /// Ends each `GET`, so that its client asks another node before this one stops.
    mutating func takeReceives() -> [Ending] {
        end(waiting.sortedKeys().filter { waiting[$0]?.ack != nil })
    }

    /// A `GET` ends without frames. That loses none: the session keeps them until their `ack`.
    private mutating func end(_ ids: [RequestID]) -> [Ending] {
        ids.compactMap { remove($0) }.map { request in
            guard let ack = request.ack else {
                return (request.context, Self.unanswered(by: request.node))
            }
            return (
                request.context, .body(status: 200, PolledFrames(ack: ack, frames: []).encoded())
            )
        }
    }

    private mutating func remove(_ id: RequestID) -> Waiting? {
        guard let request = waiting.removeValue(forKey: id) else { return nil }
        deadlines.cancel(id)
        postedBytes.update(request.node) { $0 -= request.postedBytes }
        return request
    }

    private static func unanswered(by node: NodeID) -> OperationResult {
        var report = ErrorReport(GatewayFailure.timeout)
        report.message = "the session's node \(node) has not answered, the outcome is unknown"
        return .refused(report)
    }

    private static func overloaded(_ message: String) -> ErrorReport {
        var report = ErrorReport(GatewayFailure.overloaded)
        report.message = message
        return report
    }
}
