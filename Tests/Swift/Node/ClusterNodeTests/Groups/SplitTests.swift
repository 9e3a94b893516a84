import LogStorage
import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import Settings
import TestSupport
import Testing

@Suite("Splits of message groups")
struct SplitTests {
    private static let first = ReplicaGroupID(100)
    private static let halves = [ReplicaGroupID(2_000), ReplicaGroupID(2_001)]

    /// Six chats in one message group, with flushed and unflushed entries. Nodes 0 to 2 store it.
    private struct Scene {
        var cluster: Cluster
        let anna: Person
        let bert: Person
        var chats: [ChatID] = []
        var texts: [String] = []

        init(nodes: Int = 3) throws {
            cluster = try Cluster(nodes, shards: 1, replicas: min(nodes, 3)) {
                $0.replica.sealBytes = 2_000
                $0.gateway.goawayPerSecondMaximum = 0
                $0.controller.balanceDelay = .seconds(3_600)
            }
            (anna, bert) = (try cluster.register("anna"), try cluster.register("bert"))
            for _ in 0..<6 { chats.append(try cluster.createGroup(anna, [bert], at: 0)) }
            for _ in 0..<5 { try write() }
            cluster.pass(.seconds(2))
        }

        mutating func write(at node: Int = 0) throws {
            texts.append("message \(texts.count)")
            for chat in chats {
                cluster.pass(.milliseconds(2))
                _ = try cluster.post(
                    UInt64(texts.count), texts[texts.count - 1], to: chat, by: anna, at: node)
            }
        }

        mutating func split(_ group: ReplicaGroupID = SplitTests.first, at node: Int = 0) throws {
            let answer = try cluster.ask(AdminRoutes.splitGroup(group), at: node)
            try #require(answer.status == 200, "\(answer.body.text ?? "")")
        }

        mutating func awaitRetirement(of group: ReplicaGroupID = SplitTests.first) throws {
            let isRetired = cluster.run(atMost: .seconds(30)) { cluster in
                cluster.nodes.indices.allSatisfy { cluster.replica(of: group, at: $0) == nil }
            }
            try #require(isRetired)
        }

        mutating func expectTexts(at node: Int) throws {
            for chat in chats {
                let found = try cluster.texts(of: chat, by: bert, at: node)
                #expect(found == texts)
            }
        }
    }

    @Test("a reader on a node without a replica gets each entry once, and no gap", .needsOptimizer)
    func streamsGoOn() throws {
        var scene = try Scene(nodes: 4)
        var phone = try Phone(scene.bert, at: 3, in: &scene.cluster)
        scene.cluster.pass(.seconds(1))
        try scene.split()
        for _ in 0..<3 { try scene.write(at: 3) }
        try scene.awaitRetirement()
        try scene.split(Self.halves[1])
        try scene.write(at: 3)
        try scene.awaitRetirement(of: Self.halves[1])
        try phone.read(&scene.cluster)
        for chat in scene.chats {
            #expect(phone.positions(of: chat) == [7, 8, 9, 10])
            #expect(phone.gaps(of: chat).isEmpty)
        }
        try scene.expectTexts(at: 3)
    }

    @Test("a repeat finds the message that the parent has stored")
    func repeatsAreFound() throws {
        var scene = try Scene()
        let (chat, draft) = (scene.chats[0], scene.cluster.draft(99, "once"))
        let sent: SendReceipt = try scene.cluster.get(
            .postMessage(chat), draft, by: scene.anna, at: 0)
        try scene.split()
        try scene.awaitRetirement()
        let again: SendReceipt = try scene.cluster.get(
            .postMessage(chat), draft, by: scene.anna, at: 1)
        #expect(again.seq == sent.seq)
    }

    @Test(
        "after a crash of all nodes at any moment the split goes on", .needsOptimizer,
        arguments: [0, 5, 60, 1_500])
    func survivesCrashes(afterMilliseconds delay: Int) throws {
        var scene = try Scene()
        try scene.split()
        scene.cluster.pass(.milliseconds(delay))
        for node in 0..<3 { scene.cluster.kill(node) }
        for node in 0..<3 { try scene.cluster.start(node) }
        try scene.awaitRetirement()
        try scene.write(at: 1)
        try scene.expectTexts(at: 2)
        scene.cluster.pass(.seconds(1))
        for group in Self.halves { #expect(scene.cluster.agrees(on: group)) }
    }

    @Test("a node that applies the end before it reads an older map keeps the successors")
    func keepsSuccessors() throws {
        var cluster = try Cluster(3, shards: 1)
        _ = try cluster.register("anna")
        cluster.pass(.seconds(2))
        // Without leaders of the successors, the map still names the parent.
        cluster.heldGroups = Set(Self.halves)
        let answer = try cluster.ask(AdminRoutes.splitGroup(Self.first), at: 0)
        try #require(answer.status == 200)
        cluster.pass(.seconds(2))
        cluster.kill(2)
        for file in cluster.nodes[2].files.keys
        where SnapshotFile.identify(file)?.group == GroupNumbers.coordination {
            cluster.nodes[2].files[file] = nil
        }
        cluster.heldGroups.insert(GroupNumbers.coordination)
        try cluster.start(2)
        let isHandedOver = cluster.run {
            $0.nodes[2].instance?.partitions.messageGroups == Self.halves
        }
        let hasTables = cluster.nodes[2].instance?.assignment(of: Self.first) != nil
        try #require(isHandedOver && !hasTables)
        cluster.heldGroups.remove(GroupNumbers.coordination)
        let hasRead = cluster.run { $0.nodes[2].instance?.assignment(of: Self.first) != nil }
        let groups = cluster.nodes[2].instance?.partitions.messageGroups
        #expect(hasRead && groups == Self.halves)
    }

    /// A parent counts as retired when the tree has no assignment for it. An empty replica of the
    /// tree has none either, although a voter may still need the parent's log.
    @Test("a node keeps the parent when it gets a new replica of the tree", .needsOptimizer)
    func keepsParentWithNewTree() throws {
        let tree = GroupNumbers.coordination
        var cluster = try Cluster(3, shards: 1)
        _ = try cluster.register("anna")
        cluster.pass(.seconds(2))
        // n3 cannot save the successors' snapshots, so the parent must wait for it.
        cluster.hang(.writing, on: 2)
        let answer = try cluster.ask(AdminRoutes.splitGroup(Self.first), at: 0)
        try #require(answer.status == 200)
        cluster.pass(.seconds(3))
        let parent = try #require(cluster.replica(of: Self.first, at: 1))
        let old = cluster.replica(of: tree, at: 1)
        #expect(try cluster.change(tree, .remove, 2) == "done")
        let isReplaced = cluster.run {
            ![nil, old].contains($0.replica(of: tree, at: 1)) && $0.agrees(on: tree)
        }
        #expect(isReplaced)
        #expect(cluster.replica(of: Self.first, at: 1) == parent)
    }

    @Test("a node does not start without the snapshot of a successor that only it has")
    func keepsOnlyReplica() throws {
        var scene = try Scene(nodes: 1)
        try scene.split()
        try scene.awaitRetirement()
        scene.cluster.kill(0)
        let snapshots = scene.cluster.nodes[0].files.keys.filter {
            SnapshotFile.identify($0)?.group == Self.halves[0]
        }
        try #require(!snapshots.isEmpty)
        for file in snapshots { scene.cluster.nodes[0].files[file] = nil }
        var cluster = scene.cluster
        #expect(throws: NodeStartFailure.self) { try cluster.start(0) }
    }

    @Test(
        "the parent waits for a voter that crashes before it has begun the successors",
        .needsOptimizer)
    func waitsForVoter() throws {
        var scene = try Scene()
        let away = try scene.cluster.follower(of: Self.first)
        let (here, replica) = ((away + 1) % 3, scene.cluster.replica(of: Self.first, at: away))
        scene.cluster.hang(.writing, on: away)
        try scene.split(at: here)
        scene.cluster.kill(away)
        scene.cluster.nodes[away].hanging = [:]
        try scene.write(at: here)
        scene.cluster.pass(.seconds(10))
        #expect(scene.cluster.replica(of: Self.first, at: here) != nil)
        try scene.cluster.start(away)
        try scene.awaitRetirement()
        for group in Self.halves { #expect(scene.cluster.replica(of: group, at: away) == replica) }
        try scene.expectTexts(at: away)
    }
}
