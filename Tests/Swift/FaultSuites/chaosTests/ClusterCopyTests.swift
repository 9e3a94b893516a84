import Base
import Configuration
import FaultTesting
import Testing
import chaos

@Suite("The copy of a user's cluster")
struct ClusterCopyTests {
    private static let file = """
        { cluster: "mine", stateDirectory: "missing/state", shards: 8, replicas: 2,
          nodes: [
            { id: 30, host: "127.0.0.8", zone: "b", peerPort: 1, clientPort: 2, adminPort: 3 },
            { id: 10, host: "127.0.0.9", zone: "a", peerPort: 4, clientPort: 5, adminPort: 6 },
            { id: 20, host: "127.0.0.9", zone: "a", peerPort: 7, clientPort: 8, adminPort: 9,
              roles: ["storage"] },
            { id: 40, host: "127.0.0.7", zone: "b", peerPort: 1, clientPort: 2, adminPort: 10 },
          ],
          tls: { certificate: "missing/node.pem", key: "missing/node.key" },
          hooks: [{ name: "app", url: "http://127.0.0.1:11/", events: ["message"] }],
          accounts: { openRegistration: false },
          chats: { textScalarsMaximum: 5, retentionSeconds: 86400 },
          gateway: { messagesPerSecond: 1, announcementTimeoutMilliseconds: 700,
            sessionsPerUserMaximum: 0 },
          history: { sealBytes: 4096, purgeDelaySeconds: 99 },
          raft: { heartbeatIntervalMilliseconds: 50 } }
        """

    private func copy(_ text: String = file) throws(PlanFailure) -> ClusterCopy {
        try ClusterCopy(Array(text.utf8), file: "mine.json5")
    }

    private func plan(_ keys: String) throws(PlanFailure) -> FaultPlan {
        let copy = try copy()
        var plan = try FaultPlan(name: "p", Array("{ \(keys) }".utf8), file: "p", on: copy.shape)
        try copy.apply(to: &plan)
        return plan
    }

    @Test func `each key of a configuration file is classified`() throws {
        let reference = try JSON5Reader.read(Array(ReferenceText.text().utf8))
        // The reference shows these only in comments.
        let others = ["seeds", "tls", "mail", "proxy", "accounts.reach", "accounts.strict"]
        let keys = ClusterCopy.keys(in: reference) + others
        #expect(Set(keys).isSuperset(of: SettingTable.keys.map { "\($0.section).\($0.name)" }))
        #expect(keys.filter { CopyRule.of($0) == nil } == [])
    }

    @Test func `the shape has the zones, hosts and roles in the order of the ids`() throws {
        let shape = try copy().shape
        #expect(shape.nodes.map(\.zone) == ["a", "a", "b", "b"])
        #expect(shape.nodes.map(\.host) == [0, 0, 1, 2])
        #expect(shape.nodes[1].roles == [.storage])
        #expect(shape.shardsCount == 8 && shape.replicas == 2 && shape.votersMinimum == 2)
    }

    @Test func `only harmless numbers are copied, and the user is told of the rest`() throws {
        let copy = try copy()
        #expect(copy.settings.map(\.value) == [700, 0, 4_096, 99, 50])
        let reasons = Dictionary(uniqueKeysWithValues: copy.leftOut.map { ($0.key, $0.reason) })
        #expect(reasons["hooks"] == .outside && reasons["tls"] == .certificates)
        #expect(reasons["nodes.host"] == .ownPlace && reasons["stateDirectory"] == .ownPlace)
        #expect(reasons["accounts.openRegistration"] == .accounts)
        #expect(reasons["gateway.messagesPerSecond"] == .rates)
        #expect(reasons["chats.textScalarsMaximum"] == .lowered)
        #expect(reasons["chats.retentionSeconds"] == .expiry)
        let text = copy.description(for: try plan(""))
        #expect(text.contains("4 nodes on 3 hosts in 2 zones, 8 message groups, 2 replicas"))
        #expect(text.contains("the nodes 10, 20, 30, 40 count from n1"))
        #expect(reasons.keys.allSatisfy { text.contains($0) })
    }

    @Test func `a plan gets the file's shape, and keeps the settings that it needs`() throws {
        let plan = try plan(
            """
            nodes: 3, zones: 3, amendPercent: 5, settings: { history: { sealBytes: 2048 } },
            steps: [{ at: 1, do: "pause", on: "n4" }, { at: 2, do: "pause", on: "leader of g107" }]
            """)
        #expect(plan.nodes == 4 && plan.shards == 8 && plan.smallLimitsProbability == 0)
        #expect(plan.settings.map(\.value) == [700, 0, 50, 2_048])
        // A run judges from the plan that it has saved.
        #expect(try FaultPlan(name: "p", Array(plan.text.utf8), file: "p").nodes == 4)
    }

    @Test(arguments: [
        ("nodes: 5, steps: [{ at: 1, do: 'pause', on: 5 }]", "a node of 1 to 4"),
        ("nodes: 6, lateNodes: 3", "adds nodes"), ("nodes: 5, goesBack: true", "\"nodes\": 5"),
        ("zones: 3, regions: true", "\"zones\": 3"),
        ("settings: { raft: { heartbeatIntervalMilliseconds: 900 } }", "\"raft\""),
    ])
    func `a plan that does not fit is refused`(keys: String, words: String) {
        let failure = #expect(throws: PlanFailure.self) { try plan(keys) }
        #expect(failure?.description.contains(words) == true, "\(failure as Any)")
    }

    @Test(arguments: [
        ("seeds: ['127.0.0.1:9']", "", "describes one node"), ("shards: 257", "", "at most 256"),
        ("shard: 2", "", "mine.json5:1: unknown key"),
        ("shards: 1", "roles: ['gateway', 'storage']", "\"coordination\""),
    ])
    func `a file that cannot be copied is refused`(keys: String, node: String, words: String) {
        let nodes = "nodes: [{ id: 1, peerPort: 1, clientPort: 2, adminPort: 3, \(node) }]"
        let failure = #expect(throws: PlanFailure.self) {
            try copy("{ cluster: 'a', stateDirectory: 'a', \(keys), \(nodes) }")
        }
        #expect(failure?.description.contains(words) == true, "\(failure as Any)")
    }
}
