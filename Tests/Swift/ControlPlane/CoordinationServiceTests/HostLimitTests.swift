import Base
import CoordinationService
import Settings
import Testing
import ZooKeeperWire

@Suite("What one address may hold")
struct HostLimitTests {
    private static let elsewhere: Bytes = "127.0.0.2:5000"

    private static var small: Ensemble {
        var settings = CoordinationServiceSettings()
        settings.connectionsPerHostMaximum = 3
        settings.extraSessionsPerHostMaximum = 1
        settings.watchBytesPerHostMaximum = 200
        settings.unfinishedBytesPerHostMaximum = 1_000
        return Ensemble(settings: settings)
    }

    /// The first bytes of a frame of 64 KiB.
    private static func beginning(_ count: Int) -> Bytes {
        Bytes([0, 1] + [UInt8](repeating: 0, count: count - 2))
    }

    @Test("sessions count until they end, also if their connections close before they open")
    func sessions() {
        var ensemble = Self.small
        let first = ensemble.connect()
        for _ in 0..<3 {
            let client = ensemble.dial()
            ensemble.handshake(ConnectRequest(timeoutMilliseconds: 20_000), from: client)
            ensemble.cut(client)
        }
        let clients = [
            ensemble.connect(), ensemble.connect(from: Self.elsewhere), ensemble.reconnect(first),
        ]
        #expect(clients.map { ensemble.clients[$0].isOpen } == [false, true, true])
        ensemble.advance(by: .seconds(15))
        let later = [ensemble.connect(), ensemble.connect()]
        #expect(later.map { ensemble.clients[$0].isOpen } == [true, false])
    }

    @Test("sessions that never reach the log stop counting")
    func lostSessions() {
        var ensemble = Self.small
        for _ in 0..<4 {
            let client = ensemble.dial()
            ensemble.handshake(ConnectRequest(timeoutMilliseconds: 20_000), from: client)
            ensemble.loseProposals(from: 0)
        }
        ensemble.advance(by: .seconds(11))
        let client = ensemble.connect()
        #expect(ensemble.clients[client].isOpen)
    }

    @Test("clients on the node's own machine cannot keep its own session out")
    func ownSession() {
        var ensemble = Self.small
        for _ in 0..<3 { _ = ensemble.connect() }
        let own = ensemble.connect(identities: [AccessIdentity(scheme: "rookery", id: "cluster")])
        #expect(ensemble.clients[own].isOpen)
    }

    @Test("watches of all connections count until they fire or their connection closes")
    func watches() throws {
        var ensemble = Self.small
        let (one, two) = (ensemble.connect(), ensemble.connect())
        let other = ensemble.connect(from: Self.elsewhere)
        func watches(_ path: ZnodePath, _ client: Int) throws -> Bool {
            let read = ReadRequest(path: path, setsWatch: true)
            return try ensemble.call(.exists(read), from: client)?.error == .noNode
        }
        #expect(try [watches("/a", one), watches("/b", two)] == [true, true])
        #expect(try [watches("/c", two), watches("/c", other)] == [false, true])
        _ = try ensemble.create("/b", from: other)
        #expect(try [watches("/c", two), watches("/d", two)] == [true, false])
        ensemble.cut(one)
        #expect(try watches("/d", two))
    }

    @Test("the connection whose incomplete request exceeds the limit is closed")
    func unfinished() {
        var ensemble = Self.small
        let clients = [ensemble.connect(), ensemble.dial(), ensemble.dial(from: Self.elsewhere)]
        for client in clients { ensemble.deliver(Self.beginning(600), from: client) }
        #expect(clients.map { ensemble.clients[$0].isClosed } == [false, true, false])
        let next = ensemble.dial()
        ensemble.deliver(Self.beginning(400), from: next)
        #expect(!ensemble.clients[next].isClosed)
    }

    @Test("a byte now and then keeps no connection open, before or after its handshake")
    func trickle() {
        var ensemble = Self.small
        let clients = [ensemble.dial(), ensemble.connect()]
        for client in clients { ensemble.deliver(Self.beginning(4), from: client) }
        for _ in 0..<14 {
            ensemble.advance(by: .seconds(1))
            for client in clients { ensemble.deliver([0], from: client) }
        }
        #expect(clients.map { ensemble.clients[$0].isClosed } == [true, true])
    }
}
