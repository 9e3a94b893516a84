import Base
import Peering
import Testing

@Suite("What a node makes of its peers' clocks")
struct PeerClocksTests {
    private static let nodes = [NodeID(1), NodeID(2), NodeID(3)]
    private static let hour: Int64 = 3_600_000

    private var clocks = PeerClocks()
    /// The right time. All numbers are milliseconds.
    private var now: Int64 = 100_000_000
    private var ownError: Int64 = 0

    private var moment: Moment {
        Moment(
            monotonic: Instant(nanoseconds: now * 1_000_000),
            wall: WallTime(milliseconds: now + ownError))
    }

    /// Returns how wrong the stamps of node 1 are after frames whose times have these errors.
    @discardableResult
    private mutating func receive(_ errors: Int64..., after span: Int64 = 0) -> Int64 {
        now += span
        for (peer, error) in zip(Self.nodes.dropFirst(), errors) {
            _ = clocks.received(WallTime(milliseconds: now + error), from: peer, at: moment)
        }
        return timeErrors(voters: [1, 2, 3], nodesCount: 3).stamp
    }

    /// Node 1 gets a frame from each of these peers, whose clocks all have this error.
    private mutating func hear(_ peers: some Sequence<UInt16>, error: Int64 = 0) {
        for peer in peers {
            _ = clocks.received(WallTime(milliseconds: now + error), from: NodeID(peer), at: moment)
        }
    }

    /// How wrong the times are that node 1 finds for a group.
    private mutating func timeErrors(
        voters: [UInt16], nodesCount: UInt16
    ) -> (stamp: Int64, majority: Int64?) {
        let nodes = (1...nodesCount).map { NodeID($0) }
        let times = clocks.times(
            for: voters.map { NodeID($0) }, among: nodes, own: NodeID(1), at: moment)
        return (times.stamp.milliseconds - now, times.majority.map { $0.milliseconds - now })
    }

    /// Frames that waited during a pause make the peers' clocks look late. A node that believed
    /// them would set its time back, and push a text that has expired.
    @Test(arguments: [1_300, 2_900, 600_000] as [Int64])
    mutating func `frames that have waited do not set its time back`(pause: Int64) {
        for _ in 1...2 {
            receive(0, 0)
            #expect(receive(-pause, -pause, after: pause) == 0)
            #expect(receive(after: 2_000) == 0)
        }
    }

    /// Node 9 is down.
    @Test(arguments: [[1], [1, 2], [1, 2, 9]] as [[UInt16]])
    mutating func `all nodes stand in for fewer than three voters`(voters: [UInt16]) {
        ownError = -Self.hour
        hear(2...8)
        #expect(timeErrors(voters: voters, nodesCount: 9) == (-100, 0))
    }

    @Test mutating func `three known voters decide alone`() {
        hear(2...3)
        hear(4...9, error: Self.hour)
        #expect(timeErrors(voters: [1, 2, 3], nodesCount: 9) == (0, 0))
    }

    @Test mutating func `an only voter goes by the median of all nodes that it hears`() {
        hear(2...20, error: Self.hour)
        hear(21...40)
        #expect(timeErrors(voters: [1], nodesCount: 40) == (0, 0))
    }

    @Test mutating func `one other node cannot outvote an only voter`() {
        hear([2], error: -Self.hour)
        #expect(timeErrors(voters: [1], nodesCount: 3) == (0, 0))
    }

    @Test mutating func `the clocks of a few nodes give a stamp, but no majority`() {
        ownError = Self.hour
        hear(2...3)
        #expect(timeErrors(voters: [1], nodesCount: 9) == (1_000, nil))
    }

    @Test mutating func `a node that is no voter gets a stamp, but no majority`() {
        ownError = Self.hour
        hear(2...4)
        #expect(timeErrors(voters: [2, 3, 4], nodesCount: 4) == (1_000, nil))
    }

    @Test mutating func `an only voter follows each change of the clocks at once`() {
        ownError = Self.hour
        #expect(timeErrors(voters: [1], nodesCount: 3).stamp == Self.hour)
        hear(2...3)
        #expect(timeErrors(voters: [1], nodesCount: 3).stamp == 1_000)
        ownError = -Self.hour
        #expect(timeErrors(voters: [1], nodesCount: 3).stamp == -100)
        hear(2...3, error: Self.hour)
        #expect(timeErrors(voters: [1], nodesCount: 3).stamp == Self.hour - 100)
    }

    @Test mutating func `an only voter forgets the clocks of silent nodes`() {
        ownError = Self.hour
        hear(2...3)
        #expect(timeErrors(voters: [1], nodesCount: 3).stamp == 1_000)
        now += 11_000
        #expect(timeErrors(voters: [1], nodesCount: 3).stamp == Self.hour)
    }

    @Test mutating func `it believes a small step back after a second, and a large one at once`() {
        receive(0, 0)
        #expect(receive(-4_000, -4_000, after: 100) == 0)
        #expect(receive(-4_000, -4_000, after: 1_000) == -3_000)
        #expect(receive(-60_000, -60_000, after: 100) == -59_000)
    }

    @Test(arguments: [-4_000, -3_600_000] as [Int64])
    mutating func `it stamps by the others when its own clock is behind`(error: Int64) {
        receive(0, 0)
        ownError = error
        #expect(receive(after: 10) == -100)
        #expect(receive(0, 0, after: 100) == -100)
    }

    /// The offsets stay the same then. A node that went by them alone would go on telling its
    /// clients the old time.
    @Test(arguments: [-600_000, 600_000] as [Int64])
    mutating func `it notices once that all clocks were set alike`(step: Int64) {
        receive(0, 0)
        ownError = step
        let notices = (1...2).map { _ in
            clocks.received(moment.wall, from: Self.nodes[1], at: moment)
        }
        #expect(notices == [true, false])
    }

    @Test mutating func `one peer cannot move its time ahead`() {
        #expect(receive(3_600_000) == 0)
        #expect(receive(3_600_000, 0) == 0)
    }
}
