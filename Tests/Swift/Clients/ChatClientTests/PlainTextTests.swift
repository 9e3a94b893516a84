import ChatClient
import Foundation
import Synchronization
import Testing

/// Nodes without a network. Each answers some probes, and then refuses plain text. It refreshes any
/// log-in, and refuses all other requests.
private final class ScriptedNodes: ClientTransport {
    private struct Connection: TransportConnection {
        let nodes: ScriptedNodes
        let host: String
        let events: TransportEvents

        func send(_ bytes: [UInt8]) {
            let words = String(decoding: bytes, as: UTF8.self).split(separator: " ")
            let (status, body) = nodes.answer(to: String(words[1]), at: host)
            let head = "HTTP/1.1 \(status) A\r\nContent-Length: \(body.utf8.count)\r\n\r\n"
            events.received(Array((head + body).utf8))
        }

        func close() {}
    }

    private let probesLeft: Mutex<[String: Int]>
    private let log = Mutex<[String]>([])
    private let arrivals = AsyncStream<Void>.makeStream()

    /// - Parameter probes: how many probes each host answers.
    init(answering probes: [String: Int] = [:]) { probesLeft = Mutex(probes) }

    /// The host and path of each request so far.
    var requests: [String] { log.withLock { $0 } }

    func options(_ urls: String...) -> ClientOptions {
        var options = ClientOptions(urls: urls)
        options.transport = self
        return options
    }

    func waitForRequests(_ count: Int) async {
        for await _ in arrivals.stream where requests.count >= count { return }
    }

    func connect(
        to endpoint: TransportEndpoint, events: TransportEvents
    ) -> any TransportConnection {
        events.connected()
        return Connection(nodes: self, host: endpoint.host, events: events)
    }

    private func answer(to path: String, at host: String) -> (Int, String) {
        log.withLock { $0.append(host + path) }
        arrivals.continuation.yield()
        if path == "/v1/sessions/refresh" {
            return (200, #"{"token":"a","refresh":"b","expires":1}"#)
        }
        guard path == "/v1/logins" else {
            return (401, #"{"code":"wrong_credentials","message":"wrong"}"#)
        }
        let left: Int = probesLeft.withLock { counts in
            counts[host, default: 0] -= 1
            return counts[host, default: 0]
        }
        guard left >= 0 else {
            return (403, #"{"code":"not_allowed","message":"plain HTTP is refused"}"#)
        }
        return (200, #"{"registration":false,"password_reset":false,"providers":[]}"#)
    }
}

@Suite("Plain text to another machine", .timeLimit(.minutes(1)))
struct PlainTextTests {
    private static func login() throws -> Login {
        let text = #"{"userNumber":1,"deviceNumber":2,"refreshToken":"secret"}"#
        return try JSONDecoder().decode(Login.self, from: Data(text.utf8))
    }

    @Test func `a node that refuses it gets no password, key or token`() async throws {
        let nodes = ScriptedNodes()
        let (options, login) = (nodes.options("http://a.example"), try Self.login())
        let refusal = ChatClientFailure.unreachable("a.example:80: plain HTTP is refused")
        let failures: [ChatClientFailure?] = [
            try await failure { try await RookeryClient.logIn("anna", password: "pw", options) },
            try await failure { try await RookeryClient.register("anna", password: "pw", options) },
            try await failure { try await RookeryClient.logIn(key: "rk_secret", options) },
            try await failure { try await RookeryClient.resume(login, options) },
        ]
        #expect(failures == [refusal, refusal, refusal, refusal])
        #expect(Set(nodes.requests) == ["a.example/v1/logins"])
    }

    @Test func `the password goes to the node that takes it`() async throws {
        let nodes = ScriptedNodes(answering: ["b.example": 1])
        let options = nodes.options("http://a.example", "http://b.example")
        let found = try await failure {
            try await RookeryClient.logIn("anna", password: "pw", options)
        }
        #expect(found?.code == .wrongCredentials)
        let expected = ["a.example/v1/logins", "b.example/v1/logins", "b.example/v1/sessions"]
        #expect(nodes.requests == expected)
    }

    @Test(arguments: ["https://a.example", "http://localhost", "http://127.0.0.1", "http://[::1]"])
    func `loopback and TLS need no probe`(url: String) async throws {
        let nodes = ScriptedNodes()
        let found = try await failure {
            try await RookeryClient.logIn("anna", password: "pw", nodes.options(url))
        }
        #expect(found?.code == .wrongCredentials && nodes.requests.count == 1)
    }

    /// With one answered probe, the refusals begin between the refresh and the WebSocket.
    @Test(arguments: [0, 1])
    func `a refusal keeps the log-in and the unsent messages`(probes: Int) async throws {
        let nodes = ScriptedNodes(answering: ["a.example": probes])
        let folder = NSTemporaryDirectory() + ProcessInfo.processInfo.globallyUniqueString
        var options = nodes.options("http://a.example")
        options.folder = folder
        let anna = try await RookeryClient.resume(Self.login(), options)
        try await anna.enqueue(OutgoingMessage("Wait for me"), to: ChatID(7))
        // The client has handled the first refusal when it tries again.
        await nodes.waitForRequests(2 * probes + 2)
        let refreshes = nodes.requests.filter { $0 != "a.example/v1/logins" }
        #expect(refreshes == [String](repeating: "a.example/v1/sessions/refresh", count: probes))
        try await anna.enqueue(OutgoingMessage("And me"), to: ChatID(7))
        await anna.close(timeout: .zero)

        let restarted = try await RookeryClient.resume(Self.login(), options)
        #expect(await restarted.unsent().map(\.text) == ["Wait for me", "And me"])
        await restarted.close(timeout: .zero)
        try FileManager.default.removeItem(atPath: folder)
    }
}
