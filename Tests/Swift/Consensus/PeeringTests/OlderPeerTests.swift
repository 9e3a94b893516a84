import Base
import Peering
import Settings
import Testing

/// A node with old formats stands in for an older program. Releases 0.4 to 0.8 check a hello in the
/// same order, and write the header of their answer in the same way.
@Suite("Peers of release 0.8 or earlier")
struct OlderPeerTests {
    private func refusal(of peer: NodeID, at node: NodeID, in pair: Pair) -> String? {
        pair.nodes[node]?.statuses.first { $0.peer == peer }?.refusal?.explanation
    }

    @Test(
        "get no link, and both sides keep logging the formats, whichever side dials",
        arguments: [2, 3, 4, 5, 6] as [UInt8], [1, 2] as [UInt16])
    func bothSidesLog(format: UInt8, place: UInt16) {
        let (older, newer) = (NodeID(place), NodeID(3 - place))
        let old = ClusterFormat(format)...ClusterFormat(format)
        var pair = Pair(formats: place == 1 ? [old, Pair.served] : [Pair.served, old])
        for _ in 0..<3 {
            pair.learnt = []
            pair.pass(seconds: 2)
            let expected: Set<String> = [
                "\(newer) rejects: \(PeerRejection.noCommonFormat(older, old, own: Pair.served))",
                "\(older) rejects: \(PeerRejection.noCommonFormat(newer, Pair.served, own: old))",
            ]
            #expect(Set(pair.learnt) == expected)
            #expect(
                refusal(of: older, at: newer, in: pair)
                    == "\(older) reads at most format \(format), this node needs formats 7 to 8:"
                    + " \(older) runs release 0.8 or earlier. Either go back to that release"
                    + " here and upgrade the cluster through 0.9 first, or stop all nodes and"
                    + " start this program on all of them")
        }
    }

    @Test("get a link once they run this program", arguments: [1, 2] as [UInt16])
    func upgraded(place: UInt16) {
        let old = ClusterFormat.first...ClusterFormat.fifth
        var pair = Pair(formats: place == 1 ? [old, Pair.served] : [Pair.served, old])
        pair.pass(seconds: 2)
        pair.replace(NodeID(place))
        pair.pass(seconds: 2)
        #expect(pair.nodes[NodeID(1)]?.format(of: NodeID(2)) == .newest)
        #expect(refusal(of: NodeID(place), at: NodeID(3 - place), in: pair) == nil)
    }

    @Test("are told no way back by a cluster that has the newest format")
    func noWayBack() {
        var pair = Pair(formats: [.first ... .fifth, .newest ... .newest])
        pair.pass(seconds: 1)
        #expect(
            refusal(of: NodeID(1), at: NodeID(2), in: pair)
                == "n1 reads formats 1 to 5, this node needs format 8: install the same program on"
                + " both")
    }

    @Test("are logged when they call, and may still ask")
    func call() throws {
        var pair = Pair(formats: [.newest ... .newest, .first ... .fifth])
        let now = pair.now.monotonic
        let connection = pair.nodes[NodeID(2)]?.beginCall(asking: "may I?", at: now)
        pair.dial(try #require(connection), from: NodeID(2), to: NodeID(1))
        #expect(pair.learnt.first?.hasPrefix("n1 rejects: noCommonFormat(n2") == true)
        #expect(pair.calls.count == 1)
    }
}
