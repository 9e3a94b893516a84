import Base
import Foundation
import SystemIO
import TestSupport
import Testing

private let hasPrograms = ["python3", "openssl"].allSatisfy { access("/usr/bin/" + $0, X_OK) == 0 }

@Suite("Transfers", .needsOwnProcess, .enabled(if: hasPrograms, "needs python3 and openssl"))
final class HTTPTransfersTests {
    private typealias Outcome = Result<HTTPTransfer.Answer, HTTPTransfer.Failure>

    /// With HTTP/1.1 it answers as the path says. With HTTP/2 it needs no header, so it decodes
    /// none: it answers with the client's port, and never to the body `hang`.
    private static let server = #"""
        import socketserver, ssl, sys, threading
        FOUR = threading.Barrier(4)
        OK = b"HTTP/1.1 200 OK\r\n"
        def whole(body): return OK + b"Content-Length: %d\r\n\r\n" % len(body) + body
        class Server(socketserver.StreamRequestHandler):
            def setup(self):
                if context: self.request = context.wrap_socket(self.request, server_side=True)
                self.port = b"%d" % self.client_address[1]
                super().setup()
            def handle(self):
                send = self.wfile.write
                while head := self.rfile.readline():
                    if head.startswith(b"PRI"): return self.frames()
                    while not head.endswith(b"\r\n\r\n"): head += self.rfile.read(1) or sys.exit()
                    body = self.rfile.read(int(head.split(b"Length: ")[1].split()[0]))
                    what = head.split(b"/")[1].split()[0]
                    if what == b"close": return
                    if what == b"echo": send(whole(head + body))
                    if what == b"four": FOUR.wait()
                    if what in (b"port", b"four"): send(whole(self.port))
                    if what == b"raw": return send(body)
                    if what == b"body": send(OK + b"\r\n")
                    while what == b"body": send(b"x" * 9000)
                    while what == b"heads": send(b"HTTP/1.1 103 Early Hints\r\nA: b\r\n\r\n")
            def frame(self, kind, flags, stream, data=b""):
                length = len(data).to_bytes(3, "big")
                self.wfile.write(length + bytes([kind, flags]) + stream + data)
            def frames(self):
                self.rfile.read(8)
                self.frame(4, 0, bytes(4))
                while head := self.rfile.read(9):
                    data = self.rfile.read(int.from_bytes(head[:3], "big"))
                    if head[3:5] == b"\4\0": self.frame(4, 1, bytes(4))
                    if head[3] == 0 and data and data != b"hang":
                        self.frame(1, 4, head[5:], b"\x88")
                        self.frame(0, 1, head[5:], self.port)
        context = None
        if sys.argv[1:]:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*sys.argv[1:])
            context.set_alpn_protocols(["h2"])
        socketserver.TCPServer.request_queue_size = 256
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Server)
        print("%05d" % server.server_address[1], flush=True)
        server.serve_forever()
        """#

    private let curl: Curl
    private let folder: Folder
    private let process = Process()
    private var port = 0

    init() throws {
        curl = try Curl()
        folder = try Folder.temporary(prefix: "rookery-test")
    }

    deinit {
        if process.isRunning { kill(process.processIdentifier, SIGKILL) }
        do {
            try folder.removeTree()
        } catch {
            Issue.record(error)
        }
    }

    private func start(_ arguments: String...) throws {
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/python3")
        process.arguments = ["-c", Self.server] + arguments
        process.standardOutput = output
        process.standardError = FileHandle.nullDevice
        try process.run()
        let digits = try #require(try output.fileHandleForReading.read(upToCount: 5))
        port = try #require(Int(String(decoding: digits, as: UTF8.self)))
    }

    /// - Returns: the file of the certificate, which is for `localhost`.
    private func startWithTLS() throws -> String {
        let (certificate, key) = (folder.path(of: "certificate"), folder.path(of: "key"))
        let options =
            "req -x509 -nodes -newkey ed25519 -subj /CN=push -addext subjectAltName=DNS:localhost"
        try Process.run(
            URL(filePath: "/usr/bin/openssl"),
            arguments: options.components(separatedBy: " ") + ["-out", certificate, "-keyout", key]
        ).waitUntilExit()
        try start(certificate, key)
        return certificate
    }

    private func url(_ path: String) -> String { "http://127.0.0.1:\(port)/\(path)" }

    /// Starts `count` equal transfers together, and waits for all.
    private func post(
        _ body: String = "{}", to url: String, headers: [String] = [], count: UInt64 = 1,
        version: HTTPTransfer.Version = .negotiated, with transfers: HTTPTransfers
    ) -> [Outcome] {
        for id in 0..<count {
            transfers.start(
                HTTPTransfer(
                    id: .init(rawValue: id), url: url, headers: headers, body: Array(body.utf8),
                    version: version))
        }
        var finished: [HTTPTransfer.Finished] = []
        while transfers.count > 0 { finished += transfers.wait(until: nil, or: nil) }
        #expect(finished.map(\.id.rawValue).sorted() == Array(0..<count))
        return finished.map(\.result)
    }

    private func bodies(_ outcomes: [Outcome]) throws -> Set<String> {
        Set(try outcomes.map { String(decoding: try $0.get().body, as: UTF8.self) })
    }

    private func failure(_ outcome: Outcome) throws -> HTTPTransfer.Failure {
        try #require(throws: HTTPTransfer.Failure.self) { try outcome.get() }
    }

    @Test(arguments: [0, 5_000]) func `a request goes as it was written`(bytes: Int) throws {
        try start()
        let (path, body) = ("echo/../%2f?a[]=1&a[]=2", String(repeating: "x", count: bytes))
        let outcomes = post(
            body, to: url(path), headers: ["TTL: 60"], with: try HTTPTransfers(curl, proxy: nil))
        let request = try #require(try bodies(outcomes).first)
        #expect(request.hasPrefix("POST /\(path) HTTP/1.1\r\n"))
        #expect(request.contains("\r\nTTL: 60\r\n") && !request.contains("Expect"))
        #expect(request.hasSuffix("\r\n\r\n" + body))
    }

    @Test func `the final status decides, and a redirect is not followed`() throws {
        try start()
        let transfers = try HTTPTransfers(curl, proxy: nil)
        let rows: [(String, HTTPTransfer.Answer)] = [
            (
                "429 \r\nretry-AFTER:  120 \r\n\r\nno",
                .init(status: 429, retryAfter: "120", body: [110, 111])
            ),
            ("103 \r\nRetry-After: 1\r\n\r\nHTTP/1.1 201 \r\n\r\n", .init(status: 201)),
            ("307 \r\nLocation: /port\r\n\r\n", .init(status: 307)),
            ("200 \r\nContent-Length: 9\r\n\r\n", .init(status: 200)),
        ]
        for (answer, expected) in rows {
            #expect(
                post("HTTP/1.1 " + answer, to: url("raw"), with: transfers) == [.success(expected)])
        }
    }

    @Test func `an answer without an end is cut off`() throws {
        try start()
        let transfers = try HTTPTransfers(curl, proxy: nil)
        #expect(try post(to: url("body"), with: transfers)[0].get().body.count == 65_536)
        #expect(try failure(post(to: url("heads"), with: transfers)[0]).reason.contains("64 KiB"))
    }

    @Test func `a failure has a reason without the address`() throws {
        try start()
        let transfers = try HTTPTransfers(curl, proxy: nil)
        for (address, header, cause) in [
            (url("close/token"), "A: b", "nothing"), ("file:///token", "A: b", "neither"),
            ("127.0.0.1:\(port)/token", "A: b", "neither"), (url("port/ token"), "A: b", "escaped"),
            (url("port"), "A: token\r\nB: c", "control"),
            ("http://token@127.0.0.1:\(port)/port", "A: b", "user name"),
        ] {
            let failure = try failure(post(to: address, headers: [header], with: transfers)[0])
            #expect(failure.reason.contains(cause) && !failure.reason.contains("token"))
            #expect(!failure.isTimeout)
        }
    }

    @Test func `connections are kept, and bounded`() throws {
        try start()
        let transfers = try HTTPTransfers(curl, connectionsMaximum: 4, proxy: nil)
        // The server answers four requests at a time. Else a quick connection might carry them all.
        let first = try bodies(post(to: url("four"), count: 40, with: transfers))
        #expect(first.count == 4)
        #expect(try bodies(post(to: url("four"), count: 40, with: transfers)) == first)
    }

    @Test func `the time limit includes the wait for a connection`() throws {
        try start()
        let transfers = try HTTPTransfers(
            curl, limit: .total(.milliseconds(100)), connectionsMaximum: 2, proxy: nil)
        for outcome in post(to: url("hang"), count: 1_000, with: transfers) {
            try #require(try failure(outcome).isTimeout)
        }
    }

    @Test func `a wait ends at its deadline, or with a wake-up`() throws {
        try start()
        let (transfers, wakeUp) = (
            try HTTPTransfers(curl, limit: .total(.seconds(600)), proxy: nil), try WakeUp()
        )
        transfers.start(.init(id: .init(rawValue: 1), url: url("hang"), headers: [], body: []))
        let deadline = SystemClock.instant() + .milliseconds(20)
        #expect(transfers.wait(until: deadline, or: wakeUp).isEmpty)
        #expect(SystemClock.instant() >= deadline)
        wakeUp.ring()
        #expect(transfers.wait(until: nil, or: wakeUp).isEmpty)
        #expect(transfers.count == 1)
    }

    @Test func `prior knowledge of HTTP/2 serves request after request`() throws {
        try start()
        let transfers = try HTTPTransfers(curl, proxy: nil)
        for count in [1, 1, 20] as [UInt64] {
            for outcome in post(to: url("hang"), count: count, version: .http2, with: transfers) {
                #expect(try outcome.get().status == 200)
            }
        }
    }

    @Test func `requests over TLS share one connection until it hangs`() throws {
        // The limit includes the wait behind 249 other requests, also on a busy machine.
        let transfers = try HTTPTransfers(
            curl, limit: .total(.seconds(10)), authoritiesFile: startWithTLS(), proxy: nil)
        let url = "https://localhost:\(port)/"
        let first = try bodies(post(to: url, count: 250, with: transfers))
        #expect(first.count == 1)
        #expect(try bodies(post(to: url, count: 50, version: .http2, with: transfers)) == first)
        #expect(try failure(post("hang", to: url, with: transfers)[0]).isTimeout)
        #expect(try bodies(post(to: url, with: transfers)) != first)
    }

    @Test func `https needs a trusted certificate with the right name`() throws {
        let certificate = try startWithTLS()
        for (host, file, cause) in [
            ("127.0.0.1", certificate, "not valid for the host"), ("localhost", nil, "self-signed"),
        ] {
            let transfers = try HTTPTransfers(curl, authoritiesFile: file, proxy: nil)
            let reason = try failure(post(to: "https://\(host):\(port)/", with: transfers)[0])
                .reason
            #expect(reason.contains(cause))
        }
    }

    @Test func `a missing library is named with its package`() {
        let failure = #expect(throws: CurlFailure.self) { try Curl(library: "libcurl-none.so") }
        #expect(failure?.description.contains("libcurl4") == true)
    }
}
