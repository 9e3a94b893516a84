import Base
import ClusterNode
import Configuration
import Foundation
import Monitoring
import Settings
import SystemIO
import Testing
import chatnode

@Suite("A running node's look at its files")
final class FileInspectionTests {
    private static let tls = """
        tls: { certificate: "node.pem", key: "node.key", authority: "all.pem", required: ["peer"] }
        """

    private let folder = NSTemporaryDirectory() + "files-\(SystemRandom.seed())"

    init() throws { _ = try Secrets.create(folder + "/secrets") }

    deinit { #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder) } }

    private func run(_ script: String) throws {
        let shell = try Process.run(
            URL(filePath: "/bin/sh"), arguments: ["-ec", "cd \(folder); exec 2>log; \(script)"])
        shell.waitUntilExit()
        try #require(shell.terminationStatus == 0)
    }

    private func issue(_ name: String, days: Int, by signer: String? = nil) throws {
        try run(
            "openssl req -x509 -nodes -newkey ec -pkeyopt group:P-256 -subj /CN=\(name)"
                + " -days \(days) -out \(name).pem -keyout \(name).key"
                + " -addext subjectAltName=IP:127.0.0.1"
                + (signer.map { " -CA \($0).pem -CAkey \($0).key" } ?? ""))
    }

    private func start(with section: String = "") throws -> FileInspection {
        let file = folder + "/cluster.json5"
        try """
        { cluster: "tea", stateDirectory: ".", shards: 2, nodes: [
          { id: 1, peerPort: 1, clientPort: 2, adminPort: 3 },
          { id: 2, peerPort: 4, clientPort: 5, adminPort: 6 }], \(section) }
        """.write(toFile: file, atomically: true, encoding: .utf8)
        let configuration = try ClusterConfiguration.load(file)
        var inspection = FileInspection(
            of: configuration.nodes[0], in: configuration, configurationFile: file,
            files: StartFiles(of: configuration),
            certificateVersions: configuration.tls?.versions ?? [])
        inspection.needsOldLinks = true
        #expect(look(&inspection)?.restartObstacles == [])
        return inspection
    }

    private func look(_ inspection: inout FileInspection) -> FileInspection.Report? {
        inspection.look(at: Instant(nanoseconds: 0))
    }

    @Test(
        "names what would keep the node out, until it is repaired",
        arguments: [
            ("echo x >> cluster.json5", "cluster.json5:"),
            ("sed -i 's/id: 1/id: 3/' cluster.json5", "has no node 1"),
            ("sed -i s/tea/coffee/ cluster.json5", "but its name is tea"),
            ("rm secrets/tokens", "tokens does not exist"),
            ("chmod o+r secrets/admin", "admin is accessible to others"),
            ("cp secrets/admin secrets/cluster", "not the secret that the running nodes use"),
        ])
    func obstacles(change: String, sentence: String) throws {
        var inspection = try start()
        _ = look(&inspection)
        #expect(look(&inspection) == nil)
        try run("mkdir kept; cp -a cluster.json5 secrets kept; \(change)")
        #expect(look(&inspection)?.restartObstacles.map { $0.contains(sentence) } == [true])
        try run("cp -a kept/* .")
        #expect(look(&inspection)?.restartObstacles == [])
    }

    /// Other nodes judge the dates by their own clocks, and may well accept the certificate.
    @Test("names this machine's clock if it refuses a certificate for its dates")
    func dates() throws {
        try issue("all", days: 30)
        try issue("node", days: 10, by: "all")
        var inspection = try start(with: Self.tls)
        try run(
            """
            printf '%s\\n' '[ca]' default_ca=a '[a]' database=index serial=serial policy=p \\
                copy_extensions=copy '[p]' commonName=supplied > ca.cnf
            touch index
            openssl req -new -key node.key -subj /CN=node -out node.csr \\
                -addext subjectAltName=IP:127.0.0.1
            openssl ca -batch -config ca.cnf -cert all.pem -keyfile all.key -md sha256 -notext \\
                -create_serial -outdir . -in node.csr -out node.pem \\
                -startdate 22000101000000Z -enddate 22010101000000Z
            """)
        let obstacle = try #require(look(&inspection)?.restartObstacles.first)
        #expect(obstacle.hasPrefix("unless this machine's clock is wrong, other nodes refuse"))
        #expect(obstacle.hasSuffix("certificate is not yet valid by this machine's clock"))
    }

    @Test("the section tls may go once the upgrade is finished")
    func withoutCertificates() throws {
        try issue("all", days: 30)
        try issue("node", days: 10, by: "all")
        var inspection = try start(with: Self.tls)
        try run("sed -i 's/tls:.*/}/' cluster.json5")
        let obstacles = try #require(look(&inspection)).restartObstacles
        #expect(obstacles.map { $0.contains("has no section tls") } == [true])
        inspection.needsOldLinks = false
        #expect(look(&inspection)?.restartObstacles == [])
    }

    @Test("lists the chain and its authority, but no authority that signs nothing")
    func certificates() throws {
        try issue("old", days: 1)
        try issue("root", days: 30)
        try issue("middle", days: 20, by: "root")
        try issue("node", days: 10, by: "middle")
        try run("cat middle.pem >> node.pem; cat old.pem root.pem > all.pem")
        var inspection = try start(with: Self.tls)
        let facts = try #require(look(&inspection)).certificatesInUse
        #expect(facts.map(\.role) == [.node, .chain, .authority])
        #expect(facts.map(\.subject) == ["/CN=node", "/CN=middle", "/CN=root"])
        let days = facts.map { ($0.end.milliseconds - $0.begin.milliseconds) / 86_400_000 }
        #expect(days == [10, 20, 30])

        // A renewal without its chain.
        try issue("node", days: 15, by: "middle")
        let refused = try #require(look(&inspection))
        #expect(refused.certificatesInUse == facts)
        #expect(refused.restartObstacles.map { $0.hasPrefix("other nodes refuse") } == [true])
        try run("cat middle.pem >> node.pem")
        let renewed = try #require(look(&inspection))
        #expect(renewed.restartObstacles.isEmpty && renewed.certificatesInUse[0] != facts[0])
    }

    @Test("a lost Web Push key blocks a restart, and a new one has another fingerprint")
    func webPushKey() throws {
        let service = #"contact: "mailto:ops@example.org", url: "http://127.0.0.1:1""#
        var inspection = try start(with: "push: { webpush: { \(service) } }")
        func fingerprint() throws -> UInt64 {
            let files = StartFiles(of: try ClusterConfiguration.load(folder + "/cluster.json5"))
            return try #require(files.secrets.fingerprints.first { $0.name == "push-webpush" })
                .signing
        }
        let before = try fingerprint()
        try run("rm secrets/push-webpush")
        let obstacles = try #require(look(&inspection)).restartObstacles
        #expect(obstacles.map { $0.contains("push-webpush does not exist") } == [true])
        #expect(try Secrets.create(folder + "/secrets") == ["push-webpush"])
        #expect(try fingerprint() != before)
    }

    @Test("nodes accept each other's fingerprints in each step of a rotation, and only then")
    func fingerprints() throws {
        let secrets = folder + "/secrets"
        func tokens() throws -> SecretInUse {
            let all = try Secrets.load(secrets).fingerprints
            #expect(all.map(\.name) == ["admin", "cluster", "metrics", "tokens"])
            return all[3]
        }
        var before = try tokens()
        for _ in 0..<3 {
            _ = try Secrets.rotateTokens(secrets, lifetime: 0)
            let after = try tokens()
            #expect(before.accepted.contains(after.signing))
            #expect(after.accepted.contains(before.signing))
            before = after
        }
        try run("cp secrets/admin secrets/tokens")
        #expect(try !before.accepted.contains(tokens().signing))
    }
}
