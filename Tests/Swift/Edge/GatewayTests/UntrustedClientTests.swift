import Base
import ChatWire
import Gateway
import HTTPWire
import Settings
import Testing

@Suite struct UntrustedClientTests {
    private var rig = Rig {
        $0.proxiesCount = 1
        $0.messagesPerSecond = 20
        $0.connectionsPerAddressMaximum = 2
    }

    private mutating func connect(usesTLS: Bool) -> ConnectionID {
        let connection = rig.connect(from: "192.0.2.2")
        let client = usesTLS ? UntrustedClient.encrypted : .plain(host: "192.0.2.2")
        rig.act { $0.clientDistrusted(connection, client, at: $1, into: &$2) }
        return connection
    }

    @Test(arguments: ["/", "/docs", "/v1/logins", "/v1/gateway", "/v1/socket", "/healthz/x"])
    mutating func `plain text gets the probes, and else its address and both remedies`(path: String)
        throws
    {
        let connection = connect(usesTLS: false)
        try rig.request(.get, "/healthz", on: connection)
        #expect(try rig.response(on: connection)?.status == 200)
        try rig.request(.get, path, token: Rig.token(UserID(1)), on: connection)
        let response = try #require(try rig.response(on: connection))
        let report = try ErrorReport(decoding: response.body)
        #expect(response.status == 403 && report.code == .notAllowed)
        #expect(["192.0.2.2", "\"tls\"", "trustedNetworks"].allSatisfy(report.message.contains))
        #expect(rig.closed == [connection])
    }

    @Test mutating func `a refused refresh does not end the log-in`() throws {
        let connection = connect(usesTLS: false)
        try rig.request(.post, "/v1/sessions/refresh", on: connection)
        let response = try #require(try rig.response(on: connection))
        let report = try ErrorReport(decoding: response.body)
        #expect(response.status == 503 && report.message.contains("trustedNetworks"))
    }

    @Test mutating func `a client that asks first does not send its password`() throws {
        let connection = connect(usesTLS: false)
        rig.receive(
            """
            POST /v1/sessions HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r
            Content-Length: 9\r\n\r\n
            """, on: connection)
        #expect(try rig.response(on: connection)?.status == 403)
    }

    @Test mutating func `TLS is served, but a forged address gains no rate of its own`() throws {
        let connection = connect(usesTLS: true)
        let statuses = try (1...61).map { number in
            try rig.request(
                .get, "/", headers: [("X-Forwarded-For", "203.0.113.\(number)")], on: connection)
            return try rig.response(on: connection)?.status
        }
        #expect(statuses.first == 200 && statuses.last == 429)
    }

    @Test mutating func `only proxies are exempt from the limit of connections`() throws {
        for _ in 0..<3 { _ = rig.connect(from: "10.0.0.9") }
        let direct = (0..<3).map { _ in connect(usesTLS: true) }
        #expect(rig.closed == [direct[2]])
    }
}
