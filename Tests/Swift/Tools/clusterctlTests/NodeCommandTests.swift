import AdminWire
import Base
import clusterctl
import Configuration
import HTTPWire
import SystemIO
import Testing

struct NodeCommandTests {
    private static let addRequest = "POST /admin/v1/nodes/add"

    private static func added(_ node: UInt16, _ outcome: GroupChanged.Outcome)
        -> AdminResponder.Reply
    {
        .init(body: NodeAdded(node: NodeID(node), state: .active, outcome: outcome).encoded())
    }

    private static func read(_ text: String) throws -> ClusterConfiguration {
        try ClusterConfiguration.read(Array(text.utf8), file: "printed", folder: "/etc")
    }

    @Test("node add prints a file with the new node and the others as its seeds")
    func adds() throws {
        let cluster = try TestCluster([[Self.addRequest: [Self.added(3, .done)]], nil])
        let (status, output, errors) = cluster.run(
            "node", "add", "127.0.0.3", "--zone", "\"b\"", "--ports", "1,2,3")
        #expect(status == .good && errors.hasPrefix("127.0.0.3:1 is n3 now"))
        let file = try Self.read(output)
        #expect(file.cluster == "test" && file.seeds.map(\.port) == [101, 102])
        let node = try #require(file.nodes.first)
        #expect(node.id == NodeID(3) && node.zone == "\"b\"" && node.adminAddress == "127.0.0.3:3")
    }

    @Test("node add fills a machine with nodes on free ports, and replaces no file")
    func addsSeveral() throws {
        let cluster = try TestCluster([
            [Self.addRequest: [Self.added(2, .done), Self.added(3, .done)]]
        ])
        try cluster.write("n2.json5", "the operator's")
        let (status, output, errors) = cluster.run(
            "node", "add", "127.0.0.3", "--nodes-per-machine", "2", "--ports", "1,2,3",
            "--directory", cluster.folder.path)
        #expect(status == .good && output.hasSuffix("enable --now rookery@2 rookery@3\n"))
        #expect(errors.contains("n2 now: kept") && errors.contains("n3 now: wrote"))
        #expect(try cluster.folder.read("n2.json5").text == "the operator's")
        let node = try NodeFile(of: NodeID(3), startingAt: cluster.config).configuration.nodes[0]
        #expect([node.peerPort, node.clientPort, node.adminPort] == [4, 5, 6])
    }

    @Test("a node that the file names keeps its entry")
    func addsAgain() throws {
        let cluster = try TestCluster([[Self.addRequest: [Self.added(1, .unchanged)]], nil])
        let json = try JSONValue.parse(
            Bytes(cluster.run("node", "add", "127.0.0.1", "--json").output))
        #expect(json["node"] == .integer(1) && json["outcome"]?.string == "unchanged")
        let node = try #require(try Self.read(json["file"]?.string ?? "").nodes.first)
        #expect(node.dataDirectory == "/etc/n1" && node.roles == [.gateway, .storage])
    }

    @Test(
        "node add takes no id for a node that could not start",
        arguments: [
            "a/b", "0.0.0.0", "a --ports 1,2", "a --ports 1,1,2", "a --ports 0,1,2",
            "a --nodes-per-machine 0", "a --nodes-per-machine 65", "a --directory b",
            "a --nodes-per-machine 2 --ports 1,2,65535", "127.0.0.1 --nodes-per-machine 2 --zone b",
        ])
    func addsNothing(words: String) throws {
        let cluster = try TestCluster([[Self.addRequest: [Self.added(2, .done)]]])
        let line = ["node", "add"] + words.split(separator: " ").map(String.init)
        #expect(cluster.run(line).status == .usage)
        #expect(cluster.responders[0]?.requests.allSatisfy { $0.body.isEmpty } == true)
    }

    @Test("node ready tells of one node, and with --whole of its replicas")
    func ready() throws {
        let ready = AdminResponder.Reply(body: Readiness(.ready).encoded())
        let replies: [AdminResponder.Reply] = [
            .init(status: 503, body: Readiness(.catchingUp).encoded()),
            .init(body: Readiness(.ready, isWhole: true).encoded()),
        ]
        let cluster = try TestCluster([
            ["GET /readyz": [ready], "GET /readyz?replicas=whole": replies], nil,
        ])
        #expect(cluster.run("node", "ready", "--node", "1") == (.good, "n1 is ready\n", ""))
        #expect(cluster.run("node", "ready", "--node", "2").status == .unreachable)
        #expect(cluster.run("node", "ready").status == .usage)
        let whole = ["node", "ready", "--node", "1", "--whole"]
        #expect(cluster.run(whole) == (.bad, "n1 is not ready: catching_up\n", ""))
        #expect(cluster.run(whole).status == .good)
    }

    @Test("node ready believes an address whose response names no node")
    func readyWithoutID() throws {
        let replies: [AdminResponder.Reply] = [
            .init(status: 503, body: Readiness(.catchingUp).encoded()),
            .init(body: Readiness(.ready).encoded()),
        ]
        let cluster = try TestCluster([["GET /readyz": replies]])
        let address = "127.0.0.1:\(cluster.adminPorts[0])"
        let words = ["node", "ready", "--address", address]
        #expect(cluster.run(words) == (.bad, "\(address) is not ready: catching_up\n", ""))
        let json = #"{"node":null,"ready":true,"status":"ready"}"#
        #expect(cluster.run(words + ["--json"]) == (.good, json + "\n", ""))
    }

    /// Five nodes in the zones a, a, b, b, c. The fourth one's removal is refused.
    private static func fiveNodes(replicas: UInt16 = 3) throws -> TestCluster {
        var roster = RosterStatus(node: NodeID(1), isFenced: false, format: .fourth)
        var script: [String: [AdminResponder.Reply]] = [:]
        for (number, zone) in zip(UInt16(1)..., "aabbc") {
            var row = RosterNode(node: NodeID(number), state: .active)
            (row.host, row.zone, row.roles) = ("h\(number)", "\(zone)", NodeRole.allCases)
            roster.nodes.append(row)
            row.state = .leaving
            script["POST /admin/v1/nodes/\(number)/change"] = [.init(body: row.encoded())]
        }
        roster.replicas = replicas
        let settings = SettingsStatus(
            node: NodeID(1), isFenced: false, revision: 1, limits: MachineLimits())
        script["GET /admin/v1/roster"] = [.init(body: roster.encoded())]
        script["POST /admin/v1/settings"] = [.init(body: settings.encoded())]
        script["POST /admin/v1/nodes/4/change"] = [Scripts.rejection(409, "no_quorum", "no quorum")]
        return try TestCluster([script])
    }

    @Test(
        "node remove takes numbers, a zone or a host",
        arguments: [
            ("2 n1", [1, 2]), ("1,3,1", [1, 3]), ("--zone a", [1, 2]), ("--host H5", [5]),
        ] as [(String, [UInt16])])
    func removes(words: String, expected: [UInt16]) throws {
        let line = ["node", "remove", "--json"] + words.split(separator: " ").map(String.init)
        let rows = try RosterNode.decodeList(Bytes(try Self.fiveNodes().run(line).output))
        #expect(rows.map(\.node.rawValue) == expected)
    }

    @Test(
        "a removal that cannot be meant or finished begins for no node",
        arguments: [
            ("1 2 3", "would have 2 of the 3 nodes"), ("1 9", "has no node 9"),
            ("--zone d", "it has: a, b, c"), ("1 --zone a", "in one way"), ("", "in one way"),
            ("1,", "not a node's number"),
        ])
    func removesNothing(words: String, message: String) throws {
        let cluster = try Self.fiveNodes()
        let result = cluster.run(["node", "remove"] + words.split(separator: " ").map(String.init))
        #expect(result.status != .good && result.errors.contains(message), "\(result)")
        #expect(cluster.responders[0]?.requests.allSatisfy { $0.body.isEmpty } == true)
    }

    @Test("a refusal names the nodes that leave all the same")
    func removesSome() throws {
        let (status, _, errors) = try Self.fiveNodes().run("node", "remove", "--zone", "b")
        #expect(status == .bad && errors.hasPrefix("accepted for n3, but not for n4"))
    }

    @Test(
        "fewer replicas say what may no longer fail",
        arguments: [
            (5, "3", "a group stops when it loses 2 of its nodes. With 5 it takes 3"),
            (2, "1", "only a backup brings back the messages and accounts of a lost disk"),
        ] as [(UInt16, String, String)])
    func lowersReplicas(before: UInt16, after: String, warning: String) throws {
        let errors = try Self.fiveNodes(replicas: before).run("set", "replicas", after).errors
        #expect(errors == "with replicas at \(after), \(warning)\n")
    }
}
