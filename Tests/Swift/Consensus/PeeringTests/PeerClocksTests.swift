import Base
import Peering
import Testing

@Suite("What a node makes of its peers' clocks")
struct PeerClocksTests {
    private static let nodes = [NodeID(1), NodeID(2), NodeID(3)]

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
        return clocks.clock(for: Self.nodes, own: Self.nodes[0], at: moment).milliseconds - now
    }

    @Test(arguments: [1_300, 2_900, 600_000] as [Int64])
    mutating func `frames that have waited do not set its time back`(pause: Int64) {
        for _ in 1...2 {
            receive(0, 0)
            #expect(receive(-pause, -pause, after: pause) == 0)
            #expect(receive(after: 2_000) == 0)
        }
    }

    /// Node 1 asks, among 30 nodes.
    @Test(
        arguments: [
            ([1], [2, 3], [1, 2, 3]),
            ([1], [2], [1]),
            ([1, 9], [4, 9], [1, 9, 4]),
            ([1], Array(3...30), [1] + Array(3...17)),
            ([1, 8, 9], [2, 3, 8, 9], [1, 8, 9]),
        ] as [([Int], [Int], [Int])])
    mutating func `a small group borrows clocks`(voters: [Int], heard: [Int], sources: [Int]) {
        let ids = { (numbers: [Int]) in numbers.map { NodeID(UInt16($0)) } }
        for peer in ids(heard) { _ = clocks.received(moment.wall, from: peer, at: moment) }
        let found = clocks.timeSources(
            for: ids(voters), among: ids(Array(1...30)), own: NodeID(1), at: moment)
        #expect(found == ids(sources))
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
