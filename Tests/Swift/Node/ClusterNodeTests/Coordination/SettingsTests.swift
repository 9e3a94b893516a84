import Admin
import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import LogStorage
import Placement
import Settings
import TestSupport
import Testing

@Suite("Limits and shards of a cluster")
struct SettingsTests {
    private static let key = "chats.textScalarsMaximum"

    /// Nodes whose configuration files permit texts of 20, 30 and 40 characters.
    private func cluster() throws -> Cluster {
        var plans = Cluster.plans(3, shards: 2)
        for node in plans.indices {
            plans[node].settings.limits.textScalarsMaximum = 20 + 10 * node
            plans[node].settings.limitsInFile = [Self.key]
        }
        return try Cluster(plans: plans)
    }

    private func scalars(_ cluster: Cluster) -> Set<Int?> {
        Set(
            cluster.nodes.flatMap { node in
                cluster.groups.map {
                    node.instance?.rules(of: $0.id)?.limits.textScalarsMaximum
                }
            })
    }

    private func set(
        _ key: String, _ value: Int64, _ cluster: inout Cluster, at node: Int = 0
    ) throws -> (status: Int, text: String) {
        let setting = SettingsStatus.Setting(key: key, value: value)
        let response = try cluster.ask(AdminRoutes.changeSetting(setting), at: node)
        return (response.status, response.body.text ?? "")
    }

    @Test("files differ from the first message on, and yet all replicas follow the same limits")
    func followsOneFile() throws {
        var cluster = try cluster()
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [anna], at: 0)
        var statuses: Set<Int> = []
        for (number, length) in [15, 25, 35, 45].enumerated() {
            let text = String(repeating: "x", count: length)
            let response = try cluster.call(
                .postMessage(chat), cluster.draft(UInt64(number) + 1, text), by: anna, at: 1)
            statuses.insert(response.status)
        }
        #expect(statuses == [201, 413])
        cluster.pass(.seconds(1))
        for group in cluster.groups { #expect(Set(cluster.digests(of: group.id)).count == 1) }
        #expect(scalars(cluster).count == 1)
    }

    @Test(
        "an operator changes a limit while the cluster serves; files and restarts do not",
        .needsOptimizer)
    func changesLimit() throws {
        var cluster = try cluster()
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [anna], at: 0)
        let answer = try set(Self.key, 50, &cluster)
        #expect(answer.status == 200)
        #expect(
            cluster.nodes[0].observations.contains(
                .audit(AuditedChange(.setting(Self.key, 50), .done))))
        let settings = try SettingsStatus.decode(Bytes(answer.text))
        #expect(settings.settings.contains(SettingsStatus.Setting(key: Self.key, value: 50)))
        let isFollowed = cluster.run { scalars($0) == [50] }
        #expect(isFollowed)
        let text = String(repeating: "x", count: 50)
        _ = try cluster.post(1, text, to: chat, by: anna, at: 0)
        let refused = try cluster.call(
            .postMessage(chat), cluster.draft(2, text + "x"), by: anna, at: 2)
        #expect(refused.body.text?.contains("50 Unicode scalars in a text") == true)

        // Every node leads for a while after a restart with another file.
        for node in 0..<3 {
            cluster.kill(node)
            cluster.nodes[node].plan.settings.limits.textScalarsMaximum = 5
            try cluster.start(node)
            let hasLeaders = cluster.waitForLeaders()
            #expect(hasLeaders)
            cluster.pass(.seconds(15))
            _ = try cluster.post(UInt64(node) + 10, text, to: chat, by: anna, at: node)
        }
        #expect(scalars(cluster) == [50])
        cluster.pass(.seconds(1))
        for group in cluster.groups { #expect(Set(cluster.digests(of: group.id)).count == 1) }
        let reports = cluster.nodes[1].observations.filter {
            if case .limitIgnored(Self.key, file: 5, 50) = $0 { true } else { false }
        }
        #expect(reports.count == 1)
        let status = try StatusReport.decode(try cluster.ask(AdminRoutes.status(), at: 1).body)
        #expect(status.node.state == .ready)
        #expect(status.node.problems.count == 1)
        #expect(status.node.problems.first?.hasPrefix("\(Self.key) is 5 in the") == true)
    }

    static let refused: [(key: String, value: Int64)] = [
        ("chats.memberMaximum", 5), ("chats.membersMaximum", 1), ("chats.textScalarsMaximum", 0),
    ]

    @Test("settings that do not exist or are out of range are refused", arguments: refused)
    func refuses(row: (key: String, value: Int64)) throws {
        var cluster = try Cluster(1, shards: 1)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        #expect(try set(row.key, row.value, &cluster).status == 400)
        let settings = try SettingsStatus.decode(
            try cluster.ask(AdminRoutes.settings(), at: 0).body)
        #expect(settings.revision == 1)
    }

    @Test("a limit that was set in the previous format stays after the upgrade")
    func keepsLimitsInUpgrade() throws {
        var plans = Cluster.plans(1, shards: 1) { $0.limits.recentMessagesCount = 4 }
        plans[0].formats = .first ... .oldestServed
        var cluster = try Cluster(plans: plans)
        cluster.waitForFormat(.oldestServed)
        try cluster.install(ClusterFormat.supported, at: 0)
        cluster.pass(.seconds(10))
        #expect(try set("chats.recentMessagesCount", 8, &cluster).status == 200)

        _ = try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0)
        cluster.waitForFormat(.newest)
        cluster.pass(.seconds(2))
        let rules = cluster.nodes[0].instance?.rules(of: GroupNumbers.messages(of: ShardID(0)))
        #expect(rules?.format == .newest && rules?.limits.recentMessagesCount == 8)
    }

    // MARK: Shards

    @Test(
        "a node whose configuration has another number of shards follows the tables",
        arguments: [1, 3, 8])
    func keepsShards(count: Int) throws {
        var cluster = try Cluster(1, shards: 2)
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [anna], at: 0)
        _ = try cluster.post(1, "hello", to: chat, by: anna, at: 0)
        cluster.kill(0)
        cluster.nodes[0].plan = Cluster.plans(1, shards: count)[0]
        try cluster.start(0)
        #expect(try cluster.texts(of: chat, by: anna, at: 0) == ["hello"])
    }

    @Test("so does one with an empty disk, while the others live")
    func keepsShardsOfOthers() throws {
        var cluster = try Cluster(3, shards: 2)
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [anna], at: 0)
        _ = try cluster.post(1, "hello", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(1))
        cluster.kill(2)
        cluster.nodes[2].plan = Cluster.plans(3, shards: 4)[2]
        cluster.nodes[2].files = SortedMap()
        try cluster.start(2)
        let isBack = cluster.run(atMost: .seconds(60)) { $0.serves(2) && $0.hasConverged }
        #expect(isBack)
        #expect(cluster.nodes[2].halt == nil)
        #expect(try cluster.texts(of: chat, by: anna, at: 2) == ["hello"])
    }

    // MARK: Clocks

    @Test("after clocks were 40 days ahead and are set right, people write with the right time")
    func setsLogTimeBack() throws {
        var cluster = try Cluster(3, shards: 1)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        for node in 0..<3 { cluster.nodes[node].wallOffset = 40 * 86_400_000 }
        cluster.pass(.seconds(2))
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [anna], at: 0)
        // As if it had been the time that the node tells.
        let now = cluster.now
        cluster.now += 40 * 86_400_000 * 1_000_000
        let ahead = cluster.draft(1, "ahead")
        cluster.now = now
        let first = try cluster.call(.postMessage(chat), ahead, by: anna, at: 0)
        #expect(first.status == 201)
        for node in 0..<3 { cluster.nodes[node].wallOffset = 0 }
        cluster.pass(.seconds(2))
        let second = try cluster.post(2, "right", to: chat, by: anna, at: 1)
        #expect(second.seq == SequenceNumber(3))
        let repeated = try cluster.call(.postMessage(chat), ahead, by: anna, at: 2)
        #expect(repeated.body.text?.contains("\"duplicate\":true") == true)
        let isTold = cluster.nodes.contains { node in
            node.observations.contains {
                if case .logTimeCorrected = $0 { true } else { false }
            }
        }
        #expect(isTold)
        cluster.pass(.seconds(1))
        for group in cluster.groups { #expect(Set(cluster.digests(of: group.id)).count == 1) }
    }
}
