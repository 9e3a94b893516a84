import Base
import ClusterNode
import Foundation
import Settings
import SystemIO
import Testing
import chatnode

private func has(_ program: String) -> Bool {
    FileManager.default.isExecutableFile(atPath: "/usr/bin/" + program)
}

@Suite(
    "Requests to hooks", .enabled(if: has("python3") && has("openssl"), "needs python3 and openssl")
)
final class HookCallTests {
    /// Answers as the path says. With a certificate it speaks TLS.
    private static let server = """
        import http.server, ssl, sys
        class Hook(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                what, head = self.path[1:], b"HTTP/1.0 200 OK\\r\\n\\r\\n"
                if what.isdigit(): self.wfile.write(head.ljust(int(what)))
                if what == "hang": self.rfile.read()
                if what == "lie": self.wfile.write(head[:-2] + b"Content-Length: 9\\r\\n\\r\\n")
                if what == "move": self.wfile.write(b"HTTP/1.0 307 \\r\\nLocation: /20\\r\\n\\r\\n")
                while what == "flood": self.wfile.write(b"HTTP/1.1 100 Continue\\r\\n\\r\\n")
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
        HookCall(to: try #require(HookAddress(url)), trusting: trust)
    }

    @Test func `a hook that hangs, lies or floods has failed`() throws {
        let port = try start("-c", Self.server)
        for (path, expected) in [
            ("65536", "status 200"), ("65537", "64 KiB"), ("flood", "64 KiB"),
            ("move", "status 307"),
            ("lie", "invalid HTTP"), ("close", "without an answer"), ("hang", "timed out"),
        ] {
            var call = try call("http://127.0.0.1:\(port)/\(path)")
            if path == "hang" { call.timeout = .milliseconds(100) }
            #expect(call.post("{}", signature: "1.0").description.contains(expected), "\(path)")
        }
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
            #expect(call.post(body, signature: "1.0").description.contains(expected))
        }
        #expect(throws: TLSFailure.self) { try OpenSSL(library: "libssl-missing.so") }
    }

    @Test func `the example checks the signature, and prints a payload for each service`() throws {
        try Folder(folder).replace("secret", by: "key\n")
        let script =
            URL(filePath: #filePath).deletingLastPathComponent().path
            + "/../../scripts/push-example"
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
