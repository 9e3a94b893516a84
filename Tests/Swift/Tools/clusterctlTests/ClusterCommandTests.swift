import AdminWire
import Base
import clusterctl
import HTTPWire
import SystemIO
import Testing

/// The commands that show nodes and groups, with scripted nodes.
struct ClusterCommandTests {
    private static let healthy = """
        cluster test: 3 of 3 nodes ready, 2 of 2 groups have a leader

        NODE  STATE   PID  UPTIME   CPU   MEMORY  CLIENTS  MAX EVENT LOOP STALL  URL                   ZONE
        n1    ready  4001   3m12s  1.3s  15.0MiB        3                 840us  http://127.0.0.1:201  a
        n2    ready  4002   3m12s  1.3s  15.0MiB        3                 840us  http://127.0.0.1:202  a
        n3    ready  4003   3m12s  1.3s  15.0MiB        3                 840us  http://127.0.0.1:203  a

        GROUP  KIND        LEADER  TERM  COMMIT  VOTERS    LEARNERS  REPLICAS  LAG  PARTITIONS  ACCOUNTS
        g1     membership  n1         2       9  n1 n2 n3  -         n1 n2 n3  0    -                  -
        g100   messages    n1         2       9  n1 n2 n3  -         n1 n2 n3  0    -                  -

        The cluster is healthy. All nodes share one machine, so it stops if that machine fails.

        """

    @Test("status shows nodes and groups of a healthy cluster in tables")
    func showsStatus() throws {
        let cluster = try TestCluster((1...3).map { Scripts.answering($0) })
        let (status, output, errors) = cluster.run("status")
        #expect(status == .good)
        #expect(errors.isEmpty)
        #expect(
            output == Self.healthy)
    }

    @Test("every request has the admin token")
    func sendsToken() throws {
        let cluster = try TestCluster([Scripts.answering(1)])
        _ = cluster.run("groups")
        let requests = try #require(cluster.responders.first??.requests)
        #expect(requests.map(\.bearerToken) == [cluster.token])
    }

    @Test("a node that does not answer is down, and status is bad")
    func showsDown() throws {
        let cluster = try TestCluster([Scripts.answering(1), nil, Scripts.answering(3)])
        let (status, output, errors) = cluster.run("status")
        #expect(status == .bad)
        #expect(output.contains("\nn2    down"))
        let port = cluster.adminPorts[1]
        #expect(errors.contains("node 2: connect 127.0.0.1:\(port): Connection refused"))
    }

    @Test("status names only running nodes as those that must not fail, and is not healthy")
    func namesOnlyRunningNodes() throws {
        let output = try TestCluster([Scripts.answering(1, leader: nil), nil, nil]).run("status")
            .output
        #expect(output.contains("must not fail: node n1 (g1, g100)\n"))
        #expect(!output.contains("must not fail: node n2") && !output.contains("healthy"))
    }

    @Test("groups names each replica that is behind or down, the furthest first")
    func namesLaggingReplicas() throws {
        var leading = Scripts.replicas(on: 1, leader: 1)
        leading[1].members[2].match = LogIndex(4)
        let script = [
            "GET /admin/v1/groups": [AdminResponder.Reply(body: GroupStatus.encodeList(leading))]
        ]
        let rows = try TestCluster([script, nil, Scripts.answering(3)]).run("groups").output
            .split(separator: "\n")
        try #require(rows.count == 3)
        #expect(rows[1].contains("  n1 n3     n2: no answer  "))
        #expect(rows[2].contains("  n1 n3     n3: 5, n2: no answer  "))
    }

    @Test("groups shows one group, and no lag for a replica that has confirmed nothing")
    func showsUnknownLag() throws {
        var leading = Scripts.replicas(on: 1, leader: 1)
        leading[1].members[1].match = LogIndex(0)
        let script = [
            "GET /admin/v1/groups": [AdminResponder.Reply(body: GroupStatus.encodeList(leading))]
        ]
        let cluster = try TestCluster([script, nil, Scripts.answering(3)])
        let rows = cluster.run("groups", "g100").output.split(separator: "\n")
        try #require(rows.count == 2)
        #expect(rows[1].hasPrefix("g100 ") && rows[1].contains("  n2: unknown (no answer)  "))
        let (status, _, errors) = cluster.run("groups", "g7")
        #expect(status == .bad && errors.contains("no node has reported a group g7"))
        #expect(cluster.run("groups", "leaders").status == .usage)
    }

    @Test("a group has no leader if the leader that followers name does not answer")
    func hasNoLeader() throws {
        let cluster = try TestCluster([
            nil, Scripts.answering(2, leader: 1), Scripts.answering(3, leader: 1),
        ])
        let (status, output, _) = cluster.run("groups")
        #expect(status == .good)
        #expect(
            output.contains(
                "g100   messages    -          2       9  n1 n2 n3  -         n2 n3     -"
            ))
        #expect(cluster.run("status").status == .bad)
    }

    @Test("with --node, a group's leader may be a node that was not queried")
    func trustsOneNode() throws {
        let cluster = try TestCluster([nil, Scripts.answering(2, leader: 1), nil])
        let (status, output, _) = cluster.run("status", "--node", "2")
        #expect(status == .good)
        #expect(output.contains("g100   messages    n1 "))
    }

    @Test("status as JSON lists every node, including those that are down")
    func nodesAsJSON() throws {
        let cluster = try TestCluster([Scripts.answering(1), nil])
        let report = try JSONValue.parse(Bytes(cluster.run("status", "--json").output))
        let nodes = try NodeStatus.decodeList(try #require(report["nodes"]).encoded())
        #expect(nodes == [Scripts.node(1), .down(NodeID(2), url: "http://127.0.0.1:202")])
    }

    @Test("groups as JSON shows what the leader reports")
    func groupsAsJSON() throws {
        let behind = Scripts.replica(Scripts.messages, on: 1, leader: 2, term: 3, applied: 99)
        let leading = Scripts.replica(Scripts.messages, on: 2, leader: 2, term: 3, applied: 70)
        let cluster = try TestCluster(
            [behind, leading].map {
                ["GET /admin/v1/groups": [.init(body: GroupStatus.encodeList([$0]))]]
            })
        let groups = try JSONValue.parse(Bytes(cluster.run("groups", "--json").output)).array ?? []
        try #require(groups.count == 2)
        #expect(groups[0]["group"] == 1)
        #expect(groups[0]["leader"] == .null)
        #expect(groups[1]["group"] == 100)
        #expect(groups[1]["kind"] == "messages")
        #expect(groups[1]["leader"] == 2)
        #expect(groups[1]["term"] == 3)
        #expect(groups[1]["commit"] == 70)
        #expect(groups[1]["applied"] == 70)
    }

    @Test(
        "replicas with the same applied index must have the same digest",
        arguments: [
            (9, 5, ControlStatus.good), (9, 6, .bad), (8, 6, .good),
        ] as [(UInt64, UInt64, ControlStatus)])
    func comparesDigests(_ applied: UInt64, _ digest: UInt64, _ expected: ControlStatus) throws {
        let replicas = [
            Scripts.replica(Scripts.messages, on: 1, leader: 1, applied: 9, digest: 5),
            Scripts.replica(Scripts.messages, on: 2, leader: 1, applied: applied, digest: digest),
        ]
        let cluster = try TestCluster(
            replicas.map {
                ["GET /admin/v1/groups?digests=true": [.init(body: GroupStatus.encodeList([$0]))]]
            })
        let (status, output, errors) = cluster.run("groups", "--digests")
        #expect(status == expected)
        #expect(output.contains("0000000000000005"))
        #expect(errors.contains("differ") == (expected == .bad))
    }

    /// Three nodes, of which n1 leads both groups and sees some voters in step.
    private func cluster(inStep: Set<UInt16>) throws -> TestCluster {
        var script = Scripts.answering(1)
        let groups = Scripts.replicas(on: 1, leader: 1).map { replica in
            var replica = replica
            for index in replica.members.indices {
                let node = replica.members[index].node.rawValue
                replica.members[index].isInStep = inStep.contains(node)
            }
            return replica
        }
        script["GET /admin/v1/status"] = [
            .init(
                body: StatusReport(cluster: "test", node: Scripts.node(1), groups: groups).encoded()
            )
        ]
        return try TestCluster([script, Scripts.answering(2), Scripts.answering(3)])
    }

    @Test("status is bad, with a sentence for each voter that is not in step")
    func showsLag() throws {
        let (status, output, _) = try cluster(inStep: [1, 2]).run("status")
        #expect(status == .bad)
        #expect(output.contains("\ng1, g100: the replica on n3 is not in step\n"))
        #expect(try cluster(inStep: [1, 2, 3]).run("status").status == .good)
    }

    @Test("a node that is not ready makes status bad")
    func showsStarting() throws {
        var script = Scripts.answering(3)
        script["GET /admin/v1/status"] = [Scripts.status(3, leader: 1, state: .starting)]
        let cluster = try TestCluster([Scripts.answering(1), Scripts.answering(2), script])
        let (status, output, _) = cluster.run("status")
        #expect(status == .bad)
        #expect(output.contains("\nn3 is starting\n"))
    }

    @Test("a node that has served and is fenced is starting only in JSON")
    func showsFenced() throws {
        var node = Scripts.node(1, state: .starting)
        node.isFencedAgain = true
        let report = StatusReport(cluster: "test", node: node, groups: [])
        let cluster = try TestCluster([["GET /admin/v1/status": [.init(body: report.encoded())]]])
        #expect(cluster.run("status").output.contains("\nn1    fenced "))
        #expect(cluster.run("status", "--json").output.contains(#""state":"starting""#))
    }

    @Test("groups explains a term that has jumped", arguments: [3, 55_003] as [UInt64])
    func explainsTerms(_ term: UInt64) throws {
        let replica = Scripts.replica(Scripts.membership, on: 1, leader: 1, term: term)
        var script = Scripts.answering(1)
        script["GET /admin/v1/groups"] = [.init(body: GroupStatus.encodeList([replica]))]
        let output = try TestCluster([script]).run("groups").output
        #expect(output.contains("Large terms are normal") == (term > 3))
    }

    @Test(
        "--may-stop says whether all groups keep a majority in step",
        arguments: [("n2", [1, 2, 3], true), ("2", [1, 2], false), ("3", [1, 2], true)]
            as [(String, Set<UInt16>, Bool)])
    func mayStop(_ node: String, _ inStep: Set<UInt16>, _ expected: Bool) throws {
        let cluster = try cluster(inStep: inStep)
        let (status, output, _) = cluster.run("status", "--may-stop", node)
        #expect(status == (expected ? .good : .bad))
        #expect(output.contains(expected ? "may be stopped" : "must not be stopped"))
        #expect(output.contains("g100 would have 1 of 3 voters in step: n1") == !expected)
        let json = try JSONValue.parse(
            Bytes(cluster.run("status", "--may-stop", node, "--json").output))
        #expect(json["may_stop"] == .bool(expected))
        #expect(cluster.run("status", "--may-stop", "9").status == .usage)
    }

    @Test("--may-stop judges several nodes together, and status shows their zones")
    func mayStopSeveral() throws {
        let cluster = try cluster(inStep: [1, 2, 3])
        let output = cluster.run("status", "--may-stop", "2,n3", "--json").output
        #expect(output.hasPrefix(#"{"node":null,"nodes":[2,3],"may_stop":false,"#))
        for choice in [["--zone", "a"], ["--host", "127.0.0.1"]] {
            let (status, output, _) = cluster.run(["status", "--may-stop"] + choice)
            #expect(status == .bad && output.hasPrefix("n1, n2, n3 must not be stopped"))
            #expect(cluster.run(["status"] + choice).status == .usage)
        }
        #expect(cluster.run("status", "--may-stop").status == .usage)
        #expect(cluster.run("status", "--may-stop", "--zone", "b").status == .usage)
        let zones = #""zones":[{"name":"a","nodes":[1,2,3]}]"#
        #expect(cluster.run("status", "--json").output.contains(zones))
    }

    @Test("--may-stop says no if no node answers")
    func mayNotStopUnseen() throws {
        let (status, output, _) = try TestCluster([nil, nil]).run("status", "--may-stop", "1")
        #expect(status == .unreachable)
        #expect(output.contains("must not be stopped"))
    }

    @Test("--wait returns when the last node is ready")
    func waits() throws {
        var script = Scripts.answering(1)
        script["GET /admin/v1/status"] = [
            Scripts.status(1, leader: nil, state: .starting),
            Scripts.status(1, leader: 1, state: .starting), Scripts.status(1, leader: 1),
        ]
        let cluster = try TestCluster([script])
        #expect(cluster.run("status", "--wait", "30").status == .good)
        #expect(cluster.responders.first??.requests.count == 3)
    }

    @Test("--wait exits with 1 if the cluster is not ready in time")
    func waitEnds() throws {
        var script = Scripts.answering(1)
        script["GET /admin/v1/status"] = [Scripts.status(1, leader: 1, state: .starting)]
        let cluster = try TestCluster([script])
        let (status, output, errors) = cluster.run("status", "--wait", "0.2")
        #expect(status == .bad)
        #expect(output.contains("starting"))
        #expect(errors.contains("not ready after"))
    }

    /// With only the time that is left, the last round would call sound nodes down.
    @Test("--wait gives the nodes the full timeout in each round", arguments: ["0.01", "0.7"])
    func waitKeepsTimeout(_ seconds: String) throws {
        let address = try #require(SocketAddress(host: "127.0.0.1", port: 0))
        let silent = try ListeningSocket(on: address)
        let cluster = try TestCluster([nil])
        let file = """
            { cluster: "test", stateDirectory: ".", shards: 1, replicas: 1,
              nodes: [{ id: 1, peerPort: 101, clientPort: 201,
              adminPort: \(silent.address.port) }] }
            """
        try cluster.write("cluster.json5", file)
        let errors = cluster.run("status", "--wait", seconds, "--timeout", "0.25").errors
        #expect(errors.contains("did not answer within \(Duration.milliseconds(250))"))
        withExtendedLifetime(silent) {}
    }

    @Test("a command exits with 3 if no node answers", arguments: ["status", "groups"])
    func isUnreachable(_ command: String) throws {
        let cluster = try TestCluster([nil, nil])
        let (status, output, _) = cluster.run(command)
        #expect(status == .unreachable)
        #expect(!output.isEmpty)
    }

    @Test("a node that accepts connections but does not answer counts as down after the timeout")
    func timesOut() throws {
        let address = try #require(SocketAddress(host: "127.0.0.1", port: 0))
        let silent = try ListeningSocket(on: address)
        let cluster = try TestCluster([Scripts.answering(1)])
        let other = """
            { cluster: "test", stateDirectory: ".", shards: 1, replicas: 1,
              nodes: [{ id: 1, host: "127.0.0.1", zone: "a",
              peerPort: 101, clientPort: 201, adminPort: \(silent.address.port),
              dataDirectory: "n1", roles: ["gateway", "storage"] }] }
            """
        try cluster.write("cluster.json5", other)
        let (status, output, errors) = cluster.run("status", "--timeout", "0.1")
        #expect(status == .unreachable)
        #expect(output.contains("n1    down"))
        #expect(errors.contains("did not answer within"))
    }

    @Test("a rejected token exits with 1 and says what to do")
    func tokenIsRejected() throws {
        let cluster = try TestCluster([
            ["GET /admin/v1/status": [Scripts.rejection(401, "unauthenticated", "token")]]
        ])
        let (status, _, errors) = cluster.run("status")
        #expect(status == .bad)
        #expect(errors.contains("does it run with the same secret directory?"))
    }

    @Test(
        "malformed answers are reported",
        arguments: ["", "{", "[]", "[{\"node\":1}]", "null", "{\"node\":{}}"])
    func reportsMalformedAnswers(_ body: String) throws {
        let reply = AdminResponder.Reply(body: Bytes(body))
        let cluster = try TestCluster([
            ["GET /admin/v1/status": [reply], "GET /admin/v1/chats/4": [reply]]
        ])
        #expect(cluster.run("status").status == .bad)
        #expect(cluster.run("chat", "4").status == .bad)
    }

    @Test("shards shows what the groups' leaders report")
    func showsShards() throws {
        let replies = [(1, 5), (2, 4)].map { node, entries in
            var shard = ShardStatus(
                shard: ShardID(0), group: Scripts.messages, replicas: [NodeID(1), NodeID(2)],
                leader: NodeID(2), partitions: 1_024)
            shard.entries = UInt64(entries)
            return [
                "GET /admin/v1/shards": [
                    AdminResponder.Reply(body: ShardStatus.encodeList([shard]))
                ]
            ]
        }
        let (status, output, _) = try TestCluster(replies).run("shards")
        #expect(status == .good)
        #expect(
            output == """
                GROUP  LEADER  REPLICAS  PARTITIONS  CHATS  ENTRIES  DEDUP IDS
                g100   n2      n1 n2           1024      0        4          0

                """)
    }
}
