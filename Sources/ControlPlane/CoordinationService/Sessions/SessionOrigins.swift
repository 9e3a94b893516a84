import Base
import ZooKeeperWire

/// Counts the ZooKeeper sessions that each client host has opened on this node, until they end.
///
/// A session counts as soon as the command that opens it is proposed to Raft, because its
/// connection may close before that command is applied.
struct SessionOrigins: Sendable {
    private var proposed: [ConnectionID: (host: Bytes, deadline: Instant)] = [:]
    private var opened: [CoordinationSessionID: Bytes] = [:]
    private var counts: [Bytes: Int] = [:]

    func count(from host: Bytes) -> Int { counts[host] ?? 0 }

    /// - Parameter deadline: from then on the proposal counts as lost.
    mutating func propose(on connection: ConnectionID, from host: Bytes, deadline: Instant) {
        proposed[connection] = (host, deadline)
        counts[host, default: 0] += 1
    }

    mutating func open(_ session: CoordinationSessionID, on connection: ConnectionID) {
        opened[session] = proposed.removeValue(forKey: connection)?.host
    }

    mutating func end(_ session: CoordinationSessionID) {
        release(opened.removeValue(forKey: session))
    }

    mutating func endAll(where hasEnded: (CoordinationSessionID) -> Bool) {
        let ended = opened.keys.filter(hasEnded)
        for session in ended { end(session) }
    }

    mutating func forgetLostProposals(at now: Instant) {
        let lost = proposed.filter { $0.value.deadline <= now }.keys
        for connection in lost { release(proposed.removeValue(forKey: connection)?.host) }
    }

    private mutating func release(_ host: Bytes?) {
        guard let host else { return }
        let others = count(from: host) - 1
        counts[host] = others > 0 ? others : nil
    }
}
