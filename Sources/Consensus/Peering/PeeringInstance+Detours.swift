import Base

/// Relays a link through a third node, the helper, if two nodes cannot reach each other. The code
/// calls such a relayed link a `detour`.
///
///     dialer                     helper                     acceptor
///       ── detour: acceptor, nonce ─▶        (over their open link)
///       ── hello with this nonce ───▶  ── hello ───────────────▶
///       ◀═══════ challenge, proof, welcome, messages ══════════▶
///
/// The helper passes bytes on as they are. The two others authenticate each other as on a direct
/// connection, so they need not trust the helper.
extension PeeringInstance {
    /// A relayed connection with more unsent bytes than this is closed, so that a slow node cannot
    /// fill its helper's memory.
    private static var backlogBytesMaximum: Int { 64 << 20 }
    /// Bounds `preferRelay`, so that a failing helper cannot hide a repaired direct path.
    private static var relayAttemptsMaximum: Int { 3 }

    // MARK: The dialer

    /// Dials the link's peer. While the peer does not answer, every second attempt goes through a
    /// helper.
    mutating func dial(_ index: Int, at moment: Moment, into directives: inout [PeeringDirective]) {
        let connection = nextConnection()
        let timeout = greetingTimeout(of: index, at: moment.monotonic)
        links[index].state = .dialing(connection, deadline: moment.monotonic + timeout)
        links[index].detour = nil
        if let helper = helper(for: links[index]) {
            let nonce = PeerNonce(high: random.next(), low: random.next())
            links[index].detour = PeerLink.Detour(helper: helper, nonce: nonce)
            ask(helper, for: links[index].peer, nonce, at: moment, into: &directives)
        }
        let next = links[index].detour?.helper ?? links[index].peer
        directives.append(.dial(connection, next, links[index].channel))
    }

    /// The helper for the link's next attempt; nil if that attempt is direct. After an odd number
    /// of failures the helpers take turns, unless the peer's process is known to be gone.
    private func helper(for link: PeerLink) -> NodeID? {
        guard !link.isFoundGone, !link.failures.isMultiple(of: 2) else { return nil }
        let helpers = helpers(for: link.peer)
        return helpers.isEmpty ? nil : helpers[link.failures / 2 % helpers.count]
    }

    /// The value of `PeerLink.failures` that makes the next attempt lead through the helper at this
    /// position of `helpers(for:)`.
    static func failures(beforeHelper position: Int) -> Int { position * 2 + 1 }

    /// Makes a relayed link that was closed try a helper first, the same one if it can. The direct
    /// path did not work at its last trial, and waiting for it to time out again could cost an
    /// election. Returns false if the usual order of attempts applies.
    @discardableResult
    mutating func preferRelay(for index: Int) -> Bool {
        guard links[index].dials, !links[index].isFoundGone, let last = links[index].lastRelay,
            last.attemptsLeft > 0
        else { return false }
        let helpers: [NodeID] = helpers(for: links[index].peer)
        guard !helpers.isEmpty else { return false }
        links[index].lastRelay?.attemptsLeft -= 1
        let position: Int = helpers.firstIndex(of: last.helper) ?? 0
        links[index].failures = Self.failures(beforeHelper: position)
        return true
    }

    /// If a relayed link closes while the link to its only helper is down, its next attempt is
    /// direct, and may wait for a timeout. So when the helper is back, the links that it relayed
    /// abandon their attempts, and dial through it again.
    private mutating func resumeRelays(
        through helper: NodeID, at now: Instant, into directives: inout [PeeringDirective]
    ) {
        for index in links.indices where links[index].lastRelay?.helper == helper {
            guard !links[index].isOpen, preferRelay(for: index) else { continue }
            if let attempt = links[index].connection { directives.append(.close(attempt)) }
            links[index].decoder = PeerFrameDecoder()
            links[index].state = .idle(retryAt: now)
        }
    }

    /// The nodes that could relay to `peer`: all others to which this node has a direct link.
    func helpers(for peer: NodeID) -> [NodeID] {
        links.filter {
            $0.peer != peer && $0.channel == .consensus && $0.isOpen && $0.detour == nil
        }.map(\.peer)
    }

    /// Announces to `helper` the connection that it is to relay to `peer`.
    private func ask(
        _ helper: NodeID, for peer: NodeID, _ nonce: PeerNonce, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        guard let link = links.first(where: { $0.peer == helper && $0.channel == .consensus }),
            case .open(let connection, let incarnation) = link.state
        else { return }
        var writer = ByteWriter(reserving: 20)
        writer.write(peer.rawValue)
        nonce.encode(into: &writer)
        let frame = PeerFrame(
            format: link.format, kind: .detour, sender: identity.incarnation,
            receiver: incarnation, durableFrame: durableFrame, wall: moment.wall,
            payload: writer.take())
        directives.append(.send(connection, frame.encoded()))
    }

    /// Called whenever a link opens. If the link is relayed, this reports the relay, and the dialer
    /// schedules its next test of the direct path. Otherwise its peer can be a helper again.
    mutating func detourOpened(
        _ index: Int, at now: Instant, into directives: inout [PeeringDirective]
    ) {
        links[index].directAt = nil
        links[index].lastRelay = nil
        guard let helper = links[index].detour?.helper else {
            guard links[index].channel == .consensus else { return }
            return resumeRelays(through: links[index].peer, at: now, into: &directives)
        }
        links[index].lastRelay = (helper, attemptsLeft: Self.relayAttemptsMaximum)
        directives.append(.observe(.detoured(links[index].peer, through: helper)))
        if links[index].dials { links[index].directAt = now + Self.trialInterval }
    }

    // MARK: The helper

    /// A peer announces a connection that is meant for another node.
    mutating func expectDetour(
        _ frame: PeerFrame, from dialer: NodeID, at now: Instant
    ) throws(DecodeFailure) {
        var reader = ByteReader(frame.payload)
        let acceptor = NodeID(try reader.read())
        let nonce = try PeerNonce(from: &reader)
        try reader.expectEnd()
        detours.expect(
            dialer, for: acceptor, nonce, until: now + greetingTimeout(at: now), at: now)
    }

    /// Connects to the node that an announced connection is meant for.
    mutating func passOn(
        _ hello: PeerHello, _ frame: PeerFrame, _ connection: ConnectionID,
        into directives: inout [PeeringDirective]
    ) {
        unauthenticated.removeValue(forKey: connection)
        let isReachable = links.contains {
            $0.peer == hello.acceptor && $0.isOpen && $0.detour == nil
        }
        guard isReachable else { return directives.append(.close(connection)) }
        let next = nextConnection()
        detours.join(connection, next, hello: frame.encoded())
        directives.append(.dial(next, hello.acceptor, hello.channel))
    }

    /// Forwards the hello if a relayed connection has just been established. Returns false for any
    /// other connection.
    mutating func detourConnected(
        _ connection: ConnectionID, into directives: inout [PeeringDirective]
    ) -> Bool {
        guard let hello = detours.connected(connection) else { return false }
        directives.append(.send(connection, hello))
        return true
    }

    /// Closes the other half of a relayed connection that has ended. Returns false for any other
    /// connection.
    mutating func endDetour(
        _ connection: ConnectionID, into directives: inout [PeeringDirective]
    ) -> Bool {
        guard let other = detours.end(connection) else { return false }
        directives.append(.close(other))
        return true
    }

    /// Closes a relayed connection if too many bytes wait for its socket.
    mutating func limitDetour(
        _ connection: ConnectionID, backlog bytes: Int, into directives: inout [PeeringDirective]
    ) {
        guard bytes > Self.backlogBytesMaximum, let other = detours.end(connection) else { return }
        directives.append(.close(connection))
        directives.append(.close(other))
    }
}
