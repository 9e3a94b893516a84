import Base
import Peering
import Settings
import Testing

@Suite("Calls and changing peers")
struct CallTests {
    private let first = NodeID(1)
    private let second = NodeID(2)

    /// The second node calls the first one, which does not know it.
    private func call(in pair: inout Pair) throws {
        pair.run(first) { $0.setPeers([], at: $1.monotonic, into: &$2) }
        let now = pair.now.monotonic
        let connection = pair.nodes[second]?.beginCall(asking: "may I?", at: now)
        pair.dial(try #require(connection), from: second, to: first)
    }

    @Test("a node that is no peer asks, and gets the answer")
    func answered() throws {
        var pair = Pair()
        try call(in: &pair)
        guard
            case .asked(let connection, PeerCaller(second, of: .unknown), "may I?") = pair.calls
                .first
        else {
            Issue.record("\(pair.calls)")
            return
        }
        pair.run(first) { $0.answer(connection, with: "yes", at: $1, into: &$2) }
        #expect(pair.calls.dropFirst() == [.ended(.answered("yes", by: .unknown))])
        #expect(pair.wires.isEmpty)
    }

    /// Whether a call still runs so long after its connection, which has taken 1.5 s.
    private func isRunning(afterMilliseconds: Int) throws -> Bool {
        var pair = Pair()
        pair.run(first) { $0.setPeers([], at: $1.monotonic, into: &$2) }
        let now = pair.now.monotonic
        let connection = pair.nodes[second]?.beginCall(asking: "may I?", at: now)
        pair.advance(.milliseconds(1_500))
        pair.dial(try #require(connection), from: second, to: first)
        pair.advance(.milliseconds(afterMilliseconds))
        return !pair.calls.contains(.ended(.failed))
    }

    @Test("each round trip of a call has two seconds")
    func slowLink() throws {
        #expect(try [1_500, 2_500].map(isRunning) == [true, false])
    }

    @Test("a caller learns that the name or the secret is another, and asks nothing")
    func strangers() throws {
        var named = Pair(clusters: [1, 2])
        try call(in: &named)
        #expect(named.calls == [.ended(.otherCluster)])
        var keyed = Pair(secrets: ["one", "other"])
        try call(in: &keyed)
        #expect(keyed.calls == [.ended(.otherSecret)])
    }

    @Test("a key that TLS refuses ends the call as another secret")
    func refusedKey() throws {
        var pair = Pair()
        let now = pair.now.monotonic
        let begun = pair.nodes[second]?.beginCall(asking: "may I?", at: now)
        let connection = try #require(begun)
        pair.run(second) {
            $0.refusedKey(connection, at: $1, into: &$2)
            $0.closed(connection, at: $1, into: &$2)
        }
        #expect(pair.calls == [.ended(.otherSecret)])
    }

    @Test("a caller notices a program that closes the connection without an answer")
    func hungUp() throws {
        var pair = Pair()
        pair.dying = [first]
        try call(in: &pair)
        #expect(pair.calls == [.ended(.hungUp)])
    }

    @Test("a call without an answer ends")
    func silent() throws {
        var pair = Pair()
        pair.silent = [first]
        try call(in: &pair)
        pair.pass(seconds: 10)
        #expect(pair.calls == [.ended(.failed)])
    }

    @Test("a node that joins blames nobody who dials it before it knows its peers")
    func dialledEarly() {
        var pair = Pair()
        pair.run(second) {
            $0.setPeers([], at: $1.monotonic, into: &$2)
            $0.awaitsPeers = true
        }
        pair.pass(seconds: 1)
        let early = PeerRejection.unexpected("hello before this node has the roster")
        #expect(Set(pair.learnt.filter { $0.contains("rejects") }) == ["n2 rejects: \(early)"])
        pair.run(second) { $0.setPeers([first], at: $1.monotonic, into: &$2) }
        pair.pass(seconds: 3)
        #expect(pair.nodes[first]?.isOpen(second, .consensus) == true)
    }

    @Test("a former peer loses its links and stays out, and others keep theirs")
    func removedAndAdded() {
        var three = Pair.three()
        let third = NodeID(3)
        three.pass(seconds: 1)
        let kept = three.nodes[third]?.connection(to: second, .bulk)
        three.run(third) { $0.setPeers([second], at: $1.monotonic, into: &$2) }
        three.pass(seconds: 3)
        #expect(three.nodes[first]?.isOpen(third, .consensus) == false)
        three.run(third) { $0.setPeers([first, second], at: $1.monotonic, into: &$2) }
        three.pass(seconds: 3)
        #expect(three.nodes[first]?.isOpen(third, .consensus) == true)
        #expect(kept != nil && three.nodes[third]?.connection(to: second, .bulk) == kept)
    }
}
