import AdminWire
import Base
import ChatTypes
import Peering
import Replication

/// The operators' requests that wait for the partial answers of all nodes.
///
/// One admin port answers for the whole cluster. Peers are asked only when an operator asks.
public struct Gatherings: Sendable {
    public enum Directive: Sendable {
        case send(PeerSection, to: NodeID)
        /// Pass this node's own partial answer to `receive`.
        case addOwnAnswer(RoutedRequest)
        /// All nodes have answered, or the time is over.
        case answer(Gathering)
        /// Too many requests wait.
        case refuse(ConnectionID)
        /// A partial answer does not decode.
        case malformed(from: NodeID, AdminFailure)
    }

    private static let countMaximum = 64
    public static let limit = ReachedLimit(
        of: .node, countMaximum, "requests that wait for other nodes")

    /// They end in this order, even if a later one has a shorter time-out.
    @usableFromInline private(set) var waiting = SortedMap<RequestID, Gathering>()
    private var lastRequest: UInt64 = 0

    /// - Parameter silent: the other nodes that are not worth asking.
    public mutating func begin(
        _ new: Gathering, on own: NodeID, nodes: [NodeID], silent: [NodeID], at now: Instant
    ) -> [Directive] {
        guard waiting.count < Self.countMaximum else { return [.refuse(new.connection)] }
        var gathering = new
        // Peers may still answer an earlier process of this node, so the numbers follow the clock.
        lastRequest = max(lastRequest + 1, UInt64(clamping: now.nanoseconds))
        let question = RoutedRequest(
            request: RequestID(lastRequest), group: Gathering.group, stream: 0,
            kind: .query, payload: Bytes(gathering.question.target))
        let section = PeerSection(kind: .request, group: Gathering.group, body: question.encoded())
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

    public mutating func receive(
        _ result: RequestResult, for request: RequestID, from node: NodeID
    ) -> [Directive] {
        guard var gathering = waiting[request], gathering.awaited.contains(node) else { return [] }
        var directives: [Directive] = []
        gathering.awaited.removeAll { $0 == node }
        do throws(AdminFailure) {
            if case .done(let partial) = result {
                try gathering.add(partial)
            } else {
                gathering.survey.unreported.append(node)
            }
        } catch {
            gathering.survey.unreported.append(node)
            directives.append(.malformed(from: node, error))
        }
        waiting[request] = gathering
        return gathering.awaited.isEmpty ? directives + end(request) : directives
    }

    @inlinable public var nextDeadline: Instant? { waiting.first?.value.deadline }

    public mutating func timeDidAdvance(to now: Instant) -> [Directive] {
        var directives: [Directive] = []
        while let first = waiting.first, first.value.deadline <= now {
            directives += end(first.key)
        }
        return directives
    }

    private mutating func end(_ request: RequestID) -> [Directive] {
        guard var gathering = waiting.removeValue(forKey: request) else { return [] }
        gathering.close()
        return [.answer(gathering)]
    }
}
