import Base
import Peering
import Testing

private let (n1, n2, n3) = (NodeID(1), NodeID(2), NodeID(3))

@Suite("Links that fall behind, but are never silent")
struct LaggingLinkTests {
    private var three = Pair.three()

    init() {
        pass(seconds: 5)
        three.learnt = []
    }

    /// Nodes bring their reports up to date once a second.
    private mutating func pass(seconds: Int) {
        for _ in 0..<seconds {
            for node in [n1, n2, n3] { three.nodes[node]?.updateDelays(sync: .zero) }
            three.pass(seconds: 1)
        }
    }

    private mutating func setRoundTrip(_ one: NodeID, _ other: NodeID, milliseconds: Int) {
        three.lags[Pair.Way(from: one, to: other)] = .milliseconds(milliseconds / 2)
        three.lags[Pair.Way(from: other, to: one)] = .milliseconds(milliseconds / 2)
    }

    private var losses: [String] { three.learnt.filter { $0.contains(" lost ") } }

    /// Of the link between the first two nodes; nil unless both its channels are open.
    private var helpers: [NodeID]? {
        three.nodes[n1]?.statuses.first { $0.peer == n2 && $0.isReached }?.helpers
    }

    @Test("such a link takes a detour, and keeps it until the lag ends", arguments: [3_500, 8_000])
    mutating func detour(milliseconds: Int) {
        setRoundTrip(n1, n2, milliseconds: milliseconds)
        pass(seconds: 12)
        #expect(helpers == [n3])
        pass(seconds: 40)
        #expect(helpers == [n3])
        #expect(
            losses.sorted() == [
                "n1 lost n2 bulk", "n1 lost n2 consensus", "n2 lost n1 bulk",
                "n2 lost n1 consensus",
            ])
        three.lags = [:]
        pass(seconds: 8)
        #expect(helpers == [])
    }

    @Test("a lag that grows faster than echoes come back is noticed as soon")
    mutating func growing() {
        for second in 1...12 {
            three.lags[Pair.Way(from: n2, to: n1)] = .seconds(second * 3)
            pass(seconds: 1)
        }
        #expect(helpers == [n3])
    }

    @Test("a round trip below 3 s is left alone")
    mutating func short() {
        setRoundTrip(n1, n2, milliseconds: 2_800)
        pass(seconds: 30)
        #expect(losses == [])
    }

    @Test("a node that is slow for all keeps its links", arguments: [n1, n2])
    mutating func slowNode(node: NodeID) {
        for other in [n1, n2, n3] where other != node {
            setRoundTrip(node, other, milliseconds: 4_000)
        }
        pass(seconds: 30)
        #expect(losses == [])
    }

    @Test("a link takes no detour that a trial of the direct way would end again")
    mutating func slowDetour() {
        setRoundTrip(n1, n2, milliseconds: 3_400)
        for node in [n1, n2] { setRoundTrip(node, n3, milliseconds: 700) }
        pass(seconds: 40)
        #expect(losses == [])
    }

    @Test("a pause of all nodes is no lag")
    mutating func pause() {
        for _ in 0..<3 {
            three.advance(.seconds(600))
            pass(seconds: 4)
        }
        #expect(losses == [])
    }
}
