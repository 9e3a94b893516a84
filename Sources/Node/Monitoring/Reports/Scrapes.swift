import AdminWire
import Base
import Peering
import Replication

/// The requests for `/metrics` that wait for the metrics of the whole cluster.
///
/// Prometheus requests (scrapes) the metrics of every node. To compute those of the cluster, a node
/// must collect a report from every other node, which is a *gathering*. If each of 256 nodes did
/// that for its own scrape, they would send 65,000 reports. So a node asks a voter of the
/// coordination group, which shares the result of one gathering with all that ask.
///
/// The parameter `voters` of the methods lists the voters that are not silent, in the same order on
/// all nodes. If the list is empty, this node gathers. It is always empty on a voter and in a small
/// cluster.
///
/// The answer is a list of `MetricSample`s and not of problems, so that its size does not depend on
/// the cluster. If the voters fail or are late, the node gathers by itself, so alerts fire even if
/// all voters are down.
public struct Scrapes: Sendable {
    public enum Directive: Sendable {
        case send(PeerSection, to: NodeID)
        /// Begin a gathering, and pass its result to `gathered`.
        case gather
        case respond(to: [ConnectionID], cluster: [MetricSample])
        /// Too many requests wait.
        case refuse(ConnectionID)
        /// A voter's answer does not decode.
        case malformed(from: NodeID, AdminFailure)
    }

    /// Enough for a voter's gathering and its decoding, unless a link is slow.
    private static let voterTimeout: Duration = .milliseconds(2_500)
    /// The most voters whose time-out a scrape waits for. Prometheus waits for 10 s by default, and
    /// this node may still have to gather for 4 s by itself.
    private static let timeoutsMaximum = 2
    /// How long a node of a large cluster answers with the result of its last gathering.
    public static let sharingTime: Duration = .seconds(5)
    private static let target = Bytes(AdminRoutes.metrics().request.target)

    private var connections: [ConnectionID] = []
    /// The latest question of each peer. Its answer serves all scrapes that wait there.
    private var peers = SortedMap<NodeID, RequestID>()
    /// The result of the last gathering, and until when it answers further requests.
    private var kept: (samples: [MetricSample], encoded: Bytes, until: Instant)?
    private var isGathering = false
    /// The number of the current question. Each voter that is asked gets the same number, so that a
    /// late answer still counts.
    private var question: RequestID?
    private var asked: [NodeID] = []
    private var timeoutsCount = 0
    /// When this node gives up on the voter that it asked last. Nil while it waits for none.
    public private(set) var nextDeadline: Instant?

    public init() {}

    public mutating func scraped(by connection: ConnectionID, voters: [NodeID], at now: Instant)
        -> [Directive]
    {
        if let kept, now < kept.until { return [.respond(to: [connection], cluster: kept.samples)] }
        guard connections.count < Gatherings.countMaximum else { return [.refuse(connection)] }
        connections.append(connection)
        return begin(voters, at: now)
    }

    /// Handles a peer's question for the cluster's metrics. Returns nil for any other question.
    public mutating func receive(_ question: RoutedRequest, from node: NodeID, at now: Instant)
        -> [Directive]?
    {
        guard question.payload == Self.target else { return nil }
        if let kept, now < kept.until {
            return [Self.reply(kept.encoded, for: question.request, to: node)]
        }
        peers[node] = question.request
        return begin([], at: now)
    }

    public mutating func receive(
        _ result: RequestResult, for request: RequestID, from node: NodeID, voters: [NodeID],
        at now: Instant
    ) -> [Directive] {
        guard awaits(request) else { return [] }
        var directives: [Directive] = []
        if case .done(let encoded) = result {
            do throws(AdminFailure) {
                return answerAll(with: try MetricSample.decodeList(encoded), encoded)
            } catch {
                directives.append(.malformed(from: node, error))
            }
        }
        return node == asked.last && !isGathering ? directives + ask(voters, at: now) : directives
    }

    public func awaits(_ request: RequestID) -> Bool { request == question }

    public mutating func timeDidAdvance(to now: Instant, voters: [NodeID]) -> [Directive] {
        guard let nextDeadline, nextDeadline <= now else { return [] }
        timeoutsCount += 1
        return ask(timeoutsCount < Self.timeoutsMaximum ? voters : [], at: now)
    }

    /// - Parameter end: until then, the samples also answer later requests.
    public mutating func gathered(_ samples: [MetricSample], keepingUntil end: Instant)
        -> [Directive]
    {
        let encoded: Bytes = MetricSample.encodeList(samples)
        (kept, isGathering) = ((samples, encoded, end), false)
        return answerAll(with: samples, encoded)
    }

    private mutating func begin(_ voters: [NodeID], at now: Instant) -> [Directive] {
        guard question == nil, !isGathering else { return [] }
        // The number is taken from the clock, because a late answer may still arrive for a question
        // from before a restart. The top bit distinguishes it from the numbers of `Gatherings`.
        question = RequestID(1 << 63 | UInt64(clamping: now.nanoseconds))
        (asked, timeoutsCount) = ([], 0)
        return ask(voters, at: now)
    }

    private mutating func ask(_ voters: [NodeID], at now: Instant) -> [Directive] {
        guard let question, let voter = voters.first(where: { !asked.contains($0) }) else {
            (isGathering, nextDeadline) = (true, nil)
            return [.gather]
        }
        asked.append(voter)
        nextDeadline = now + Self.voterTimeout
        return [.send(RoutedRequest(question, asking: Self.target).section, to: voter)]
    }

    private mutating func answerAll(with samples: [MetricSample], _ encoded: Bytes) -> [Directive] {
        var directives: [Directive] = peers.map { Self.reply(encoded, for: $1, to: $0) }
        if !connections.isEmpty { directives.append(.respond(to: connections, cluster: samples)) }
        (connections, peers, question, nextDeadline) = ([], SortedMap(), nil, nil)
        return directives
    }

    private static func reply(_ encoded: Bytes, for request: RequestID, to node: NodeID)
        -> Directive
    {
        let body: Bytes = RequestResult.done(encoded).encoded(for: request)
        return .send(PeerSection(kind: .reply, group: Gathering.group, body: body), to: node)
    }
}
