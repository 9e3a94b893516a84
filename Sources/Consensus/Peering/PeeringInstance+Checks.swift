import Base
import Settings

/// Detects open links that have stopped working. The kernel notices a host that acknowledges
/// nothing, but not a tunnel or a proxy that acknowledges bytes and passes none on.
///
/// Once a second a node checks each link and sends something over it. It counts checks instead of
/// time, so a pause of its own process counts as one second, however long it was.
extension PeeringInstance {
    /// A link is closed after more checks than this without a byte from the peer.
    private static var silentChecksMaximum: Int { 5 }
    private static var pingPause: Duration { .seconds(5) }

    /// The time of the next check, in the next second. It is the same for all links, so that they
    /// are checked together. It shifts from second to second, or the measured round trips could
    /// always miss a peer's periodic pauses.
    static func nextCheck(after now: Instant) -> Instant {
        let second = Duration.seconds(1).nanoseconds
        let number = now.nanoseconds / second + 1
        return Instant(nanoseconds: number * second + abs(number % 4) * second / 8)
    }

    mutating func check(
        _ index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let (peer, channel) = (links[index].peer, links[index].channel)
        links[index].watch.checkAt = Self.nextCheck(after: moment.monotonic)
        links[index].watch.silentChecks += 1
        if links[index].watch.silentChecks > Self.silentChecksMaximum {
            directives += [.observe(.stuck(peer, channel)), .close(connection)]
            lose(index, as: .stuck, at: moment.monotonic, into: &directives)
        } else {
            keepAlive(index, at: moment, into: &directives)
            checkLag(index, at: moment.monotonic, into: &directives)
        }
    }

    /// Sends a large frame over each open link, because another one was lost. If this node's
    /// network loses large packets, all its links now hang and are closed. Otherwise the node could
    /// go on leading over links that have carried only heartbeats so far.
    ///
    /// When a node of a large cluster dies, all others would ping each other. So they ping only the
    /// consensus channels of their `partners`, without which a node can neither lead nor stay
    /// registered. Their rounds of pings also lie some seconds apart, because a lost zone ends a
    /// hundred links one after the other.
    mutating func pingLinks(at moment: Moment, into directives: inout [PeeringDirective]) {
        pingAt = nil
        if isPlanted(.otherLinksNotPinged) { return }
        let isLarge = links.count / PeerChannel.allCases.count >= settings.smallClusterNodesMaximum
        nextPingsAt = isLarge ? moment.monotonic + Self.pingPause : nil
        for index in links.indices {
            let (peer, channel) = (links[index].peer, links[index].channel)
            guard !isLarge || channel == .consensus && partners.contains(peer),
                case .open(_, let process) = links[index].state
            else { continue }
            send(.ping, PeerPing().encoded(), to: process, onLink: index, moment, &directives)
        }
    }
}
