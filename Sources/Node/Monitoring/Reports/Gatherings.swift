import AdminWire
import Base
import ChatTypes
import Peering
import Replication

/// The operators' requests that wait until each node has sent its part of the answer.
///
/// One admin port answers for the whole cluster. Peers are asked only when an operator asks. Each
/// such request, with the answers collected so far, is a `Gathering`.
public struct Gatherings: Sendable {
    public enum Directive: Sendable {
        case send(PeerSection, to: NodeID)
        /// Pass this node's own partial answer to `receive`.
        case addOwnAnswer(RoutedRequest)
        /// Too many requests wait.
        case refuse(ConnectionID)
    }

    static let countMaximum = 64
    public static let limit = ReachedLimit(
        of: .node, countMaximum, "requests that wait for other nodes")

    /// The gatherings that wait for answers. They time out in this order, even if a later one has a
    /// shorter time-out.
    @usableFromInline private(set) var waiting = SortedMap<RequestID, Gathering>()
    /// The gatherings that all nodes have answered, or whose time is over.
    @usableFromInline private(set) var ended: [Gathering] = []
    /// How many have begun and are not answered yet, including those that a worker thread is
    /// decoding.
    private var count = 0
    private var lastRequest: UInt64 = 0

    public init() {}

    /// Sends the question of `new` to the nodes.
    ///
    /// - Parameter silent: the nodes from which this node has not heard lately. They are not asked.
    public mutating func begin(
        _ new: Gathering, on own: NodeID, nodes: [NodeID], silent: [NodeID], at now: Instant
    ) -> [Directive] {
        // A gathering of the nodes' metrics has no connection. It needs no limit, because
        // `Scrapes`, which serves Prometheus, begins only one at a time.
        if count >= Self.countMaximum, let connection = new.connection {
            return [.refuse(connection)]
        }
        count += 1
        var gathering = new
        // Peers may still answer a request from before this node restarted. So request numbers
        // follow the clock, and are not reused.
        lastRequest = max(lastRequest + 1, UInt64(clamping: now.nanoseconds))
        let question = RoutedRequest(RequestID(lastRequest), asking: Bytes(gathering.target))
        let section: PeerSection = question.section
        var directives: [Directive] = []
        gathering.awaited = [own]
        for node in nodes where node != own {
            if !silent.contains(node) {
                gathering.awaited.append(node)
                directives.append(.send(section, to: node))
            } else {
                gathering.survey.silent.append(node)
            }
        }
        waiting[question.request] = gathering
        return directives + [.addOwnAnswer(question)]
    }

    public mutating func receive(_ result: RequestResult, for request: RequestID, from node: NodeID)
    {
        guard waiting[request]?.awaited.contains(node) == true,
            var gathering = waiting.removeValue(forKey: request)
        else { return }
        gathering.awaited.removeAll { $0 == node }
        if case .done(let partial) = result {
            gathering.partials.append((node, partial))
        } else {
            gathering.survey.unreported.append(node)
        }
        if gathering.awaited.isEmpty {
            ended.append(gathering)
        } else {
            waiting[request] = gathering
        }
    }

    @inlinable public var nextDeadline: Instant? { waiting.first?.value.deadline }

    public mutating func timeDidAdvance(to now: Instant) {
        while let first = waiting.first, first.value.deadline <= now {
            waiting[first.key] = nil
            ended.append(first.value)
        }
    }

    @inlinable public var hasEnded: Bool { !ended.isEmpty }

    /// The oldest gathering that a worker should decode. Call `decodingEnded` when the worker has
    /// finished.
    public mutating func takeEnded() -> Gathering? { hasEnded ? ended.removeFirst() : nil }

    public mutating func decodingEnded() { count -= 1 }
}
