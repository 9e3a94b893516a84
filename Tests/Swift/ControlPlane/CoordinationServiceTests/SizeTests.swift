import Base
import Coordination
import CoordinationService
import Settings
import TestSupport
import Testing
import ZooKeeperWire

@Suite("Sizes that clients choose")
struct SizeTests {
    private static func bytes(_ count: Int) -> Bytes {
        Bytes([UInt8](repeating: UInt8(ascii: "x"), count: count))
    }

    private static func name(_ user: Bytes) -> ZooKeeperRequest {
        .auth(AuthenticationRequest(scheme: "digest", credentials: Bytes(user.array + [58, 120])))
    }

    private static let mine = AccessEntry(
        permissions: .all, identity: AccessIdentity(scheme: "auth", id: ""))

    /// A service whose answers may have 1 MiB.
    private static var small: CoordinationServiceSettings {
        var settings = CoordinationServiceSettings.permissive
        settings.backlogBytesMaximum = 2 << 20
        return settings
    }

    @Test("identities that would make every command large are refused")
    func identities() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        #expect(try ensemble.call(Self.name(Self.bytes(60_000)), from: client)?.error == nil)
        #expect(try ensemble.create("/a", from: client)?.error == nil)
        let reply = try ensemble.call(Self.name(Self.bytes(10_000)), from: client)
        #expect(reply?.error == .authFailed)
        #expect(ensemble.clients[client].isClosed)
        #expect(ensemble.log.allSatisfy { $0.command.count < 100_000 })
    }

    @Test("an ACL that names large identities many times is refused, in order")
    func access() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        _ = try ensemble.call(Self.name(Self.bytes(60_000)), from: client)
        let few = CreateRequest(path: "/few", data: nil, access: [Self.mine], mode: .persistent)
        let many = (0..<100).map { number in
            MultiOperation.create(
                CreateRequest(
                    path: ZnodePath(Bytes("/\(number)")), data: nil, access: [Self.mine],
                    mode: .persistent))
        }
        ensemble.send(.create(few), from: client)
        ensemble.send(.multi(many), from: client)
        ensemble.send(.exists(ReadRequest(path: "/few")), from: client)
        #expect(try ensemble.received(client) == ["ok", "invalidACL", "ok"])
    }

    @Test("an answer that no client may leave unread is refused")
    func answers() throws {
        var ensemble = Ensemble(settings: Self.small)
        let client = ensemble.connect()
        _ = try ensemble.call(
            .create(CreateRequest(path: "/b", data: Self.bytes(900_000), mode: .persistent)),
            from: client)
        let read = MultiReadOperation.getData("/b")
        let one = try ensemble.call(.multiRead([read]), from: client)
        guard case .results(let results)? = one?.body, case .data(let data, _)? = results.first
        else {
            Issue.record("no data")
            return
        }
        #expect(data?.count == 900_000)
        let many = try ensemble.call(
            .multiRead([MultiReadOperation](repeating: read, count: 1_000)), from: client)
        #expect(many?.error == .marshallingError)
        let name = Self.bytes(300_000)
        for number in 0..<4 {
            let path = ZnodePath(Bytes(Array("/b/\(number)".utf8) + name.array))
            _ = try ensemble.call(
                .create(CreateRequest(path: path, data: nil, mode: .ephemeral)), from: client)
        }
        for request: ZooKeeperRequest in [
            .getChildren(ReadRequest(path: "/b")), .getChildren2(ReadRequest(path: "/b")),
            .getEphemerals(prefix: "/"),
        ] {
            #expect(try ensemble.call(request, from: client)?.error == .marshallingError)
        }
        #expect(try ensemble.call(.getAllChildrenNumber("/b"), from: client)?.body == .count(4))
        #expect(!ensemble.clients[client].isClosed)
    }

    @Test("a client that asks for much at once gets it over several turns")
    func manyAnswers() throws {
        var ensemble = Ensemble(settings: Self.small)
        let client = ensemble.connect()
        _ = try ensemble.call(
            .create(CreateRequest(path: "/b", data: Self.bytes(900_000), mode: .persistent)),
            from: client)
        for _ in 0..<20 { ensemble.send(.getData(ReadRequest(path: "/b")), from: client) }
        ensemble.settle()
        let first = try ensemble.clients[client].take().count
        #expect(first == 2)
        ensemble.advance(by: .milliseconds(1))
        #expect(try ensemble.received(client).count == 20 - first)
        #expect(!ensemble.clients[client].isClosed)
    }

    @Test("events that no client may leave unread close its connection", .needsOptimizer)
    func events() throws {
        var ensemble = Ensemble(settings: Self.small)
        let owner = ensemble.connect()
        let watcher = ensemble.connect()
        _ = try ensemble.call(
            .addWatch(AddWatchRequest(path: "/", mode: .persistentRecursive)), from: watcher)
        let name = Self.bytes(900_000)
        for number in 0..<6 {
            let path = ZnodePath(Bytes(Array("/\(number)".utf8) + name.array))
            _ = try ensemble.call(
                .create(CreateRequest(path: path, data: nil, mode: .ephemeral)), from: owner)
        }
        #expect(!ensemble.clients[watcher].isClosed)
        _ = try ensemble.call(.closeSession, from: owner)
        #expect(ensemble.clients[watcher].isClosed)
        let stuck = ensemble.nodes[0].observations.filter {
            if case .clientStuck = $0 { true } else { false }
        }
        #expect(stuck.count == 1)
    }

    @Test("the node stops reading from a client whose unanswered requests are large")
    func requests() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        for number in 0..<6 {
            let path = ZnodePath(Bytes("/\(number)"))
            ensemble.send(
                .create(CreateRequest(path: path, data: Self.bytes(1_000_000), mode: .persistent)),
                from: client)
        }
        #expect(ensemble.nodes[0].proposals.count == 5)
        #expect(ensemble.clients[client].isPaused)
        #expect(try ensemble.received(client).count == 6)
        #expect(!ensemble.clients[client].isPaused)
    }

    @Test("the reply to a four-letter word ends at a limit")
    func words() throws {
        var ensemble = Ensemble(settings: .permissive)
        let client = ensemble.connect()
        for number in 0..<20 {
            let path = ZnodePath(Bytes(Array("/\(number)".utf8) + Self.bytes(900_000).array))
            _ = try ensemble.call(.exists(ReadRequest(path: path, setsWatch: true)), from: client)
        }
        for word in ["wchc", "wchp"] {
            let text = ensemble.ask(Bytes(word))
            #expect(text.utf8.count <= 17 << 20)
            #expect(text.contains("(more is not shown)"))
        }
    }

    @Test("a connection has a limit for the memory that its watches take")
    func watches() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        var count = 0
        var error: ZooKeeperError?
        while error != .systemError, count < 100 {
            let path = ZnodePath(Bytes(Array("/\(count)".utf8) + Self.bytes(1_000_000).array))
            error = try ensemble.call(
                .exists(ReadRequest(path: path, setsWatch: true)), from: client)?.error
            count += 1
        }
        #expect(count == 69)
        #expect(try ensemble.call(.exists(ReadRequest(path: "/")), from: client)?.error == nil)
    }

    @Test("a request above the limit is logged with its size, and another protocol is not")
    func largeRequest() {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        let stranger = ensemble.dial()
        let length: [UInt8] = [0, 0x10, 0, 0]
        ensemble.deliver(Bytes(length), from: client)
        ensemble.deliver("GET / HTTP/1.1", from: stranger)
        let expected: [CoordinationServiceObservation] = [
            .requestTooLarge(ensemble.clients[client].connection, bytes: 1 << 20),
            .strangeBytes(ensemble.clients[stranger].connection),
        ]
        #expect(Array(ensemble.nodes[0].observations.suffix(2)) == expected)
    }

    @Test("a new path has a limit of bytes and of names, and an existing one has none")
    func paths() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        let longest = ZnodePath.root.child(named: Self.bytes((16 << 10) - 1))
        #expect(try ensemble.create(longest, from: client)?.body == .path(longest))
        let longer = CreateRequest(path: longest.child(named: "a"), data: nil, mode: .persistent)
        ensemble.send(.create(longer), from: client)
        ensemble.send(.multi([.create(longer)]), from: client)
        ensemble.send(.delete(DeleteRequest(path: longer.path)), from: client)
        #expect(try ensemble.received(client) == ["badArguments", "badArguments", "noNode"])
        let deepest = ZnodePath(Bytes(String(repeating: "/a", count: 128)))
        #expect(try ensemble.create(deepest, from: client)?.error == .noNode)
        #expect(
            try ensemble.create(deepest.child(named: "a"), from: client)?.error == .badArguments)
    }
}
