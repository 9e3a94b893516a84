import Base

/// A link that falls far behind, but is never silent, gives way to a detour.
///
/// Both its nodes stay registered as long as they reach the leader of the coordination group, so
/// nothing else would end the wait for what the link carries, such as revocations. For the same
/// reason a quicker way exists: the one through that leader.
extension PeeringInstance {
    /// With the default `greetingTimeout`, a trial of the direct way gets 2 s, or three round trips
    /// of the detour. These two limits make it fail while the lag lasts, so the link does not go
    /// back and forth.
    private static var roundTripMaximum: Duration { .seconds(3) }
    private static var speedUpMinimum: Int { 3 }
    /// After a pause of this process, and when the peer has become slow for everybody, the
    /// measurements need a few seconds to show it.
    private static var laggingChecksMaximum: Int { 3 }

    /// Part of each check. Only the dialer can take a detour, and only the consensus channel is
    /// measured.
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
            links[index].failures = Self.failures(beforeHelper: helper)
        }
    }

    /// The round trip of a detour; nil unless both its parts are measured.
    private func time(through helper: NodeID, to peer: NodeID, at now: Instant) -> Duration? {
        guard let meter = meters[helper], let first = meter.lag(at: now),
            let second = meter.peerDelays?.roundTrip(to: peer)
        else { return nil }
        return first + second
    }
}
