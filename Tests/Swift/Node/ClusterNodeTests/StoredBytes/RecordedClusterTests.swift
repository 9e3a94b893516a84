import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import HistoryStorage
import LogStorage
import Placement
import Raft
import TestSupport
import Testing

@Suite("Recorded clusters of old formats")
struct RecordedClusterTests {
    /// The recordings that wait for all their nodes.
    static let waiting: [RecordedCluster] = RecordedCluster.all.filter {
        $0.newestFormat < .oldestServed
    }

    @Test("upgrade by themselves, and serve their lists", arguments: RecordedCluster.all)
    func upgrades(recording: RecordedCluster) throws {
        var cluster: Cluster = try recording.started()
        try expectUpgraded(&cluster, serving: try recording.list())
        // Format 1 has no history files, so its history moves into one.
        #expect(cluster.nodes.allSatisfy { $0.files.keys.contains { RunName.isHistory($0) } })
    }

    @Test(
        "lose nothing in power cuts during the upgrade",
        arguments: Workload.seeds(UInt64(1)...100), RecordedCluster.all)
    func powerCuts(seed: UInt64, recording: RecordedCluster) throws {
        var upgrade: InterruptedUpgrade = try InterruptedUpgrade(recording, seed: seed)
        let phases: [InterruptedUpgrade.Phase] = [.oldFormat, .oldRules, .upgraded].filter {
            $0 >= upgrade.phase
        }
        try upgrade.run()
        #expect(Set(upgrade.cuts) == Set(phases))
        var cluster: Cluster = upgrade.cluster
        try expectUpgraded(&cluster, serving: try upgrade.expectedList())
    }

    // MARK: Missing nodes

    @Test(
        "wait for a missing node in their format, until the operator goes on without it",
        .needsOptimizer, arguments: waiting, [0, 2])
    func missingNode(recording: RecordedCluster, missing: Int) throws {
        let list: RecordedCluster.List = try recording.list()
        var cluster: Cluster = try recording.stopped()
        let running: [Int] = [0, 1, 2].filter { $0 != missing }
        for node in running { try cluster.start(node) }
        cluster.pass(.seconds(30))
        for node in running {
            try expectRefusesClients(&cluster, at: node, of: list)
            try expectLimitedAdminPort(&cluster, at: node, missing: missing + 1)
            #expect(cluster.nodes[node].newestFileFormat == recording.newestFormat)
        }
        for group in RecordedCluster.groups {
            #expect((cluster.leader(of: group) != nil) == (group == GroupNumbers.coordination))
            #expect(cluster.rulesFormats(of: group).allSatisfy { $0 <= recording.newestFormat })
        }
        try beginUpgrade(&cluster, without: [missing], at: 1)
        waitForUpgrade(&cluster, on: running)
        try cluster.expectServes(list.acknowledged, optional: list.uncommitted, at: 1)
        try cluster.start(missing)
        try expectUpgraded(&cluster, serving: list)
    }

    @Test("stay in their format when an order to upgrade is repeated", .needsOptimizer)
    func repeatedOrders() throws {
        let recording = try #require(Self.waiting.last)
        var cluster: Cluster = try recording.stopped()
        for node in 0..<2 { try cluster.start(node) }
        cluster.pass(.seconds(30))
        let order = UpgradeOrder(without: [NodeID(3)])
        let (begin, finish) = (AdminRoutes.beginUpgrade(order), AdminRoutes.finishUpgrade(order))
        for node in [0, 0, 1] {
            let refusal = try cluster.ask(finish, at: node)
            try #require(refusal.status == 409)
            #expect(try AdminError.decode(refusal.body).message.contains("upgrade begin --without"))
            cluster.pass(.seconds(1))
            #expect(cluster.formats[node] == recording.newestFormat)
        }
        // The last order comes too late, and must not lead back.
        let steps: [(AdminCall<UpgradeStatus>, ClusterFormat)] = [
            (begin, .oldestServed), (finish, .newest), (begin, .newest),
        ]
        for (call, format) in steps {
            for node in [0, 0, 1] {
                let response = try cluster.ask(call, at: node)
                #expect(try UpgradeStatus.decode(response.body).format == format)
                waitForUpgrade(&cluster, to: format, on: [0, 1])
            }
        }
    }

    @Test(
        "go on from one disk if the two others are replaced by empty ones", .needsOptimizer,
        arguments: RecordedCluster.all, [0, 2])
    func twoEmptyDisks(recording: RecordedCluster, survivor: Int) throws {
        var cluster: Cluster = try recoverCoordination(of: recording, from: survivor)
        let lost: [Int] = [0, 1, 2].filter { $0 != survivor }
        // An empty n1 whose file names only itself waits until a member calls it.
        // Members do that only in a cluster with an id, which format 3 lacks.
        if recording.isJoined, lost.contains(0) {
            try beginUpgrade(&cluster, without: lost, at: survivor)
            cluster.pass(.seconds(2))
        }
        for node in lost {
            cluster.nodes[node].files = SortedMap()
            try cluster.start(node)
            cluster.pass(.seconds(5))
        }
        let isRaised: Bool = cluster.run(atMost: .seconds(40)) { cluster in
            cluster.formats.allSatisfy { $0 == .oldestServed }
        }
        try #require(isRaised, "\(cluster.formats)")
        try recoverOtherGroups(&cluster, from: survivor, withoutReplicas: lost)
        try expectUpgraded(&cluster, serving: try recording.list().kept(by: survivor))
    }

    @Test(
        "go on from one node if the two others are gone for good", .needsOptimizer,
        arguments: RecordedCluster.all, [0, 2])
    func twoNodesGone(recording: RecordedCluster, survivor: Int) throws {
        var cluster: Cluster = try recoverCoordination(of: recording, from: survivor)
        if cluster.formats[survivor] != .oldestServed {
            try beginUpgrade(&cluster, without: [0, 1, 2].filter { $0 != survivor }, at: survivor)
        }
        try recoverOtherGroups(&cluster, from: survivor, withoutReplicas: [])
        waitForUpgrade(&cluster, on: [survivor])
        let list: RecordedCluster.List = try recording.list().kept(by: survivor)
        try cluster.expectServes(list.acknowledged, optional: list.uncommitted, at: survivor)
        try expectTakesMessages(&cluster, of: list, number: 3_000, at: survivor)
        cluster.expectNoDamage()
    }

    // MARK: What the operator does

    /// Starts one node alone, as with `chatnode --recover-coordination`.
    private func recoverCoordination(
        of recording: RecordedCluster, from node: Int
    ) throws -> Cluster {
        var cluster: Cluster = try recording.stopped()
        try cluster.start(node)
        cluster.pass(.seconds(2))
        let term: Term? = cluster.nodes[node].instance?.consensus(of: GroupNumbers.coordination)?
            .term
        cluster.kill(node)
        cluster.nodes[node].plan.lostCoordinationTerm = term
        try cluster.start(node)
        // The sessions of the other nodes expire.
        cluster.pass(.seconds(20))
        try #require(cluster.nodes[node].instance?.isFenced == false)
        return cluster
    }

    private func recoverOtherGroups(
        _ cluster: inout Cluster, from node: Int, withoutReplicas empty: [Int]
    ) throws {
        cluster.pass(.seconds(2))
        var change: GroupChange = GroupChange(.recover, cluster.nodes[node].plan.node)
        change.nodesWithout = empty.map { cluster.nodes[$0].plan.node }
        for group in RecordedCluster.groups.dropFirst() {
            let response: HTTPResponse = try cluster.ask(
                AdminRoutes.changeGroup(group, change), at: node)
            try #require(response.status == 200, "\(group): \(response.body.text ?? "")")
        }
    }

    private func beginUpgrade(_ cluster: inout Cluster, without lost: [Int], at node: Int) throws {
        let order: UpgradeOrder = UpgradeOrder(without: lost.map { cluster.nodes[$0].plan.node })
        let response: HTTPResponse = try cluster.ask(AdminRoutes.beginUpgrade(order), at: node)
        try #require(response.status == 200, "\(response.body.text ?? "")")
    }

    // MARK: Expectations

    private func waitForUpgrade(
        _ cluster: inout Cluster, to format: ClusterFormat = .oldestServed, on nodes: [Int]
    ) {
        let isUpgraded: Bool = cluster.run(atMost: .seconds(90)) { cluster in
            nodes.allSatisfy { cluster.serves($0) && cluster.nodes[$0].instance?.format == format }
                && RecordedCluster.groups.allSatisfy {
                    cluster.leader(of: $0) != nil
                        && cluster.rulesFormats(of: $0) == nodes.map { _ in format }
                }
        }
        let rules: [[ClusterFormat]] = RecordedCluster.groups.map { cluster.rulesFormats(of: $0) }
        #expect(isUpgraded, "formats \(cluster.formats), rules \(rules)")
    }

    /// Expects that all nodes serve the list in format 7, and that the operator can go on to 8.
    private func expectUpgraded(_ cluster: inout Cluster, serving list: RecordedCluster.List) throws
    {
        waitForUpgrade(&cluster, on: [0, 1, 2])
        // After format 1, the chats enter the lists of their members in the background.
        cluster.pass(.seconds(2))
        try cluster.expectServes(list.acknowledged, optional: list.uncommitted, at: 2)
        try expectTakesMessages(&cluster, of: list, number: 3_000, at: 1)
        #expect(cluster.nodes.map(\.newestFileFormat).allSatisfy { $0 == .oldestServed })
        try #require(
            try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0).status == 200)
        waitForUpgrade(&cluster, to: .newest, on: [0, 1, 2])
        try expectTakesMessages(&cluster, of: list, number: 4_000, at: 0)
        let agrees: Bool = cluster.run { cluster in
            RecordedCluster.groups.allSatisfy { cluster.agrees(on: $0) }
        }
        #expect(agrees)
        let ids: [ClusterID] = try (0..<3).map { try cluster.clusterID(at: $0) }
        #expect(Set(ids).count == 1 && ids[0].nonce != nil)
        cluster.expectNoDamage()
    }

    private func expectTakesMessages(
        _ cluster: inout Cluster, of list: RecordedCluster.List, number: UInt64, at node: Int
    ) throws {
        let anna: Person = try list.onAllNodes.person("anna")
        for chat in list.onAllNodes.chatIDs {
            let before: [String] = try cluster.texts(of: chat, by: anna, at: node)
            _ = try cluster.post(number, "new", to: chat, by: anna, at: node)
            #expect(try cluster.texts(of: chat, by: anna, at: node) == before + ["new"])
        }
    }

    private func expectRefusesClients(
        _ cluster: inout Cluster, at node: Int, of list: RecordedCluster.List
    ) throws {
        let anna: Person = try list.onAllNodes.person("anna")
        let chat: Socket = try cluster.begin(.ownUser, by: anna, at: node)
        let tree: Socket = cluster.beginSession(at: node, resuming: nil, timeout: 4_000).socket
        cluster.pass(.seconds(1))
        #expect(try cluster.answer(on: chat)?.status == 503)
        #expect(cluster.closed.contains(tree.connection) && cluster.sent[tree.connection] == nil)
    }

    /// - Parameter missing: the number of the node that the answers must name.
    private func expectLimitedAdminPort(_ cluster: inout Cluster, at node: Int, missing: Int) throws
    {
        let reasons: [String] = [
            "n\(missing) is not registered", "clusterctl upgrade begin --without \(missing)",
        ]
        let refused: [AdminRequest] = [
            AdminRoutes.chat(ChatID(1)).request, AdminRoutes.keys().request,
            AdminRoutes.issueToken(TokenRequest(name: "ben", device: "a test")).request,
            AdminRoutes.voidTokens().request, AdminRoutes.purge().request,
            AdminRoutes.splitGroup(RecordedCluster.shard).request,
            AdminRoutes.changeNode(NodeID(2), NodeChange(.remove)).request,
            AdminRoutes.changeGroup(RecordedCluster.shard, GroupChange(.recover, NodeID(2)))
                .request,
        ]
        for request in refused {
            let response: HTTPResponse = try cluster.ask(request, at: node)
            let error: AdminError = try AdminError.decode(response.body)
            #expect(response.status == 503 && error.code == "not_ready", "\(request.target)")
            #expect(reasons.allSatisfy { error.message.contains($0) }, "\(error.message)")
        }
        for request in [AdminRoutes.status().request, AdminRoutes.problems().request] {
            let text: String = try cluster.ask(request, at: node).body.text ?? ""
            #expect(reasons.allSatisfy { text.contains($0) }, "\(request.target): \(text)")
        }
        let answered: [AdminRequest] = [
            AdminRoutes.status().request, AdminRoutes.problems().request,
            AdminRoutes.health().request, AdminRoutes.metrics().request,
            AdminRoutes.upgrade().request,
        ]
        for request in answered {
            #expect(try cluster.ask(request, at: node).status == 200, "\(request.target)")
        }
        let readiness: HTTPResponse = try cluster.ask(AdminRoutes.readiness(), at: node)
        #expect(readiness.status == 503)
        #expect(try Readiness.decode(readiness.body).status != .ready)
    }
}
