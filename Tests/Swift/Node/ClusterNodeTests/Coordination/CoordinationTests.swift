import ClusterNode
import Placement
import Settings
import TestSupport
import Testing
import Base
import ZooKeeperWire

@Suite("The coordination service")
struct CoordinationTests {
    private static let group = GroupNumbers.coordination

    private func create(_ path: Bytes, _ mode: CreateMode = .persistent)
        -> ZooKeeperRequest
    {
        .create(CreateRequest(path: ZnodePath(path), data: "data", mode: mode))
    }

    private func isOK(_ received: CoordinationClient.Received) -> Bool {
        if case .reply(_, nil, _) = received { true } else { false }
    }

    private func error(_ received: CoordinationClient.Received) -> ZooKeeperError? {
        if case .reply(_, let error, _) = received { error } else { nil }
    }

    @Test("A znode that is created at one node can be read at every other node at once")
    func readsAreFresh() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        var writer = try cluster.coordinationClient(at: 0)
        var readers = try (0..<3).map { try cluster.coordinationClient(at: $0) }
        for round in 0..<5 {
            let path = Bytes("/round\(round)")
            let made = try cluster.reply(to: create(path), for: &writer)
            #expect(isOK(made))
            for index in readers.indices {
                let read = ReadRequest(path: ZnodePath(path))
                let found = try cluster.reply(to: .exists(read), for: &readers[index])
                #expect(isOK(found), "at n\(index + 1)")
            }
        }
        let digests = cluster.digests(of: Self.group)
        #expect(Set(digests).count == 1)
    }

    @Test("A watcher on another node gets the event before it can read the change")
    func watches() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        var watcher = try cluster.coordinationClient(at: 1)
        var writer = try cluster.coordinationClient(at: 2)
        let path = ZnodePath("/watched")
        let missing = try cluster.reply(
            to: .exists(ReadRequest(path: path, setsWatch: true)), for: &watcher)
        #expect(error(missing) == .noNode)
        let made = try cluster.reply(to: create("/watched"), for: &writer)
        #expect(isOK(made))
        let seen = try cluster.reply(to: .exists(ReadRequest(path: path)), for: &watcher)
        #expect(isOK(seen))
        #expect(watcher.received.dropLast().last == .event(WatchEvent(.nodeCreated, at: path)))
    }

    @Test(
        "An ephemeral znode lasts as long as its session, even after a crash and a new connection",
        .needsOptimizer)
    func sessions() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let leader = try #require(cluster.leader(of: Self.group))
        let others = (0..<3).filter { $0 != leader }
        var owner = try cluster.coordinationClient(at: others[0])
        let made = try cluster.reply(to: create("/mine", .ephemeral), for: &owner)
        #expect(isOK(made))

        cluster.kill(leader)
        let isLedAgain = cluster.run { $0.leader(of: Self.group) != nil }
        #expect(isLedAgain)
        var moved = try cluster.coordinationClient(at: others[1], resuming: owner.session)
        #expect(moved.session?.session == owner.session?.session)
        for _ in 0..<5 {
            cluster.pass(.seconds(2))
            let seen = try cluster.reply(
                to: .exists(ReadRequest(path: ZnodePath("/mine"))), for: &moved)
            #expect(isOK(seen))
        }
        // No client keeps the session alive any more.
        cluster.tell(moved.socket.node, .clientClosed(moved.socket.connection))
        cluster.pass(.seconds(15))
        var other = try cluster.coordinationClient(at: others[0])
        let gone = try cluster.reply(
            to: .exists(ReadRequest(path: ZnodePath("/mine"))), for: &other)
        #expect(error(gone) == .noNode)
    }

    @Test("Pipelined requests are answered in order on every node")
    func pipelining() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        for node in 0..<3 {
            var client = try cluster.coordinationClient(at: node)
            var last: Int32 = 0
            for number in 0..<50 {
                let path = Bytes("/n\(node)-\(number)")
                cluster.ask(create(path), of: &client)
                last = cluster.ask(.getData(ReadRequest(path: ZnodePath(path))), of: &client)
            }
            try cluster.wait(for: &client) { $0.asked.isEmpty }
            let xids = client.received.compactMap { received in
                if case .reply(let xid, nil, _) = received { xid } else { nil }
            }
            #expect(xids == Array(1...last))
        }
    }

    @Test("A node without a vote has a replica too, and serves clients")
    func learners() throws {
        var cluster = try Cluster(4, replicas: 3)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let hasReplica = cluster.run(atMost: .seconds(30)) {
            $0.nodes[3].instance?.applied(of: Self.group) ?? .zero > .zero
        }
        #expect(hasReplica)
        var client = try cluster.coordinationClient(at: 3)
        let made = try cluster.reply(to: create("/from-a-learner"), for: &client)
        #expect(isOK(made))
    }

    @Test("Each node is registered while it runs, and the others notice when it is gone")
    func registration() throws {
        var cluster = try Cluster()
        let all = (1...3).map { NodeID(UInt16($0)) }
        let areThere = cluster.run(atMost: .seconds(20)) { cluster in
            cluster.nodes.allSatisfy { $0.instance?.registeredNodes == all }
        }
        #expect(areThere)
        let leader = try #require(cluster.leader(of: Self.group))
        cluster.kill(leader)
        let others = all.filter { $0 != NodeID(UInt16(leader + 1)) }
        let isGone = cluster.run(atMost: .seconds(30)) { cluster in
            cluster.nodes.indices.allSatisfy {
                $0 == leader || cluster.nodes[$0].instance?.registeredNodes == others
            }
        }
        #expect(isGone)
        try cluster.start(leader)
        let isBack = cluster.run(atMost: .seconds(30)) { cluster in
            cluster.nodes.allSatisfy { $0.instance?.registeredNodes == all }
        }
        #expect(isBack)
    }

    @Test("Clients cannot write where the cluster keeps its tables")
    func reserved() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        var client = try cluster.coordinationClient(at: 0)
        let made = try cluster.reply(to: create("/rookery/mine"), for: &client)
        #expect(error(made) == .noAuth)
        let path = ZnodePath("/rookery/nodes/1")
        let removed = try cluster.reply(
            to: .delete(DeleteRequest(path: path)), for: &client)
        #expect(error(removed) == .noAuth)
    }

    @Test("A node without a leader closes its clients' connections")
    func noLeader() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let leader = try #require(cluster.leader(of: Self.group))
        let lonely = (leader + 1) % 3
        let client = try cluster.coordinationClient(at: lonely)
        cluster.cutOff(lonely)
        let isClosed = cluster.run(atMost: .seconds(20)) {
            $0.closed.contains(client.socket.connection)
        }
        #expect(isClosed)
    }

    @Test("A snapshot closes the connections whose watches it may have skipped")
    func snapshotSkipsWatches() throws {
        var cluster = try Cluster {
            ($0.replica.snapshotLogEntries, $0.replica.keptEntries) = (10, 2)
        }
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let behind = try cluster.follower(of: Self.group)
        var watcher = try cluster.coordinationClient(at: behind, timeout: 30_000)
        var writer = try cluster.coordinationClient(at: (behind + 1) % 3)
        let watch = ReadRequest(path: ZnodePath("/znode1"), setsWatch: true)
        _ = try cluster.reply(to: .exists(watch), for: &watcher)
        cluster.withheldGroups[behind] = Self.group
        for number in 1...40 {
            _ = try cluster.reply(to: create(Bytes("/znode\(number)")), for: &writer)
        }
        #expect(!cluster.closed.contains(watcher.socket.connection))
        cluster.withheldGroups[behind] = nil
        cluster.pass(.seconds(2))
        #expect(cluster.closed.contains(watcher.socket.connection))
    }
}
