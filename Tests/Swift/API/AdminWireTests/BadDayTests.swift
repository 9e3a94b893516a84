import AdminWire
import Base
import Settings
import Testing

@Suite("Problems and stops on a bad day")
struct BadDayTests {
    private static let group = ReplicaGroupID(100)

    /// Nodes that all answer, with one group that the first three vote in.
    private struct Cluster {
        var survey: ClusterSurvey

        init(nodes count: UInt16 = 3) {
            let nodes = (1...count).map { NodeID($0) }
            let voters = Array(nodes.prefix(3))
            let plan = GroupPlan(id: group, kind: .messages, shard: ShardID(0), voters: voters)
            survey = ClusterSurvey(
                time: WallTime(milliseconds: 100_000),
                planned: [PlannedGroup(plan, replicasCount: 3)])
            var leader = GroupStatus(
                group: group, kind: .messages, node: nodes[0], role: .leader, leader: nodes[0],
                term: Term(1))
            leader.members = voters.map {
                GroupMember(node: $0, replica: ReplicaID(1), standing: .voter, isInStep: true)
            }
            survey.reports = nodes.map { node in
                let status = NodeStatus(
                    node: node, pid: 1, url: "", state: .ready, incarnation: Incarnation(1))
                var report = StatusReport(
                    cluster: "tests", node: status, groups: node == nodes[0] ? [leader] : [])
                report.health = NodeHealth()
                return report
            }
        }

        mutating func see(
            _ code: ProblemCode, at reporter: Int, about node: UInt16? = nil,
            _ detail: String = "x",
            isCritical: Bool = false
        ) {
            var symptom = Symptom(
                code, node: NodeID(node ?? UInt16(reporter)),
                group: code == .historyUnreadable ? group : nil, detail: detail)
            (symptom.seconds, symptom.isCritical) = (60, isCritical)
            survey.reports[reporter - 1].health?.symptoms.append(symptom)
        }

        mutating func useKeys(_ keys: [[String]]) {
            for (index, own) in keys.enumerated() {
                survey.reports[index].health?.secrets = [
                    SecretPrints(name: "tokens", signs: own[0], accepts: own)
                ]
            }
        }

        /// As an operator gets them, through JSON.
        func problems() throws -> [String] {
            Diagnosis.problems(in: try ClusterSurvey.decode(survey.encoded())).map {
                "\($0.severity) \($0.code): \($0.what)"
            }
        }

        /// Each letter is the zone or the host of a node.
        func mustNotFail(
            zones: String = "", hosts: String = "123", gateways: [Int] = [1, 2, 3, 4]
        ) throws -> [String] {
            let places = zip(1..., hosts).map { number, host in
                NodeDescription(
                    id: NodeID(UInt16(number)), clientURL: "", host: "\(host)",
                    zone: String(zones.dropFirst(number - 1).prefix(1)),
                    roles: gateways.contains(number) ? NodeRole.allCases : [.storage])
            }
            let check = StopCheck(try ClusterSurvey.decode(survey.encoded()), places: places)
            return check.mustNotFail.map(\.description)
        }

        func obstacles(to node: UInt16) throws -> [String] {
            StopCheck(try ClusterSurvey.decode(survey.encoded())).obstacles(
                toStopping: [NodeID(node)])
        }
    }

    @Test("a failing bucket names what waits, and a group without the bucket is a problem too")
    func bucket() throws {
        var cluster = Cluster()
        var cold = BucketStatus.Group(Self.group, address: "s3://files/chat")
        (cold.waitingBytes, cold.deletionsCount) = (3 << 20, 2)
        cluster.survey.reports[0].health?.bucket = [cold]
        #expect(try cluster.problems().isEmpty)
        for node in [1, 2] { cluster.see(.bucketFailing, at: node, "no key") }
        let failing = "warning bucket_failing: n1, n2: no key (waiting: 3 MiB to copy, 2 to delete)"
        #expect(try cluster.problems() == [failing])
        #expect(Redundancy(Diagnosis.problems(in: cluster.survey)).isComplete)
        cluster.survey.reports[0].health?.symptoms[0].isCritical = true
        #expect(try cluster.problems().first?.hasPrefix("critical bucket_failing") == true)
        #expect(!Redundancy(Diagnosis.problems(in: cluster.survey)).isComplete)
        var rebuilt = cluster.survey.reports[0].groups[0]
        rebuilt.group = ReplicaGroupID(101)
        cluster.survey.reports[0].groups.append(rebuilt)
        #expect(try cluster.problems().last?.contains("is on only for g100: repeat") == true)
    }

    @Test("any node of a sound cluster may stop", arguments: [1, 2, 3] as [UInt16])
    func sound(node: UInt16) throws { #expect(try Cluster().obstacles(to: node).isEmpty) }

    @Test("a failing push service is one problem for each cause, and holds no node back")
    func failingService() throws {
        var cluster = Cluster()
        for node in [1, 2] { cluster.see(.pushFailing, at: node, "apns refuses the key") }
        cluster.see(.pushFailing, at: 2, "fcm is out of reach")
        #expect(
            try cluster.problems() == [
                "warning push_failing: n1, n2: apns refuses the key",
                "warning push_failing: n2: fcm is out of reach",
            ])
        #expect(try cluster.obstacles(to: 2).isEmpty)
    }

    @Test(
        "a slow voter is one problem, and counts unless that is critical", arguments: [false, true])
    func slowVoter(isCritical: Bool) throws {
        var cluster = Cluster()
        cluster.see(.linkSlow, at: 1, about: 2, "as n1 sees it", isCritical: isCritical)
        cluster.see(.linkSlow, at: 2, "as n2 sees it", isCritical: isCritical)
        #expect(
            try cluster.problems() == [
                "\(isCritical ? "critical" : "warning") link_slow: n2: as n2 sees it"
            ])
        #expect(try cluster.obstacles(to: 1).isEmpty == !isCritical)
        #expect(try cluster.obstacles(to: 2).isEmpty)
        #expect(Redundancy(Diagnosis.problems(in: cluster.survey)).isComplete == !isCritical)
    }

    @Test("only a very slow disk is a problem after 10 s", arguments: [nil, 700] as [UInt32?])
    func slowDisk(milliseconds: UInt32?) throws {
        var (cluster, symptom) = (Cluster(), Symptom(.diskSlow, node: NodeID(1)))
        (symptom.seconds, symptom.milliseconds) = (10, milliseconds)
        cluster.survey.reports[0].health?.symptoms = [symptom]
        let problems = Diagnosis.problems(in: try ClusterSurvey.decode(cluster.survey.encoded()))
        #expect(problems.map(\.isPending) == [milliseconds == nil])
    }

    @Test("nodes that wait for overloaded leaders share a problem, unless a disk explains it")
    func overload() throws {
        var cluster = Cluster()
        cluster.see(.nodeOverloaded, at: 1, "is behind")
        for index in 1...2 {
            cluster.survey.reports[index].health?.symptoms = [Symptom(.nodeOverloaded)]
        }
        let behind = "warning node_overloaded: n1: is behind"
        #expect(
            try cluster.problems() == [
                behind,
                "warning node_overloaded: the leaders of groups get more requests than they can"
                    + " process, and n2, n3 shed load",
            ])
        #expect(Diagnosis.problems(in: cluster.survey).allSatisfy { !$0.isPending })
        for code in [ProblemCode.diskSlow, .diskStalled] {
            var (harmed, disk) = (cluster, Symptom(code, node: NodeID(1), detail: "x"))
            disk.milliseconds = code == .diskSlow ? 700 : nil
            harmed.survey.reports[0].health?.symptoms.append(disk)
            #expect(try harmed.problems().filter { $0.contains("overloaded") } == [behind])
        }
    }

    @Test("a recovery is advised only if no majority runs with its data", arguments: [1, 2])
    func advice(holdersCount: Int) throws {
        var cluster = Cluster()
        var replica = cluster.survey.reports[0].groups[0]
        (replica.role, replica.leader, replica.replica) = (.follower, nil, ReplicaID(1))
        for index in 0..<holdersCount {
            replica.node = cluster.survey.reports[index].node.node
            cluster.survey.reports[index].groups = [replica]
        }
        let found = Diagnosis.problems(in: cluster.survey).first { $0.code == "group_leaderless" }
        #expect(try #require(found).todo.contains("group recover") == (holdersCount == 1))
    }

    @Test("a broken link is one problem, and its bridge must stay")
    func bridge() throws {
        var cluster = Cluster()
        cluster.see(.linkBroken, at: 1, about: 2, "detour through n3")
        cluster.see(.nodeSilent, at: 2, about: 1, "")
        #expect(
            try cluster.problems() == [
                "warning link_broken: the link between n1 and n2 is broken (n1: detour through n3)"
            ])
        #expect(try cluster.obstacles(to: 3) == ["n1 and n2 reach each other only through n3"])
        #expect(try cluster.obstacles(to: 2).isEmpty)
    }

    @Test("one of two bridges may stop, until the other loses a link")
    func secondBridge() throws {
        var cluster = Cluster(nodes: 4)
        cluster.see(.linkBroken, at: 1, about: 2)
        #expect(try cluster.obstacles(to: 3).isEmpty)
        cluster.see(.linkBroken, at: 4, about: 2)
        #expect(try cluster.obstacles(to: 3).count == 2)
    }

    @Test("the link to a node that is down is no problem of its own")
    func linkToSilentNode() throws {
        var cluster = Cluster()
        cluster.see(.linkBroken, at: 1, about: 3)
        cluster.survey.reports.removeLast()
        cluster.survey.silent = [NodeID(3)]
        #expect(try cluster.problems() == ["critical node_silent: n3 does not answer"])
    }

    @Test("a voter whose disk hangs or is full counts for no majority", arguments: [true, false])
    func sickDisk(hangs: Bool) throws {
        var cluster = Cluster()
        cluster.see(hangs ? .diskStalled : .diskFull, at: 2, "no inodes")
        if !hangs { cluster.survey.reports[1].node.disk = .full }
        let obstacle = try #require(try cluster.obstacles(to: 3).first)
        #expect(obstacle.hasPrefix("g100 would have 1 of 3 voters in step: n1; n2"))
        #expect(obstacle.hasSuffix("no inodes"))
        #expect(try cluster.obstacles(to: 2).isEmpty)
    }

    @Test("the last node with all history must stay")
    func lastCopy() throws {
        var cluster = Cluster()
        cluster.survey.reports[1].health?.groupsLackingHistory = [Self.group]
        #expect(try cluster.obstacles(to: 1).isEmpty)
        cluster.survey.reports[2].health?.groupsLackingHistory = [Self.group]
        #expect(try cluster.obstacles(to: 1) == ["only n1 has all history of g100"])
    }

    @Test("history that several nodes lack is one problem")
    func unreadable() throws {
        var cluster = Cluster()
        for node in 1...3 { cluster.see(.historyUnreadable, at: node, "history-1") }
        #expect(
            try cluster.problems() == [
                "critical history_unreadable: g100: n1, n2, n3 cannot get history-1"
            ])
    }

    @Test("a node that would not come back must stay")
    func noWayBack() throws {
        var cluster = Cluster()
        cluster.see(.restartBlocked, at: 2, "the key is missing")
        cluster.see(.certificateEnds, at: 3, "it ends")
        #expect(try cluster.obstacles(to: 2) == ["n2: the key is missing"])
        #expect(try cluster.obstacles(to: 1).isEmpty)
        cluster.see(.certificateEnds, at: 2, "it ended", isCritical: true)
        #expect(try cluster.obstacles(to: 1) == ["n2: it ended"])
        #expect(try cluster.problems().contains("critical certificate_ends: n2: it ended"))
    }

    @Test("a node without a report is a problem, and no other node may stop")
    func unreported() throws {
        var cluster = Cluster()
        cluster.survey.reports.removeLast()
        cluster.survey.unreported = [NodeID(3)]
        #expect(try cluster.problems() == ["warning node_unreported: n3 sends no report"])
        #expect(try cluster.obstacles(to: 2) == ["n3 sends no report"])
    }

    @Test("secrets may differ as in the steps of a rotation, and no further")
    func secrets() throws {
        var cluster = Cluster()
        for keys in [[["a", "b"], ["a"], ["a"]], [["b", "a"], ["a", "b"], ["a", "b"]]] {
            cluster.useKeys(keys)
            #expect(try cluster.problems().isEmpty)
        }
        cluster.useKeys([["b", "a"], ["a"], ["a"]])
        #expect(
            try cluster.problems() == [
                "critical secrets_differ: the secret \"tokens\" of n1 differs from that of n2"
            ])
    }

    @Test(
        "each node, host and zone without which somebody is not served must not fail",
        arguments: [
            ("abc", "123", []), ("aab", "123", ["zone a (g100)"]), ("", "121", ["host 1 (g100)"]),
            ("aaab", "1112", ["host 1 (g100)", "zone a (g100)"]),
        ] as [(String, String, [String])])
    func domains(zones: String, hosts: String, needed: [String]) throws {
        let cluster = Cluster(nodes: UInt16(hosts.count))
        #expect(try cluster.mustNotFail(zones: zones, hosts: hosts) == needed)
    }

    @Test("the other voters must not fail while one is silent, whatever its leader still says")
    func silentVoter() throws {
        var cluster = Cluster()
        cluster.survey.reports.removeLast()
        cluster.survey.silent = [NodeID(3)]
        #expect(
            try cluster.mustNotFail().filter { $0.hasPrefix("node") } == [
                "node n1 (g100)", "node n2 (g100)",
            ])
    }

    @Test("a node or host that has failed already is not named, also for a group that has stopped")
    func failedDomains() throws {
        var cluster = Cluster()
        cluster.survey.reports.removeLast(2)
        cluster.survey.silent = [NodeID(2), NodeID(3)]
        #expect(try cluster.mustNotFail() == ["node n1 (g100)", "host 1 (g100)"])
        let silent = Diagnosis.problems(in: cluster.survey).first
        #expect(silent?.command == "clusterctl status")
    }

    @Test("the only gateway, and a zone with all bridges or all history, must not fail")
    func otherNeeds() throws {
        #expect(try Cluster().mustNotFail(gateways: [2]) == ["node n2", "host 2"])
        var cluster = Cluster(nodes: 4)
        cluster.see(.linkBroken, at: 1, about: 2)
        #expect(try cluster.mustNotFail(zones: "abcc", hosts: "1234") == ["zone c"])
        cluster = Cluster()
        for node in 1...2 {
            cluster.survey.reports[node].health?.groupsLackingHistory = [Self.group]
        }
        #expect(try cluster.mustNotFail() == ["node n1 (g100)", "host 1 (g100)"])
    }

    @Test(
        "a group is lost if it has had voters, all of them answer, and none has data",
        arguments: [
            ([1, 2, 3], false, "group_lost"), ([1, 2, 4], false, "group_leaderless"),
            ([], false, "group_leaderless"), ([1, 2, 3], true, "group_leaderless"),
        ] as [([UInt16], Bool, String)])
    func lost(lastVoters: [UInt16], hasData: Bool, code: String) throws {
        var cluster = Cluster()
        cluster.survey.planned[0].lastVoters = lastVoters.map { NodeID($0) }
        let planned = cluster.survey.planned
        cluster.survey.reports[0].health?.planned = planned
        cluster.survey.reports[0].groups[0].role = .follower
        cluster.survey.reports[0].groups[0].leader = nil
        if !hasData { cluster.survey.reports[0].groups = [] }
        #expect(try cluster.problems().map { $0.prefix { $0 != ":" } } == ["critical \(code)"])
    }

    /// Wiped nodes learn from the coordination group that they were voters of a group. If they were
    /// its majority too, they never report the lost group, and the problem would stay pending.
    @Test("a lost group that no node reports is as old as the outage of the coordination group")
    func lostWithCoordination() {
        var survey = Cluster().survey
        let voters = survey.reports.map(\.node.node)
        let coordination = GroupPlan(
            id: ReplicaGroupID(0), kind: .coordination, shard: nil, voters: voters)
        survey.planned[0].lastVoters = voters
        survey.planned.insert(PlannedGroup(coordination, replicasCount: 3), at: 0)
        let planned = survey.planned
        survey.reports[0].health?.planned = planned
        survey.reports[0].groups = []
        func lost() -> [Problem] {
            Diagnosis.problems(in: survey).filter { $0.code == "group_lost" }
        }
        #expect(lost().map(\.isPending) == [true])

        var outage = Symptom(.groupLeaderless, group: coordination.id, detail: "")
        outage.seconds = 60
        survey.reports[0].health?.symptoms = [outage]
        #expect(lost().map(\.isPending) == [false])
    }

    @Test(
        "only a bad placement that the cluster could mend costs redundancy",
        arguments: [
            (.badlyPlaced, "warning", false), (.singlePoint, "notice", true),
            (.otherCluster, "warning", true),
        ] as [(ProblemCode, String, Bool)])
    func placement(code: ProblemCode, severity: String, isGreen: Bool) throws {
        var cluster = Cluster()
        let symptom = Symptom(code, group: Self.group, detail: "zone a must not fail")
        for node in 0..<2 { cluster.survey.reports[node].health?.symptoms = [symptom] }
        let problems = Diagnosis.problems(in: try ClusterSurvey.decode(cluster.survey.encoded()))
        #expect(problems.map(\.severity) == [severity])
        #expect(Redundancy(problems).isComplete == isGreen)
    }

    @Test("the shapes of cancellations, upgrades and needed domains are read as they were written")
    func shapes() throws {
        try expectRoundTrip(MoveCancelled(group: Self.group, voters: [NodeID(1)], outcome: .done))
        try expectRoundTrip(UpgradeOrder(without: [NodeID(3)]))
        try expectRoundTrip(NeededDomain(FailureDomain(.zone, named: "a"), by: [Self.group]))
        let parts = try #require(
            AdminRoutes.finishUpgrade.path.parts(of: "/admin/v1/upgrade", body: ""))
        #expect(try UpgradeOrder(parts: parts).lost == [])
    }
}
