import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import HistoryStorage
import LogStorage
import Placement
import Raft
import Replication
import Settings
import TestSupport
import Testing

@Suite("A group that lost every replica")
struct LostGroupTests {
    private static let messages = GroupNumbers.messages(of: ShardID(0))

    /// Four nodes. Only the last one stores `group`, which was saved after six of seven messages.
    /// The group is less than a second old, so its leader has not made its first regular check.
    private struct Scene {
        var cluster: Cluster
        let group: ReplicaGroupID
        let anna: Person
        let chat: ChatID
        let saved: SavedGroup
        /// The state has the empty name.
        var files: [String: Bytes]
        let texts = (1...6).map { "\($0) " + String(repeating: "x", count: 600) }
        private var number: UInt64 = 0

        init(_ group: ReplicaGroupID = LostGroupTests.messages) throws {
            var plans = Cluster.plans(4, shards: 1, replicas: 3) {
                $0.replica.sealBytes = 1_000
                $0.controller.balanceDelay = .seconds(3_600)
            }
            // The other group has one voter too, or the controller would give this one three.
            let groups: [GroupPlan] = plans[0].groups.map { (plan: GroupPlan) -> GroupPlan in
                guard plan.kind != .coordination else { return plan }
                let voter: NodeID = plan.id == group ? NodeID(4) : NodeID(1)
                return GroupPlan(id: plan.id, kind: plan.kind, shard: plan.shard, voters: [voter])
            }
            for place in plans.indices { plans[place].groups = groups }
            (self.group, cluster) = (group, try Cluster(plans: plans))
            let isLed = cluster.waitForLeaders()
            try #require(isLed)
            anna = try cluster.register("anna")
            chat = try cluster.createGroup(anna, [try cluster.register("bert")], at: 0)
            for (place, text) in texts.enumerated() {
                _ = try cluster.post(UInt64(place + 1), text, to: chat, by: anna, at: 0)
            }
            cluster.pass(.milliseconds(200))
            let node = try #require(cluster.nodes[3].instance)
            let (captured, runs) = (try #require(node.captured(group)), node.runs(of: group))
            files = ["": captured.encode()]
            for run in runs { files[run.name.description] = cluster.nodes[3].files[run.name.file] }
            saved = SavedGroup(
                index: captured.index, stateBytes: captured.encode().count,
                runs: runs.map { .init(name: $0.name.description, bytes: $0.bytes) })
            _ = try cluster.post(7, "lost", to: chat, by: anna, at: 0)
        }

        mutating func wipe() throws {
            cluster.kill(3)
            cluster.nodes[3].files = SortedMap()
            try cluster.start(3)
            cluster.pass(.seconds(10))
        }

        /// Returns "done", the code of a refusal, or "ready" if it stops there.
        mutating func rebuild(
            from saved: SavedGroup?, at node: Int = 3, until end: RebuildProgress = .done
        ) throws -> String {
            number += 1
            return try run(from: .begin(saved), at: node, until: end)
        }

        mutating func run(
            from step: RebuildRequest.Step, at node: Int = 3, until end: RebuildProgress = .done
        ) throws -> String {
            var call = call(step)
            for _ in 0..<100 {
                let response = try cluster.ask(call, at: node)
                guard response.status == 200 else {
                    return try AdminError.decode(response.body).code
                }
                let progress = try RebuildProgress.decode(response.body)
                if progress == end { return "\(end)" }
                guard case .wants(let file, let range) = progress else {
                    call = self.call(progress == .ready ? .finish : .poll)
                    continue
                }
                let bytes = try #require(files[file]).slice(range)
                call = AdminRoutes.rebuildPiece(
                    RebuildPiece(bytes, of: file, at: range.lowerBound, for: number))
                // The answer to each piece gets lost once.
                _ = try cluster.ask(call, at: node)
            }
            return "no end"
        }

        func call(_ step: RebuildRequest.Step) -> AdminCall<RebuildProgress> {
            AdminRoutes.rebuildGroup(group, RebuildRequest(step, of: number))
        }

        mutating func found() throws -> [String] {
            cluster.pass(.seconds(3))
            cluster.runMaintenance(seconds: 3)
            return try cluster.texts(of: chat, by: anna, at: 0)
        }
    }

    @Test(.needsOptimizer) func `goes on from its backup in a new timeline, also after a restart`()
        throws
    {
        var scene = try Scene()
        #expect(!scene.saved.runs.isEmpty)
        try scene.wipe()
        #expect(scene.cluster.leader(of: scene.group) == nil)
        #expect(try scene.rebuild(from: scene.saved) == "done")
        #expect(try scene.run(from: .finish) == "done")
        #expect(try scene.found() == scene.texts)
        let rules = scene.cluster.nodes[3].instance?.rules(of: scene.group)
        #expect(rules?.timelines.current?.cause == .recovery)
        #expect(rules?.timelines.current?.shared == scene.saved.index)
        #expect(try scene.rebuild(from: scene.saved, at: 0) == "not_allowed")
        scene.cluster.kill(3)
        try scene.cluster.start(3)
        scene.cluster.pass(.seconds(10))
        #expect(try scene.found() == scene.texts)
    }

    @Test(.needsOptimizer) func `goes on empty, and its chats get their members back`() throws {
        var scene = try Scene()
        try scene.wipe()
        #expect(try scene.rebuild(from: nil) == "done")
        #expect(try scene.found() == [])
        _ = try scene.cluster.post(8, "new", to: scene.chat, by: scene.anna, at: 0)
        #expect(try scene.found() == ["new"])
    }

    @Test(.needsOptimizer) func `gives no id again if it had the accounts`() throws {
        var scene = try Scene(GroupNumbers.membership)
        try scene.wipe()
        #expect(try scene.rebuild(from: nil) == "done")
        scene.cluster.pass(.seconds(3))
        #expect(try scene.cluster.register("anna").user.rawValue > 1_000_000)
    }

    @Test(.needsOptimizer) func `is refused if a replica returns during the upload`() throws {
        var scene = try Scene()
        #expect(try scene.rebuild(from: nil, at: 0) == "not_allowed")
        scene.cluster.kill(3)
        scene.cluster.pass(.seconds(10))
        #expect(try scene.rebuild(from: scene.saved, at: 0, until: .ready) == "ready")
        try scene.cluster.start(3)
        scene.cluster.pass(.seconds(5))
        #expect(try scene.run(from: .finish, at: 0) == "not_allowed")
        #expect(try scene.found() == scene.texts + ["lost"])
    }

    @Test(.needsOptimizer) func `replaces a replica that returns afterwards`() throws {
        var scene = try Scene()
        let old = scene.cluster.replica(of: scene.group, at: 3)
        scene.cluster.kill(3)
        scene.cluster.pass(.seconds(10))
        #expect(try scene.rebuild(from: scene.saved, at: 0) == "done")
        try scene.cluster.start(3)
        scene.cluster.pass(.seconds(20))
        #expect(scene.cluster.replica(of: scene.group, at: 3) != old)
        #expect(try scene.found() == scene.texts)
    }

    /// The order is in the tree, and the disk has nothing of the new replica.
    private func interrupted() throws -> Scene {
        var scene = try Scene()
        scene.cluster.kill(3)
        scene.cluster.pass(.seconds(10))
        #expect(try scene.rebuild(from: scene.saved, at: 0, until: .ready) == "ready")
        scene.cluster.hang(.writing, on: 0)
        _ = scene.cluster.begin(scene.call(.finish), at: 0)
        scene.cluster.pass(.seconds(1))
        scene.cluster.kill(0)
        scene.cluster.nodes[0].hanging = [:]
        try scene.cluster.start(0)
        scene.cluster.pass(.seconds(10))
        #expect(scene.cluster.leader(of: scene.group) == nil)
        return scene
    }

    @Test(.needsOptimizer) func `can be repeated after a crash between the order and the replica`()
        throws
    {
        var scene = try interrupted()
        #expect(try scene.run(from: .finish, at: 0) == "not_found")
        #expect(try scene.rebuild(from: scene.saved, at: 0) == "done")
        #expect(try scene.found() == scene.texts)
    }

    @Test(.needsOptimizer) func `can go on from a replica that returns after such a crash`() throws
    {
        var scene = try interrupted()
        try scene.cluster.start(3)
        scene.cluster.pass(.seconds(10))
        #expect(scene.cluster.leader(of: scene.group) == nil)
        var change = GroupChange(.recover, NodeID(4))
        change.nodesWithout = [NodeID(1)]
        let answer = try scene.cluster.ask(AdminRoutes.changeGroup(scene.group, change), at: 3)
        #expect(answer.status == 200)
        #expect(try scene.found() == scene.texts + ["lost"])
    }

    @Test(.needsOptimizer) func `takes nothing that is damaged or incomplete`() throws {
        var scene = try Scene()
        try scene.wipe()
        let intact = scene.files
        for name in ["", scene.saved.runs[0].name] {
            scene.files[name] = intact[name].map { Bytes($0.array.reversed()) }
            #expect(try scene.rebuild(from: scene.saved) == "malformed")
            scene.files = intact
        }
        var saved = scene.saved
        saved.runs.removeLast()
        #expect(try scene.rebuild(from: saved) == "malformed")
        saved.runs = [.init(name: "../marks", bytes: 1)]
        #expect(try scene.rebuild(from: saved) == "malformed")
        #expect(scene.cluster.replica(of: scene.group, at: 3) == nil)
        #expect(try scene.rebuild(from: scene.saved) == "done")
    }

    @Test func `is neither the coordination group nor an unknown one`() throws {
        func code(_ group: UInt32, in cluster: inout Cluster) throws -> String {
            let request = RebuildRequest(.begin(nil), of: 1)
            let call = AdminRoutes.rebuildGroup(ReplicaGroupID(group), request)
            return try AdminError.decode(try cluster.ask(call, at: 0).body).code
        }
        var cluster = try Cluster(1, shards: 1)
        cluster.pass(.seconds(3))
        #expect(try code(0, in: &cluster) == "coordination_group")
        #expect(try code(777, in: &cluster) == "not_found")
    }

    @Test func `tells a backup of this cluster by its timelines`() throws {
        var cluster = try Scene().cluster
        let own =
            cluster.nodes[3].instance?.rules(of: GroupNumbers.membership)
            ?? cluster.nodes[0].instance?.rules(of: GroupNumbers.membership)
        let known = try #require(own?.timelines.current?.id)
        let other = TimelineID(known.rawValue ^ 1)
        let cases: [([TimelineID], BackupOrigin)] = [
            ([other, known], .thisCluster), ([other], .otherCluster), ([.unnamed], .unknown),
        ]
        for (timelines, origin) in cases {
            let answer = try cluster.ask(
                AdminRoutes.backupOrigin(BackupTimelines(timelines)), at: 0)
            #expect(try BackupOrigin.decode(answer.body) == origin)
        }
    }
}

extension Cluster {
    /// Sends a request whose answer nobody reads.
    fileprivate mutating func begin<Answer>(_ call: AdminCall<Answer>, at node: Int) -> Socket {
        let (socket, request) = (connect(node, .admin), call.request)
        let head =
            "POST \(request.target) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer operators-token"
            + "\r\nContent-Length: \(request.body.count)\r\n\r\n"
        send(Bytes(Bytes(head).array + request.body.array), on: socket)
        return socket
    }
}
