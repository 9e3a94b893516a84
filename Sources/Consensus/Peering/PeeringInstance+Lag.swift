import Base

/// Relays a link (a connection to a peer) through a third node, the helper, if the link is very
/// slow but never silent.
///
/// Nothing else would end such a lag. Neither node is fenced as long as it reaches the leader of
/// the coordination group, and so other work would keep waiting for what the link carries, such as
/// revocations of tokens. Since both reach that leader, a quicker path exists through it.
///
/// The dialer knows the relay's second hop from the helper's `DelayReport`. So a node that is slow
/// for all its peers keeps its links, unless its round trips jump to more than about 5 s: the
/// helper's report then comes too late. Such a node is fenced anyway.
extension PeeringInstance {
    /// A link is relayed if its round trip is longer than this, and `speedUpMinimum` times that of
    /// the relay.
    ///
    /// A relayed link periodically tests whether the direct path works again. With the default
    /// `greetingTimeout`, a step of that test may take up to 2 s, or three round trips of the
    /// relay. The lagging path needs longer than both. So the test fails while the lag lasts, and
    /// the link does not go back and forth.
    private static var roundTripMaximum: Duration { .seconds(3) }
    private static var speedUpMinimum: Int { 3 }
    /// Links are checked once a second, and must lag at more checks in a row than this. After a
    /// pause of this process, or when the peer has become slow for everybody, the measurements need
    /// a few seconds to show that a relay would not help.
    private static var laggingChecksMaximum: Int { 3 }

    /// Closes a lagging link, so that its next dial goes through a helper. Only the dialer can do
    /// that, and only the link for Raft's messages (`consensus`) is measured. Both links to the
    /// peer are closed.
    mutating func checkLag(_ index: Int, at now: Instant, into directives: inout [PeeringDirective])
    {
        let peer = links[index].peer
        guard links[index].dials, links[index].channel == .consensus,
            let roundTrip = meters[peer]?.lag(at: now), roundTrip > Self.roundTripMaximum,
            let helper = helpers(for: peer).firstIndex(where: {
                time(through: $0, to: peer, at: now).map { $0 * Self.speedUpMinimum < roundTrip }
                    == true
            })
        else {
            links[index].watch.laggingChecks = 0
            return
        }
        links[index].watch.laggingChecks += 1
        guard links[index].watch.laggingChecks > Self.laggingChecksMaximum else { return }
        directives.append(.observe(.lagging(peer, roundTrip: roundTrip)))
        for index in links.range(of: peer) {
            guard case .open(let connection, _) = links[index].state else { continue }
            directives.append(.close(connection))
            lose(index, as: .stuck, at: now, into: &directives)
            // The count of failures selects the path of the next dial.
            links[index].failures = Self.failures(beforeHelper: helper)
        }
    }

    /// The round trip through a helper; nil unless both hops are measured.
    private func time(through helper: NodeID, to peer: NodeID, at now: Instant) -> Duration? {
        guard let meter = meters[helper], let first = meter.lag(at: now),
            let second = meter.peerDelays?.roundTrip(to: peer)
        else { return nil }
        return first + second
    }
}
