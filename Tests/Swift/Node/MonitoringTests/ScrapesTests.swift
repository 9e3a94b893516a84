import AdminWire
import Base
import Monitoring
import Peering
import Replication
import Testing

@Suite("The scrapes that wait for the cluster's metrics")
struct ScrapesTests {
    private var scrapes = Scrapes()
    private var now = Instant(nanoseconds: 1_000_000_000)
    /// The last one that was sent.
    private var question: RoutedRequest?

    private let voters: [NodeID] = [NodeID(1), NodeID(2), NodeID(3)]
    private let samples = [MetricSample(.problems, labels: ["node_silent"], value: 2)]
    private var answer: RequestResult { .done(MetricSample.encodeList(samples)) }

    private mutating func describe(_ directives: [Scrapes.Directive]) throws -> [String] {
        var lines: [String] = []
        for directive in directives {
            switch directive {
            case .send(let section, let node) where section.kind == .request:
                question = try RoutedRequest(group: section.group, decoding: section.body)
                lines.append("ask \(node)")
            case .send(let section, let node):
                let (request, result) = try RequestResult.decode(section.body)
                #expect(result == answer)
                lines.append("answer \(request) of \(node)")
            case .gather: lines.append("gather")
            case .respond(let connections, let cluster):
                #expect(cluster == samples)
                lines.append("respond to \(connections.map(\.rawValue))")
            case .refuse(let connection): lines.append("refuse \(connection.rawValue)")
            case .malformed(let node, _): lines.append("malformed from \(node)")
            }
        }
        return lines
    }

    private mutating func scrape(_ connection: UInt64, voters: [NodeID]) throws -> [String] {
        try describe(scrapes.scraped(by: ConnectionID(connection), voters: voters, at: now))
    }

    private mutating func reply(_ result: RequestResult, from node: UInt16) throws -> [String] {
        let request: RequestID = try #require(question).request
        return try describe(
            scrapes.receive(result, for: request, from: NodeID(node), voters: voters, at: now))
    }

    private mutating func ask(_ request: UInt64, from node: UInt16) throws -> [String] {
        let question = RoutedRequest(
            request: RequestID(request), group: Gathering.group, stream: 0, kind: .query,
            payload: "/metrics")
        let directives = scrapes.receive(question, from: NodeID(node), at: now)
        return try describe(try #require(directives))
    }

    private mutating func pass(seconds: Int) throws -> [String] {
        now = now + .seconds(seconds)
        return try describe(scrapes.timeDidAdvance(to: now, voters: voters))
    }

    private mutating func endGathering() throws -> [String] {
        try describe(scrapes.gathered(samples, keepingUntil: now + Scrapes.sharingTime))
    }

    @Test("one answer of the first voter serves all that wait, and no later one")
    mutating func fetch() throws {
        #expect(try scrape(1, voters: voters) == ["ask n1"])
        #expect(try scrape(2, voters: voters) == [])
        #expect(try reply(answer, from: 1) == ["respond to [1, 2]"])
        #expect(scrapes.nextDeadline == nil)
        #expect(try scrape(3, voters: voters) == ["ask n1"])
    }

    @Test("a voter gathers once for all that ask meanwhile or in the next five seconds")
    mutating func sharing() throws {
        #expect(try ask(7, from: 4) == ["gather"])
        #expect(try ask(8, from: 4) == [])
        #expect(try ask(9, from: 5) == [])
        #expect(try scrape(1, voters: []) == [])
        #expect(try endGathering() == ["answer r8 of n4", "answer r9 of n5", "respond to [1]"])
        #expect(try pass(seconds: 4) == [])
        #expect(try ask(10, from: 6) == ["answer r10 of n6"])
        #expect(try scrape(2, voters: []) == ["respond to [2]"])
        #expect(try pass(seconds: 1) == [])
        #expect(try ask(11, from: 6) == ["gather"])
    }

    @Test("a node gathers at once if each voter refuses or sends nonsense")
    mutating func refusals() throws {
        #expect(try scrape(1, voters: voters) == ["ask n1"])
        #expect(try reply(.notLeader(leader: nil), from: 1) == ["ask n2"])
        #expect(try reply(.done("{"), from: 2) == ["malformed from n2", "ask n3"])
        #expect(try reply(.notLeader(leader: nil), from: 3) == ["gather"])
        #expect(try endGathering() == ["respond to [1]"])
    }

    @Test("a node gathers after two time-outs, and still takes a late answer")
    mutating func timeouts() throws {
        #expect(try scrape(1, voters: voters) == ["ask n1"])
        #expect(try pass(seconds: 2) == [])
        #expect(try pass(seconds: 1) == ["ask n2"])
        #expect(try pass(seconds: 3) == ["gather"])
        #expect(scrapes.nextDeadline == nil)
        #expect(try reply(.notLeader(leader: nil), from: 2) == [])
        #expect(try reply(answer, from: 1) == ["respond to [1]"])
        #expect(try scrape(2, voters: voters) == [])
        #expect(try endGathering() == ["respond to [2]"])
    }

    @Test("at most 64 wait")
    mutating func limit() throws {
        for connection in UInt64(1)...64 { _ = try scrape(connection, voters: voters) }
        #expect(try scrape(65, voters: voters) == ["refuse 65"])
    }
}
