import Base
import ClusterRequests
import Gateway
import Settings
import Testing

@Suite("Connected users in a large cluster")
struct LargeClusterTests {
    private let ada = Rig.user(0)
    private let ben = Rig.user(1)

    private func linkedRig(nodesCount: UInt16 = 17) -> Rig {
        var rig = Rig()
        for node: UInt16 in 2...nodesCount { rig.link(node, isAttentive: false) }
        rig.told = []
        return rig
    }

    @Test func `sessions share one message, and begin when all nodes have it`() throws {
        var rig = linkedRig()
        let client = try rig.session(ada)
        _ = try rig.session(ben)
        #expect(rig.told.isEmpty)
        rig.pass(.milliseconds(25))
        let changes = [ada, ben].map { SessionChange(.began, of: $0) }
        #expect(rig.told.map(\.message) == Array(repeating: .batch(change: 2, changes), count: 16))
        for node: UInt16 in 2...16 { rig.acknowledge(2, by: node) }
        #expect(try rig.frames(on: client).isEmpty)
        rig.acknowledge(2, by: 17)
        #expect(try rig.frames(on: client).count == 1)
    }

    @Test(arguments: [5, 6] as [UInt16])
    func `changes are collected from six nodes on`(nodesCount: UInt16) throws {
        var rig = linkedRig(nodesCount: nodesCount)
        _ = try rig.session(ada)
        #expect(rig.told.isEmpty == (nodesCount == 6))
    }

    @Test func `no change overtakes a batch when the sixth node is lost`() throws {
        var rig = linkedRig(nodesCount: 6)
        _ = try rig.session(ada)
        rig.act { $0.peerLost(NodeID(6), at: $1, into: &$2) }
        _ = try rig.session(ben)
        rig.pass(.milliseconds(25))
        let changes = [ada, ben].map { SessionChange(.began, of: $0) }
        #expect(rig.told.map(\.message) == Array(repeating: .batch(change: 2, changes), count: 4))
    }

    @Test(arguments: [1, 2, 3, 4])
    func `a batch is applied in order, and acknowledged once`(count: Int) {
        var rig = linkedRig()
        let kinds: [SessionChange.Kind] = [.began, .suspended, .resumed, .ended]
        let changes = kinds.prefix(count).map { SessionChange($0, of: ada) }
        rig.act { $0.receive(.batch(change: 7, changes), from: NodeID(2), at: $1, into: &$2) }
        #expect(rig.told.map(\.message) == [.acknowledged(change: 7)])
        #expect(rig.gateway.connected.isConnected(ada) == [1, 3].contains(count))
        #expect(rig.gateway.connected.nodes(of: ada) == (count < 4 ? [NodeID(2)] : []))
    }

    @Test func `a user's counter stays within its range`() {
        var counts = UserCounts()
        let before = [-1, 2, 70_000, 1, -65_535].map { counts.add($0, to: ada) }
        #expect(before == [0, 0, 2, 65_535, 65_535])
        #expect(counts[ada] == 0)
    }

    @Test(arguments: [1, 16])
    func `connected users agree with a dictionary for each node`(threshold: Int) {
        var connected = ConnectedUsers(smallClusterNodesMaximum: threshold)
        connected.linked(NodeID(9))
        var random = SeededRandom(seed: 1)
        var model: [NodeID: [UserID: Bool]] = [:]
        let (nodes, now) = ([NodeID(1), NodeID(2), NodeID(3)], Rig().now)
        for _ in 0..<5_000 {
            let (node, user) = (nodes[random.below(3)], UserID(random.next() % 40 * 4_096))
            #expect(connected.users(on: node)[user] == model[node]?[user])
            #expect(connected.nodes(of: user) == nodes.filter { model[$0]?[user] != nil })
            #expect(connected.isConnected(user) == model.values.contains { $0[user] == true })
            switch random.next() % 80 {
            case 0:
                connected.lost(node, at: now)
                model[node] = nil
            case 1:
                connected.replace([], suspended: [user], on: node)
                model[node] = [user: false]
            case ..<6: _ = connected.takeLostUsers(at: now.monotonic + .seconds(36))
            case ..<20:
                let hadSocket = connected.set(user, on: node, hasSocket: false)
                #expect(hadSocket == (model[node]?[user] == true))
                model[node]?[user]? = false
            case let number:
                connected.set(user, on: node, isHere: number > 40)
                model[node, default: [:]][user] = number > 40 ? true : nil
            }
        }
        #expect(connected.isLarge == (threshold == 1))
    }

    @Test func `the users of a lost node are taken after 36 seconds, in parts`() {
        var connected = ConnectedUsers()
        let (far, now) = (UserID(1 << 40), Rig().now)
        connected.replace([ada, far], suspended: [ben], on: NodeID(2))
        connected.lost(NodeID(2), at: now)
        let due = now.monotonic + .seconds(36)
        for user in [ada, far] {
            #expect(connected.nextDeadline == due)
            #expect(connected.mayBeConnected(user) && !connected.isConnected(user))
            let taken = connected.takeLostUsers(at: due)
            #expect(taken.count == 1 && taken[user] == now.wall)
            #expect(!connected.mayBeConnected(user))
        }
        #expect(connected.nextDeadline == nil)
    }

    @Test(arguments: [2, 3] as [UInt16])
    func `only the groups that a silent node streams are asked`(publisher: UInt16) throws {
        var rig = Rig()
        rig.link(2, isAttentive: false)
        rig.link(3)
        rig.gateway.subscribed(to: Rig.group, at: NodeID(publisher))
        _ = try rig.session(ada)
        rig.pass(.milliseconds(1_100))
        rig.gateway.subscribed(to: Rig.group, at: NodeID(3))
        rig.acknowledge(1, by: 2)
        #expect(rig.asked.map(\.question) == (publisher == 2 ? [.updates(ada, since: 1)] : []))
    }

    @Test(arguments: [20, 200] as [UInt16])
    func `a user of another node takes at most 11 bytes`(nodesCount: UInt16) {
        var connected = ConnectedUsers()
        for node in 1...nodesCount {
            connected.linked(NodeID(node))
            let first = UInt64(node) * 100
            connected.replace(
                (first..<first + 100).map { UserID($0) }, suspended: [], on: NodeID(node))
        }
        #expect(connected.allocatedBytes <= 11 * 100 * Int(nodesCount))
    }
}
