import Base
import Foundation
import Hooks
import Settings
import SystemIO
import TestSupport
import Testing
import chatnode

private func has(_ program: String) -> Bool {
    FileManager.default.isExecutableFile(atPath: "/usr/bin/" + program)
}

@Suite(
    "Requests to hooks", .enabled(if: has("python3") && has("openssl"), "needs python3 and openssl")
)
final class HookCallTests {
    /// Answers as the path says. With a certificate it speaks TLS. As a proxy it answers as
    /// the host says.
    private static let server = """
        import http.server, ssl, sys
        class Hook(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                what, head = self.path[1:], b"HTTP/1.0 200 OK\\r\\n\\r\\n"
                if what == "early": return self.wfile.write(head.replace(b"200", b"413"))
                body = self.rfile.read(int(self.headers["Content-Length"]))
                if what.isdigit(): self.wfile.write(head.ljust(int(what)))
                if what in ("raw", "stay", "../%zz/%00|?a=1&a=2&b[]={}"): self.wfile.write(body)
                if what in ("hang", "stay"): self.rfile.read()
                if what == "endless": self.wfile.write(head)
                while what == "endless": self.wfile.write(head)
                while what == "flood": self.wfile.write(b"HTTP/1.1 100 Continue\\r\\n\\r\\n")
            def do_CONNECT(self):
                what = self.path.split(".")[0]
                if what.isdigit(): self.send_error(int(what))
                if what == "half": self.wfile.write(b"HTTP/1.1 200 OK\\r\\n")
                if what == "hang": self.rfile.read()
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Hook)
        if sys.argv[1:]:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*sys.argv[1:])
            server.socket = context.wrap_socket(server.socket, server_side=True)
        print(server.server_port, flush=True)
        server.serve_forever()
        """

    private let folder = FileManager.default.temporaryDirectory.appending(
        path: "rookery-test-\(UUID())"
    ).path
    private let process = Process()
    private let output = Pipe()

    init() throws { try Folder(folder).create() }

    deinit {
        if process.isRunning { kill(process.processIdentifier, SIGKILL) }
        do {
            try FileManager.default.removeItem(atPath: folder)
        } catch {
            Issue.record(error)
        }
    }

    /// Starts Python, and returns the port that it prints.
    private func start(_ arguments: String...) throws -> String {
        process.executableURL = URL(filePath: "/usr/bin/python3")
        process.arguments = arguments
        process.standardOutput = output
        process.standardError = FileHandle.nullDevice
        try process.run()
        return try nextLine().filter(\.isNumber)
    }

    private func nextLine() throws -> String {
        var line = Data()
        while let byte = try output.fileHandleForReading.read(upToCount: 1), byte != Data([10]),
            !byte.isEmpty
        { line += byte }
        return String(decoding: line, as: UTF8.self)
    }

    private func call(_ url: String, trusting trust: TLSTrust? = nil) throws -> HookCall {
        HookCall(to: try #require(HookAddress(url)), trusting: trust, proxy: nil)
    }

    @Test func `a hook without a final status may have got the request`() throws {
        let port = try start("-c", Self.server)
        for (path, expected) in [
            ("flood", "64 KiB"), ("raw", "invalid HTTP"), ("close", "without an answer"),
            ("hang", "timed out"),
        ] {
            var call = try call("http://127.0.0.1:\(port)/\(path)")
            if path == "hang" { call.timeout = .milliseconds(100) }
            let answer = call.post("{}", signature: "1.0")
            guard case .none(let reason) = answer, reason.contains(expected) else {
                Issue.record("\(path): \(answer)")
                continue
            }
        }
    }

    @Test func `the address goes as it was written, and the status alone decides`() throws {
        let port = try start("-c", Self.server)
        let rows: [(path: String, answer: String, expected: HookAnswer)] = [
            ("../%zz/%00|?a=1&a=2&b[]={}", "204 OK\r\n\r\n", .status(204)),
            ("raw", "200\r\n\r\n", .status(200)), ("900000", "", .status(200)),
            ("endless", "", .status(200)), ("stay", "200 OK\r\n", .status(200)),
            ("raw", "200 OK\r\nContent-Length: 9\r\nContent-Length: 9\r\n\r\n", .status(200)),
            ("raw", "100 Continue\r\n\r\nHTTP/1.1 410 Gone\r\n\r\n", .status(410)),
            ("raw", "307 \r\nLocation: /20\r\n\r\n", .status(307)),
            ("raw", "429\r\nRetry-After: 120\r\n\r\n", .status(429, retryAfter: .seconds(120))),
            ("raw", "503\r\nRetry-After: soon\r\n\r\n", .status(503)),
        ]
        for (path, answer, expected) in rows {
            let call = try call("http://127.0.0.1:\(port)/\(path)")
            #expect(call.post(Bytes("HTTP/1.1 " + answer), signature: "1.0") == expected, "\(path)")
        }
    }

    @Test func `an answer before the end of the request counts`() throws {
        let call = try call("http://127.0.0.1:\(start("-c", Self.server))/early")
        let body = Bytes([UInt8](repeating: 32, count: 16 << 20))
        #expect(call.post(body, signature: "1.0") == .status(413))
    }

    @Test func `a hook that refuses the connection was not reached`() throws {
        // The port is bound, so no other test can listen on it.
        let port = try start(
            "-c",
            """
            import signal, socket
            bound = socket.socket()
            bound.bind(("127.0.0.1", 0))
            print(bound.getsockname()[1], flush=True)
            signal.pause()
            """)
        let answer = try call("http://127.0.0.1:\(port)/").post("{}", signature: "1.0")
        #expect(isUnreached(answer), "\(answer)")
    }

    @Test func `a hook behind a proxy that opens no tunnel was not reached`() throws {
        let port = try #require(UInt16(try start("-c", Self.server)))
        let proxy = HTTPProxy(host: "127.0.0.1", port: port)
        for (host, expected) in [
            ("410", "refused the connection: status 410"), ("407", "refused the log-in"),
            ("503", "did not reach the host"), ("half", "opened no tunnel: closed"),
            ("hang", "timed out"),
        ] {
            let address = try #require(HookAddress("http://\(host).test/"))
            var call = HookCall(to: address, trusting: nil, proxy: proxy)
            let refused = call.post("{}", signature: "1.0")
            #expect(isUnreached(refused) && refused.description.contains("no plain text"))
            call.plainText = PlainTextRule(trusting: IPNetwork.everything)
            if host == "hang" { call.timeout = .milliseconds(50) }
            let answer = call.post("{}", signature: "1.0")
            #expect(isUnreached(answer) && answer.description.contains(expected), "\(answer)")
        }
        let near = try #require(HookAddress("http://127.0.0.1:\(port)/20"))
        let answer = HookCall(to: near, trusting: nil, proxy: proxy).post("{}", signature: "1.0")
        #expect(answer == .status(200))
    }

    private func isUnreached(_ answer: HookAnswer) -> Bool {
        if case .unreached = answer { true } else { false }
    }

    @Test func `https needs a trusted certificate with the right name`() throws {
        let (certificate, key) = (folder + "/certificate", folder + "/key")
        let options =
            "req -x509 -nodes -newkey ed25519 -subj /CN=hook -addext subjectAltName=DNS:localhost"
        try Process.run(
            URL(filePath: "/usr/bin/openssl"),
            arguments: options.components(separatedBy: " ") + ["-out", certificate, "-keyout", key]
        ).waitUntilExit()
        let port = try start("-c", Self.server, certificate, key)
        let body = Bytes([UInt8](repeating: 32, count: 600_000))
        for (host, file, expected) in [
            ("localhost", certificate, "status 200"), ("127.0.0.1", certificate, "mismatch"),
            ("localhost", nil, "self-signed"),
        ] {
            let call = try call(
                "https://\(host):\(port)/40000", trusting: TLSTrust(OpenSSL(), file: file))
            let answer = call.post(body, signature: "1.0")
            #expect(answer.description.contains(expected))
            #expect(answer == .status(200) || isUnreached(answer))
        }
        #expect(throws: TLSFailure.self) { try OpenSSL(library: "libssl-missing.so") }
    }

    @Test func `the example checks the signature, and prints a payload for each service`() throws {
        try Folder(folder).replace("secret", by: "key\n")
        let script = Repository.path("scripts/push-example")
        let call = try call("http://127.0.0.1:" + start(script, folder + "/secret", "0"))
        let now = SystemClock.now().wall.milliseconds / 1_000
        for (provider, expected) in [("apns", "/3/device/7"), ("fcm", "android"), ("web", "TTL")] {
            let event: JSONValue = [
                "event": "1-2-3", "kind": "notify", "provider": .text(provider), "token": "7",
                "entry": ["chat": "1", "seq": 2, "from": "1", "text": "hi"],
            ]
            let body = (["events": [event]] as JSONValue).encoded()
            for (time, key, status) in [
                (now, "other", 401), (now - 400, "key", 401), (now, "key", 204),
            ] {
                let code = HMAC(key: Bytes(key)).code(for: Bytes("\(time).\(body.text ?? "")"))
                try #require(
                    call.post(body, signature: "\(time).\(HexDigits.encode(code))")
                        == .status(status))
            }
            #expect(try nextLine().contains(expected))
        }
    }
}
