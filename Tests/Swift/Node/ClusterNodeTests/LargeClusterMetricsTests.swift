import AdminWire
import Base
import ClusterNode
import HTTPWire
import Peering
import Placement
import Raft
import Replication
import Settings
import Testing

@Suite("The metrics and reports of a large cluster")
struct LargeClusterMetricsTests {
    /// More than two nodes count as many. The first nodes vote in the coordination group.
    private func cluster(_ count: Int = 4, voters: Int = 3) throws -> Cluster {
        var cluster = try Cluster(count, shards: 1, replicas: voters) {
            $0.peering.smallClusterNodesMaximum = 2
        }
        for node in 0..<count {
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: voters)
        }
        let isLed = cluster.waitForLeaders()
        try #require(isLed)
        cluster.pass(.seconds(2))
        try #require(try cluster.voters(of: GroupNumbers.coordination) == Array(1...UInt16(voters)))
        cluster.watched = [.request]
        return cluster
    }

    /// Symptoms age only if the nodes take samples.
    private func sample(_ cluster: inout Cluster, seconds: Int) {
        for _ in 0..<seconds {
            for node in cluster.nodes.indices { cluster.tell(node, .sampleRequested(logged: [])) }
            cluster.pass(.seconds(1))
        }
    }

    /// The lines of the page, and the paths of the questions that nodes sent each other for it.
    private func scrape(_ cluster: inout Cluster, at node: Int) throws -> (
        lines: [String], questions: [String]
    ) {
        cluster.seen = []
        let page: String = try cluster.ask(AdminRoutes.metrics(), at: node).body.text ?? ""
        let targets: [String] = try cluster.seen.filter { $0.group == ReplicaGroupID(.max) }.map {
            try RoutedRequest(group: $0.group, decoding: $0.body).payload.text ?? ""
        }
        return (
            page.split(separator: "\n").map { String($0) },
            targets.map { target in String(target.prefix { $0 != "?" }) }
        )
    }

    @Test("a learner serves the problems that a voter has gathered")
    func fetchedProblems() throws {
        var cluster = try cluster()
        cluster.kill(2)
        sample(&cluster, seconds: 7)
        let first = try scrape(&cluster, at: 3)
        #expect(first.questions == ["/metrics", "/admin/v1/status", "/admin/v1/status"])
        #expect(first.lines.contains("rookery_problems{code=\"node_silent\"} 1.0"))
        #expect(first.lines.contains("rookery_nodes{state=\"active\"} 4.0"))
        #expect(first.lines.contains("rookery_move_bytes_left 0.0"))
        #expect(try scrape(&cluster, at: 3).questions == ["/metrics"])
        #expect(try scrape(&cluster, at: 0).questions == [])
        cluster.pass(.seconds(5))
        #expect(try scrape(&cluster, at: 0).questions.count == 2)
    }

    @Test("a learner serves the problems while all voters are away", arguments: ["down", "hung"])
    func withoutVoters(_ fault: String) throws {
        var cluster = try cluster()
        for node in 0..<3 {
            if fault == "down" { cluster.kill(node) } else { cluster.nodes[node].isFinished = true }
        }
        let start: Int64 = cluster.now
        let early: [String] = try scrape(&cluster, at: 3).lines
        #expect(early.contains { $0.hasPrefix("rookery_problems{code=\"node_silent\"}") })
        #expect(cluster.now - start < Duration.seconds(8).nanoseconds)
        sample(&cluster, seconds: 12)
        let lines: [String] = try scrape(&cluster, at: 3).lines
        #expect(lines.contains("rookery_problems{code=\"node_silent\"} 3.0"))
        #expect(lines.contains("rookery_problems{code=\"group_leaderless\"} 1.0"))
    }

    @Test("a learner lists only the voters and itself, which changes no diagnosis")
    func shortMemberList() throws {
        var cluster = try cluster(7, voters: 5)
        func survey(_ cluster: inout Cluster) throws -> ClusterSurvey {
            try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 6).body).survey
        }
        let lists: [[GroupMember]] = try survey(&cluster).reports.map { $0.groups[0].members }
        try #require(lists.map(\.count) == [7, 7, 7, 7, 7, 6, 6])
        #expect(lists[6].map(\.node.rawValue) == [1, 2, 3, 4, 5, 7])

        // Now only learners can say who votes.
        for node in 0..<5 { cluster.kill(node) }
        sample(&cluster, seconds: 6)
        let short: ClusterSurvey = try survey(&cluster)
        var whole: ClusterSurvey = short
        for index in whole.reports.indices {
            whole.reports[index].groups[0].members = lists[5] + lists[6].suffix(1)
        }
        #expect(Diagnosis.problems(in: short).contains { $0.code == "group_leaderless" })
        #expect(Diagnosis.problems(in: short) == Diagnosis.problems(in: whole))
        let places: [NodeDescription] = cluster.nodes[6].plan.nodes
        let checks: [StopCheck] = [short, whole].map { StopCheck($0, places: places) }
        #expect(checks[0].mustNotFail == checks[1].mustNotFail)
        #expect(
            checks[0].obstacles(toStopping: [NodeID(6)])
                == checks[1].obstacles(toStopping: [NodeID(6)]))
    }
}
