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
    /// A day old, unless a test logs something.
    private var logTime: WallTime? = WallTime(milliseconds: 100_000_000 - 24 * Self.hour)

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

    /// Returns how wrong the time is that node 1 tells clients.
    @discardableResult
    private mutating func follow() -> Int64 {
        clocks.follow(Self.nodes, own: NodeID(1), logTime: logTime, at: moment)
        return ownError + clocks.agreedOffset(of: Self.nodes, own: NodeID(1), at: moment)
    }

    /// Some time later node 1 hears only node 2. One of the two clocks has this error.
    private mutating func hearOnlySecond(error: Int64, isOwn: Bool) {
        now += 11_000
        ownError = isOwn ? error : 0
        hear([2], error: isOwn ? 0 : error)
    }

    private mutating func log(error: Int64) { logTime = WallTime(milliseconds: now + error) }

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
        log(error: 0)
        hear([2], error: -Self.hour)
        follow()
        #expect(timeErrors(voters: [1], nodesCount: 3) == (0, 0))
    }

    @Test(arguments: [-hour, hour], [true, false])
    mutating func `of two clocks it keeps the one that was right`(error: Int64, isOwn: Bool) {
        receive(0, 0)
        follow()
        for _ in 1...2 {
            hearOnlySecond(error: error, isOwn: isOwn)
            for voters in [[1], [1, 2], [1, 2, 3]] as [[UInt16]] {
                let times = timeErrors(voters: voters, nodesCount: 3)
                #expect((-100...1_000).contains(times.stamp))
                // So log time is not set back to the clock that is behind.
                #expect(times.majority == max(0, error))
            }
            #expect(follow() == 0)
            #expect(clocks.isOff(from: Self.nodes, own: NodeID(1), at: moment) == isOwn)
        }
    }

    @Test(arguments: [-hour, hour], [true, false])
    mutating func `after a start the log shows which clock is right`(error: Int64, isOwn: Bool) {
        log(error: -600_000)
        hearOnlySecond(error: error, isOwn: isOwn)
        #expect(follow() == 0)
        // It remembers that, although the log stands still.
        now += 2 * Self.hour
        hearOnlySecond(error: error, isOwn: isOwn)
        #expect(follow() == 0)
    }

    /// A leader may stamp a little ahead, and a log far beyond both clocks waits to be set back.
    @Test(arguments: [-hour, 1_000, 600_000, 2 * hour])
    mutating func `other logs do not make it follow a clock that is ahead`(logError: Int64) {
        hearOnlySecond(error: Self.hour, isOwn: true)
        log(error: logError)
        #expect(follow() == 0)
    }

    @Test mutating func `a new entry makes it follow the choice of the other node`() {
        hearOnlySecond(error: -Self.hour, isOwn: true)
        #expect(follow() == -Self.hour)
        log(error: 0)
        #expect(follow() == 0)
    }

    /// The other node may have restarted, or its clocks may have stood still.
    @Test mutating func `after it has heard nobody it goes by the log again`() {
        receive(0, 0)
        follow()
        now += 11_000
        follow()
        hearOnlySecond(error: -Self.hour, isOwn: false)
        #expect(follow() == -Self.hour)
    }

    @Test mutating func `without a log time it takes the earlier of two clocks`() {
        logTime = nil
        receive(0, 0)
        follow()
        hearOnlySecond(error: -Self.hour, isOwn: false)
        #expect(follow() == -Self.hour)
    }

    @Test mutating func `it does not follow its own clock as that drifts ahead`() {
        for seconds in 0..<20 as Range<Int64> {
            hearOnlySecond(error: seconds * 900, isOwn: true)
            #expect(follow() == 0)
        }
    }

    @Test mutating func `a third clock overrules its choice`() {
        hearOnlySecond(error: Self.hour, isOwn: true)
        log(error: Self.hour)
        #expect(follow() == Self.hour)
        hear([3])
        #expect(follow() == 0)
    }

    @Test(arguments: [-hour, hour], [true, false])
    mutating func `a purge goes by the earlier of two clocks`(error: Int64, isOwn: Bool) {
        hearOnlySecond(error: error, isOwn: isOwn)
        log(error: max(0, error))
        follow()
        let reached = clocks.reachedTime(of: Self.nodes, own: NodeID(1), at: moment)
        #expect(reached?.milliseconds == now + min(0, error))
    }

    /// Its log would otherwise make its clock look right.
    @Test mutating func `a leader that wakes from a pause keeps its wrong clock out of the log`() {
        hearOnlySecond(error: Self.hour, isOwn: true)
        follow()
        #expect(receive(after: 20_000) == 1_000)
        follow()
        #expect(receive(-20_000) == 1_000)
        #expect(clocks.reachedTime(of: Self.nodes, own: NodeID(1), at: moment) == nil)
    }

    /// While it heard nobody, it told clients its own time.
    @Test mutating func `it notices that a clock which differs is heard again`() {
        for _ in 1...2 {
            now += 11_000
            let wall = WallTime(milliseconds: now + Self.hour)
            let notices = (1...2).map { _ in clocks.received(wall, from: NodeID(2), at: moment) }
            #expect(notices == [true, false])
        }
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
