import Base
import CoordinationService
import Settings
import Testing
import ZooKeeperWire

@Suite("Leases of sessions")
struct LeaseTests {
    private static let watch: ZooKeeperRequest = .exists(ReadRequest(path: "/a", setsWatch: true))

    /// Lets time pass in which the leader hears nothing of node 1, and node 1 applies nothing.
    private func passUnheard(milliseconds: Int, _ ensemble: inout Ensemble) {
        for _ in 0..<milliseconds / 100 {
            ensemble.moveClock(to: ensemble.nanoseconds + 100_000_000)
            ensemble.tick(on: [0])
            let moment: Moment = ensemble.moment
            ensemble.on(1) { node, directives in
                node.service.timeDidAdvance(to: moment, machine: node.machine, into: &directives)
                node.service.endTurn(into: &directives)
            }
        }
    }

    @Test(
        "a node that is not heard stops answering, and closes before the session can expire",
        arguments: [ZooKeeperRequest.ping, .whoAmI])
    func unheard(request: ZooKeeperRequest) throws {
        var ensemble: Ensemble = Ensemble(nodes: 2)
        let client: Int = ensemble.connect(to: 1, timeoutMilliseconds: 4_000)
        for elapsed in stride(from: 500, through: 3_000, by: 500) {
            ensemble.send(request, from: client)
            passUnheard(milliseconds: 500, &ensemble)
            #expect(try ensemble.clients[client].take().isEmpty == (elapsed > 1_000))
        }
        #expect(ensemble.clients[client].isClosed)
        #expect(ensemble.expired.isEmpty)
        let moved: Int = ensemble.reconnect(client, to: 0)
        #expect(ensemble.clients[moved].isOpen)
    }

    @Test("a node that is heard but applies nothing lets its clients go, and keeps its own session")
    func appliesNothing() throws {
        var ensemble: Ensemble = Ensemble(nodes: 2)
        let client: Int = ensemble.connect(to: 1, timeoutMilliseconds: 4_000)
        let own: Int = ensemble.connect(
            to: 1, timeoutMilliseconds: 4_000,
            identities: [AccessIdentity(scheme: "rookery", id: "cluster")])
        let writer: Int = ensemble.connect(to: 0)
        ensemble.stopped = [1]
        _ = try ensemble.create("/a", from: writer)
        for _ in 0..<8 {
            for pinging in [client, own] { ensemble.send(.ping, from: pinging) }
            passUnheard(milliseconds: 500, &ensemble)
            ensemble.deliverTouches(from: 1)
            ensemble.answerBarriers(on: 1)
        }
        #expect(ensemble.clients[client].isClosed)
        #expect(!ensemble.clients[own].isClosed)
        #expect(try ensemble.clients[own].take().count == 8)
    }

    @Test("a touch for the old leader does not count, and is repeated for the new one")
    func failover() throws {
        var ensemble: Ensemble = Ensemble(nodes: 3)
        let client: Int = ensemble.connect(to: 1)
        ensemble.advance(by: .milliseconds(3_300))
        ensemble.send(.ping, from: client)
        for _ in 0..<2 { ensemble.endTurn(on: 1) }
        ensemble.nodes[1].touches = []
        ensemble.answerBarriers(on: 1)
        ensemble.elect(2)
        ensemble.endTurn(on: 1)
        #expect(try ensemble.clients[client].take().isEmpty)
        #expect(ensemble.nodes[1].touches == [[ensemble.clients[client].session]])
        #expect(try ensemble.received(client) == ["pong"])
        #expect(!ensemble.clients[client].isClosed)
    }

    @Test("a confirmation after the lease's end does not count, since an expiry may be under way")
    func late() throws {
        var ensemble: Ensemble = Ensemble(nodes: 2)
        let client: Int = ensemble.connect(to: 1, timeoutMilliseconds: 4_000)
        ensemble.advance(by: .milliseconds(4_700))
        ensemble.send(.ping, from: client)
        #expect(try ensemble.received(client) == [])
        #expect(ensemble.clients[client].isClosed)
    }

    @Test("a node that lags does not grant a lock that the session has lost since")
    func expiredMeanwhile() throws {
        var ensemble: Ensemble = Ensemble(nodes: 2)
        let client: Int = ensemble.connect(to: 1, timeoutMilliseconds: 4_000)
        ensemble.stopped = [1]
        ensemble.send(
            .create(CreateRequest(path: "/lock", data: nil, mode: .ephemeral)), from: client)
        ensemble.commit(from: 1)
        ensemble.advance(by: .seconds(8))
        #expect(ensemble.expired.count == 1)
        ensemble.apply(on: 1)
        #expect(ensemble.clients[client].isClosed)
        #expect(try ensemble.clients[client].take().isEmpty)
    }

    @Test("a silent client gets its events at once, and is disconnected before its session ends")
    func silent() throws {
        var ensemble: Ensemble = Ensemble(nodes: 2)
        let client: Int = ensemble.connect(to: 1, timeoutMilliseconds: 8_000)
        let writer: Int = ensemble.connect(to: 0)
        _ = try ensemble.call(Self.watch, from: client)
        ensemble.advance(by: .seconds(6))
        _ = try ensemble.create("/a", from: writer)
        #expect(try ensemble.received(client) == ["nodeCreated /a"])
        ensemble.advance(by: .seconds(2))
        #expect(ensemble.clients[client].isClosed)
        #expect(ensemble.expired.isEmpty)
    }

    @Test("large answers wait for a confirmation without turns, and all follow it")
    func largeAnswers() throws {
        var settings: CoordinationServiceSettings = CoordinationServiceSettings()
        settings.backlogBytesPausing = 16
        var ensemble: Ensemble = Ensemble(nodes: 2, settings: settings)
        let client: Int = ensemble.connect(to: 1)
        ensemble.advance(by: .seconds(3))
        for _ in 0..<3 { ensemble.send(.whoAmI, from: client) }
        passUnheard(milliseconds: 200, &ensemble)
        #expect(try ensemble.clients[client].take().isEmpty)
        #expect(try #require(ensemble.nodes[1].service.nextDeadline) > ensemble.moment.monotonic)
        ensemble.advance(by: .seconds(1))
        #expect(try ensemble.received(client) == ["ok", "ok", "ok"])
    }
}
