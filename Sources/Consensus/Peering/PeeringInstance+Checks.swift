import Base
import Settings

/// Detects open links (connections to peers) that have stopped working. The kernel notices a host
/// that acknowledges nothing, but not a tunnel or a proxy that acknowledges bytes and passes none
/// on.
///
/// Once a second a node checks each link and sends something over it. It counts checks instead of
/// time, so a pause of its own process counts as one second, however long it was.
extension PeeringInstance {
    /// A link is closed after more checks than this without a byte from the peer.
    private static var silentChecksMaximum: Int { 5 }
    /// In a large cluster, the shortest time between two rounds of pings.
    private static var pingPause: Duration { .seconds(5) }

    /// The time of the next check, in the next second. It is the same for all links, so that they
    /// are checked together. It shifts by 0 to 3 eighths of a second, in turn. Otherwise the round
    /// trips, which are measured at the checks, could always miss a peer that pauses once a second.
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

    /// Sends a large frame over each open link, because another link was lost. If this node's
    /// network loses large packets, all its links now hang and are closed. Without these frames,
    /// such a node could go on leading over links that have carried only heartbeats so far.
    ///
    /// When a node of a large cluster dies, all others would ping each other. So each pings only
    /// its connections for Raft's messages to its `partners`: the voters of its own groups and of
    /// the coordination group. Without these links a node can neither lead nor stay registered. A
    /// node's rounds of pings are also `pingPause` apart, because the failure of an availability
    /// zone ends a hundred links one after the other.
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
