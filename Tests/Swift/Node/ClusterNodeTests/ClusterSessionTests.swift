import Base
import ClusterNode
import Placement
import Settings
import Testing

@Suite struct ClusterSessionTests {
    private func at(_ milliseconds: Int) -> Instant {
        Instant(nanoseconds: 0) + .milliseconds(milliseconds)
    }

    /// A frame of ZooKeeper's protocol, from its 32-bit words.
    private func frame(_ words: [Int32]) -> Bytes {
        var writer = ByteWriter()
        for word in [Int32(words.count * 4)] + words { writer.write(word.bigEndian) }
        return writer.take()
    }

    /// The answer that the znode exists and belongs to session 7.
    private func stat(xid: Int32) -> Bytes {
        frame([xid, 0, 1, 0] + Array(repeating: 0, count: 11) + [0, 7] + [0, 0, 0, 0])
    }

    /// Session 7, with a registration that is confirmed until 4 s.
    private func registered() -> ClusterSession {
        let registration = NodeRegistration(host: "h", zone: "z", incarnation: Incarnation(1))
        var session = ClusterSession(node: NodeID(1), registration: registration, at: at(0))
        _ = session.timeDidAdvance(to: at(0))
        _ = session.received(frame([0, 6_000, 0, 7, 16, 0, 0, 0, 0]), at: at(0))
        _ = session.received(stat(xid: 1), at: at(0))
        return session
    }

    private func confirmation(byReadAt milliseconds: Int) -> Instant? {
        var session = registered()
        _ = session.timeDidAdvance(to: at(milliseconds))
        _ = session.received(stat(xid: 2), at: at(milliseconds))
        return session.confirmedUntil
    }

    @Test("the leader is told of the session before each read, and before each renewal")
    func touches() {
        var session = registered()
        let steps = [1_000, 2_000].flatMap { session.timeDidAdvance(to: at($0)) }
        #expect(steps.map { "\($0)".prefix { $0 != "(" } } == ["touch", "send", "touch", "renew"])
    }

    @Test("a read confirms nothing if the session's expiry may be in the leader's log")
    func lateRead() {
        #expect(confirmation(byReadAt: 4_900) == at(8_900))
        #expect(confirmation(byReadAt: 5_900) == at(4_000))
    }
}
