import AdminWire
import Base
import ChatWire
import ClusterNode
import Controller
import HTTPWire
import LogStorage
import Peering
import Placement
import Raft
import Settings
import TestSupport
import Testing

@Suite("Obstacles to operators' orders, and their reports")
struct OrderRefusalTests {
    private static let group = ReplicaGroupID(100)
    private static let halves: Set = [ReplicaGroupID(2_000), ReplicaGroupID(2_001)]
    private static let split = AdminRoutes.splitGroup(group)
    private static let move = AdminRoutes.moveReplica(
        group, ReplicaMove(from: NodeID(3), to: NodeID(4)))

    /// The first three nodes store all groups.
    private func cluster(
        _ count: Int, _ change: (Int, inout NodePlan) -> Void = { _, _ in }
    ) throws -> Cluster {
        var cluster = try Cluster(count, shards: 1, replicas: min(count, 3)) {
            $0.controller.balanceDelay = .seconds(3_600)
        }
        for node in 0..<count {
            cluster.kill(node)
            cluster.nodes[node].files = SortedMap()
            change(node, &cluster.nodes[node].plan)
        }
        for node in 0..<count {
            try cluster.start(node)
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(3))
        return cluster
    }

    /// The code of the refusal; nil if the order was taken.
    private func give<Answer>(_ call: AdminCall<Answer>, _ cluster: inout Cluster) throws -> String?
    {
        let response = try cluster.ask(call, at: 0)
        return response.status == 200 ? nil : try AdminError.decode(response.body).code
    }

    private func change(_ node: UInt16, _ action: NodeChange.Action) -> AdminCall<RosterNode> {
        AdminRoutes.changeNode(NodeID(node), NodeChange(action))
    }

    private func problems(_ code: String, _ cluster: inout Cluster) throws -> [Problem] {
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
        return Diagnosis.problems(in: overview.survey).filter { $0.code == code }
    }

    @Test("low disks are critical once they stop uploads", arguments: [1, 2])
    func refusedUploads(lowCount: Int) throws {
        var cluster = try cluster(3)
        for node in 0..<lowCount {
            cluster.tell(node, .diskMeasured(DiskSpace(freeBytes: 1 << 29, totalBytes: 1 << 40)))
        }
        cluster.pass(.seconds(5))
        let found = try problems("disk_full_soon", &cluster)
        #expect(found.count == lowCount)
        for problem in found {
            #expect((problem.severity == "critical") == (lowCount == 2))
            #expect(problem.what.contains("uploads are refused") == (lowCount == 2))
        }
        // A larger disk may need a restart.
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
        #expect(StopCheck(overview.survey).obstacles(toStopping: [NodeID(1)]) == [])
    }

    @Test("a node that drains, or whose disk is low, gets no replica")
    func unfitNodes() throws {
        var cluster = try cluster(4)
        #expect(try give(change(4, .drain), &cluster) == nil)
        #expect(try give(Self.move, &cluster) == "node_unfit")
        #expect(try give(change(4, .undrain), &cluster) == nil)
        // The disk is not low yet, but the replica would make it so.
        cluster.tell(3, .diskMeasured(DiskSpace(freeBytes: 7 << 20, totalBytes: 100 << 20)))
        cluster.pass(.seconds(2))
        let refusal = try AdminError.decode(try cluster.ask(Self.move, at: 0).body)
        #expect(refusal.code == "disk_low" && refusal.message.hasPrefix("n4 has room for 0 MiB"))
        let low = DiskSpace(freeBytes: 1 << 20, totalBytes: 1 << 40)
        cluster.tell(3, .diskMeasured(low))
        #expect(try give(Self.move, &cluster) == "disk_low")
        cluster.tell(2, .diskMeasured(low))
        #expect(try give(Self.split, &cluster) == "disk_low")
        #expect(try cluster.voters(of: Self.group) == [1, 2, 3])
    }

    @Test("a group is split down to one partition, and no further")
    func onePartition() throws {
        var cluster = try cluster(1)
        var group = Self.group
        for round: UInt32 in 0..<10 {
            #expect(try give(AdminRoutes.splitGroup(group), &cluster) == nil)
            let isRetired = cluster.run { [group] in $0.replica(of: group, at: 0) == nil }
            try #require(isRetired)
            group = ReplicaGroupID(2_000 + 2 * round)
        }
        #expect(try give(AdminRoutes.splitGroup(group), &cluster) == "one_partition")
    }

    @Test(
        "a split that stands still keeps its voters, and is a problem until it goes on",
        .needsOptimizer)
    func stuckSplit() throws {
        var cluster = try cluster(4)
        cluster.heldGroups = Self.halves
        #expect(try give(Self.split, &cluster) == nil)
        #expect(try give(Self.move, &cluster) == "change_running")
        #expect(try give(AdminRoutes.cancelMove(Self.group), &cluster) == "change_running")
        cluster.pass(.seconds(3))
        // Partitions wait, so the problem is listed although it is young.
        #expect(try problems("change_stuck", &cluster).map(\.isPending) == [true])
        cluster.pass(.seconds(62))
        let stuck = try #require(try problems("change_stuck", &cluster).first)
        #expect(!stuck.isPending && stuck.severity == "critical")
        #expect(stuck.what.hasPrefix("the split of g100 is stuck"))
        cluster.heldGroups = []
        let isRetired = cluster.run(atMost: .seconds(30)) {
            $0.replica(of: Self.group, at: 0) == nil
        }
        #expect(isRetired)
        cluster.pass(.seconds(2))
        #expect(try problems("change_stuck", &cluster).isEmpty)
    }

    @Test("a node whose file has other hooks than most is named once")
    func otherFiles() throws {
        var cluster = try cluster(3)
        #expect(try problems("files_differ", &cluster).isEmpty)
        let address = try #require(HookAddress("http://app"))
        cluster.kill(2)
        cluster.nodes[2].plan.settings.hooks = [
            HookSettings(name: "app", address: address, events: ["message"])
        ]
        try cluster.start(2)
        let serves = cluster.run { $0.serves(2) }
        #expect(serves)
        cluster.pass(.seconds(2))
        // Nodes compare the registrations when they take a sample.
        for node in 0..<2 { cluster.tell(node, .sampleRequested(logged: [])) }
        cluster.settle()
        #expect(
            try problems("files_differ", &cluster).map(\.what)
                == ["hooks in the file of n3 differs from that of n1"])
    }

    @Test("a node with other rules for accounts is named, until it reloads the others' rules")
    func otherAccountRules() throws {
        var cluster = try cluster(3)
        let usual = cluster.nodes[2].plan.settings.gateway
        var other = usual
        other.isRegistrationOpen.toggle()
        other.hasDirectory.toggle()
        other.reach = .sharedChat
        for (settings, keys) in [(other, ["directory", "openRegistration", "reach"]), (usual, [])] {
            cluster.tell(2, .settingsReloaded(settings))
            cluster.pass(.seconds(11))
            for node in 0..<3 { cluster.tell(node, .sampleRequested(logged: [])) }
            cluster.settle()
            #expect(
                try problems("files_differ", &cluster).map(\.what).sorted()
                    == keys.map { "accounts.\($0) in the file of n3 differs from that of n1" })
        }
    }

    @Test(
        "a move that stands still is cancelled, or goes back by itself", .needsOptimizer,
        arguments: [true, false])
    func stuckMove(isCancelled: Bool) throws {
        var cluster = try cluster(4) { $1.settings.controller.moveStallTimeout = .seconds(6) }
        cluster.heldGroups = [Self.group]
        #expect(try give(Self.move, &cluster) == nil)
        cluster.pass(.seconds(3))
        // The symptom is too young to be a problem.
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
        let symptoms: [Symptom] = overview.survey.reports.flatMap { $0.health?.symptoms ?? [] }
        #expect(symptoms.contains { $0.detail.hasPrefix("the move of g100 is stuck") })
        for outcome in isCancelled ? [GroupChanged.Outcome.done, .unchanged] : [] {
            let response = try cluster.ask(AdminRoutes.cancelMove(Self.group), at: 0)
            #expect(try MoveCancelled.decode(response.body).outcome == outcome)
        }
        cluster.pass(.seconds(7))
        let wayBack = Observation.controllerChanges(
            .wayBack(Self.group, because: NodeID(4), .stalled))
        #expect(cluster.nodes.contains { $0.observations.contains(wayBack) } != isCancelled)
        cluster.heldGroups = []
        cluster.pass(.seconds(8))
        #expect(try cluster.voters(of: Self.group) == [1, 2, 3])
        #expect(try cluster.configuration(of: Self.group).learners == [])
        #expect(cluster.nodes[0].instance?.assignment(of: Self.group)?.avoided == [NodeID(4)])
    }

    /// The move has gone back because it stalled, and has left no learner.
    private func expectWayBack(_ cluster: inout Cluster) throws {
        let wayBack = Observation.controllerChanges(
            .wayBack(Self.group, because: NodeID(4), .stalled))
        let wentBack = cluster.run { $0.nodes.contains { $0.observations.contains(wayBack) } }
        try #require(wentBack)
        cluster.pass(.seconds(2))
        #expect(try cluster.voters(of: Self.group) == [1, 2, 3])
        #expect(try cluster.configuration(of: Self.group).learners == [])
    }

    /// While the target cannot save a snapshot, the leader resends the last piece after each
    /// time-out. If these duplicates counted as progress, the move would never go back.
    @Test("a move goes back if its target cannot save the snapshot", .needsOptimizer)
    func unsavedSnapshot() throws {
        var cluster = try cluster(4) { _, plan in
            plan.settings.controller.moveStallTimeout = .seconds(6)
            plan.settings.replica.snapshotAnswerTimeout = .seconds(2)
            (plan.settings.replica.snapshotLogEntries, plan.settings.replica.keptEntries) = (8, 0)
        }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        for number: UInt64 in 1...10 {
            _ = try cluster.post(number, "x", to: chat, by: anna, at: 0)
        }
        cluster.pass(.seconds(1))
        cluster.hang(.writing, on: 3)
        cluster.watched = [.snapshot]
        #expect(try give(Self.move, &cluster) == nil)
        try expectWayBack(&cluster)
        #expect(cluster.seen.count { $0.group == Self.group } > 2)
    }

    /// A node whose log hangs stays registered, but is fenced and cannot write that the move has
    /// stalled. So the leader of the coordination group writes that instead.
    @Test("a move goes back if the log of its target hangs", .needsOptimizer)
    func hangingLog() throws {
        var cluster = try cluster(4) { _, plan in
            plan.settings.controller.moveStallTimeout = .seconds(6)
            plan.settings.replica.raft.windowAppendsMaximum = 2
        }
        cluster.hang(.log, on: 3)
        #expect(try give(Self.move, &cluster) == nil)
        // These writes fill the leader's window, so the target falls behind in the tree.
        for action: NodeChange.Action in [.drain, .undrain, .drain, .undrain] {
            #expect(try give(change(2, action), &cluster) == nil)
        }
        cluster.pass(.seconds(5))
        try #require(cluster.nodes[3].instance?.isFenced == true)
        try expectWayBack(&cluster)
    }

    /// The leader that has added the target as a learner need not be the one that removes it.
    @Test("a move that is cancelled soon after an election leaves no learner", .needsOptimizer)
    func cancelledAfterElection() throws {
        var cluster = try cluster(4)
        cluster.withheldGroups[3] = Self.group
        #expect(try give(Self.move, &cluster) == nil)
        cluster.pass(.seconds(3))
        #expect(try cluster.change(Self.group, .transfer, 2) == "done")
        cluster.pass(.milliseconds(1_500))
        try #require(try cluster.configuration(of: Self.group).learners.map(\.node) == [NodeID(4)])
        #expect(try give(AdminRoutes.cancelMove(Self.group), &cluster) == nil)
        cluster.pass(.seconds(3))
        #expect(cluster.leader(of: Self.group) == 1)
        #expect(try cluster.configuration(of: Self.group).learners == [])
    }

    /// Each letter is the zone of a node.
    private func cluster(zones: String, _ change: (inout NodePlan) -> Void = { _ in }) throws
        -> Cluster
    {
        try cluster(zones.count) { _, plan in
            for (place, zone) in zones.enumerated() { plan.nodes[place].zone = "\(zone)" }
            change(&plan)
        }
    }

    @Test(
        "a zone that must not fail is named, with what would help", .needsOptimizer,
        arguments: [
            ("aaa", nil), ("abc", nil),
            ("aab", "notice single_point: add nodes until they are in three zones"),
            ("aabc", "warning badly_placed: it waits for its turn"),
        ] as [(String, String?)])
    func placement(zones: String, expected: String?) throws {
        var cluster = try cluster(zones: zones)
        let found = try problems("single_point", &cluster) + problems("badly_placed", &cluster)
        let start = "g0, g1, g100: zone a must not fail"
        #expect(found.allSatisfy { $0.what.hasPrefix(start) })
        let texts = found.map { "\($0.severity) \($0.code)\($0.what.dropFirst(start.count))" }
        #expect(texts == (expected.map { [$0] } ?? []))
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
        let needsZone = overview.mustNotFail?.contains { $0.description.hasPrefix("zone a") }
        #expect(needsZone == (zones != "abc"))
    }

    @Test("zones that only name a worker of Kubernetes get a notice")
    func unknownZones() throws {
        var cluster = try cluster(zones: "abc") {
            $0.nodes[1].zone = "worker:one"
            $0.nodes[2].zone = "worker:two"
        }
        let found = try problems("single_point", &cluster)
        #expect(found.map(\.severity) == ["notice"])
        #expect(found.allSatisfy { $0.what.hasPrefix("the real zone of 2 of 3 nodes is unknown") })
    }

    @Test("voters leave a crowded zone, and the coordination group never has four", .needsOptimizer)
    func mends() throws {
        var cluster = try cluster(zones: "aabc") {
            $0.settings.controller.balanceDelay = .seconds(1)
        }
        cluster.pass(.seconds(20))
        for group in cluster.groups {
            #expect(try cluster.voters(of: group.id).suffix(2) == [3, 4])
        }
        #expect(try problems("badly_placed", &cluster).isEmpty)
        for case .raft(GroupNumbers.coordination, .configurationChanged(let changed, _))
            in cluster.nodes[2].observations
        {
            #expect(changed.voters.count == 3)
        }
    }

    @Test(
        "a group whose only voter has lost its disk is lost, and does not begin anew",
        .needsOptimizer)
    func lostGroup() throws {
        var cluster = try cluster(4) { _, plan in
            plan.replicasCount = 1
            plan.groups[2] = GroupPlan(
                id: Self.group, kind: .messages, shard: ShardID(0), voters: [NodeID(4)])
        }
        cluster.kill(3)
        #expect(try problems("group_lost", &cluster).isEmpty)
        cluster.nodes[3].files = SortedMap()
        try cluster.start(3)
        cluster.nodes[3].instance?.beginMonitoring(pages: [], replicasCount: 1)
        let serves = cluster.run { $0.serves(3) }
        #expect(serves)
        _ = try problems("group_lost", &cluster)
        cluster.pass(.seconds(5))
        #expect(try problems("group_lost", &cluster).map(\.isPending) == [false])
        #expect(cluster.leader(of: Self.group) == nil)
    }
}
