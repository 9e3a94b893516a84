import Base
import ClusterRequests
import Gateway
import Testing

@Suite("Connected users in a large cluster")
struct LargeClusterTests {
    private let ada = Rig.user(0)
    private let ben = Rig.user(1)

    private func linkedRig(in format: ClusterFormat) -> Rig {
        var rig = Rig()
        rig.gateway.format = format
        for node: UInt16 in 2...17 { rig.link(node, isAttentive: false) }
        rig.told = []
        return rig
    }

    @Test func `sessions share one message, and begin when all nodes have it`() throws {
        var rig = linkedRig(in: .fifth)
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

    @Test func `no batch is sent before format 5`() throws {
        var rig = linkedRig(in: .fourth)
        _ = try rig.session(ada)
        #expect(rig.told.first?.message == .changed(change: 1, ada, isHere: true))
    }

    @Test(arguments: [1, 2, 3, 4])
    func `a batch is applied in order, and acknowledged once`(count: Int) {
        var rig = linkedRig(in: .fifth)
        let kinds: [SessionChange.Kind] = [.began, .suspended, .resumed, .ended]
        let changes = kinds.prefix(count).map { SessionChange($0, of: ada) }
        rig.act { $0.receive(.batch(change: 7, changes), from: NodeID(2), at: $1, into: &$2) }
        #expect(rig.told.map(\.message) == [.acknowledged(change: 7)])
        #expect(rig.gateway.connected.isConnected(ada) == [1, 3].contains(count))
        #expect(rig.gateway.connected.nodes(of: ada) == (count < 4 ? [NodeID(2)] : []))
    }

    @Test func `the index agrees with the tables of the nodes`() {
        var (connected, random) = (ConnectedUsers(), SeededRandom(seed: 1))
        let (nodes, users) = ([NodeID(1), NodeID(2), NodeID(3)], [ada, ben])
        for step: UInt16 in 10..<1_000 {
            connected.linked(NodeID(step))
            let (node, user) = (nodes[random.below(nodes.count)], users[random.below(users.count)])
            switch random.next() % 8 {
            case 0: connected.lost(node)
            case 1: connected.replace([], suspended: [user], on: node)
            case 2: connected.set(user, on: node, hasSocket: false)
            case let number: connected.set(user, on: node, isHere: number > 4)
            }
            for user in users {
                let expected = nodes.filter { connected.users(on: $0)[user] != nil }
                #expect(connected.nodes(of: user) == expected)
                let hasSocket = nodes.contains { connected.isConnected(user, to: $0) }
                #expect(connected.isConnected(user) == hasSocket)
            }
        }
        #expect(connected.isLarge)
    }

    @Test(arguments: [20, 200] as [UInt16])
    func `a user of another node takes at most 62 bytes`(nodesCount: UInt16) {
        var connected = ConnectedUsers()
        for node in 1...nodesCount {
            connected.linked(NodeID(node))
            let first = UInt64(node) * 100
            connected.replace(
                (first..<first + 100).map { UserID($0) }, suspended: [], on: NodeID(node))
        }
        #expect(connected.allocatedBytes <= 62 * 100 * Int(nodesCount))
    }
}
