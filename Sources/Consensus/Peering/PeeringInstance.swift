public import Base
import Settings

/// All links of one node to its peers: dialling, handshake, authentication, back-off, loss.
///
/// A link is a connection to a peer. Each peer has two, one for each channel: `consensus` for
/// Raft's messages, and `bulk` for the rest. Of two nodes, the one with the smaller id dials. A
/// link carries frames, whose messages (sections) other modules define. Frames from or for an
/// earlier process (incarnation) of either node are dropped, so a delayed vote or acknowledgement
/// of a process that has since lost its memory has no effect.
///
/// The handshake is: hello, challenge, ping, pong, proof, welcome. Pings and pongs are large
/// frames, which show that packets of full size get through. If a peer cannot be reached directly,
/// a third node relays the link, which then has a `detour`.
public struct PeeringInstance: Sendable {
    /// Keeps the compiler from copying this large struct for each call.
    private let byAddress = PassedByAddress()
    var identity: PeeringIdentity
    let settings: PeeringSettings
    var authenticator: PeerAuthenticator { storedAuthenticator[0] }
    /// An array of one element, which puts the authenticator on the heap. Only handshakes need it,
    /// and this struct stays smaller.
    private let storedAuthenticator: [PeerAuthenticator]
    var links: PeerLinkTable
    /// Accepted connections whose dialers have proved nothing yet.
    var unauthenticated: SortedMap<ConnectionID, UnauthenticatedConnection> = SortedMap()
    /// The processes that other peers have reported as running, and until when each report counts.
    var reportedProcesses: SortedMap<NodeID, (incarnation: Incarnation, until: Instant)> =
        SortedMap()
    /// Connections that are dialled only to find out whether a process listens.
    var probes: SortedMap<ConnectionID, (peer: NodeID, deadline: Instant)> = SortedMap()
    /// Connections that only test whether a relayed link can be direct again.
    var trials: SortedMap<ConnectionID, Trial> = SortedMap()
    /// The running call: one question to another node, on a connection of its own.
    var call: PeerCall?
    /// When to ping the open links. A lost link may mean that the network loses large packets, and
    /// a ping reveals that on the other links too.
    var pingAt: Instant?
    /// In a large cluster, no further round of pings begins before this.
    var nextPingsAt: Instant?
    /// The connections that this node relays for other nodes.
    var detours = PeerDetours()
    /// The round trips of the last consensus connection to each peer.
    var meters = SortedMap<NodeID, RoundTripMeter>()
    /// What this node has measured of its disk and links, as of the last `updateDelays`.
    public internal(set) var ownDelays = NodeDelays()
    /// In a large cluster, only these peers are pinged: the voters of this node's groups and of the
    /// coordination group.
    public var partners = Set<NodeID>()
    var random: SeededRandom
    /// The last connection id that this instance has made. These ids are even, and those of
    /// accepted connections are odd.
    private var lastConnection: UInt64 = 0
    /// The number of the last durable batch of this node's write-ahead log. Every frame tells it to
    /// the peer, which can then notice if this node's disk is rolled back.
    public var durableFrame: UInt64 = 0
    /// True while the node joins, and `setPeers` has not named its peers yet. They may dial it
    /// before that.
    public var awaitsPeers = false
    /// The frames and connections that were dropped, by reason.
    public internal(set) var dropped = PeerDropCounts()

    /// The acceptor's state after it has answered a hello, the handshake's first frame. The dialer
    /// must now prove that it knows the cluster's secret.
    struct Challenge: Sendable {
        /// The link's index in `links`.
        var link: Int
        let hello: PeerHello
        let process: Incarnation
        let transcript: PeerAuthenticator.Transcript
        let format: ClusterFormat
        /// The cluster id that this node sent in the challenge.
        let ownID: ClusterID
        /// When the challenge or the pong was sent.
        var sentAt: Instant
        /// The dialer's ping; nil until it has come.
        var ping: PeerPing?
    }

    struct UnauthenticatedConnection: Sendable {
        var deadline: Instant
        var decoder = PeerFrameDecoder()
        /// Set while another process of the dialer's node is connected. The hello waits until that
        /// process shows that it lives, or ends.
        var waiting: (hello: PeerHello, incarnation: Incarnation)?
        /// What the dialer has to answer with its proof.
        var challenge: Challenge?
        /// Set if the connection is a call: the values that the caller's proof must cover.
        var caller: PeerAuthenticator.Transcript?
        var receivedBytes = 0
    }

    public init(
        identity: PeeringIdentity, peers: [NodeID], settings: PeeringSettings, random: SeededRandom,
        at now: Instant
    ) {
        self.identity = identity
        self.settings = settings
        self.random = random
        storedAuthenticator = [PeerAuthenticator(secret: identity.secret)]
        links = PeerLinkTable(Self.links(of: identity.node, to: peers, at: now))
    }

    public func isOpen(_ peer: NodeID, _ channel: PeerChannel) -> Bool {
        openLink(to: peer, channel) != nil
    }

    func openLink(to peer: NodeID, _ channel: PeerChannel) -> Int? {
        links.openIndex(to: peer, channel)
    }

    /// The peer whose channel `connection` carries; nil if the connection is no link, such as one
    /// that this node relays for others.
    public func peer(over connection: ConnectionID) -> NodeID? {
        links.index(with: connection).map { links[$0].peer }
    }

    /// The connection that carries `channel` to `peer` at present.
    public func connection(to peer: NodeID, _ channel: PeerChannel) -> ConnectionID? {
        openLink(to: peer, channel).flatMap { links[$0].connection }
    }

    /// The format that both nodes have agreed on; nil while they are not connected.
    public func format(of peer: NodeID) -> ClusterFormat? {
        links.range(of: peer).first { links[$0].isOpen }.map { links[$0].format }
    }

    /// Peers must read `format` from now on: connections of those that do not are closed, and they
    /// are refused when they dial again.
    public mutating func require(
        _ format: ClusterFormat, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        guard format > identity.formats.lowerBound else { return }
        identity.formats = min(format, identity.formats.upperBound)...identity.formats.upperBound
        for index in links.indices where links[index].format < format {
            guard case .open(let connection, _) = links[index].state else { continue }
            let peer = links[index].peer
            let reason = PeerRejection.noCommonFormat(
                peer, links[index].format...links[index].format, own: identity.formats)
            reject(connection, reason, at: moment, into: &directives)
        }
    }

    /// The unsent bytes of each open bulk link that has some.
    public var bulkBacklogs: SortedMap<NodeID, Int> { links.bulkBacklogs }

    /// The earliest moment at which time alone changes something.
    public var nextDeadline: Instant? {
        var earliest = unauthenticated.isEmpty ? nil : unauthenticated.values.map(\.deadline).min()
        earliest = Instant.earliest(earliest, links.nextDeadline)
        for probe in probes.values {
            earliest = earliest.map { min($0, probe.deadline) } ?? probe.deadline
        }
        for trial in trials.values { earliest = Instant.earliest(earliest, trial.deadline) }
        return Instant.earliest(earliest, pingAt, call?.deadline)
    }

    // MARK: Sending

    /// Sends one frame with `sections`; false if the channel is not open, and then nothing is sent.
    public mutating func send(
        _ sections: [PeerSection], to peer: NodeID, over channel: PeerChannel, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) -> Bool {
        guard let index = openLink(to: peer, channel),
            case .open(let connection, let incarnation) = links[index].state
        else { return false }
        let frame = PeerFrame(
            format: links[index].format, kind: .sections, sender: identity.incarnation,
            receiver: incarnation,
            durableFrame: durableFrame, wall: moment.wall, payload: Bytes())
        directives.append(.send(connection, frame.encoded(with: sections)))
        return true
    }

    // MARK: What the shell reports

    public mutating func accepted(_ connection: ConnectionID, at moment: Moment) {
        unauthenticated[connection] = UnauthenticatedConnection(
            deadline: moment.monotonic + greetingTimeout(at: moment.monotonic))
        // The connection may be the probe of a peer that has just started and waits to be dialled.
        // So shorten the wait before dialling the peers whose ports have refused connections.
        let soon = moment.monotonic + settings.redialMinimum / 2
        for index in links.indices where links[index].dials && links[index].isFoundGone {
            guard case .idle(let retryAt) = links[index].state, soon < retryAt else { continue }
            links[index].state = .idle(retryAt: soon)
        }
    }

    public mutating func dialled(
        _ connection: ConnectionID, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        if let probe = probes.removeValue(forKey: connection) {
            directives.append(.close(connection))
            return probeLater(probe.peer, at: moment.monotonic)
        }
        if let call, call.connection == connection {
            extendCall(at: moment.monotonic)
            return directives.append(callConnected(call, at: moment))
        }
        if trialConnected(connection, at: moment, into: &directives) { return }
        if detourConnected(connection, into: &directives) { return }
        guard let index = links.index(with: connection) else {
            directives.append(.close(connection))
            return
        }
        sendHello(index, connection, at: moment, into: &directives)
    }

    public mutating func dialFailed(
        _ connection: ConnectionID, wasRefused: Bool, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        if endCall(connection, .failed, into: &directives) { return }
        if let peer = probes.removeValue(forKey: connection)?.peer {
            directives.append(.observe(.unreachable(peer)))
            guard wasRefused else { return probeLater(peer, at: moment.monotonic) }
            if let index = consensusLink(to: peer) { reportGone(index, into: &directives) }
            return
        }
        if let index = trials[connection]?.link {
            directives.append(.observe(.unreachable(links[index].peer)))
            failTrial(connection, nil, at: moment.monotonic, into: &directives)
            return
        }
        if endDetour(connection, into: &directives) { return }
        guard let index = links.index(with: connection) else { return }
        if links[index].channel == .consensus {
            directives.append(.observe(.unreachable(links[index].peer)))
        }
        // A failed connection to a relaying node says nothing about the peer.
        if links[index].detour == nil {
            links[index].record(.down, at: moment.monotonic)
            if wasRefused { reportGone(index, into: &directives) }
        }
        backOff(index, at: moment.monotonic, into: &directives)
    }

    /// Reports, once, that the peer's port refuses connections. Any dial can find that, not only
    /// the first after a loss, because a dying process may still have accepted the first.
    private mutating func reportGone(_ index: Int, into directives: inout [PeeringDirective]) {
        guard !links[index].isOpen, !links[index].isFoundGone else { return }
        links[index].isFoundGone = true
        let peer = links[index].peer
        for other in links.indices where links[other].peer == peer && !links[other].isOpen {
            links[other].condition = .down
            links[other].refusal = nil
        }
        directives.append(.refused(peer))
    }

    func consensusLink(to peer: NodeID) -> Int? {
        links.range(of: peer).first { links[$0].channel == .consensus }
    }

    public mutating func closed(
        _ connection: ConnectionID, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        unauthenticated.removeValue(forKey: connection)
        probes.removeValue(forKey: connection)
        endCall(connection, call?.isChallenged == true ? .failed : .hungUp, into: &directives)
        if failTrial(connection, .closedByPeer, at: moment.monotonic, into: &directives) { return }
        if endDetour(connection, into: &directives) { return }
        guard let index = links.index(with: connection) else { return }
        if case .greeting = links[index].state {
            failGreeting(index, .closedByPeer, at: moment.monotonic, into: &directives)
        } else {
            lose(index, at: moment.monotonic, into: &directives)
        }
        if links[index].detour != nil { preferRelay(for: index) }
    }

    /// TLS has failed on this connection. The shell closes it.
    public mutating func failedTLS(
        _ connection: ConnectionID, reason: String, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let refusal = PeerLinkStatus.Refusal.failedTLS(reason: reason)
        failTrial(connection, refusal, at: moment.monotonic, into: &directives)
        guard let index = links.index(with: connection),
            case .greeting = links[index].state
        else { return }
        failGreeting(index, refusal, at: moment.monotonic, into: &directives)
    }

    /// TLS has failed because the other side has another cluster secret. The shell closes the
    /// connection.
    public mutating func refusedKey(
        _ connection: ConnectionID, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        if endCall(connection, .otherSecret, into: &directives) { return }
        guard let index = links.index(with: connection) ?? trials[connection]?.link else { return }
        reject(connection, .wrongSecret(links[index].peer), at: moment, into: &directives)
    }

    public mutating func received(
        _ connection: ConnectionID, _ bytes: Bytes, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        do throws(PeerFrameFailure) {
            if let index = links.index(with: connection) {
                links.received(bytes, on: index, at: moment.monotonic)
                refuseOthers(than: index, at: moment, into: &directives)
                while let frame = try links.nextFrame(on: index, connection) {
                    take(frame, onLink: index, connection, at: moment, into: &directives)
                }
            } else if unauthenticated[connection] != nil {
                try takeHandshake(connection, bytes, at: moment, into: &directives)
            } else if let other = detours.other(than: connection) {
                directives.append(.send(other, bytes))
            } else if call?.connection == connection {
                try continueCall(bytes, at: moment, into: &directives)
            } else {
                try continueTrial(connection, bytes, at: moment, into: &directives)
            }
        } catch {
            reject(connection, rejection(for: error, on: connection), at: moment, into: &directives)
        }
    }

    /// How much of what was sent over `connection` its socket has not taken.
    public mutating func backlogChanged(
        _ connection: ConnectionID, to bytes: Int, into directives: inout [PeeringDirective]
    ) {
        guard let index = links.index(with: connection) else {
            return limitDetour(connection, backlog: bytes, into: &directives)
        }
        links[index].backlogBytes = bytes
    }

    public mutating func timeDidAdvance(
        to moment: Moment, into directives: inout [PeeringDirective]
    ) {
        let now = moment.monotonic
        let isLinkDue = links.nextDeadline.map { $0 <= now } == true
        for index in isLinkDue ? links.indices : 0..<0 {
            guard let deadline = links.deadline(of: index), deadline <= now else { continue }
            switch links[index].state {
            case .idle where !links[index].dials: probe(index, at: now, into: &directives)
            case .idle: dial(index, at: moment, into: &directives)
            case .greeting(let connection, _):
                directives.append(.close(connection))
                failGreeting(index, nil, at: now, into: &directives)
            case .dialing(let connection, _): giveUp(connection, at: moment, into: &directives)
            case .open where links[index].directAt == deadline:
                beginTrial(index, at: now, into: &directives)
            case .open(let connection, _): check(index, connection, at: moment, into: &directives)
            }
        }
        if let call, call.deadline <= now { giveUp(call.connection, at: moment, into: &directives) }
        if let pingAt, pingAt <= now { pingLinks(at: moment, into: &directives) }
        for (connection, trial) in trials where trial.deadline <= now {
            giveUp(connection, at: moment, into: &directives)
        }
        for (connection, probe) in probes where probe.deadline <= now {
            giveUp(connection, at: moment, into: &directives)
        }
        for (connection, newcomer) in unauthenticated where newcomer.deadline <= now {
            unauthenticated.removeValue(forKey: connection)
            if let waiting = newcomer.waiting {
                // The node's previous process was silent or has ended, so the new one may connect.
                challenge(
                    waiting.hello, waiting.incarnation, connection, at: moment, into: &directives)
            } else {
                directives.append(.close(connection))
            }
        }
    }

    /// Ends a dial that has timed out: the host is gone, or the network drops what is sent.
    private mutating func giveUp(
        _ connection: ConnectionID, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        directives.append(.close(connection))
        dialFailed(connection, wasRefused: false, at: moment, into: &directives)
    }

    // MARK: Helpers

    mutating func nextConnection() -> ConnectionID {
        lastConnection += 2
        return ConnectionID(lastConnection)
    }

    /// Handles the end of a link's connection. A link that was open is dialled again at once, or
    /// probed by the side that does not dial: whether a process still answers distinguishes a crash
    /// from a broken connection.
    mutating func lose(
        _ index: Int, as condition: PeerLinkStatus.Condition = .down, at now: Instant,
        into directives: inout [PeeringDirective]
    ) {
        let link = links[index]
        guard link.isOpen else { return backOff(index, at: now, into: &directives) }
        if link.detour == nil { links[index].record(condition, at: now) }
        pingAt = max(now, nextPingsAt ?? now)
        links[index].state = .idle(retryAt: now)
        links[index].decoder = PeerFrameDecoder()
        admitNext(of: link.peer, at: now)
        directives.append(.lost(link.peer, link.channel))
        directives.append(.observe(.lost(link.peer, link.channel)))
        if !link.dials, link.channel == .consensus { probe(index, at: now, into: &directives) }
    }

    mutating func probe(
        _ index: Int, at now: Instant, into directives: inout [PeeringDirective]
    ) {
        links[index].probeAt = nil
        let probe = nextConnection()
        probes[probe] = (links[index].peer, deadline: now + greetingTimeout(of: index, at: now))
        directives.append(.dial(probe, links[index].peer, links[index].channel))
    }

    /// The probe was accepted or failed without a refusal, so the peer's process may still run.
    /// Probes again later, in case it is dying.
    private mutating func probeLater(_ peer: NodeID, at now: Instant) {
        guard let index = consensusLink(to: peer), case .idle = links[index].state else { return }
        links[index].probeAt = now + nextWait(of: index)
    }

    /// The dialer's handshake has failed. A failure through a relay says nothing about the direct
    /// path.
    ///
    /// - Parameter refusal: nil if the time is up.
    private mutating func failGreeting(
        _ index: Int, _ refusal: PeerLinkStatus.Refusal?, at now: Instant,
        into directives: inout [PeeringDirective]
    ) {
        defer { backOff(index, at: now, into: &directives) }
        guard links[index].detour == nil, case .greeting(_, let greeting) = links[index].state
        else { return }
        // The proof is kept only while the dialer waits for the answer to its large ping.
        if greeting.proof != nil {
            links[index].record(.losesLargeFrames, at: now)
            directives.append(.observe(.lostLargeFrame(links[index].peer)))
        } else if let refusal {
            links[index].record(refusal, at: now)
        } else {
            links[index].record(.stuck, at: now)
        }
    }

    /// Makes the link idle until its next attempt, with exponential back-off.
    private mutating func backOff(
        _ index: Int, at now: Instant, into directives: inout [PeeringDirective]
    ) {
        if case .greeting = links[index].state, links[index].detour == nil {
            directives.append(.greetingFailed(links[index].peer, links[index].channel))
        }
        links[index].decoder = PeerFrameDecoder()
        links[index].state = .idle(retryAt: now + nextWait(of: index))
    }

    /// Counts a failure, and returns how long to wait after it.
    private mutating func nextWait(of index: Int) -> Duration {
        let doublings = min(links[index].failures, 6)
        let wait = min(settings.redialMinimum * (1 << doublings), settings.redialMaximum)
        let jitter = Duration.nanoseconds(Int64(random.below(UInt64(wait.nanoseconds / 2 + 1))))
        links[index].failures += 1
        return wait / 2 + jitter
    }

    /// Closes a connection that broke the rules.
    mutating func reject(
        _ connection: ConnectionID, _ reason: PeerRejection, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        dropped.count(reason.drop)
        directives.append(.observe(.rejected(connection, reason)))
        directives.append(.close(connection))
        unauthenticated.removeValue(forKey: connection)
        endCall(connection, .failed, into: &directives)
        failTrial(connection, .rejected(reason), at: moment.monotonic, into: &directives)
        showFormats(after: reason, at: moment.monotonic, into: &directives)
        guard let index = links.index(with: connection) else { return }
        lose(index, at: moment.monotonic, into: &directives)
        if links[index].detour == nil {
            links[index].record(.rejected(reason), at: moment.monotonic)
        }
    }

    /// Turns away the connection that `hello` began. Anybody can send a hello, so the reason is
    /// shown in the status of the named dialer's links only if they are not open.
    mutating func reject(
        _ hello: PeerHello, _ connection: ConnectionID, _ reason: PeerRejection, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        reject(connection, reason, at: moment, into: &directives)
        for index in links.indices where links[index].peer == hello.dialer && !links[index].isOpen {
            links[index].record(.rejected(reason), at: moment.monotonic)
        }
    }
}
