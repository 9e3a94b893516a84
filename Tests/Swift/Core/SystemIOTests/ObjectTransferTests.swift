import Base
import Foundation
import SystemIO
import TestSupport
import Testing

@Suite(
    "Transfers of stored objects", .needsOwnProcess,
    .enabled(if: access("/usr/bin/python3", X_OK) == 0, "needs python3")
)
final class ObjectTransferTests {
    /// Keeps one object, and answers as the path says.
    private static let server = #"""
        import http.server, os, time
        class Store(http.server.BaseHTTPRequestHandler):
            protocol_version, disable_nagle_algorithm = "HTTP/1.1", True
            def answer(self, status, body, length=None):
                self.send_response(status)
                self.send_header("Content-Length", length or len(body))
                self.end_headers()
                self.wfile.write(body)
            def handle_expect_100(self):
                if self.path == "/full": return self.answer(507, b"full")
                if self.path.startswith("/shrink/"): os.truncate(self.path[7:], 1)
                return super().handle_expect_100()
            def do_PUT(self):
                Store.object = self.rfile.read(int(self.headers["Content-Length"]))
                if self.path == "/once" and hasattr(self, "is_used"): self.close_connection = True
                else: self.answer(200, b"")
                self.is_used = True
            def do_DELETE(self): self.answer(200, str(self.headers).encode())
            def do_GET(self):
                if self.path == "/object": self.answer(200, Store.object)
                if self.path == "/missing": self.answer(404, b"no such key")
                if self.path in ("/cut", "/stall"): self.answer(200, b"half", 8)
                self.close_connection = self.path == "/cut"
                if self.path == "/slow": self.answer(200, b"", 10**6)
                while self.path == "/slow": self.wfile.write(b"x"), time.sleep(0.01)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Store)
        print("%05d" % server.server_port, flush=True)
        server.serve_forever()
        """#

    private let folder: Folder
    private let process = Process()
    private let origin: String
    private var transfers: HTTPTransfers

    init() throws {
        folder = try Folder.temporary(prefix: "rookery-test")
        transfers = try HTTPTransfers(Curl(), limit: .silence(.seconds(60)), proxy: nil)
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/python3")
        process.arguments = ["-c", Self.server]
        process.standardOutput = output
        process.standardError = FileHandle.nullDevice
        try process.run()
        let digits = try #require(try output.fileHandleForReading.read(upToCount: 5))
        origin = "http://127.0.0.1:\(try #require(Int(String(decoding: digits, as: UTF8.self))))"
    }

    deinit {
        if process.isRunning { kill(process.processIdentifier, SIGKILL) }
        #expect(throws: Never.self) { try folder.removeTree() }
    }

    @discardableResult
    private func perform(
        _ method: HTTPTransfer.Method, _ path: String, headers: [String] = [],
        change: (inout HTTPTransfer) -> Void = { _ in }
    ) throws(HTTPTransfer.Failure) -> HTTPTransfer.Answer {
        var request = HTTPTransfer(method, url: origin + path, headers: headers)
        change(&request)
        transfers.start(request)
        return try transfers.wait(until: nil, or: nil)[0].result.get()
    }

    private func failure(
        _ method: HTTPTransfer.Method, _ path: String,
        change: (inout HTTPTransfer) -> Void = { _ in }
    ) throws -> HTTPTransfer.Failure {
        try #require(throws: HTTPTransfer.Failure.self) {
            try perform(method, path, change: change)
        }
    }

    @Test func `a file goes up and comes down unchanged, within its bound`() throws {
        let (sent, received) = (folder.path(of: "sent"), folder.path(of: "received"))
        let block = Data((0..<251).map { UInt8($0) })
        for content in [Data(), (0..<13).reduce(block) { data, _ in data + data }] {
            try content.write(to: URL(filePath: sent))
            #expect(try perform(.put, "/object") { $0.source = .file(sent) }.status == 200)
            let answer = try perform(.get, "/object") {
                ($0.destination, $0.answerBytesMaximum) = (received, content.count)
            }
            #expect(answer == .init(status: 200))
            #expect(try Data(contentsOf: URL(filePath: received)) == content)
        }
        for destination in [received, nil] {
            let failure = try failure(.get, "/object") { $0.destination = destination }
            #expect(failure.reason == "the answer has over 65536 bytes" && !failure.isLocal)
        }
        // A refusal comes back with its text, and leaves no part of it in the file.
        let missing = try perform(.get, "/missing") { $0.destination = received }
        #expect(missing == .init(status: 404, body: Array("no such key".utf8)))
        #expect(try Data(contentsOf: URL(filePath: received)).isEmpty)
        // The body starts again if a kept connection closes without an answer, not even a 100.
        try perform(.put, "/once", headers: ["Expect:"]) { $0.source = .bytes([1, 2, 3]) }
        try perform(.put, "/once", headers: ["Expect:"]) { $0.source = .bytes([4, 5, 6]) }
        #expect(try perform(.get, "/object").body == [4, 5, 6])
    }

    @Test func `a failure says whether it lies with a file of this machine`() throws {
        let path = folder.path(of: "file")
        #expect(try !failure(.get, "/cut").isLocal)
        #expect(try failure(.put, "/object") { $0.source = .file(path) }.isLocal)
        #expect(try failure(.get, "/cut") { $0.destination = "/dev/full" }.isLocal)
        // With a large body, each version of libcurl waits for the server's consent.
        // It waits just one second, so this body must not fit into the sockets' buffers.
        try Data().write(to: URL(filePath: path))
        try #require(truncate(path, 256 << 20) == 0)
        let send: (inout HTTPTransfer) -> Void = { $0.source = .file(path) }
        #expect(try perform(.put, "/full", change: send).status == 507)
        let shrunk = try failure(.put, "/shrink" + path, change: send)
        #expect(shrunk.isLocal && shrunk.reason.contains("shrank"))
    }

    @Test func `the fields that a signature covers are sent unchanged`() throws {
        let fields = ["host: store.test", "authorization: Credential=anna/moon, Signature=a%41"]
        let answer = try perform(.delete, "/", headers: fields)
        let head = String(decoding: answer.body, as: UTF8.self).lowercased()
        #expect(fields.allSatisfy { head.contains($0.lowercased()) })
        #expect(!head.contains("127.0.0.1") && !head.contains("expect"))
    }

    @Test func `silence ends a transfer, and slowness does not`() throws {
        transfers = try HTTPTransfers(Curl(), limit: .silence(.milliseconds(50)), proxy: nil)
        #expect(try failure(.get, "/stall").isTimeout)
        // A busy machine may cause a true silence, so one transfer beyond the limit is enough.
        let reachesItsBound = try (0..<100).contains { _ in
            try !failure(.get, "/slow") { $0.answerBytesMaximum = 10 }.isTimeout
        }
        #expect(reachesItsBound)
    }
}
