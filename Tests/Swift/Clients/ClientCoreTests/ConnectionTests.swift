import Base
import ChatWire
import ClientCore
import HTTPWire
import TestSupport
import Testing

@Suite("A client's connection")
struct ConnectionTests {
    @Test("the client upgrades, sends hello with its token, and reports the welcome")
    func greets() throws {
        var server = ScriptedServer { settings in
            settings.following = .pushes
            settings.device = DeviceID(2)
        }
        server.start()
        #expect(server.dialed.count == 1)
        server.upgrade()
        var hello = Hello(id: .number(0), token: "token")
        hello.device = DeviceID(2)
        #expect(server.takeFrames() == [.hello(hello)])
        #expect(!server.client.isConnected)
        server.welcome()
        #expect(server.client.isConnected)
        guard case .welcomed(let welcome)? = server.takeReports().first else {
            Issue.record("no welcome")
            return
        }
        #expect(welcome.session == ClientSessionID(5))
    }

    @Test("bytes may arrive one by one")
    func readsSingleBytes() {
        var server = ScriptedServer()
        server.open()
        var writer = ByteWriter()
        ServerFrame.gap(push: 1, chat: ChatID(4), head: SequenceNumber(2)).encode(into: &writer)
        let bytes = WebSocketEncoder.text(writer.take())
        _ = server.takeFrames()
        for offset in 0..<bytes.count { server.receive(bytes.slice(offset..<offset + 1)) }
        #expect(server.takeGets().map(\.chat) == [ChatID(4)])
    }

    @Test("an unreachable node is followed by another one, with growing delays")
    func backsOff() {
        var server = ScriptedServer()
        server.start()
        var waits: [Duration] = []
        for _ in 0..<20 {
            server.breakConnection()
            #expect(server.takeReports() == [.disconnected(.unreachable)])
            let before = server.now.monotonic
            server.waitForDeadline()
            waits.append(server.now.monotonic - before)
        }
        #expect(server.dialed.count == 21)
        #expect(Set(server.dialed).count == 3)
        for index in 1..<21 { #expect(server.dialed[index] != server.dialed[index - 1]) }
        #expect(waits.allSatisfy { $0 <= .seconds(5) })
        #expect(waits[0] <= .milliseconds(100))
        #expect(waits.contains { $0 > .seconds(1) })
    }

    @Test("a node that accepts the connection but does not answer is left after the timeout")
    func givesUpSilentNodes() {
        var server = ScriptedServer()
        server.start()
        server.connect()
        server.wait(.seconds(9))
        #expect(server.closesCount == 0)
        server.wait(.seconds(1))
        #expect(server.closesCount == 1)
        #expect(server.takeReports() == [.disconnected(.timedOut)])
        server.waitForDeadline()
        #expect(server.dialed.count == 2)
    }

    @Test("pings follow the heartbeat, and a connection without a pong is closed")
    func noticesDeath() {
        var server = ScriptedServer { $0.following = .pushes }
        server.open()
        _ = server.takeFrames()
        server.wait(.seconds(19))
        #expect(server.takeFrames().isEmpty)
        server.wait(.seconds(1))
        #expect(server.takeFrames() == [.ping(push: nil)])
        server.send(#"{"op":"pong","time":1}"#)
        server.wait(.seconds(10))
        #expect(server.client.isConnected)
        server.wait(.seconds(10))
        #expect(server.takeFrames() == [.ping(push: nil)])
        server.wait(.seconds(10))
        #expect(!server.client.isConnected)
        #expect(server.takeReports().last == .disconnected(.timedOut))
    }

    @Test("pings acknowledge pushes, after 128 pushes at the latest")
    func acknowledgesPushes() {
        var server = ScriptedServer { $0.following = .pushes }
        server.open()
        _ = server.takeFrames()
        for push in 1...130 {
            server.send(.entry(push: UInt64(push), ScriptedServer.entry(UInt64(push))))
        }
        #expect(server.takeFrames() == [.ping(push: 128)])
        server.wait(.seconds(20))
        #expect(server.takeFrames() == [.ping(push: 130)])
    }

    @Test("a WebSocket ping is answered")
    func answersPings() {
        var server = ScriptedServer()
        server.open()
        var directives: [ChatClientDirective] = []
        guard let connection = server.connection else {
            Issue.record("no connection")
            return
        }
        server.client.handle(
            .received(connection, WebSocketEncoder.ping("abc")), at: server.now, into: &directives)
        guard case .send(connection, let bytes)? = directives.first else {
            Issue.record("no answer")
            return
        }
        #expect(bytes[0] == 0x8A)
        #expect(bytes.count == 2 + 4 + 3)
    }

    @Test(
        "the client follows goaway after its delay, to the node that it names",
        arguments: [
            (#","url":"ws://n9:99/v1/socket""#, ServerAddress(host: "n9", port: 99)), ("", nil),
        ])
    func followsGoaway(url: String, address: ServerAddress?) {
        var server = ScriptedServer { $0.following = .pushes }
        server.open()
        let first = server.dialed[0]
        server.send(#"{"op":"goaway","reason":"ring","after_ms":700\#(url)}"#)
        #expect(server.client.isConnected)
        server.wait(.milliseconds(699))
        #expect(server.client.isConnected)
        server.wait(.milliseconds(1))
        #expect(server.closesCount == 1)
        #expect(server.takeReports().last == .disconnected(.goneAway(.ring)))
        #expect(server.dialed.count == 2)
        if let address { #expect(server.dialed[1] == address) }
        #expect(server.dialed[1] != first)
    }

    @Test("a node that is not the home node names the right one")
    func followsRedirects() {
        var server = ScriptedServer()
        server.start()
        server.upgrade()
        server.send(
            #"{"op":"error","id":0,"code":"wrong_node","message":"m","retry":"elsewhere","#
                + #""url":"ws://n9:99"}"#)
        server.waitForDeadline()
        #expect(server.dialed.last == ServerAddress(host: "n9", port: 99))
    }

    @Test("a node that is not ready is tried again no earlier than it asked")
    func waitsAsAsked() {
        var server = ScriptedServer()
        server.start()
        server.upgrade()
        server.send(
            #"{"op":"error","id":0,"code":"not_ready","message":"m","retry":"same","after_ms":900}"#
        )
        server.wait(.milliseconds(899))
        #expect(server.dialed.count == 1)
        server.wait(.milliseconds(1))
        #expect(server.dialed.count == 2)
    }

    @Test("a rejected token stops the client")
    func stopsWithoutToken() {
        var server = ScriptedServer()
        server.start()
        server.upgrade()
        server.send(#"{"op":"error","code":"token_expired","message":"m","retry":"no"}"#)
        #expect(server.client.isStopped)
        #expect(server.client.nextDeadline == nil)
        guard case .stopped(.refused(let report))? = server.takeReports().last else {
            Issue.record("not stopped")
            return
        }
        #expect(report.code == .tokenExpired)
    }

    @Test(
        "close codes stop the client or make it reconnect",
        arguments: [
            (4000, false), (4001, false), (4002, true), (4003, true), (4004, true), (4005, false),
            (4006, false), (4007, false), (4008, false), (4009, true), (1000, false), (1011, false),
        ] as [(UInt16, Bool)])
    func obeysCloseCodes(code: UInt16, stops: Bool) {
        var server = ScriptedServer()
        server.open()
        server.receive(WebSocketEncoder.close(code: code))
        #expect(server.client.isStopped == stops)
        #expect(server.closesCount == 1)
        #expect(
            server.takeReports().last
                == (stops ? .stopped(.closed(code: code)) : .disconnected(.closed(code: code))))
        server.waitForDeadline()
        #expect(server.dialed.count == (stops ? 1 : 2))
    }

    @Test("a session is resumed from the last push, until the server has lost it")
    func resumes() {
        var server = ScriptedServer { $0.following = .pushes }
        server.open()
        server.send(.entry(push: 3, ScriptedServer.entry(1)))
        server.breakConnection()
        server.waitForDeadline()
        _ = server.takeFrames()
        server.upgrade()
        guard case .hello(let hello)? = server.takeFrames().first else {
            Issue.record("no hello")
            return
        }
        #expect(hello.resume == .from(session: ClientSessionID(5), push: 3))
        server.receive(WebSocketEncoder.close(code: 4005))
        server.waitForDeadline()
        server.upgrade()
        guard case .hello(let second)? = server.takeFrames().first else {
            Issue.record("no second hello")
            return
        }
        #expect(second.resume == .none)
    }

    @Test(
        "a rejected upgrade leads to another node",
        arguments: [
            "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi",
            "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Accept: AAAAAAAAAAAAAAAAAAAAAAAAAAA=\r\n\r\n",
            "SSH-2.0-OpenSSH_9.2\r\n\r\n", "\u{0}\u{1}\u{2}\r\n\r\n",
        ])
    func rejectsAnswers(answer: String) {
        var server = ScriptedServer()
        server.start()
        server.connect()
        server.receive(Bytes(answer))
        #expect(!server.client.isStopped)
        #expect(server.closesCount == 1)
        server.waitForDeadline()
        #expect(server.dialed.count == 2)
    }

    @Test(
        "the largest numbers from a server do no harm",
        arguments: [
            #"{"op":"goaway","reason":"ring","after_ms":9007199254740991}"#,
            #"{"op":"error","id":-1,"code":"not_ready","message":"m","retry":"same","#
                + #""after_ms":9007199254740991}"#,
            #"{"op":"error","id":1,"code":"not_ready","message":"m","retry":"same","#
                + #""after_ms":9007199254740991,"time":9007199254740991}"#,
            #"{"op":"pong","time":9007199254740991}"#,
            #"{"op":"gap","push":9007199254740991,"chat":"4","head":9007199254740991}"#,
            #"{"op":"ok","id":9007199254740991,"seq":1,"ord":1,"time":1}"#,
            #"{"op":"ok","id":-9007199254740991,"seq":1,"ord":1,"time":1}"#,
        ])
    func survivesLargeNumbers(text: String) {
        var server = ScriptedServer()
        server.open()
        server.act { _ = $0.send("a", to: ChatID(4), at: $1, into: &$2) }
        server.send(text)
        server.act { _ = $0.send("b", to: ChatID(4), at: $1, into: &$2) }
        server.wait(.milliseconds(5))
        #expect(server.client.isConnected)
        #expect(server.client.sendsWaitingCount == 2)
    }

    @Test("events of earlier connections change nothing")
    func ignoresEarlierConnections() {
        var server = ScriptedServer()
        server.open()
        let old = ConnectionID(server.connection?.rawValue ?? 0)
        server.breakConnection()
        server.reopen()
        _ = server.takeReports()
        server.act { $0.handle(.closed(old), at: $1, into: &$2) }
        server.act { $0.handle(.received(old, "x"), at: $1, into: &$2) }
        server.act { $0.handle(.connected(old), at: $1, into: &$2) }
        #expect(server.client.isConnected)
        #expect(server.takeReports().isEmpty)
    }

    @Test("stopping closes the connection for good")
    func stops() {
        var server = ScriptedServer()
        server.open()
        server.act { $0.stop(at: $1, into: &$2) }
        server.act { $0.stop(at: $1, into: &$2) }
        server.act { $0.start(at: $1, into: &$2) }
        #expect(server.closesCount == 1)
        #expect(server.dialed.count == 1)
        #expect(server.takeReports().last == .stopped(.stopped))
    }

    @Test("random bytes from a server do no harm", .needsOptimizer)
    func survivesFuzzing() {
        var random = SeededRandom(seed: 77)
        var server = ScriptedServer { $0.following = .fromNow }
        server.start()
        for _ in 0..<2_000 {
            if server.connection == nil { server.waitForDeadline() }
            if random.chance(0.8) {
                server.upgrade()
                server.welcome()
            } else {
                server.connect()
            }
            var writer = ByteWriter()
            ServerFrame.entry(push: 1, ScriptedServer.entry(random.below(UInt64(9)))).encode(
                into: &writer)
            var bytes = WebSocketEncoder.text(writer.take()).array
            for _ in 0...random.below(3) {
                bytes[random.below(bytes.count)] ^= 1 << UInt8(random.below(8))
            }
            server.receive(Bytes(bytes))
            server.breakConnection()
        }
        #expect(server.dialed.count > 1_000)
    }
}

@Suite("Addresses of nodes")
struct ServerAddressTests {
    @Test(
        "URLs and texts name a host and a port",
        arguments: [
            ("ws://h:81/v1/socket", "h:81"), ("http://h:81", "h:81"), ("ws://[::1]:9/x", "[::1]:9"),
            ("ws://h", "h:80"), ("wss://h:1", "h:1"), ("https://[::1]/", "[::1]:443"),
            ("http://h/a b", nil), ("http://", nil), ("ftp://h", nil),
            ("h:81", nil), ("ws://h:0", nil),
            ("ws://h:65536", nil), ("ws://:80", nil), ("ws://a@b:80", nil), ("ws://::1:9", nil),
            ("ws://a b:80", nil),
        ])
    func reads(url: String, text: String?) {
        #expect(ServerAddress(url: url)?.description == text)
    }

    @Test("calls go below the path of a proxy")
    func path() throws {
        let address = try #require(ServerAddress(url: "https://h/chat/"))
        let request = HTTPCall(.ownUser).encoded(for: address).text
        #expect(request?.hasPrefix("GET /chat/v1/users/me ") == true)
        #expect(ServerAddress(url: "wss://h/chat/v1/socket") == address)
    }

    @Test("a node with TLS cannot send a client to one without")
    func siblings() throws {
        let address = try #require(ServerAddress(url: "https://a"))
        #expect(address.sibling(at: "https://b")?.host == "b")
        #expect(address.sibling(at: "http://b") == nil)
        let tunnel = try #require(ServerAddress(url: "http://localhost:8081"))
        #expect(tunnel.sibling(at: "http://127.0.0.1:8082")?.port == 8082)
        #expect(tunnel.sibling(at: "http://10.0.0.2:8081") == nil)
        #expect(tunnel.sibling(at: "http://127.example:8081") == nil)
    }
}
