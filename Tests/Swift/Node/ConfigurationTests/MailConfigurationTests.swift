import Configuration
import Foundation
import Settings
import SystemIO
import Testing

@Suite("The section and the secret for mail")
final class MailConfigurationTests {
    private static let usual = #"url: "smtps://a.example", from: "chat@a.example""#

    private let folder = NSTemporaryDirectory() + "mail-secrets-\(SystemRandom.seed())"

    init() throws { _ = try Secrets.create(folder) }

    deinit { #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder) } }

    private func read(_ members: String) throws -> ClusterConfiguration {
        let text = """
            { cluster: "tea", stateDirectory: ".", secretDirectory: ".",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],
              mail: { \(members) } }
            """
        return try .read(Array(text.utf8), file: "a", folder: folder)
    }

    private func files(password: String, as encoding: String.Encoding = .utf8) throws -> StartFiles
    {
        try #require(password.data(using: encoding)).write(to: URL(filePath: "\(folder)/mail"))
        chmod("\(folder)/mail", 0o600)
        return StartFiles(of: try read(Self.usual + #", user: "chat""#))
    }

    @Test(arguments: [
        ("smtps://Mail.example/", "smtps://mail.example:465", false),
        ("smtp://127.a.example:587", "smtp://127.a.example:587", false),
        ("smtp://localhost", "smtp://localhost:25", true),
        ("smtp://127.0.0.1:2525", "smtp://127.0.0.1:2525", true),
        ("smtp://[::1]", "smtp://[::1]:25", true),
    ])
    func `only this machine is loopback`(written: String, url: String, isLoopback: Bool) throws {
        let mail = try read(#"url: "\#(written)", from: "a@b""#).settings.node.mail
        #expect(mail == MailSettings(url: url, isLoopback: isLoopback, from: "a@b"))
    }

    @Test(arguments: [
        (#"from: "a@b""#, #""url" in "mail" is missing"#),
        (#"url: "mail.example:587", from: "a@b""#, "must be an address like"),
        (#"url: "smtp://me:secret@a.example", from: "a@b""#, "without a user name"),
        (#"url: "smtp://a.example:465", from: "a@b""#, #""smtps://" for port 465"#),
        (#"url: "smtps://a.example:587", from: "a@b""#, #""smtp://" for port 587"#),
        (#"url: "smtps://a.example", from: "Chat <a@b>""#, "without a name"),
        (usual + #", user: "a\nb""#, "without a control character"),
        (usual + #", password: "x""#, #"put it into the secret "mail""#),
    ])
    func `a mistake is named`(members: String, message: String) {
        let failure = #expect(throws: ConfigurationFailure.self) { try self.read(members) }
        #expect(failure?.problems.map { $0.message.contains(message) } == [true])
    }

    @Test func `the operator supplies the password, if there is a user`() throws {
        #expect(StartFiles(of: try read(Self.usual)).failures.isEmpty)
        let configuration = try read(Self.usual + #", user: "chat""#)
        #expect(StartFiles(of: configuration).failures.map(\.isMissing) == [true])
        let lacking = Secrets.toSupply(for: configuration)
        #expect(lacking.map(\.path) == ["\(folder)/mail"])
    }

    @Test func `the password is one line, however it was saved`() throws {
        let saved = try files(password: "\u{FEFF}open sesame \r\n\r\n", as: .utf16LittleEndian)
        #expect(saved.failures.isEmpty && saved.warnings.isEmpty && saved.mail != nil)
        #expect(try files(password: "\"open\"\n").warnings.count == 1)
        for wrong in ["\n", "user\nsesame\n"] {
            let failures = try files(password: wrong).failures
            #expect(failures.map { $0.text.contains("sesame") } == [false])
        }
        #expect(try files(password: "sésame", as: .isoLatin1).failures.count == 1)
    }
}
