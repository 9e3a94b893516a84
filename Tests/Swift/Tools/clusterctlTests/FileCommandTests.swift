import Base
import clusterctl
import SystemIO
import Testing

/// The commands that query no node.
struct FileCommandTests {
    @Test("config check accepts a valid configuration")
    func checksValid() throws {
        let cluster = try TestCluster([nil, nil])
        let (status, output, _) = cluster.run("config", "check", cluster.config)
        #expect(status == .good)
        let expected =
            "\(cluster.config) is valid: cluster test, 2 nodes, 1 message groups, 3 replicas each\n"
        #expect(output == expected)
    }

    @Test("config check reports all errors, with lines")
    func checksInvalid() throws {
        let cluster = try TestCluster([nil])
        let file = cluster.folder.path(of: "invalid")
        try cluster.write("invalid", "{\n  clustr: 1,\n  nodes: 2,\n}\n")
        let (status, output, errors) = cluster.run("config", "check", file, "--json")
        #expect(status == .bad)
        #expect(errors.contains("\(file):2: "))
        #expect(errors.contains("\(file):3: "))
        let json = try JSONValue.parse(Bytes(output))
        #expect(json["good"] == false)
        #expect((json["problems"]?.array?.count ?? 0) >= 2)
    }

    @Test("a missing configuration is wrong usage for other commands")
    func needsConfiguration() {
        var console = RecordingConsole()
        let words = ["status", "--config", "/nowhere/at-all.json5"]
        #expect(ClusterControl.run(words, &console) == .usage)
        #expect(console.errors.contains("with --config FILE"))
    }

    @Test("config show prints nodes as fields between tabs for scripts, and single values")
    func showsForScripts() throws {
        let cluster = try TestCluster([nil, nil])
        let folder = cluster.folder.path
        let ports = cluster.adminPorts
        #expect(
            cluster.run("config", "show", "nodes").output == """
                1\t127.0.0.1\t101\t201\t127.0.0.1\t\(ports[0])\thttp://127.0.0.1:201\t\(folder)/n1
                2\t127.0.0.1\t102\t202\t127.0.0.1\t\(ports[1])\thttp://127.0.0.1:202\t\(folder)/n2

                """)
        let one = cluster.run("config", "show", "nodes", "--node", "2").output
        #expect(one.hasPrefix("2\t") && one.split(separator: "\n").count == 1)
        #expect(cluster.run("config", "show", "secretDirectory").output == "\(folder)/secrets\n")
        #expect(cluster.run("config", "show", "colour").status == .usage)
    }

    @Test("config show prints the whole configuration, as text and as JSON")
    func showsAll() throws {
        let cluster = try TestCluster([nil])
        #expect(cluster.run("config", "show").output.contains("\nNODE  URL "))
        let json = try JSONValue.parse(Bytes(cluster.run("config", "show", "--json").output))
        #expect(json["cluster"] == "test")
        let port = Int64(cluster.adminPorts[0])
        #expect(json["nodes"]?.array?.first?["adminPort"]?.integer == port)
    }

    @Test("secrets are created once and kept")
    func createsSecrets() throws {
        let cluster = try TestCluster([nil])
        let secrets = cluster.folder.path(of: "secrets")
        let kept = cluster.run("secrets", "create")
        #expect(kept.status == .good)
        #expect(kept.output == "\(secrets) already has all secrets\n")
        #expect(try cluster.folder(named: "secrets").remove("admin"))
        #expect(cluster.run("status").status == .usage)
        #expect(cluster.run("secrets", "create").output == "\(secrets): created admin\n")
        #expect(cluster.run("secrets", "create", "--directory", cluster.config).status == .bad)
    }

    @Test(
        "invalid values are wrong usage",
        arguments: [
            ["status", "--node", "9"], ["status", "--node", "x"], ["status", "--timeout", "0"],
            ["status", "--wait", "-1"], ["status", "--wait", "nan"], ["status", "--wait", "1e9"],
        ])
    func rejectsValues(_ words: [String]) throws {
        let cluster = try TestCluster([nil])
        var console = RecordingConsole()
        #expect(ClusterControl.run(words + ["--config", cluster.config], &console) == .usage)
        #expect(!console.errors.isEmpty)
    }
}
