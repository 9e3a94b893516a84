import AdminWire
import Base
import ClusterNode
import HTTPWire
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

    @Test("answers without the part of a node that hangs")
    func hangingNode() throws {
        var cluster = try cluster(commits: [nil, nil, nil])
        // Its connections stay open, but it has no more turns.
        cluster.nodes[2].isFinished = true
        let survey = try survey(&cluster)
        #expect(survey.reports.map(\.node.node) == [NodeID(1), NodeID(2)])
        #expect(survey.silent == [NodeID(3)])
    }
}
