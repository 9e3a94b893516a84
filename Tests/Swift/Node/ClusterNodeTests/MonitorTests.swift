import AdminWire
import Base
import ClusterNode
import HTTPWire
import Peering
import Replication
import Testing

@Suite("A node's monitor")
struct MonitorTests {
    /// A node for each commit. All of them watch themselves.
    private func cluster(commits: [String?]) throws -> Cluster {
        var cluster = try Cluster(commits.count)
        for (node, commit) in commits.enumerated() {
            cluster.kill(node)
            cluster.nodes[node].plan.commit = commit
            try cluster.start(node)
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        return cluster
    }

    private func survey(_ cluster: inout Cluster) throws -> ClusterSurvey {
        try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body).survey
    }

    @Test("tells operators the commit of each node, and that they differ")
    func commits() throws {
        var cluster = try cluster(commits: ["aa", "bb", nil])
        let survey = try survey(&cluster)
        #expect(survey.reports.map { $0.health?.commit } == ["aa", "bb", nil])
        #expect(Diagnosis.problems(in: survey).contains { $0.code == "versions_mixed" })
        for (node, commit) in [(0, "aa"), (2, "unknown")] {
            let lines = try #require(try cluster.ask(AdminRoutes.metrics(), at: node).body.text)
                .split(separator: "\n")
            let labels = "version=\"\(Release.version)\",commit=\"\(commit)\""
            #expect(lines.contains("rookery_build_info{\(labels)} 1.0"))
        }
    }

    /// A peer may still answer a question of the earlier process. With the same number, the new
    /// process would take that answer for the one to its own question.
    @Test("gives its questions to peers other numbers after a restart")
    func questionNumbers() throws {
        var cluster = try cluster(commits: [nil, nil, nil])
        cluster.watched = [.request]
        var numbers: [Set<RequestID>] = []
        for _ in 1...2 {
            cluster.kill(0)
            try cluster.start(0)
            cluster.nodes[0].instance?.beginMonitoring(pages: [], replicasCount: 3)
            cluster.pass(.seconds(1))
            cluster.seen = []
            _ = try survey(&cluster)
            // Questions for a node itself name no real group.
            let questions = try cluster.seen.filter { $0.group == ReplicaGroupID(.max) }.map {
                try RoutedRequest(group: $0.group, decoding: $0.body)
            }
            numbers.append(Set(questions.map(\.request)))
        }
        #expect(numbers.map(\.count) == [1, 1])
        #expect(numbers[0] != numbers[1])
    }

    @Test("answers without the part of a node that hangs")
    func hangingNode() throws {
        var cluster = try cluster(commits: [nil, nil, nil])
        // Its connections stay open, but its event loop stands still.
        cluster.nodes[2].isFinished = true
        let survey = try survey(&cluster)
        #expect(survey.reports.map(\.node.node) == [NodeID(1), NodeID(2)])
        #expect(survey.silent == [NodeID(3)])
    }
}
