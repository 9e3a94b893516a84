import Configuration
import Foundation
import SystemIO
import Testing

@Suite("The section and the secret for the outgoing proxy")
final class ProxyConfigurationTests {
    private static let usual = #"url: "http://proxy.test:3128""#

    private let folder = NSTemporaryDirectory() + "proxy-secrets-\(SystemRandom.seed())"

    deinit {
        guard FileManager.default.fileExists(atPath: folder) else { return }
        #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder) }
    }

    private func read(_ members: String) throws -> ClusterConfiguration {
        let text = """
            { cluster: "tea", stateDirectory: ".", secretDirectory: ".",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],
              proxy: { \(members) } }
            """
        return try .read(Array(text.utf8), file: "a", folder: folder)
    }

    @Test func `a proxy without a user needs no secret`() throws {
        let members = #"url: "http://[fd00::1]:80/", direct: ["a.test", ".svc", "10.0.0.7", "::2"]"#
        let direct = ["a.test", ".svc", "10.0.0.7", "::2"]
        #expect(
            try read(members).loadProxy() == HTTPProxy(host: "fd00::1", port: 80, direct: direct))
    }

    @Test(arguments: [
        (#"user: "chat""#, #""url" in "proxy" is missing"#),
        (#"url: "proxy.test:3128""#, "must be an address like"),
        (#"url: "https://proxy.test:3128""#, "must be an address like"),
        (#"url: "http://proxy.test""#, "with a port"),
        (#"url: "http://proxy.test:3128/proxy.pac""#, "or a path"),
        (#"url: "http://me:sesame@proxy.test:3128""#, "without a user name"),
        (usual + #", user: "a:sesame""#, "without a colon"),
        (usual + #", user: "a\nb""#, "control character"),
        (usual + #", password: "sesame""#, #"put it into the secret "proxy""#),
    ])
    func `a mistake is named, and no password is`(members: String, message: String) {
        let failure = #expect(throws: ConfigurationFailure.self) { try self.read(members) }
        #expect(failure?.problems.map { $0.message.contains(message) } == [true])
        #expect(failure?.problems.contains { $0.message.contains("sesame") } == false)
    }

    @Test(arguments: ["10.0.0.0/8", "fd00::/8", "*", "*.svc", "a.test:80", ".", "", ".0.7", "a, b"])
    func `direct has only hosts and endings`(element: String) {
        let failure = #expect(throws: ConfigurationFailure.self) {
            try self.read(Self.usual + #", direct: ["\#(element)"]"#)
        }
        #expect(failure?.problems.map { $0.message.contains("without ranges") } == [true])
    }

    @Test func `the operator supplies the password, if there is a user`() throws {
        _ = try Secrets.create(folder)
        let (configuration, path) = (try read(Self.usual + #", user: "chat""#), "\(folder)/proxy")
        #expect(StartFiles(of: configuration).failures.map(\.isMissing) == [true])
        #expect(Secrets.toSupply(for: configuration).map(\.path) == [path])
        #expect(throws: SecretsFailure.self) { try configuration.loadProxy() }

        try Data("\u{FEFF}open sesame\r\n".utf8).write(to: URL(filePath: path))
        chmod(path, 0o600)
        #expect(try configuration.loadProxy()?.password == "open sesame")
        #expect(try StartFiles(of: configuration).proxy == configuration.loadProxy())
    }
}
