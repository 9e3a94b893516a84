import AdminWire
import Base
import Settings
import TestSupport
import Testing

@Suite struct DiagnosisTests {
    private static let group = ReplicaGroupID(100)

    /// One group with a voter on each node. The first node reports, and the last ones are silent.
    private func survey(
        nodes count: UInt16 = 3, silent: Int = 0, isLed: Bool = true, seconds: UInt32 = 60
    ) -> ClusterSurvey {
        let nodes = (1...count).map { NodeID($0) }
        let plan = GroupPlan(id: Self.group, kind: .messages, shard: ShardID(0), voters: nodes)
        var survey = ClusterSurvey(
            time: WallTime(milliseconds: 100_000), planned: [PlannedGroup(plan, replicasCount: 3)])
        survey.silent = nodes.suffix(silent)
        var replica = GroupStatus(
            group: Self.group, kind: .messages, node: nodes[0], role: isLed ? .leader : .candidate,
            leader: isLed ? nodes[0] : nil, term: Term(1))
        replica.members = nodes.map {
            GroupMember(
                node: $0, replica: ReplicaID(1), standing: .voter,
                isInStep: !survey.silent.contains($0))
        }
        var health = NodeHealth()
        health.symptoms = survey.silent.map { Symptom(.nodeSilent, node: $0) }
        for index in health.symptoms.indices { health.symptoms[index].seconds = seconds }
        let node = NodeStatus(
            node: nodes[0], pid: 1, url: "", state: .ready, incarnation: Incarnation(1))
        survey.reports = [StatusReport(cluster: "tests", node: node, groups: [replica])]
        survey.reports[0].health = health
        return survey
    }

    @Test("the tables count more than the file: a retired group is not missed")
    func tablesOverFile() {
        var survey = survey()
        var wanted = survey.planned[0]
        wanted.votersCount = 5
        survey.planned[0].group = ReplicaGroupID(101)
        survey.reports[0].health?.planned = [wanted]
        #expect(Diagnosis.problems(in: survey).map(\.what) == ["g100 has 3 of 5 voters"])
    }

    @Test("a change is stuck when no node has seen progress", arguments: [59, 60] as [UInt32])
    func stuck(seconds: UInt32) {
        var survey = survey()
        var symptoms = [Symptom](repeating: Symptom(.changeStuck, group: Self.group), count: 2)
        (symptoms[0].seconds, symptoms[0].isCritical, symptoms[1].seconds) = (300, true, seconds)
        survey.reports[0].health?.symptoms = symptoms
        let problems = Diagnosis.problems(in: survey)
        #expect(problems.map(\.severity) == ["critical"])
        #expect(problems.first?.isPending == (seconds < 60))
    }

    @Test("a large group is a notice with the command that splits it")
    func large() {
        var survey = survey()
        survey.reports[0].health?.symptoms = [Symptom(.groupLarge, group: Self.group)]
        let problems = Diagnosis.problems(in: survey)
        #expect(problems.map(\.severity) == ["notice"])
        #expect(problems.first?.command == "clusterctl group split g100")
    }

    @Test("one of several membership groups costs only what it stores")
    func partOfAccounts() {
        var survey = survey()
        var halves = [GroupStatus](repeating: survey.reports[0].groups[0], count: 2)
        for (index, number) in zip(0..., [100_000, 100_001] as [UInt32]) {
            (halves[index].group, halves[index].kind) = (ReplicaGroupID(number), .membership)
        }
        (halves[1].role, halves[1].leader) = (.candidate, nil)
        survey.reports[0].groups += halves
        let means = Diagnosis.problems(in: survey).first?.means
        #expect(means?.hasPrefix("Without g100001, the users who are stored there") == true)
    }

    @Test("a sound cluster has no problems")
    func sound() { #expect(Diagnosis.problems(in: survey()).isEmpty) }

    @Test("a silent node is one problem, pending for 5 s", arguments: [4, 5] as [UInt32])
    func silent(seconds: UInt32) {
        let problems = Diagnosis.problems(in: survey(silent: 1, seconds: seconds))
        #expect(problems.map(\.code) == ["node_silent"])
        #expect(problems.first?.isPending == (seconds < 5))
        #expect(problems.first?.since?.milliseconds == 100_000 - 1_000 * Int64(seconds))
    }

    @Test(
        "says what another loss would do",
        arguments: [(1, "survive the loss"), (2, "can stop g100"), (3, "g100 cannot work")])
    func margin(silent: Int, text: String) {
        let problems = Diagnosis.problems(in: survey(nodes: 5, silent: silent))
        #expect(problems.first?.means.contains(text) == true)
    }

    @Test("an election is pending, however long another voter has been silent")
    func election() {
        let last = Diagnosis.problems(in: survey(silent: 1, isLed: false)).last
        #expect(last?.code == "group_leaderless")
        #expect(last?.isPending == true)
    }

    @Test("a group that no node reports has no leader, unless an older node may hold it")
    func unreported() {
        var survey = survey(silent: 1)
        survey.reports[0].groups = []
        let last = Diagnosis.problems(in: survey).last
        #expect(last?.what == "g100 has no leader")
        #expect(last?.isPending == false)
        survey.unreported = [NodeID(2)]
        #expect(Diagnosis.problems(in: survey).map(\.code) == ["node_silent", "node_unreported"])
    }

    /// One report for each of these nodes.
    private func survey(of nodes: [(version: String, commit: String?, uptime: Double)])
        -> ClusterSurvey
    {
        var survey = ClusterSurvey(time: WallTime(milliseconds: 1_000_000_000), planned: [])
        for (number, node) in zip(UInt16(1)..., nodes) {
            var status = NodeStatus(
                node: NodeID(number), pid: 1, url: "", state: .ready, incarnation: Incarnation(1))
            status.uptimeSeconds = node.uptime
            var health = NodeHealth()
            (health.version, health.commit) = (node.version, node.commit)
            var report = StatusReport(cluster: "tests", node: status, groups: [])
            report.health = health
            survey.reports.append(report)
        }
        return survey
    }

    @Test("two commits are mixed versions after a day side by side", arguments: [86_399, 86_400])
    func mixedCommits(seconds: Int) throws {
        let survey = survey(of: [
            ("0.5", "aa", 900_000), ("0.5", "bb", Double(seconds)), ("0.5", "bb", 5),
        ])
        let problems = Diagnosis.problems(in: try ClusterSurvey.decode(survey.encoded()))
        #expect(problems.map(\.code) == ["versions_mixed"])
        #expect(
            problems.first?.what
                == "the nodes run different commits of version 0.5: aa on n1; bb on n2, n3")
        #expect(problems.first?.isPending == (seconds < 86_400))
    }

    @Test("commits count only if they are known and of the same version", .needsOptimizer)
    func otherCommits() throws {
        let survey = survey(of: [
            ("0.5", "aa", 900_000), ("0.5", "aa", 900_000), ("0.5", nil, 900_000),
            ("0.4", nil, 900_000), ("0.6", "bb", 900_000),
        ])
        #expect(Diagnosis.problems(in: survey).isEmpty)
        try expectRoundTrip(survey)
    }

    @Test("reads back an overview", .needsOptimizer)
    func roundTrip() throws {
        let ring = RingStatus(node: NodeID(1), isFenced: false, epoch: RingEpoch(1), nodes: [])
        try expectRoundTrip(Overview(survey: survey(silent: 1), ring: ring))
    }
}

@Suite struct FiguresTests {
    private func figures(sends count: Int, microseconds: UInt64) -> Figures {
        var (sends, figures) = (Histogram(), Figures())
        for _ in 0..<count { sends.record(microseconds: microseconds) }
        figures.count(sends: sends)
        return figures
    }

    @Test("percentiles are those of all nodes' sends together")
    func percentiles() throws {
        var sum = figures(sends: 98, microseconds: 1_500)
        sum.add(figures(sends: 2, microseconds: 70_000))
        #expect((0.001...0.002).contains(try #require(sum.sendSeconds(share: 0.5))))
        #expect((0.05...0.1).contains(try #require(sum.sendSeconds(share: 0.99))))
        #expect(Figures().sendSeconds(share: 0.5) == nil)
        try expectRoundTrip(
            FigureHistory(time: WallTime(milliseconds: 1), stepSeconds: 1, points: [nil, sum]))
    }
}
