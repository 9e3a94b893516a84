import Coordination
import CoordinationService
import Settings
import Testing
import Base
import ZooKeeperWire

@Suite("Without a leader")
struct ReadOnlyTests {
    /// Two nodes without a leader, with a client on node 1 and a znode `/a`.
    private func alone(
        _ settings: CoordinationServiceSettings = CoordinationServiceSettings()
    ) throws -> (ensemble: Ensemble, client: Int) {
        var ensemble = Ensemble(nodes: 2, settings: settings)
        let client = ensemble.connect(to: 1)
        _ = try ensemble.create("/a", data: "1", from: client)
        ensemble.elect(nil)
        return (ensemble, client)
    }

    @Test("connections wait for a while and continue with the next leader")
    func short() throws {
        var (ensemble, client) = try alone()
        ensemble.send(
            .create(CreateRequest(path: "/b", data: nil, mode: .persistent)), from: client)
        ensemble.send(.ping, from: client)
        ensemble.advance(by: .seconds(1))
        #expect(try ensemble.received(client) == [])
        #expect(!ensemble.clients[client].isClosed)
        ensemble.elect(0)
        #expect(try ensemble.received(client) == ["pong", "ok"])
    }

    @Test("connections are closed after a while")
    func long() throws {
        var (ensemble, client) = try alone()
        ensemble.advance(by: .seconds(4))
        #expect(ensemble.clients[client].isClosed)
    }

    @Test("clients that accept a read-only server read the old tree")
    func readOnly() throws {
        var (ensemble, _) = try alone()
        let client = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(timeoutMilliseconds: 5_000, acceptsReadOnly: true), from: client)
        #expect(ensemble.clients[client].response == nil)
        #expect(ensemble.ask("isro", node: 1) == "null")
        ensemble.advance(by: .seconds(4))
        #expect(ensemble.ask("isro", node: 1) == "ro")
        #expect(ensemble.clients[client].response?.isReadOnly == true)
        #expect(ensemble.clients[client].isOpen)
        #expect(
            try ensemble.call(.getData(ReadRequest(path: "/a")), from: client)?.data == "1")
        for request: ZooKeeperRequest in [
            .create(CreateRequest(path: "/b", data: nil, mode: .persistent)), .sync("/"),
            .multi([]), .delete(DeleteRequest(path: "/a")),
            .setData(SetDataRequest(path: "/a", data: nil)),
        ] {
            #expect(try ensemble.call(request, from: client)?.error == .notReadOnly)
        }
        ensemble.send(.ping, from: client)
        #expect(try ensemble.received(client) == ["pong"])
        ensemble.elect(0)
        #expect(ensemble.clients[client].isClosed)
        #expect(ensemble.ask("isro", node: 1) == "rw")
    }

    @Test("a replicated session can read but not be closed")
    func globalSession() throws {
        var (ensemble, old) = try alone()
        ensemble.advance(by: .seconds(4))
        let client = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(
                timeoutMilliseconds: 5_000, session: ensemble.clients[old].session,
                password: ensemble.clients[old].response?.password ?? Bytes(),
                acceptsReadOnly: true), from: client)
        #expect(try ensemble.call(.closeSession, from: client)?.error == .notReadOnly)
        ensemble.elect(0)
        #expect(ensemble.clients[ensemble.reconnect(old, to: 1)].isOpen)
    }

    @Test("a session that only this node knows can be closed")
    func closing() throws {
        var (ensemble, _) = try alone()
        ensemble.advance(by: .seconds(4))
        let client = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(timeoutMilliseconds: 5_000, acceptsReadOnly: true), from: client)
        #expect(try ensemble.call(.closeSession, from: client)?.error == nil)
        #expect(ensemble.clients[client].isClosed)
    }

    @Test("clients that need a writable server are disconnected without a reply")
    func others() throws {
        var (ensemble, _) = try alone()
        ensemble.advance(by: .seconds(4))
        for accepts in [false, nil] as [Bool?] {
            let client = ensemble.dial(1)
            ensemble.handshake(
                ConnectRequest(timeoutMilliseconds: 5_000, acceptsReadOnly: accepts), from: client)
            ensemble.settle()
            #expect(ensemble.clients[client].isClosed)
            #expect(ensemble.clients[client].response == nil)
        }
    }

    @Test("settings can disable read-only service")
    func off() throws {
        var settings = CoordinationServiceSettings()
        settings.servesReadOnly = false
        var (ensemble, _) = try alone(settings)
        let client = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(timeoutMilliseconds: 5_000, acceptsReadOnly: true), from: client)
        ensemble.advance(by: .seconds(4))
        #expect(ensemble.clients[client].isClosed)
        #expect(
            ensemble.ask("srvr", node: 1)
                == "This ZooKeeper instance is not currently serving requests\n")
    }
}
