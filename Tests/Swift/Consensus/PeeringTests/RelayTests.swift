import Base
import Peering
import Testing

/// n3 relays the links from n1 to n2. A direct dial gets no answer, and times out after a second.
@Suite("A relayed link that is closed")
struct RelayTests {
    private let dialer = NodeID(1)
    private let peer = NodeID(2)
    private let helper = NodeID(3)
    private var three = Pair.broken()

    init() { three.pass(seconds: 2) }

    private var isOpen: Bool { three.nodes[dialer]?.isOpen(peer, .consensus) == true }

    private mutating func closeLink(to other: NodeID) throws {
        let connection = try #require(three.nodes[dialer]?.connection(to: other, .consensus))
        three.cut(try #require(three.wires[Pair.End(node: dialer, connection: connection)]))
    }

    @Test("returns with the link to its helper", arguments: [false, true])
    mutating func returnsWithHelper(closesFirst: Bool) throws {
        for other in closesFirst ? [peer, helper] : [helper, peer] { try closeLink(to: other) }
        for _ in 0..<2 { three.advance(.milliseconds(1)) }
        #expect(isOpen)
        #expect(!three.unanswered.contains { $0.node == dialer })
    }

    @Test("tries its helper again after a closed handshake")
    mutating func retriesHelper() throws {
        try closeLink(to: peer)
        three.dying = [helper]
        three.advance(.milliseconds(1))
        #expect(!isOpen)
        three.dying = []
        for _ in 0..<30 { three.advance(.milliseconds(10)) }
        #expect(isOpen)
    }

    @Test("tries the direct path if its helper closes each handshake")
    mutating func givesUpHelper() throws {
        try closeLink(to: peer)
        (three.dying, three.isBroken) = ([helper], false)
        three.pass(seconds: 1)
        #expect(isOpen)
    }
}
