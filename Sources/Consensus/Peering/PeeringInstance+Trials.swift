import Base

/// Tests whether a relayed link (a connection to a peer through a third node) can be direct again.
/// A port that accepts connections proves little. So the node that dials the link begins a
/// handshake over a separate connection, called a trial, and stops before it would authenticate
/// itself. The trial succeeds if the peer answers the handshake's first frame (the hello) with a
/// challenge, and a large ping with a pong. The link stays as it is unless the trial succeeds.
extension PeeringInstance {
    struct Trial: Sendable {
        /// The link's index in `links`.
        var link: Int
        var deadline: Instant
        var decoder = PeerFrameDecoder()
        /// What the trial shows about the direct path if it gets no further. So this is also its
        /// progress: `down` while dialling, `stuck` after the hello, and `losesLargeFrames` after
        /// the ping.
        var failure = PeerLinkStatus.Condition.down

        var isConnected: Bool { failure != .down }
    }

    /// The time between two trials.
    static let trialInterval: Duration = .seconds(5)

    mutating func beginTrial(
        _ index: Int, at now: Instant, into directives: inout [PeeringDirective]
    ) {
        links[index].directAt = now + Self.trialInterval
        let connection = nextConnection()
        trials[connection] = Trial(link: index, deadline: now + greetingTimeout(of: index, at: now))
        directives.append(.dial(connection, links[index].peer, links[index].channel))
    }

    /// Sends the hello if a trial's connection has just been established. Returns false for any
    /// other connection.
    mutating func trialConnected(
        _ connection: ConnectionID, at moment: Moment, into directives: inout [PeeringDirective]
    ) -> Bool {
        guard let index = trials[connection]?.link else { return false }
        let deadline = moment.monotonic + greetingTimeout(of: index, at: moment.monotonic)
        trials[connection]?.deadline = deadline
        trials[connection]?.failure = .stuck
        let nonce = PeerNonce(high: random.next(), low: random.next())
        let frame = PeerFrame(
            kind: .hello, sender: identity.incarnation, receiver: Incarnation(0),
            wall: moment.wall, payload: hello(on: links[index], nonce).encoded())
        directives.append(.send(connection, frame.encoded()))
        return true
    }

    mutating func continueTrial(
        _ connection: ConnectionID, _ bytes: Bytes, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) throws(PeerFrameFailure) {
        trials[connection]?.decoder.append(bytes)
        while let frame = try trials[connection]?.decoder.next() {
            let isPinged = trials[connection]?.failure == .losesLargeFrames
            if frame.kind == .pong, isPinged {
                passTrial(connection, at: moment.monotonic, into: &directives)
            } else if frame.kind == .challenge, !isPinged, let index = trials[connection]?.link {
                let deadline = moment.monotonic + pingTimeout(of: index, at: moment.monotonic)
                trials[connection]?.deadline = deadline
                trials[connection]?.failure = .losesLargeFrames
                let ping = PeerFrame(
                    format: frame.format, kind: .ping, sender: identity.incarnation,
                    receiver: frame.sender, wall: moment.wall, payload: PeerPing().encoded())
                directives.append(.send(connection, ping.encoded()))
            } else {
                dropped.count(.unexpected)
            }
        }
    }

    /// The peer can be reached directly, so the link closes its relayed connection and dials again.
    private mutating func passTrial(
        _ connection: ConnectionID, at now: Instant, into directives: inout [PeeringDirective]
    ) {
        guard let index = trials.removeValue(forKey: connection)?.link else { return }
        directives.append(.close(connection))
        guard links[index].detour != nil, case .open(let detour, _) = links[index].state else {
            return
        }
        directives.append(.close(detour))
        links[index].lastRelay = nil
        lose(index, at: now, into: &directives)
    }

    /// Records that the trial on this connection has failed. Returns false if the connection is no
    /// trial.
    ///
    /// - Parameter refusal: why the peer's answer was of no use; nil without an answer.
    @discardableResult
    mutating func failTrial(
        _ connection: ConnectionID, _ refusal: PeerLinkStatus.Refusal?, at now: Instant,
        into directives: inout [PeeringDirective]
    ) -> Bool {
        guard let trial = trials.removeValue(forKey: connection) else { return false }
        guard links[trial.link].detour != nil else { return true }
        if trial.isConnected {
            directives.append(.greetingFailed(links[trial.link].peer, links[trial.link].channel))
        }
        if let refusal, trial.failure != .losesLargeFrames {
            links[trial.link].record(refusal, at: now)
        } else {
            links[trial.link].record(trial.failure, at: now)
        }
        return true
    }
}
