import AdminWire
import Base
import ClusterNode
import Placement
import Settings
import TestSupport
import Testing
import ZooKeeperWire

@Suite("ZooKeeper's clients while leaders and voters change")
struct CoordinationChangeTests {
    private static let group = GroupNumbers.coordination

    private func serving() throws -> Cluster {
        var cluster = try Cluster()
        for node in 0..<3 {
            cluster.kill(node)
            cluster.nodes[node].plan.secrets.coordinationSuper =
                "super:D/InIHSb7yEEbrWz8b9l71RjZJU="
            for other in 0..<3 {
                cluster.nodes[node].plan.nodes[other].peerAddress = "[::1]:\(7001 + other)"
                cluster.nodes[node].plan.nodes[other].coordinationAddress = "[::1]:\(2001 + other)"
            }
        }
        for node in 0..<3 { try cluster.start(node) }
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(3))
        return cluster
    }

    private func create(_ path: ZnodePath, _ mode: CreateMode) -> ZooKeeperRequest {
        .create(CreateRequest(path: path, data: nil, mode: mode))
    }

    private func errors(of client: CoordinationClient) -> [ZooKeeperError?] {
        client.received.map { if case .reply(_, let error, _) = $0 { error } else { nil } }
    }

    @Test("writes under way when the leader stops are applied once, and nobody is cut off")
    func writes() throws {
        var cluster = try serving()
        let leader = try #require(cluster.leader(of: Self.group))
        var clients = try (1...2).map { try cluster.coordinationClient(at: (leader + $0) % 3) }
        _ = try cluster.reply(to: create("/a", .persistent), for: &clients[0])
        let set = ZooKeeperRequest.setData(SetDataRequest(path: "/a", data: nil))
        for round in 0..<20 {
            if round == 5 { cluster.tell(leader, .shutdownRequested) }
            for index in clients.indices { cluster.ask(set, of: &clients[index]) }
            for node in 0..<3 where !cluster.nodes[node].isFinished { cluster.turn(node) }
        }
        for index in clients.indices {
            try cluster.wait(for: &clients[index]) { $0.asked.isEmpty }
            #expect(!cluster.closed.contains(clients[index].socket.connection))
        }
        #expect(cluster.leader(of: Self.group) != leader)
        let last = try cluster.reply(to: set, for: &clients[0])
        guard case .reply(_, nil, .stat(let stat)?) = last else {
            Issue.record("no stat: \(last)")
            return
        }
        #expect(stat.version == 41)
    }

    @Test(
        "a dead session expires although the leadership is transferred every second",
        .needsOptimizer)
    func deadSession() throws {
        var cluster = try serving()
        var dead = try cluster.coordinationClient(at: 0)
        _ = try cluster.reply(to: create("/lock", .ephemeral), for: &dead)
        cluster.tell(0, .clientClosed(dead.socket.connection))
        for _ in 0..<9 {
            cluster.pass(.seconds(1))
            let next = UInt16(try cluster.follower(of: Self.group) + 1)
            #expect(try cluster.change(Self.group, .transfer, next) == "done")
        }
        var other = try cluster.coordinationClient(at: 1)
        _ = try cluster.reply(to: create("/lock", .ephemeral), for: &other)
        #expect(errors(of: other) == [nil])
    }

    @Test("a follower takes reconfig, with empty texts and between other requests", .needsOptimizer)
    func reconfig() throws {
        var cluster = try serving()
        let follower = try cluster.follower(of: Self.group)
        let leaving = UInt16((follower + 1) % 3 + 1)
        var client = try cluster.coordinationClient(at: follower)
        let malformed = ReconfigRequest(joining: "server.9=;", leaving: nil, newMembers: nil)
        let long = Bytes(String(repeating: "9,", count: 40_000) + "9")
        for request: ZooKeeperRequest in [
            .reconfig(malformed),
            .reconfig(ReconfigRequest(joining: nil, leaving: long, newMembers: nil)),
            .reconfig(ReconfigRequest(joining: nil, leaving: "9", newMembers: nil)),
            .auth(AuthenticationRequest(scheme: "digest", credentials: "super:test")),
            create("/a", .persistent), .reconfig(malformed), create("/b", .persistent),
            .reconfig(ReconfigRequest(joining: "", leaving: Bytes("\(leaving)"), newMembers: "")),
        ] { cluster.ask(request, of: &client) }
        try cluster.wait(for: &client) { $0.asked.isEmpty }
        #expect(
            errors(of: client) == [
                .badArguments, .badArguments, .noAuth, nil, nil, .badArguments, nil, nil,
            ])
        cluster.pass(.seconds(5))
        #expect(try cluster.voters(of: Self.group) == [1, 2, 3].filter { $0 != leaving })
    }

    @Test("reconfig tells a client to come again if a node is no learner yet", .needsOptimizer)
    func addingAgain() throws {
        var cluster = try serving()
        let leader = try #require(cluster.leader(of: Self.group))
        let absent = try cluster.follower(of: Self.group)
        var client = try cluster.coordinationClient(at: leader)
        cluster.kill(absent)
        let number = Bytes("\(absent + 1)")
        let line = Bytes("server.\(absent + 1)=127.0.0.1:7001:0:participant")
        for request: ZooKeeperRequest in [
            .auth(AuthenticationRequest(scheme: "digest", credentials: "super:test")),
            .reconfig(ReconfigRequest(joining: nil, leaving: number, newMembers: nil)),
            .reconfig(ReconfigRequest(joining: line, leaving: nil, newMembers: nil)),
        ] {
            cluster.ask(request, of: &client)
            try cluster.wait(for: &client) { $0.asked.isEmpty }
            cluster.pass(.milliseconds(500))
        }
        #expect(errors(of: client) == [nil, nil, .newConfigNoQuorum])
    }

    @Test("conf shows the node's ports, and the published servers with two different ports")
    func servers() throws {
        var cluster = try serving()
        let socket = Socket(node: 1, connection: cluster.nextConnection())
        cluster.tell(1, .coordinationClientConnected(socket.connection, address: "[::1]:40000"))
        cluster.send("conf", on: socket)
        cluster.settle()
        let text = try #require(cluster.sent[socket.connection]?.text)
        for line in [
            "clientPort=2002", "quorumPort=7002", "server.3=[::1]:7003:0:participant;[::1]:2003",
        ] {
            #expect(text.contains(line + "\n"), "\(text)")
        }
    }
}
