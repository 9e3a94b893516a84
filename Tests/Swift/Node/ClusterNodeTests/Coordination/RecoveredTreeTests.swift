import AdminWire
import Base
import ClusterNode
import Coordination
import HTTPWire
import Placement
import Raft
import Settings
import TestSupport
import Testing
import ZooKeeperWire

@Suite("The tree after a recovery of the coordination group")
struct RecoveredTreeTests {
    private static let group = GroupNumbers.coordination
    private static let lock = ZooKeeperRequest.create(
        CreateRequest(path: "/lock", data: nil, mode: .ephemeral))

    private func serving() throws -> Cluster {
        var cluster = try Cluster(3, shards: 1)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(2))
        return cluster
    }

    /// Ends n3, and prepares it to recover the group at its next start.
    private func leaveBehind(_ cluster: inout Cluster) {
        let term = cluster.nodes[2].instance?.consensus(of: Self.group)?.term
        cluster.nodes[2].plan.lostCoordinationTerm = term
        cluster.kill(2)
    }

    private func register(_ node: Int, _ cluster: inout Cluster) {
        let isRegistered = cluster.run(atMost: .seconds(30)) {
            $0.nodes[node].instance?.isFenced == false
        }
        #expect(isRegistered)
    }

    private func setMembers(_ count: Int64, _ cluster: inout Cluster, at node: Int) throws {
        let setting = SettingsStatus.Setting(key: "chats.membersMaximum", value: count)
        #expect(try cluster.ask(AdminRoutes.changeSetting(setting), at: node).status == 200)
    }

    /// Waits until all running nodes have this limit, in their tables and in the log of each group.
    private func expectLimit(
        _ limit: KeyPath<MachineLimits, Int>, _ value: Int, _ cluster: inout Cluster
    ) {
        let isFollowed = cluster.run(atMost: .seconds(60)) { cluster in
            cluster.nodes.compactMap(\.instance).allSatisfy { node in
                node.limits[keyPath: limit] == value
                    && cluster.groups.allSatisfy {
                        node.rules(of: $0.id)?.limits[keyPath: limit] == value
                    }
            }
        }
        #expect(isFollowed, "a limit of \(value)")
    }

    @Test("nodes that return with their old disks drop the ring and the limits that were lost")
    func tables() throws {
        var cluster = try serving()
        let kept = try #require(cluster.nodes[2].instance?.limits.chatMembersMaximum)
        leaveBehind(&cluster)
        let hasMoved = cluster.run(atMost: .seconds(30)) {
            $0.nodes[0].instance?.ring.nodes.count == 2
        }
        #expect(hasMoved)
        try setMembers(77, &cluster, at: 0)
        expectLimit(\.chatMembersMaximum, 77, &cluster)
        let lost = try #require(cluster.nodes[0].instance?.ring)
        // A node reads the tables of its snapshot before it hears of the recovery.
        for node in 0...1 { cluster.tell(node, .shutdownRequested) }
        let haveStopped = cluster.run { $0.nodes[0].isFinished && $0.nodes[1].isFinished }
        #expect(haveStopped)
        for node in 0...1 {
            cluster.kill(node)
            cluster.nodes[node].isFinished = false
        }

        try cluster.start(2)
        register(2, &cluster)
        for node in 0...1 { try cluster.start(node) }
        #expect(cluster.nodes[0].instance?.limits.chatMembersMaximum == 77)
        for node in 0...1 { register(node, &cluster) }
        let ring = try #require(cluster.nodes[2].instance?.ring)
        #expect(ring.epoch > lost.epoch)
        let isShared = cluster.run { Set($0.nodes.map(\.instance?.ring.epoch)).count == 1 }
        #expect(isShared)
        #expect(cluster.nodes.allSatisfy { $0.instance?.ring == cluster.nodes[2].instance?.ring })
        expectLimit(\.chatMembersMaximum, kept, &cluster)
        try setMembers(55, &cluster, at: 2)
        expectLimit(\.chatMembersMaximum, 55, &cluster)
    }

    @Test("the longer retention wins over a lost change", arguments: [0, 500, 5_000])
    func retention(lost: Int) throws {
        var cluster = try serving()
        try setRetention(1_000, &cluster)
        leaveBehind(&cluster)
        cluster.pass(.seconds(3))
        try setRetention(lost, &cluster)
        for node in 0...1 { cluster.kill(node) }

        try cluster.start(2)
        register(2, &cluster)
        for node in 0...1 { try cluster.start(node) }
        for node in 0...1 { register(node, &cluster) }
        expectLimit(\.retentionSeconds, lost == 500 ? 1_000 : lost, &cluster)
        try setRetention(200, &cluster)
    }

    /// The successors' leaders remember the voters that they wrote into the lost tree. They must
    /// write them again: a controller that lacks them publishes no split and retires no parent.
    @Test("a split that the tree has lost still ends", .needsOptimizer)
    func lostSplit() throws {
        let parent = GroupNumbers.messages(of: ShardID(0))
        var cluster = try serving()
        // n3 neither hears of the split in its tree, nor begins the successors.
        cluster.withheldGroups[2] = Self.group
        cluster.hang(.writing, on: 2)
        let answer = try cluster.ask(AdminRoutes.splitGroup(parent), at: 0)
        try #require(answer.status == 200, "\(answer.body.text ?? "")")
        leaveBehind(&cluster)
        cluster.withheldGroups = [:]
        cluster.nodes[2].hanging = [:]
        cluster.pass(.seconds(3))
        for node in 0...1 { cluster.cutOff(node) }

        try cluster.start(2)
        register(2, &cluster)
        #expect(try successorsWithVoters(&cluster) == [])
        // Together, n1 and n2 would elect a leader.
        for node in 0...1 {
            cluster.nodes[node].isCutOff = false
            cluster.pass(.seconds(3))
            register(node, &cluster)
        }
        #expect(try successorsWithVoters(&cluster) == [2_000, 2_001])
        let isRetired = cluster.run(atMost: .seconds(30)) { cluster in
            cluster.nodes.indices.allSatisfy { cluster.replica(of: parent, at: $0) == nil }
        }
        #expect(isRetired)
    }

    private func successorsWithVoters(_ cluster: inout Cluster) throws -> [Int] {
        var client = try cluster.coordinationClient(at: 2)
        return try [2_000, 2_001].filter { group in
            let read = ReadRequest(path: ZnodePath(Bytes("/rookery/groups/\(group)/voters")))
            let reply = try cluster.reply(to: .exists(read), for: &client)
            return if case .reply(_, nil, _) = reply { true } else { false }
        }
    }

    private func setRetention(_ seconds: Int, _ cluster: inout Cluster) throws {
        let setting = SettingsStatus.Setting(key: "chats.retentionSeconds", value: Int64(seconds))
        #expect(try cluster.ask(AdminRoutes.changeSetting(setting), at: 0).status == 200)
        expectLimit(\.retentionSeconds, seconds, &cluster)
    }

    /// The client's session is in the log of n3, and its lock is not.
    private func lostLock() throws -> (Cluster, holder: ConnectResponse) {
        var cluster = try serving()
        var holder = try cluster.coordinationClient(at: 0, timeout: 40_000)
        cluster.pass(.seconds(1))
        leaveBehind(&cluster)
        cluster.pass(.seconds(3))
        try expectLock(for: &holder, &cluster)
        for node in 0...1 { cluster.kill(node) }
        return (cluster, try #require(holder.session))
    }

    private func expectLock(for client: inout CoordinationClient, _ cluster: inout Cluster) throws {
        let reply = try cluster.reply(to: Self.lock, for: &client)
        guard case .reply(_, nil, _) = reply else {
            Issue.record("refused: \(reply)")
            return
        }
    }

    private func has(_ session: ConnectResponse, _ cluster: Cluster) -> Bool {
        var isThere = false
        cluster.nodes[2].instance?.withCoordination { _, tree in
            isThere = tree.session(session.session) != nil
        }
        return isThere
    }

    @Test(
        "a client whose lock was lost cannot resume its session, also after a crash in between",
        arguments: [false, true])
    func sessions(crashes: Bool) throws {
        var (cluster, holder) = try lostLock()
        try cluster.start(2)
        let leads = cluster.run { $0.leader(of: Self.group) == 2 && has(holder, $0) }
        try #require(leads)
        if crashes {
            cluster.kill(2)
            try cluster.start(2)
        } else {
            // The group has a leader and the session, and must not attach it.
            let early = cluster.beginSession(at: 2, resuming: holder, timeout: 40_000)
            let isClosed = cluster.run { $0.closed.contains(early.socket.connection) }
            #expect(isClosed && cluster.sent[early.socket.connection] == nil)
        }
        register(2, &cluster)
        let late = try cluster.coordinationClient(at: 2, resuming: holder, timeout: 40_000)
        #expect(late.session?.timeoutMilliseconds == 0)

        // A session from after the recovery outlives the next leader.
        var rival = try cluster.coordinationClient(at: 2, timeout: 40_000)
        try expectLock(for: &rival, &cluster)
        cluster.kill(2)
        try cluster.start(2)
        register(2, &cluster)
        let resumed = try cluster.coordinationClient(
            at: 2, resuming: rival.session, timeout: 40_000)
        #expect(resumed.session?.timeoutMilliseconds == 40_000)
    }

    @Test("a client of a node that was not stopped loses its connection and its session")
    func survivor() throws {
        var cluster = try serving()
        let client = try cluster.coordinationClient(at: 1, timeout: 40_000)
        cluster.pass(.seconds(1))
        leaveBehind(&cluster)
        cluster.kill(0)
        // Together, n2 and n3 would elect a leader.
        cluster.cutOff(1)
        try cluster.start(2)
        register(2, &cluster)
        cluster.nodes[1].isCutOff = false
        let hasFollowed = cluster.run(atMost: .seconds(30)) {
            $0.nodes[1].instance?.ring.epoch == $0.nodes[2].instance?.ring.epoch
        }
        #expect(hasFollowed && cluster.closed.contains(client.socket.connection))
        register(1, &cluster)
        let again = try cluster.coordinationClient(at: 1, resuming: client.session)
        #expect(again.session?.timeoutMilliseconds == 0)
    }
}
