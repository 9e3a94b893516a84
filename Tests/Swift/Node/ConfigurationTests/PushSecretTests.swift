import Base
import Configuration
import Foundation
import PushSender
import Settings
import SystemIO
import Testing

@Suite("The secrets of push services")
final class PushSecretTests {
    private static let url = #"url: "http://127.0.0.1:1""#
    private static let webPush = #"webpush: { contact: "mailto:ops@example.org", \#(url) }"#
    private static let fcm = "fcm: { \(url) }"
    private static let apns =
        #"apns: { keyID: "ABC123DEFG", team: "DEF123GHIJ", topic: "org.example.chat", \#(url) }"#

    private let folder = NSTemporaryDirectory() + "push-secrets-\(SystemRandom.seed())"

    init() throws { _ = try Secrets.create(folder) }

    deinit { #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder) } }

    private func files(_ services: String...) throws -> StartFiles {
        let text = """
            { cluster: "tea", stateDirectory: ".", secretDirectory: ".",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],
              push: { \(services.joined(separator: ", ")) } }
            """
        return StartFiles(of: try .read(Array(text.utf8), file: "a", folder: folder))
    }

    private func write(_ name: String, _ text: String, as encoding: String.Encoding = .utf8) throws
    {
        try #require(text.data(using: encoding)).write(to: URL(filePath: "\(folder)/\(name)"))
        chmod("\(folder)/\(name)", 0o600)
    }

    private func newKey(_ options: String) throws -> String {
        let command = "openssl genpkey -quiet \(options) -out \(folder)/key"
        let shell = try Process.run(URL(filePath: "/bin/sh"), arguments: ["-c", command])
        shell.waitUntilExit()
        return try String(contentsOfFile: "\(folder)/key", encoding: .utf8)
    }

    @Test func `an earlier version's directory gets a Web Push key, which then stays`() throws {
        try FileManager.default.removeItem(atPath: "\(folder)/push-webpush")
        #expect(try files().failures.isEmpty)
        #expect(try files(Self.webPush).failures.map(\.isMissing) == [true])
        #expect(try Secrets.create(folder) == ["push-webpush"])
        let started = try files(Self.webPush)
        #expect(started.failures.isEmpty && started.push.map(\.provider) == [.webPush])
        #expect(started.secrets.webPushPublicKey?.count == 65)
        #expect(try Secrets.create(folder).isEmpty)
        #expect(
            try files(Self.webPush).secrets.webPushPublicKey == started.secrets.webPushPublicKey)
        #expect(try files().secrets.webPushPublicKey == nil)
    }

    @Test(arguments: [String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian])
    func `the files of Google and Apple work as Windows saves them`(encoding: String.Encoding)
        throws
    {
        let rsa = try newKey("-algorithm RSA").replacing("\n", with: "\\n")
        let account = """
            {
              "project_id": "tea", "client_email": "node@tea.example",
              "private_key": "\(rsa)", "token_uri": "http://127.0.0.1:1/token"
            }

            """
        let key = try newKey("-algorithm EC -pkeyopt group:P-256")
        for (name, text) in [("push-fcm", account), ("push-apns", key)] {
            try write(name, "\u{FEFF}" + text.replacing("\n", with: " \r\n"), as: encoding)
        }
        let started = try files(Self.webPush, Self.fcm, Self.apns)
        #expect(started.failures == [])
        #expect(started.push.map(\.provider) == PushProvider.allCases)
        #expect(started.secrets.push["apns"]?.text == key)
        #expect(started.secrets.webPushPublicKey != nil)
    }

    @Test func `a missing file is named with its source`() throws {
        let failures = try files(Self.fcm, Self.apns).failures
        try #require(failures.map(\.isMissing) == [true, true])
        #expect(failures[0].text.hasPrefix("\(folder)/push-fcm does not exist: copy the JSON file"))
        #expect(failures[1].text.hasPrefix("\(folder)/push-apns does not exist: copy the .p8 file"))
    }

    @Test func `the key for the sandbox is checked like the first`() throws {
        let key = try newKey("-algorithm EC -pkeyopt group:P-256")
        try write("push-apns", key)
        let both = Self.apns.replacing("team:", with: #"sandboxKeyID: "GHI123JKLM", team:"#)
        let path = "\(folder)/push-apns-sandbox"
        #expect(try files(both).failures.first?.text.hasPrefix("\(path) does not exist") == true)
        try write("push-apns-sandbox", "secret words")
        #expect(try files(both).failures.first?.text.hasPrefix("\(path) must be the .p8") == true)
        try write("push-apns-sandbox", key)
        #expect(try files(both).failures.isEmpty)
    }

    @Test(arguments: [
        ("push-fcm", "\r\n", "is empty"), ("push-fcm", "secret words", "is not JSON"),
        ("push-apns", "secret words", "must be the .p8 file"),
        ("push-webpush", "secret words", "must contain 64 hexadecimal digits"),
    ])
    func `a wrong file is named with the cause`(name: String, text: String, cause: String) throws {
        try write(name, text)
        let failures = try files(Self.webPush, Self.fcm, Self.apns).failures.filter {
            !$0.isMissing
        }
        try #require(failures.count == 1)
        #expect(failures[0].text.hasPrefix("\(folder)/\(name) \(cause)"))
        #expect(!failures[0].text.contains("secret words"))
    }
}
