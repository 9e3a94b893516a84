import Base
import Settings

/// Deadlines of open links. The kernel notices a host that acknowledges nothing, but not a tunnel
/// or a proxy that acknowledges bytes and passes none on.
///
/// Once a second a node checks each link and sends something over it. It counts checks instead of
/// time, so a pause of its own process counts as one second, however long it was.
extension PeeringInstance {
    /// Checks in a row without a byte from the peer.
    private static var silentChecksMaximum: Int { 5 }
    /// Checks in a row without an answer to a `PeerQuestion`. On a slow link the question waits
    /// behind everything in the kernel's buffers.
    private static var unansweredChecksMaximum: Int { 30 }
    private static var pingPause: Duration { .seconds(5) }

    /// A link that has opened without a ping gets its large question at once.
    static func firstCheck(of link: PeerLink, at now: Instant) -> Instant? {
        guard link.format >= .rules else { return nil }
        return link.needsQuestions ? now : nextCheck(after: now)
    }

    /// One moment in the next second, so that one turn checks all links. It shifts from second to
    /// second, or the measured round trips could always miss a peer's periodic pauses.
    private static func nextCheck(after now: Instant) -> Instant {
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
        if links[index].needsQuestions, isOpen(peer, .bulk) {
            links[index].watch.unansweredChecks += 1
        }
        if isStuck(links[index]) {
            directives += [.observe(.stuck(peer, channel)), .close(connection)]
            lose(index, as: .stuck, at: moment.monotonic, into: &directives)
        } else if links[index].needsQuestions {
            let payload = links[index].watch.wasAnswered ? Bytes() : PeerPing.padding
            ask(index, with: payload, at: moment, into: &directives)
        } else {
            keepAlive(index, at: moment, into: &directives)
            checkLag(index, at: moment.monotonic, into: &directives)
        }
    }

    private func isStuck(_ link: PeerLink) -> Bool {
        if link.watch.unansweredChecks > Self.unansweredChecksMaximum { return true }
        guard link.watch.silentChecks > Self.silentChecksMaximum else { return false }
        guard link.needsQuestions, link.channel == .bulk else { return true }
        // Programs of format 2 send regularly only on the consensus channel.
        return consensusLink(to: link.peer).map { links[$0].condition >= .stuck } ?? false
    }

    /// Sends a large frame over each open link, because another one was lost. If this node's
    /// network loses large packets, all its links now stick and end. Otherwise the node could go on
    /// leading over links that have carried only heartbeats so far.
    ///
    /// In a large cluster a round is megabytes, and a lost zone ends a hundred links one after the
    /// other. So rounds lie some seconds apart there, and leave out the bulk channel.
    mutating func pingAll(at moment: Moment, into directives: inout [PeeringDirective]) {
        pingAt = nil
        if isPlanted(.otherLinksNotPinged) { return }
        let isLarge = links.count / PeerChannel.allCases.count >= settings.smallClusterNodesMaximum
        nextPingsAt = isLarge ? moment.monotonic + Self.pingPause : nil
        for index in links.indices where !isLarge || links[index].channel == .consensus {
            guard case .open(_, let process) = links[index].state else { continue }
            if links[index].format >= .third {
                send(.ping, PeerPing().encoded(), to: process, onLink: index, moment, &directives)
            } else if links[index].watch.wasAnswered {
                ask(index, with: PeerPing.padding, at: moment, into: &directives)
            }
        }
    }

    // MARK: Peers of format 2

    private mutating func ask(
        _ index: Int, with payload: Bytes, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let (peer, channel) = (links[index].peer, links[index].channel)
        // Leave the highest bit clear, because it marks the number of a coordination proposal.
        let number = random.next() >> 1
        let question = PeerQuestion.section(number: number, on: channel, payload: payload)
        _ = send([question], to: peer, over: channel, at: moment, into: &directives)
    }

    /// Removes the answers to questions from `sections`. The first questions on a link are large,
    /// so an answer shows that the link works.
    mutating func takeAnswers(from sections: inout [PeerSection], of peer: NodeID, at now: Instant)
    {
        for channel in sections.compactMap(PeerQuestion.channel) {
            guard let index = openLink(to: peer, channel) else { continue }
            links[index].watch.unansweredChecks = 0
            links[index].watch.wasAnswered = true
            if links[index].detour == nil { links[index].note(.works, at: now) }
        }
        sections.removeAll { PeerQuestion.channel(answeredBy: $0) != nil }
    }
}
