import Base
import Configuration
import Foundation
import Settings
import SystemIO
import Testing

@Suite("The settings and the secret of an issuer")
final class IssuerConfigurationTests {
    private let folder = NSTemporaryDirectory() + "issuer-secrets-\(SystemRandom.seed())"

    init() throws { _ = try Secrets.create(folder) }

    deinit { #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder) } }

    private func read(_ keys: String = "", web: String = "") throws -> ClusterConfiguration {
        let text = """
            { cluster: "tea", stateDirectory: ".", secretDirectory: ".",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],
              accounts: { issuers: [{
                name: "work", iss: "id", aud: ["web", "app"], keys: "http://127.0.0.1:1/",
                web: { title: "Work", authorizationEndpoint: "http://127.0.0.1:1/",
                       tokenEndpoint: "http://127.0.0.1:1/", \(web) }, \(keys) }] } }
            """
        return try .read(Array(text.utf8), file: "a", folder: folder)
    }

    private func files(secret: String) throws -> StartFiles {
        try Data(secret.utf8).write(to: URL(filePath: "\(folder)/issuer-work"))
        chmod("\(folder)/issuer-work", 0o600)
        return StartFiles(of: try read())
    }

    @Test func `the keys for providers are read`() throws {
        let keys = #"subjectClaim: "oid", nameClaim: "a.b", accessTokens: true"#
        let issuer = try read(keys, web: "secretInBody: true").settings.node.issuers[0]
        #expect(issuer.subjectClaim == "oid" && issuer.nameClaim == "a.b")
        #expect(issuer.allowsAccessTokens && issuer.web?.hasSecretInBody == true)
        #expect(try read(#"subjectClaim: "sub""#).settings.node.issuers[0].subjectClaim == nil)
    }

    @Test(arguments: ["", "claims: {}", #"claims: { hd: "example.org" }"#])
    func `only an issuer with claims creates accounts`(keys: String) throws {
        #expect(try read(keys).settings.node.issuers[0].createsAccounts == !keys.isEmpty)
    }

    @Test(arguments: [#"subjectClaim: """#, "nameClaim: 7", #"accessTokens: "yes""#])
    func `a wrong value is refused with its key`(key: String) {
        let failure = #expect(throws: ConfigurationFailure.self) { try read(key) }
        #expect(failure?.description.contains(key.prefix { $0 != ":" }) == true)
    }

    @Test func `nodes exchange codes with a secret, or when the operator asks`() throws {
        #expect(StartFiles(of: try read()).issuers.map { $0.client?.id } == [nil])
        let asked = StartFiles(of: try read(web: "exchange: true"))
        #expect(asked.issuers.map { $0.client?.id } == ["web"])
        #expect(try files(secret: "s3cret\r\n").issuers.first?.client?.secret == "s3cret")
    }

    @Test func `secretInBody without the secret gets a warning`() throws {
        let configuration = try read(web: "secretInBody: true")
        #expect(StartFiles(of: configuration).warnings.map { $0.contains("issuer-work") } == [true])
        _ = try files(secret: "s3cret")
        #expect(StartFiles(of: configuration).warnings.isEmpty)
    }

    @Test(arguments: ["", "s3cret\ns3cret", "s3creté", String(repeating: "s3cret", count: 171)])
    func `a wrong secret is refused, and not shown`(secret: String) throws {
        let texts = try files(secret: secret).failures.map(\.text)
        #expect(texts.count == 1)
        #expect(texts.allSatisfy { $0.contains("issuer-work") && !$0.contains("s3cret") })
    }
}
