import Base
import Peering
import Testing

@Suite("Cluster ids between nodes")
struct ClusterIDTests {
    private static let oneID = ClusterID(origin: 0, nonce: 7)
    private static let otherID = ClusterID(origin: 0, nonce: 8)
    private static let restored = ClusterID(origin: 5)
    private let nodes = [NodeID(1), NodeID(2)]

    /// A node without an id runs a program of format 3.
    private func pair(_ ids: [ClusterID?]) -> Pair {
        var pair = Pair(formats: ids.map { $0 == nil ? .first ... .third : Pair.served })
        for (node, id) in zip(nodes, ids) {
            if let id { pair.run(node) { $0.adopt(id, at: $1, into: &$2) } }
        }
        pair.learnt = []
        return pair
    }

    private func isLinked(_ pair: Pair) -> Bool {
        zip(nodes, nodes.reversed()).contains { pair.nodes[$0]?.isOpen($1, .consensus) == true }
    }

    @Test(
        "nodes that fit take the halves that they lack before their link opens",
        arguments: [
            (oneID, oneID), (oneID, .unknown), (oneID, .legacy), (restored, .unknown),
        ] as [(ClusterID, ClusterID)], [0, 1])
    func fitting(ids: (known: ClusterID, partial: ClusterID), learner: Int) throws {
        var pair = self.pair(learner == 0 ? [ids.partial, ids.known] : [ids.known, ids.partial])
        pair.advance(.milliseconds(1))
        #expect(isLinked(pair) && pair.failedGreetings.isEmpty)
        #expect(nodes.allSatisfy { pair.nodes[$0]?.clusterID == ids.known })
        let first = try #require(pair.learnt.first { $0.hasPrefix("\(nodes[learner]) ") })
        #expect(first.hasSuffix("is of \(ids.known)") == (ids.known != ids.partial))
    }

    @Test(
        "a misfit gets no link, and both sides say so",
        arguments: [[oneID, otherID], [oneID, restored], [restored, .legacy]])
    func misfits(ids: [ClusterID]) {
        var pair = self.pair(ids)
        pair.pass(seconds: 2)
        #expect(!pair.learnt.contains { $0.contains("opened") || $0.contains("is of") })
        #expect(pair.learnt.contains("n1 meets n2 of \(ids[1])"))
        #expect(pair.learnt.contains("n2 meets n1 of \(ids[0])"))
        #expect(pair.failedGreetings == ["n1 to n2 consensus", "n1 to n2 bulk"])
    }

    @Test("the code of a greeting covers the id")
    func forged() {
        var pair = self.pair([.unknown, Self.oneID])
        pair.forgedID = Self.otherID
        pair.advance(.milliseconds(1))
        #expect(pair.learnt.contains("n1 rejects: wrongSecret(n2)"))
        #expect(pair.nodes[nodes[0]]?.clusterID == .unknown)
    }

    @Test("an open link tells a new id")
    func openLink() {
        var pair = self.pair([.legacy, .legacy])
        pair.advance(.milliseconds(1))
        pair.run(nodes[0]) { $0.adopt(Self.oneID, at: $1, into: &$2) }
        #expect(isLinked(pair) && pair.learnt.contains("n2 is of \(Self.oneID)"))
    }

    @Test("an open link closes if its nodes learn two nonces at once")
    func twoNonces() {
        var pair = self.pair([.unknown, .unknown])
        pair.advance(.milliseconds(1))
        var onItsWay: [PeeringDirective] = []
        let now = pair.now
        pair.nodes[nodes[1]]?.adopt(Self.otherID, at: now, into: &onItsWay)
        pair.run(nodes[0]) { $0.adopt(Self.oneID, at: $1, into: &$2) }
        #expect(!isLinked(pair) && pair.learnt.contains("n2 meets n1 of \(Self.oneID)"))
        pair.run(nodes[0]) { $0.adopt(Self.otherID, at: $1, into: &$2) }
        #expect(pair.nodes[nodes[0]]?.clusterID == Self.oneID)
    }

    @Test(
        "a call tells both ids and its addressee, and changes no id",
        arguments: [[oneID, otherID], [.unknown, oneID], [nil, oneID], [oneID, nil]]
            as [[ClusterID?]]
    )
    func call(ids: [ClusterID?]) throws {
        var pair = self.pair(ids)
        let now = pair.now.monotonic
        let dialled = pair.nodes[nodes[1]]?.beginCall(to: nodes[0], asking: "may I?", at: now)
        pair.dial(try #require(dialled), from: nodes[1], to: nodes[0])
        let told = ids.contains(nil) ? [.legacy, .legacy] : ids
        guard case .asked(let connection, let caller, "may I?") = try #require(pair.calls.first)
        else {
            Issue.record("\(pair.calls)")
            return
        }
        #expect(caller.clusterID == told[1])
        #expect(caller.addressee == (ids.contains(nil) ? nil : nodes[0]))
        pair.run(nodes[0]) { $0.answer(connection, with: "no", at: $1, into: &$2) }
        #expect(pair.calls.last == told[0].map { .ended(.answered("no", by: $0)) })
        #expect(!pair.learnt.contains { $0.contains("is of") })
    }

    @Test("a node notices that it calls itself")
    func itself() throws {
        var pair = Pair()
        let now = pair.now.monotonic
        let dialled = pair.nodes[nodes[0]]?.beginCall(asking: "may I?", at: now)
        pair.dial(try #require(dialled), from: nodes[0], to: nodes[0])
        #expect(pair.calls == [.ended(.reachedItself)] && pair.wires.isEmpty)
    }
}
