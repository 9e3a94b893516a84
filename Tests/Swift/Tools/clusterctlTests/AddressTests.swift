import AdminWire
import Base
import clusterctl
import Testing

/// `--address` and `--token-file`. Real nodes, TLS and the variables are in `Tests/Nodes`.
struct AddressTests {
    private func run(_ words: String...) -> (status: ControlStatus, errors: String) {
        var console = RecordingConsole()
        return (ClusterControl.run(words, &console), console.errors)
    }

    @Test(
        "a wrong address is refused with the reason",
        arguments: [
            ("127.0.0.1:0", "is no address"), ("127.0.0.1:65536", "is no address"),
            ("::1", "is no address"), ("ftp://127.0.0.1", "is no address"),
            ("http://127.0.0.1/admin", "is no address"), ("http://", "is no address"),
            (",", "must have 1 to"),
            ("http://anna:sesame@127.0.0.1:1", "has no user or password"),
        ])
    func refuses(_ address: String, _ reason: String) {
        let result = run("status", "--address", address)
        #expect(result.status == .usage)
        #expect(result.errors.contains(reason) && !result.errors.contains("sesame"))
    }

    @Test("a token in place of its file is not shown")
    func hidesTheToken() throws {
        let cluster = try TestCluster([nil])
        let result = cluster.run("status", "--token-file", cluster.token)
        #expect(result.status == .usage && !result.errors.contains(cluster.token))
    }

    @Test("a command that needs the file does not take the default one beside an address")
    func needsTheFile() {
        let result = run("config", "show", "--address", "127.0.0.1:1")
        #expect(result.status == .usage && result.errors.contains("add --config FILE"))
    }

    @Test("addresses that lead to two clusters change nothing")
    func refusesTwoClusters() throws {
        var roster = RosterStatus(node: NodeID(1), isFenced: false, format: .fourth)
        roster.nodes = [RosterNode(node: NodeID(1), state: .active)]
        let cluster = try TestCluster(
            ["1", "2"].map { digit in
                let id = try #require(ClusterID("000000000000000\(digit)-000000000000000\(digit)"))
                let answerer = Answerer(NodeID(1), of: id)
                return ["GET /admin/v1/roster": [.init(body: roster.encoded(), answerer: answerer)]]
            })
        let addresses = cluster.adminPorts.map { "127.0.0.1:\($0)" }.joined(separator: ",")
        let result = cluster.run("token", "void", "--address", addresses)
        #expect(result.status == .bad && result.errors.contains("lead to two clusters"))
        #expect(cluster.responders.allSatisfy { $0?.requests.isEmpty == true })
    }
}
