import Base
import Peering
import Testing

@Suite struct PeerDelayTests {
    private let one = NodeID(1)
    private let two = NodeID(2)

    /// Gives n1 a pong of n2 on the consensus channel.
    private func receive(_ payload: Bytes, in pair: inout Pair) throws {
        let connection = try #require(pair.nodes[one]?.connection(to: two, .consensus))
        let frame = PeerFrame(
            format: .newest, kind: .pong, sender: Incarnation(100), receiver: Incarnation(100),
            wall: pair.now.wall, payload: payload)
        pair.run(one) { $0.received(connection, frame.encoded(), at: $1, into: &$2) }
    }

    private func report(echo: Int64, syncMicroseconds: UInt32 = 0) -> Bytes {
        var writer = ByteWriter()
        writer.writeRaw(Bytes("DELY"))
        writer.write(Int64(1))
        writer.write(true)
        writer.write(echo)
        for number in [0, syncMicroseconds, 0, 0] { writer.write(number) }
        return writer.take()
    }

    private func connected() -> Pair {
        var pair = Pair()
        pair.pass(seconds: 5)
        return pair
    }

    @Test("a peer learns the time of syncs, until their node falls silent")
    func syncs() {
        var pair = connected()
        pair.nodes[two]?.updateDelays(sync: .milliseconds(700))
        pair.pass(seconds: 1)
        #expect(pair.nodes[one]?.responsivePeers.first?.reported?.sync == .milliseconds(700))
        #expect(pair.nodes[one]?.responsivePeers.first?.roundTrip == .zero)
        pair.dead = [two]
        pair.pass(seconds: 3)
        pair.nodes[one]?.updateDelays(sync: .zero)
        #expect(pair.nodes[one]?.ownDelays.unmeasured == [two])
    }

    @Test("one late echo does not change the round trip, even if it repeats; a second one does")
    func lateEchoes() throws {
        var pair = connected()
        // Its real reports would add samples.
        pair.dead = [two]
        for expected in [Duration.zero, .milliseconds(300)] {
            pair.advance(.milliseconds(1))
            let stamp = pair.now.monotonic.nanoseconds
            pair.advance(.milliseconds(300))
            for _ in 0..<3 { try receive(report(echo: stamp), in: &pair) }
            #expect(pair.nodes[one]?.responsivePeers.first?.roundTrip == expected)
        }
    }

    /// A node whose packets are late in short spells must give up its leaderships. Round trips are
    /// read once a second, so a spell has to stay visible for longer than it lasts.
    @Test("two late echoes count until three quick ones have followed")
    func shortSpell() throws {
        var pair = connected()
        pair.dead = [two]
        for (delay, expected) in [(300, 0), (300, 300), (0, 300), (0, 300), (0, 0)] {
            pair.advance(.milliseconds(1))
            let stamp = pair.now.monotonic.nanoseconds
            pair.advance(.milliseconds(delay))
            try receive(report(echo: stamp), in: &pair)
            #expect(pair.nodes[one]?.responsivePeers.first?.roundTrip == .milliseconds(expected))
        }
    }

    /// A link that is slow in spells is replaced again and again, and each new connection opens
    /// between two spells. Its node must not count as fast because of that.
    @Test("a new connection has the round trip of the last one until it has four samples")
    func replacedConnection() throws {
        var pair = connected()
        for _ in 0..<2 {
            pair.dead = [two]
            pair.advance(.milliseconds(1))
            let stamp = pair.now.monotonic.nanoseconds
            pair.advance(.milliseconds(300))
            try receive(report(echo: stamp), in: &pair)
        }
        pair.dead = []
        pair.replace(two)
        var seen: [Duration] = []
        for _ in 0..<8 {
            pair.pass(seconds: 1)
            seen += [pair.nodes[one]?.responsivePeers.first?.roundTrip].compactMap(\.self)
        }
        #expect(seen.first == .milliseconds(300) && seen.last == .zero, "\(seen)")
    }

    @Test("impossible stamps are ignored, and times are bounded", arguments: [Int64.min, .max])
    func bounds(echo: Int64) throws {
        var pair = connected()
        for _ in 0..<3 { try receive(report(echo: echo, syncMicroseconds: .max), in: &pair) }
        #expect(pair.nodes[one]?.responsivePeers.first?.roundTrip == .zero)
        #expect(pair.nodes[one]?.responsivePeers.first?.reported?.sync == NodeDelays.timeMaximum)
    }

    @Test("a truncated report closes the connection", arguments: [4, 12, 25, 36])
    func truncated(count: Int) throws {
        var pair = connected()
        try receive(report(echo: 0).slice(0..<count), in: &pair)
        #expect(pair.nodes[one]?.isOpen(two, .consensus) == false)
    }
}
