import Base
import ChatWire
import Gateway
import HTTPWire
import Settings
import Testing

@Suite("The words for the gateway's own limits")
struct LimitMessageTests {
    private func message(on client: ConnectionID, _ rig: inout Rig) throws -> String {
        try ErrorReport(decoding: try #require(try rig.response(on: client)).body).message
    }

    private func frameMessage(on client: ConnectionID, _ rig: inout Rig) throws -> String? {
        for case .error(_, let report) in try rig.frames(on: client) { return report.message }
        return nil
    }

    @Test func connections() throws {
        var rig = Rig { ($0.connectionsMaximum, $0.connectionsPerAddressMaximum) = (2, 1) }
        let clients = [1, 1, 2, 3].map { rig.connect(from: "192.0.2.\($0)") }
        #expect(
            try message(on: clients[1], &rig)
                == "limit of the address reached: 1 connections"
                + " (gateway.connectionsPerAddressMaximum)")
        #expect(
            try message(on: clients[3], &rig)
                == "limit of the node reached: 2 connections (gateway.connectionsMaximum)")
    }

    @Test(arguments: ["the connection", "the address", "the caller"])
    func rates(holder: String) throws {
        var rig = Rig {
            if holder == "the connection" { ($0.messagesPerSecond, $0.messagesBurst) = (2, 6) }
            if holder == "the address" { $0.requestsPerAddressPerSecond = 2 }
            if holder == "the caller" { $0.requestsPerUserPerSecond = 2 }
        }
        let client = rig.connect()
        for _ in 0...6 {
            _ = rig.takeSent(on: client)
            try rig.request(.get, "/v1/gateway", token: Rig.token(Rig.user(0)), on: client)
        }
        #expect(
            try message(on: client, &rig)
                .hasPrefix("limit of \(holder) reached: 2 requests a second, 6 at once (gateway."))
    }

    @Test func sessions() throws {
        var rig = Rig { $0.sessionsPerUserMaximum = 2 }
        let clients = try (0...2).map { _ in try rig.session(Rig.user(0)) }
        #expect(
            try frameMessage(on: clients[2], &rig)
                == "limit of the caller reached: 2 sessions on this node"
                + " (gateway.sessionsPerUserMaximum)")
    }

    @Test func `the time until hello`() throws {
        var rig = Rig()
        let client = try rig.openSocket()
        rig.pass(.seconds(6))
        #expect(try frameMessage(on: client, &rig)?.contains("5000 ms until hello") == true)
    }

    @Test func passwords() throws {
        var rig = Rig { $0.passwordJobsMaximum = 1 }
        let clients = [rig.connect(), rig.connect()]
        for client in clients {
            let body = #"{"name":"anna","password":"a long password of hers"}"#
            try rig.request(.post, "/v1/users", body: body, on: client)
        }
        #expect(
            try message(on: clients[1], &rig)
                == "limit of the node reached: 1 passwords that wait to be hashed"
                + " (gateway.passwordJobsMaximum)")
    }

    @Test func sizes() throws {
        let (path, fields) = (String(repeating: "a", count: 9_000), "\r\nA: b")
        for (head, value) in [
            ("POST /v1/chats HTTP/1.1\r\nHost: a\r\nContent-Length: 3000000", "2097152 bytes"),
            ("GET /\(path) HTTP/1.1\r\nHost: a", "8192 bytes"),
            ("GET / HTTP/1.1\r\nHost: a" + String(repeating: fields, count: 101), "100 fields"),
        ] {
            var rig = Rig()
            let client = rig.connect()
            rig.receive(Bytes(head + "\r\n\r\n"), on: client)
            let text = try message(on: client, &rig)
            #expect(text.hasPrefix("limit of a request reached: ") && text.contains(value))
        }
    }
}
