import Admin
import AdminWire
import ChatTypes
import ChatWire
import ClusterNode
import Controller
import HTTPWire
import LogStorage
import Placement
import Raft
import Settings
import TestSupport
import Testing
import Base

extension Cluster {
    init(
        plans: [NodePlan], files: SortedMap<FileName, Bytes> = SortedMap()
    ) throws(NodeStartFailure) {
        nodes = plans.map { Node(plan: $0, files: files) }
        for node in nodes.indices { try start(node) }
    }

    /// The node stops, and a program that reads `formats` opens its files.
    mutating func install(
        _ formats: ClosedRange<ClusterFormat>, at node: Int
    ) throws(NodeStartFailure) {
        kill(node)
        nodes[node].plan.formats = formats
        try start(node)
    }

    var formats: [ClusterFormat?] { nodes.map { $0.instance?.format } }

    /// Until every node serves and has read `format`.
    mutating func waitForFormat(_ format: ClusterFormat) {
        let isInForce = run(atMost: .seconds(40)) { cluster in
            cluster.nodes.indices.allSatisfy {
                cluster.serves($0) && cluster.nodes[$0].instance?.format == format
            }
        }
        #expect(isInForce, "\(formats)")
    }
}

@Suite("Upgrades")
struct UpgradeTests {
    /// The formats that the previous release reads.
    private static let old = ClusterFormat.first...ClusterFormat.oldestServed
    private static let shard = GroupNumbers.messages(of: ShardID(0))

    private static func olderCluster(_ count: Int = 3) throws -> Cluster {
        var plans: [NodePlan] = Cluster.plans(count, shards: 1)
        for node in plans.indices { plans[node].formats = old }
        var cluster: Cluster = try Cluster(plans: plans)
        cluster.waitForFormat(.oldestServed)
        return cluster
    }

    @Test(
        "nodes of format 1 whose files have different limits switch to the same ones",
        .needsOptimizer)
    func limitsOfFirstFormat() throws {
        let recording: RecordedCluster = RecordedCluster.all[0]
        let contents: RecordedCluster.Contents = try recording.list().acknowledged
        let anna: Person = try contents.person("anna")
        let chat: ChatID = try #require(contents.chatIDs.first)
        var cluster: Cluster = try recording.stopped()
        for node in 0..<3 {
            cluster.nodes[node].plan.settings.limits.textScalarsMaximum = 20 + 10 * node
            try cluster.start(node)
        }
        cluster.waitForFormat(.oldestServed)
        let hasRules = cluster.run { cluster in
            cluster.nodes.allSatisfy { $0.instance?.rules(of: Self.shard) != nil }
        }
        #expect(hasRules)
        let rules = Set(cluster.nodes.compactMap { $0.instance?.rules(of: Self.shard) })
        #expect(rules.count == 1)
        // By their own files, one or two of three replicas would take these.
        for (number, length) in [25, 35].enumerated() {
            let text = String(repeating: "x", count: length)
            let response = try cluster.call(
                .postMessage(chat), cluster.draft(UInt64(number) + 10, text), by: anna, at: 0)
            let isAccepted = length <= rules.first?.limits.textScalarsMaximum ?? 0
            #expect((response.status < 300) == isAccepted, "\(length): \(response.status)")
        }
        cluster.pass(.seconds(1))
        #expect(cluster.agrees(on: Self.shard))
    }

    @Test("the data directory of commit 66b1e09 opens, and the node upgrades by itself")
    func opensFirstFormat() throws {
        var plans = Cluster.plans(1, shards: 1)
        plans[0].cluster = "formats"
        let files = try FormatCorpus.files(in: "node", of: .first)
        #expect(files.count == 4)
        var cluster = try Cluster(plans: plans, files: files)
        let isDamaged = cluster.nodes[0].observations.contains {
            if case .damaged = $0 { true } else { false }
        }
        #expect(!isDamaged)
        cluster.waitForFormat(.oldestServed)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let chat = try ChatStatus.decode(try cluster.ask(AdminRoutes.chat(ChatID(1)), at: 0).body)
        #expect(chat.title == "Rooks")
        #expect(chat.head == SequenceNumber(13))
        #expect(chat.members.map(\.user) == [UserID(1), UserID(2)])
        #expect(try cluster.register("cleo").user == UserID(3))
        cluster.kill(0)
        try cluster.start(0)
        let hasRules = cluster.run { $0.nodes[0].instance?.rules(of: Self.shard) != nil }
        #expect(hasRules)
    }

    @Test("an older program refuses the files once the format has risen, and leaves them alone")
    func noWayBack() throws {
        var cluster = try Cluster(3, shards: 1)
        cluster.waitForFormat(.newest)
        _ = try cluster.register("anna")
        cluster.pass(.seconds(2))
        cluster.kill(0)
        let files = cluster.nodes[0].files
        let observed = cluster.nodes[0].observations.count
        do throws(NodeStartFailure) {
            try cluster.install(Self.old, at: 0)
            Issue.record("started")
        } catch {
            guard case .log(.otherFormat(_, 8, Self.old)) = error else {
                Issue.record("\(error)")
                return
            }
        }
        #expect(cluster.nodes[0].files == files)
        #expect(cluster.nodes[0].observations.count == observed)
    }

    @Test(
        "an older program with an empty disk is refused by its peers, and serves nobody",
        .needsOptimizer)
    func olderProgramIsTurnedAway() throws {
        var cluster = try Cluster(3, shards: 1)
        cluster.waitForFormat(.newest)
        cluster.kill(0)
        cluster.nodes[0].files = SortedMap()
        try cluster.install(Self.old, at: 0)
        cluster.pass(.seconds(20))
        #expect(!cluster.serves(0))
        let isRejected = cluster.nodes[1].observations.contains {
            "\($0)".contains("n1 reads format 7, this node needs format 8")
        }
        #expect(isRejected)
    }

    private func upgrade(_ cluster: inout Cluster) throws -> UpgradeStatus {
        try UpgradeStatus.decode(try cluster.ask(AdminRoutes.upgrade(), at: 0).body)
    }

    @Test(
        "the first tokens of a cluster that was upgraded while empty outlast a restart",
        .needsOptimizer)
    func emptyUpgrade() throws {
        var cluster: Cluster = try RecordedCluster.empty.started()
        cluster.waitForFormat(.oldestServed)
        cluster.pass(.seconds(2))
        _ = try cluster.register("first")
        let anna = try cluster.register("anna")
        try cluster.install(ClusterFormat.supported, at: 1)
        cluster.waitForFormat(.oldestServed)
        #expect(try cluster.call(APIRoute("GET", "/v1/users/me"), by: anna, at: 1).status == 200)
    }

    @Test(
        "an operator finishes the upgrade once all nodes support the next format", .needsOptimizer)
    func finish() throws {
        let next = ClusterFormat(ClusterFormat.newest.rawValue + 1)
        var cluster = try Cluster(3, shards: 1)
        cluster.waitForFormat(.newest)
        cluster.pass(.seconds(2))
        let idle = try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0)
        #expect(idle.status == 200)
        #expect(try UpgradeStatus.decode(idle.body).format == .newest)

        for node in 0..<2 { try cluster.install(.first...next, at: node) }
        cluster.pass(.seconds(15))
        #expect(try upgrade(&cluster).nodes.map(\.formats?.upperBound) == [next, next, .newest])
        let refused = try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0)
        #expect(refused.status == 409)
        #expect(
            try AdminError.decode(refused.body).message
                == "n3 is not able to read format \(next.digits)")

        try cluster.install(.first...next, at: 2)
        cluster.pass(.seconds(15))
        #expect(cluster.formats == [.newest, .newest, .newest])
        let finished = try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0)
        #expect(finished.status == 200)
        #expect(try UpgradeStatus.decode(finished.body).format == next)
        cluster.waitForFormat(next)
        #expect(
            cluster.nodes[0].observations.contains(.audit(AuditedChange(.upgrade(next), .done))))
    }

    @Test("an unfinished upgrade is reported, and costs no redundancy", .needsOptimizer)
    func unfinished() throws {
        var cluster: Cluster = try Self.olderCluster()
        cluster.nodes[0].instance?.beginMonitoring(pages: [], replicasCount: 3)
        func reported() throws -> [Problem] {
            cluster.pass(.seconds(15))
            let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
            return Diagnosis.problems(in: overview.survey).filter {
                $0.code == "upgrade_unfinished"
            }
        }
        for node in 0..<3 {
            #expect(try reported().isEmpty)
            try cluster.install(ClusterFormat.supported, at: node)
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        let problems: [Problem] = try reported()
        #expect(problems.map(\.isPending) == [true])
        #expect(problems.allSatisfy { $0.what.contains("plain text") })
        #expect(Redundancy(problems).isComplete)

        #expect(try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0).status == 200)
        cluster.waitForFormat(.newest)
        #expect(try reported().isEmpty)
    }

    @Test("a recovery of the coordination group does not undo an upgrade", .needsOptimizer)
    func lostUpgrade() throws {
        var cluster: Cluster = try Self.olderCluster()
        cluster.pass(.seconds(2))
        let term = cluster.nodes[2].instance?.consensus(of: GroupNumbers.coordination)?.term
        cluster.kill(2)
        for node in 0..<2 { try cluster.install(ClusterFormat.supported, at: node) }
        cluster.pass(.seconds(15))
        let order = UpgradeOrder(without: [NodeID(3)])
        #expect(try cluster.ask(AdminRoutes.finishUpgrade(order), at: 0).status == 200)
        cluster.pass(.seconds(2))
        for node in 0..<2 { cluster.kill(node) }

        cluster.nodes[2].plan.lostCoordinationTerm = term
        try cluster.install(ClusterFormat.supported, at: 2)
        let isRegistered = cluster.run { $0.nodes[2].instance?.isFenced == false }
        #expect(isRegistered && cluster.formats[2] == .oldestServed)
        for node in 0..<2 { try cluster.start(node) }
        cluster.waitForFormat(.newest)
    }

    @Test("a node that has just started never answers that there is nothing to finish")
    func justStarted() throws {
        var cluster: Cluster = try Self.olderCluster(1)
        try cluster.install(ClusterFormat.supported, at: 0)
        let finish = AdminRoutes.finishUpgrade(UpgradeOrder())
        var response = try cluster.ask(finish, at: 0)
        #expect(response.status == 503)
        for _ in 0..<100 where response.status != 200 {
            cluster.pass(.milliseconds(200))
            response = try cluster.ask(finish, at: 0)
        }
        #expect(try UpgradeStatus.decode(response.body).format == .newest)
    }

    @Test(
        "nodes can go back to format 7 until the upgrade is finished, also without a dead one",
        .needsOptimizer)
    func fromPreviousFormat() throws {
        var cluster: Cluster = try Self.olderCluster()
        for formats in [ClusterFormat.supported, Self.old, ClusterFormat.supported] {
            for node in 0..<3 { try cluster.install(formats, at: node) }
            cluster.waitForFormat(.oldestServed)
            cluster.pass(.seconds(12))
        }
        cluster.expectNoDamage()
        cluster.kill(2)
        cluster.pass(.seconds(15))
        let refusals: [([UInt16], String)] = [
            ([], "upgrade finish --without 3\""), ([2, 3], "n2 is not dead, but registered"),
            ([3, 9], "n9 is not in the cluster"),
        ]
        for (lost, ending) in refusals {
            let order = UpgradeOrder(without: lost.map { NodeID($0) })
            let response = try cluster.ask(AdminRoutes.finishUpgrade(order), at: 0)
            #expect(try AdminError.decode(response.body).message.hasSuffix(ending))
        }
        let order = UpgradeOrder(without: [NodeID(3)])
        #expect(try cluster.ask(AdminRoutes.finishUpgrade(order), at: 0).status == 200)
        try cluster.start(2)
        cluster.waitForFormat(.newest)
    }
}
