import AdminWire
import Base
import ClusterNode
import HTTPWire
import LogStorage
import Placement
import Settings
import TestSupport
import Testing

extension Cluster {
    mutating func expire(_ chat: ChatID, afterSeconds seconds: Int, by person: Person) throws {
        try perform("PATCH /v1/chats/\(chat.digits)", #"{"expire_s":\#(seconds)}"#, by: person)
    }
}

/// Anna has written "kept", and then a text and a file that expire.
private struct ExpiryScene {
    static let dayMilliseconds: Int64 = 86_400_000

    var cluster: Cluster
    let anna: Person
    let chat: ChatID

    init(lasting seconds: Int, nodes: Int = 3, replicas: Int? = nil) throws {
        cluster = try Cluster(nodes, shards: 1, replicas: replicas) {
            $0.history.purgeDelay = .seconds(6)
        }
        anna = try cluster.register("anna")
        chat = try cluster.createGroup(anna, [], at: 0)
        _ = try cluster.post(1, "kept", to: chat, by: anna, at: 0)
        try cluster.expire(chat, afterSeconds: seconds, by: anna)
        let file = try cluster.upload("a secret", by: anna)
        try cluster.send([file], number: 2, to: chat, by: anna)
        _ = try cluster.post(3, "a secret", to: chat, by: anna, at: 0)
    }

    var isStored: Bool { !cluster.files(with: "a secret").isEmpty }

    mutating func isShown(at node: Int = 0) throws -> Bool {
        try cluster.texts(of: chat, by: anna, at: node).contains("a secret")
    }

    @discardableResult
    mutating func order<Answer: AdminShape>(_ call: AdminCall<Answer>, at node: Int = 0) throws
        -> Answer
    {
        let response = try cluster.ask(call, at: node)
        try #require(response.status == 200, "\(response.body.text ?? "")")
        return try Answer.decode(response.body)
    }

    mutating func retain(seconds: Int64) throws {
        let setting = SettingsStatus.Setting(key: MachineLimits.retention.name, value: seconds)
        try order(AdminRoutes.changeSetting(setting))
    }

    mutating func setAllClocks(aheadDays days: Int64) {
        for node in cluster.nodes.indices {
            cluster.nodes[node].wallOffset = days * Self.dayMilliseconds
        }
        cluster.runMaintenance(seconds: 4)
    }

    mutating func purgesWait() throws -> Bool {
        let leader = try #require(cluster.leader(of: cluster.group(of: chat)))
        let groups = try order(AdminRoutes.storage(), at: leader).jumpedGroups
        let problems = Diagnosis.problems(in: try order(AdminRoutes.overview()).survey)
        #expect(problems.count { $0.code == "purge_waits" } == groups.count)
        return !groups.isEmpty
    }
}

@Suite("Expiry in a cluster")
struct ExpiryTests {
    @Test(.needsOptimizer) func `a purge follows by itself after the delay`() throws {
        var scene = try ExpiryScene(lasting: 3)
        #expect(try scene.isShown())
        scene.cluster.runMaintenance(seconds: 5)
        #expect(try !scene.isShown() && scene.isStored)
        scene.cluster.runMaintenance(seconds: 20)
        #expect(scene.cluster.files(with: "a secret") == [])
        #expect(try scene.cluster.texts(of: scene.chat, by: scene.anna, at: 0) == ["kept"])
    }

    /// The log's files are replaced when all purges have ended. That never happens while new purges
    /// overtake the old ones, so the log waits only for a limited time. Here one purge hangs.
    @Test func `the log loses a text although purges do not end`() throws {
        var cluster = try Cluster(1, shards: 1) {
            ($0.history.purgeDelay, $0.replica.sealBytes) = (.seconds(6), 600)
        }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        try cluster.expire(chat, afterSeconds: 3, by: anna)
        let text = "a secret" + String(repeating: "x", count: 600)
        _ = try cluster.post(1, text, to: chat, by: anna, at: 0)
        cluster.runMaintenance(seconds: 1)
        cluster.hang(.maintenance, on: 0)
        func kindsOfFiles() -> Set<String> {
            Set(cluster.files(with: "a secret").map { String($0.prefix { $0 != "-" }) })
        }
        cluster.runMaintenance(seconds: 15)
        #expect(kindsOfFiles() == ["history", "wal"])
        cluster.runMaintenance(seconds: 25)
        #expect(kindsOfFiles() == ["history"])
    }

    @Test(.needsOptimizer, arguments: [5, 3 * 365 * 24] as [Int64], [true, false])
    func `one clock that jumps ahead hides and destroys nothing`(hours: Int64, leads: Bool) throws {
        var scene = try ExpiryScene(lasting: 600)
        try scene.retain(seconds: 3_600)
        scene.cluster.runMaintenance(seconds: 1)
        let leader = try #require(scene.cluster.leader(of: scene.cluster.group(of: scene.chat)))
        let wrong = leads ? leader : (leader + 1) % 3
        // The first round comes before the peers have reported their clocks again.
        for offset in [hours * 3_600_000, hours * 3_600_000, 0] {
            scene.cluster.nodes[wrong].wallOffset = offset
            #expect(try scene.isShown(at: (wrong + 1) % 3))
            try scene.order(AdminRoutes.purge(), at: wrong)
            scene.cluster.runMaintenance(seconds: 3)
        }
        #expect(try scene.isShown() && scene.isStored)
    }

    @Test(.needsOptimizer) func `a leader whose clock is behind hides on time`() throws {
        var scene = try ExpiryScene(lasting: 2)
        let leader = try #require(scene.cluster.leader(of: scene.cluster.group(of: scene.chat)))
        scene.cluster.nodes[leader].wallOffset = -4_000
        scene.cluster.runMaintenance(seconds: 3)
        #expect(try !scene.isShown())
    }

    @Test(.needsOptimizer)
    func `after all clocks jump, purges wait for the clocks or the operator`() throws {
        var scene = try ExpiryScene(lasting: 600)
        for node in 0..<3 {
            scene.cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        scene.setAllClocks(aheadDays: 2)
        try scene.order(AdminRoutes.purge())
        scene.cluster.runMaintenance(seconds: 8)
        #expect(try scene.purgesWait() && scene.isStored)
        scene.setAllClocks(aheadDays: 0)
        #expect(try !scene.purgesWait() && scene.isShown())

        scene.setAllClocks(aheadDays: 2)
        try scene.order(AdminRoutes.acceptTime())
        try scene.order(AdminRoutes.purge())
        scene.cluster.runMaintenance(seconds: 6)
        #expect(try !scene.purgesWait() && !scene.isStored)
        let log = try scene.cluster.ask(AdminRoutes.audit(AuditQuery()), at: 0).body.text
        #expect(log?.contains("accept the time for purges") == true)
    }

    @Test(.needsOptimizer) func `a purge says when it knows too few clocks`() throws {
        var scene = try ExpiryScene(lasting: 5, nodes: 2, replicas: 1)
        #expect(try !scene.order(AdminRoutes.purge()).lacksClocks)
        scene.cluster.kill(1)
        scene.cluster.runMaintenance(seconds: 15)
        #expect(try scene.order(AdminRoutes.purge()).lacksClocks)
        scene.cluster.runMaintenance(seconds: 3)
        #expect(try !scene.isShown() && scene.isStored)
    }

    @Test(.needsOptimizer)
    func `a retention can be undone within the delay, also just before a purge`() throws {
        var scene = try ExpiryScene(lasting: 600)
        try scene.retain(seconds: 1)
        scene.cluster.runMaintenance(seconds: 4)
        #expect(try !scene.isShown())
        try scene.retain(seconds: 0)
        try scene.order(AdminRoutes.purge())
        scene.cluster.runMaintenance(seconds: 4)
        #expect(try scene.isShown())
        try scene.retain(seconds: 1)
        scene.cluster.runMaintenance(seconds: 22)
        #expect(!scene.isStored)
    }

    @Test(arguments: [true, false])
    func `a file's retention counts only for a new cluster`(isNew: Bool) throws {
        var plans = Cluster.plans(1, shards: 1) { $0.limits.retentionSeconds = 30 }
        plans[0].cluster = "formats"
        let files = try isNew ? SortedMap() : FormatCorpus.files(in: "node", of: .first)
        var cluster = try Cluster(plans: plans, files: files)
        cluster.pass(.seconds(10))
        _ = try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0)
        cluster.waitForFormat(.newest)
        cluster.pass(.seconds(2))
        let rules = cluster.nodes[0].instance?.rules(of: GroupNumbers.messages(of: ShardID(0)))
        #expect(rules?.format == .newest)
        #expect(rules?.limits.retentionSeconds == (isNew ? 30 : 0))
    }

    /// Format 2 has history files, but no expiry. `MessagesTests` covers its edits and attachments.
    @Test(.needsOptimizer)
    func `a retention ends the messages of a cluster of format 2`() throws {
        let recording = try #require(RecordedCluster.all.first { $0.format == .second })
        let contents = try recording.list().acknowledged
        let anna = try contents.person("anna")
        var cluster = try recording.started()
        cluster.waitForFormat(.oldestServed)
        cluster.runMaintenance(seconds: 2)
        #expect(try cluster.texts(of: ChatID(1), by: anna, at: 0) == contents.chats["1"])
        #expect(cluster.files(with: "message 1").contains { $0.hasPrefix("history-") })

        let retention = SettingsStatus.Setting(key: MachineLimits.retention.name, value: 1)
        try #require(try cluster.ask(AdminRoutes.changeSetting(retention), at: 0).status == 200)
        cluster.runMaintenance(seconds: 4)
        for chat in contents.chatIDs {
            #expect(try cluster.texts(of: chat, by: anna, at: 0) == [])
        }

        try #require(try cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
        cluster.runMaintenance(seconds: 10)
        #expect(cluster.files(with: "message ") == [])
        cluster.expectNoDamage()
    }

    @Test func `a text that expires in a hook's queue is not sent`() throws {
        var scene = try HookScene("notify")
        let chats = try (1...9).map { try scene.group(tokens: ["t\($0)"]) }
        try scene.cluster.expire(scene.chat, afterSeconds: 5, by: scene.anna)
        scene.cluster.hook.held = []
        for chat in chats + [scene.chat] {
            try scene.write(chat == scene.chat ? "brief" : "kept", to: chat)
            scene.cluster.pass(.milliseconds(400))
        }
        scene.cluster.pass(.seconds(5))
        #expect(scene.cluster.hook.posts.count == 8)
        for answer in scene.cluster.hook.held.take() ?? [] { scene.cluster.tell(0, answer) }
        #expect(scene.texts(after: 5) == chats.map { _ in "kept" })
    }
}
