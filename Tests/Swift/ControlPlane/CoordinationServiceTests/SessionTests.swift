import Coordination
import CoordinationService
import Testing
import Base
import ZooKeeperWire

@Suite("Sessions")
struct SessionTests {
    @Test("after a restore, an earlier client does not get the session of a new one")
    func restore() {
        var (before, after) = (Ensemble(), Ensemble())
        let earlier = before.connect()
        after.advance(by: .seconds(1))
        let new = after.connect()
        let returning = after.dial()
        after.handshake(
            ConnectRequest(
                timeoutMilliseconds: 10_000, session: before.clients[earlier].session,
                password: before.clients[earlier].response?.password ?? Bytes()),
            from: returning)
        after.settle()
        #expect(after.clients[returning].response?.timeoutMilliseconds == 0)
        #expect(after.clients[new].isOpen)
    }

    @Test("a node's own session has the timeout that it asks for", arguments: [1_000, 60_000])
    func ownTimeout(milliseconds: Int32) {
        var ensemble = Ensemble()
        let own = ensemble.connect(
            timeoutMilliseconds: milliseconds,
            identities: [AccessIdentity(scheme: "rookery", id: "cluster")])
        #expect(ensemble.clients[own].response?.timeoutMilliseconds == milliseconds)
    }

    @Test(
        "the session timeout is between the minimum and the maximum",
        arguments: [
            (-5, 4_000), (0, 4_000), (1, 4_000), (10_000, 10_000), (90_000, 40_000),
        ] as [(Int32, Int32)])
    func negotiation(asked: Int32, given: Int32) throws {
        var ensemble = Ensemble()
        let client = ensemble.connect(timeoutMilliseconds: asked)
        let response = try #require(ensemble.clients[client].response)
        #expect(response.timeoutMilliseconds == given)
        #expect(response.session != .none)
        #expect(response.password.count == 16)
        #expect(response.isReadOnly == false)
    }

    @Test("old clients get a response without the last byte")
    func oldClients() throws {
        var ensemble = Ensemble()
        let client = ensemble.dial()
        ensemble.handshake(
            ConnectRequest(timeoutMilliseconds: 5_000, acceptsReadOnly: nil), from: client)
        ensemble.settle()
        let response = try #require(ensemble.clients[client].response)
        #expect(response.isReadOnly == nil)
        #expect(response.timeoutMilliseconds == 5_000)
    }

    @Test("a session continues on another node with the same id and password")
    func moves() throws {
        var ensemble = Ensemble(nodes: 3)
        let first = ensemble.connect(to: 1)
        _ = try ensemble.create("/e", .ephemeral, from: first)
        let second = ensemble.reconnect(first, to: 2, timeoutMilliseconds: 20_000)
        let (old, new) = (ensemble.clients[first], ensemble.clients[second])
        #expect(new.response?.session == old.response?.session)
        #expect(new.response?.password == old.response?.password)
        #expect(new.response?.timeoutMilliseconds == 20_000)
        #expect(old.isClosed)
        let read = try ensemble.call(.exists(ReadRequest(path: "/e")), from: second)
        #expect(read?.stat?.ephemeralOwner == new.session)
    }

    @Test("a client with a wrong password is told that the session expired")
    func wrongPassword() throws {
        var ensemble = Ensemble(nodes: 2)
        let owner = ensemble.connect(to: 0)
        let other = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(
                timeoutMilliseconds: 5_000, session: ensemble.clients[owner].session,
                password: Bytes([UInt8](repeating: 1, count: 16))),
            from: other)
        ensemble.settle()
        #expect(ensemble.clients[other].response?.timeoutMilliseconds == 0)
        #expect(ensemble.clients[other].response?.session == CoordinationSessionID.none)
        #expect(ensemble.clients[other].response?.password == ConnectResponse.noPassword)
        #expect(ensemble.clients[other].isClosed)
        #expect(!ensemble.clients[owner].isClosed)
        #expect(try ensemble.create("/still", from: owner)?.error == nil)
    }

    @Test("a closed session cannot be attached again")
    func closed() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        let watcher = ensemble.connect()
        _ = try ensemble.create("/e", .ephemeral, from: client)
        _ = try ensemble.call(.exists(ReadRequest(path: "/e", setsWatch: true)), from: watcher)
        let reply = try ensemble.call(.closeSession, from: client)
        #expect(reply?.error == nil)
        #expect(reply?.header.xid == Xid(2))
        #expect(ensemble.clients[client].isClosed)
        #expect(try ensemble.received(watcher) == ["nodeDeleted /e"])
        let again = ensemble.reconnect(client)
        #expect(ensemble.clients[again].response?.timeoutMilliseconds == 0)
        #expect(ensemble.clients[again].isClosed)
    }

    @Test("a client is not shown an older state than it has seen")
    func lastZxidSeen() throws {
        var ensemble = Ensemble(nodes: 2)
        let first = ensemble.connect(to: 0)
        let seen = try #require(try ensemble.create("/a", from: first)?.header.zxid)
        // This client has seen a state that node 1 will not reach.
        let second = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(
                lastZxidSeen: Zxid(seen.rawValue + 5), timeoutMilliseconds: 5_000,
                session: ensemble.clients[first].session,
                password: ensemble.clients[first].response?.password ?? Bytes()),
            from: second)
        ensemble.endTurn(on: 1)
        #expect(ensemble.clients[second].response == nil)
        #expect(!ensemble.clients[second].isClosed)
        // The barrier proves that no node has that state, so the session has expired.
        ensemble.settle()
        #expect(ensemble.clients[second].response?.timeoutMilliseconds == 0)
        #expect(ensemble.clients[second].isClosed)
        #expect(!ensemble.clients[first].isClosed)
    }

    @Test("a node that cannot catch up closes the connection, and does not expire the session")
    func catchUpTimeout() {
        var ensemble = Ensemble(nodes: 2)
        let client = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(lastZxidSeen: Zxid(1 << 40), timeoutMilliseconds: 5_000), from: client)
        ensemble.endTurn(on: 1)
        // The barrier gets no answer.
        ensemble.nodes[1].barriers = []
        ensemble.moveClock(to: ensemble.nanoseconds + Duration.seconds(3).nanoseconds)
        ensemble.tick(on: [1])
        #expect(ensemble.clients[client].response == nil)
        #expect(ensemble.clients[client].isClosed)
    }

    @Test("a handshake waits until the node has applied what the client has seen")
    func catchesUp() throws {
        var ensemble = Ensemble(nodes: 2)
        let first = ensemble.connect(to: 0)
        ensemble.send(.create(CreateRequest(path: "/a", data: nil, mode: .persistent)), from: first)
        ensemble.commit(from: 0)
        ensemble.apply(on: 0)
        ensemble.endTurn(on: 0)
        let seen = try #require(try ensemble.clients[first].take().last?.answer?.header.zxid)
        let second = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(
                lastZxidSeen: seen, timeoutMilliseconds: 5_000,
                session: ensemble.clients[first].session,
                password: ensemble.clients[first].response?.password ?? Bytes()),
            from: second)
        ensemble.endTurn(on: 1)
        ensemble.answerBarriers(on: 1)
        #expect(ensemble.nodes[1].proposals.isEmpty)
        ensemble.settle()
        #expect(ensemble.clients[second].isOpen)
    }

    @Test("requests after the handshake wait for it")
    func pipelinedHandshake() throws {
        var ensemble = Ensemble()
        let client = ensemble.dial()
        ensemble.handshake(ConnectRequest(timeoutMilliseconds: 5_000), from: client)
        ensemble.send(
            .create(CreateRequest(path: "/a", data: nil, mode: .persistent)), from: client)
        ensemble.send(.exists(ReadRequest(path: "/a")), from: client)
        #expect(ensemble.nodes[0].proposals.count == 1)
        #expect(try ensemble.received(client) == ["ok", "ok"])
    }

    @Test("a moved session's old connection is closed when it sends a request")
    func moved() throws {
        var ensemble = Ensemble(nodes: 2)
        let first = ensemble.connect(to: 0)
        let second = ensemble.dial(1)
        ensemble.handshake(
            ConnectRequest(
                timeoutMilliseconds: 5_000, session: ensemble.clients[first].session,
                password: ensemble.clients[first].response?.password ?? Bytes()),
            from: second)
        ensemble.endTurn(on: 1)
        ensemble.commit(from: 1)
        // The move is not applied yet when the client's old connection sends a request.
        ensemble.send(.create(CreateRequest(path: "/a", data: nil, mode: .persistent)), from: first)
        #expect(try ensemble.received(first) == [])
        #expect(ensemble.clients[first].isClosed)
        let read = try ensemble.call(.exists(ReadRequest(path: "/a")), from: second)
        #expect(read?.error == .noNode)
    }
}
