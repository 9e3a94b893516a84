import Base
import Foundation
import SystemIO
import TestSupport
import Testing

@Suite(
    "TLS sessions", .needsOwnProcess,
    .enabled(if: access("/usr/bin/openssl", X_OK) == 0, "needs openssl"))
struct TLSSessionTests {
    private typealias Ends = (client: TLSSession, server: TLSSession)

    private let identity: TLSIdentity
    private let trust: TLSTrust

    init() throws {
        let temporary = try TemporaryFolder()
        let certificate = temporary.folder.path(of: "certificate")
        let key = temporary.folder.path(of: "key")
        let options =
            "req -x509 -nodes -newkey ed25519 -subj /CN=a -addext subjectAltName=DNS:localhost"
        try Process.run(
            URL(filePath: "/usr/bin/openssl"),
            arguments: options.components(separatedBy: " ") + ["-out", certificate, "-keyout", key]
        ).waitUntilExit()
        let library = try OpenSSL()
        identity = try TLSIdentity(library, certificate: certificate, key: key)
        trust = try TLSTrust(library, file: certificate)
        _ = consume temporary
    }

    private func connect() throws -> Ends {
        try connect(TLSSession(to: "localhost", trusting: trust), TLSSession(as: identity))
    }

    private func connect(_ client: TLSSession, _ server: TLSSession) throws -> Ends {
        for (from, to) in [(client, server), (server, client), (client, server), (server, client)] {
            _ = try to.receive(from.takeOutgoing())
        }
        try #require(client.isEstablished && server.isEstablished)
        return (client, server)
    }

    private func key(_ name: TLSKey.Name = .admin, _ secret: Bytes = "secret") throws -> TLSKey {
        try TLSKey(name, secret: secret, OpenSSL())
    }

    @Test(arguments: [false, true])
    func `a key opens a session, also where the server has a certificate`(hasCertificate: Bool)
        throws
    {
        let server = try TLSSession(accepting: key(), orAs: hasCertificate ? identity : nil)
        let client = try connect(TLSSession(offering: key()), server).client
        client.send("under the flower pot")
        let encrypted = try client.takeOutgoing()
        #expect(!String(decoding: encrypted.array, as: UTF8.self).contains("flower"))
        #expect(try server.receive(encrypted) == "under the flower pot")
    }

    @Test func `a server with a key shows other clients its certificate`() throws {
        let server = try TLSSession(accepting: key(), orAs: identity)
        let client = try connect(TLSSession(to: "localhost", trusting: trust), server).client
        server.send("hello")
        #expect(try client.receive(server.takeOutgoing()) == "hello")
    }

    @Test func `a client with a key refuses a server that has only a certificate`() throws {
        for server in [
            try TLSSession(as: identity), try TLSSession(accepting: key(.cluster), orAs: identity),
        ] {
            let client = try TLSSession(offering: key())
            client.send("token")
            let failure = #expect(throws: TLSFailure.self) { try connect(client, server) }
            #expect(failure?.isWrongKey == false && client.hasUnsent)
        }
    }

    @Test(arguments: [false, true])
    func `both sides recognize another secret`(hasCertificate: Bool) throws {
        let client = try TLSSession(offering: key(.admin, "other"))
        let server = try TLSSession(accepting: key(), orAs: hasCertificate ? identity : nil)
        let refusal = #expect(throws: TLSFailure.self) { try connect(client, server) }
        let alert = #expect(throws: TLSFailure.self) {
            try client.receive(server.takeAlert())
        }
        #expect(refusal?.isWrongKey == true && alert?.isWrongKey == true)
    }

    @Test func `records that arrive in many parts are decrypted whole`() throws {
        let (client, server) = try connect()
        let text = Bytes((0..<40_000).map { UInt8($0 % 251) })
        client.send(text)
        let encrypted = try client.takeOutgoing()
        var received: [UInt8] = []
        for start in stride(from: 0, to: encrypted.count, by: 999) {
            let part = encrypted.slice(start..<min(start + 999, encrypted.count))
            received += try server.receive(part).array
        }
        #expect(received == text.array)
    }

    @Test(arguments: [false, true])
    func `pieces share records, and one call decrypts several records`(
        keepsBuffers: Bool
    ) throws {
        let (client, server) = try connect()
        if keepsBuffers { for end in [client, server] { end.keepRecordBuffers() } }
        let cases: [(sizes: [Int], records: Int)] = [
            ([1, 0, 200, 30], 1), ([16_000, 384], 1), ([16_000, 385], 2), ([5, 100_000, 7], 7),
        ]
        for (sizes, records) in cases {
            let pieces: [[UInt8]] = sizes.map { size in (0..<size).map { UInt8($0 % 251) } }
            for piece in pieces { client.send(Bytes(piece)) }
            let plain = Bytes(Array(pieces.joined()))
            let encrypted = try client.takeOutgoing()
            // A record of TLS 1.3 adds a header of 5 bytes, its type, and a tag of 16 bytes.
            #expect(encrypted.count == plain.count + 22 * records)
            let received = try server.receive(encrypted)
            #expect(received == plain)
            #expect(!client.hasUnsent)
        }
    }

    /// A record's header has 5 bytes, and the records end at 16,406, 32,812 and 40,066. After
    /// 32,834 bytes, the rest is as long as its plain text, which then fills its array exactly.
    @Test(arguments: [1, 5, 6, 16_405, 16_406, 16_407, 32_811, 32_812, 32_834, 40_065])
    func `a stream that arrives in two parts is decrypted whole`(cut: Int) throws {
        let (client, server) = try connect()
        let text = Bytes((0..<40_000).map { UInt8($0 % 251) })
        client.send(text)
        let encrypted = try client.takeOutgoing()
        let first = try server.receive(encrypted.slice(0..<cut))
        let second = try server.receive(encrypted.suffix(from: cut))
        #expect(first.array + second.array == text.array)
    }

    @Test func `a short text keeps little memory, also if its last byte arrives alone`() throws {
        let (client, server) = try connect()
        client.send("hello")
        let encrypted = try client.takeOutgoing()
        #expect(try server.receive(encrypted.slice(0..<encrypted.count - 1)).isEmpty)
        let text = try server.receive(encrypted.suffix(from: encrypted.count - 1))
        let storage = try #require(Mirror(reflecting: text).descendant("storage") as? [UInt8])
        #expect(text == "hello" && storage.capacity < 100)
    }

    @Test func `bytes behind an end are dropped, and junk causes an alert`() throws {
        let (ended, failed) = (try connect(), try connect())
        let junk = [UInt8](repeating: 23, count: 9_000)
        ended.client.end()
        let last = try ended.client.takeOutgoing()
        #expect(try ended.server.receive(Bytes(last.array + junk)).isEmpty)
        #expect(ended.server.isEnded)
        do throws(TLSFailure) {
            _ = try failed.server.receive(Bytes(junk))
            Issue.record("the server took junk")
        } catch {
            #expect(error.description.hasPrefix("TLS"))
        }
        #expect(!failed.server.takeAlert().isEmpty)
    }

    @Test func `one call reads the last text and the end behind it`() throws {
        let (client, server) = try connect()
        client.send("bye")
        client.end()
        let encrypted = try client.takeOutgoing()
        let received = try server.receive(encrypted)
        #expect(received == "bye" && server.isEnded)
    }

    @Test func `the end is sent once`() throws {
        let server = try connect().server
        server.end()
        #expect(try !server.takeOutgoing().isEmpty)
        server.end()
        #expect(try server.takeOutgoing().isEmpty)
    }

    @Test(arguments: [(-2, false), (-1, true), (0, true), (1, true), (2, false)])
    func `the keys of tickets count on the days next to theirs`(days: Int64, isFound: Bool) {
        let made = WallTime(milliseconds: 1_800_000_000_000)
        let shown = WallTime(milliseconds: made.milliseconds + days * 86_400_000)
        let keys = TLSTicketKeys(secret: "one").current(at: made)
        #expect(TLSTicketKeys(secret: "one").find(keys.name, at: shown) == (isFound ? keys : nil))
        #expect(TLSTicketKeys(secret: "other").find(keys.name, at: shown) == nil)
    }
}
