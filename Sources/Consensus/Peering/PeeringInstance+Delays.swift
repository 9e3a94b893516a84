import Base
import Settings

/// Measures the round trips to the peers, and derives the time limit of handshakes from them.
///
/// Each link (connection) is *checked* once a second. On the `consensus` channel, the connection
/// for Raft's messages, each check sends a `DelayReport` in a `pong` frame. The report echoes the
/// peer's last time stamp, and has the sender's own measurements.
///
/// A report lists only round trips of 20 ms or more. In a cluster that is overloaded or spans
/// regions, that can be all of them. The list is not shortened even then, because relays and the
/// problem `link_slow` need every entry.
extension PeeringInstance {
    /// A peer that has been silent for more checks than this has no valid measurement.
    private static var measuredChecksMaximum: Int { 2 }

    /// The peers that are connected and not silent, ascending. `reported` is what the peer itself
    /// has measured. It and `roundTrip` are nil for a peer that sends no reports.
    public var responsivePeers: [(node: NodeID, roundTrip: Duration?, reported: NodeDelays?)] {
        var peers: [(node: NodeID, roundTrip: Duration?, reported: NodeDelays?)] = []
        for index in links.indices where links[index].channel == .consensus {
            guard links[index].isOpen, links[index].watch.silentChecks <= Self.measuredChecksMaximum
            else { continue }
            let (node, meter) = (links[index].peer, meters[links[index].peer])
            peers.append(
                (node, meter?.peerDelays == nil ? nil : meter?.roundTrip, meter?.peerDelays))
        }
        return peers
    }

    /// Updates `ownDelays`, which the next reports carry. Call it about once a second.
    ///
    /// - Parameter sync: how long a sync of this node's write-ahead log takes.
    public mutating func updateDelays(sync: Duration) {
        var measured = SortedMap<NodeID, Duration>()
        for peer in responsivePeers { measured[peer.node] = peer.roundTrip }
        ownDelays = NodeDelays()
        ownDelays.sync = sync
        for index in links.indices where links[index].channel == .consensus {
            let node = links[index].peer
            guard let time = measured[node] else {
                ownDelays.unmeasured.append(node)
                continue
            }
            if time >= NodeDelays.roundTripMinimum { ownDelays.roundTrips[node] = time }
        }
    }

    /// Sends something that shows the peer that the link works.
    mutating func keepAlive(
        _ index: Int, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        let (peer, channel) = (links[index].peer, links[index].channel)
        guard channel == .consensus, case .open(_, let process) = links[index].state,
            let report = meters[peer]?.report(ownDelays, at: moment.monotonic)
        else {
            _ = send([], to: peer, over: channel, at: moment, into: &directives)
            return
        }
        send(.pong, report.encoded(), to: process, onLink: index, moment, &directives)
    }

    mutating func takePong(
        _ frame: PeerFrame, onLink index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        do throws(DecodeFailure) {
            guard links[index].channel == .consensus,
                let report = try DelayReport.decode(frame.payload)
            else { return }
            meters.update(links[index].peer) { $0.receive(report, at: moment.monotonic) }
        } catch {
            reject(connection, .frame(.undecodable(error)), at: moment, into: &directives)
        }
    }

    /// Starts measuring a link that has just opened. The last exchange of its handshake is the
    /// first sample.
    mutating func beginMeasuring(_ index: Int, greetedAt: Instant, now: Instant) {
        guard links[index].channel == .consensus else { return }
        let peer = links[index].peer
        meters[peer] = RoundTripMeter(replacing: meters[peer], greetedAt: greetedAt, now: now)
    }

    // MARK: Handshakes

    /// The time for one step of a handshake on this link.
    ///
    /// A link that cannot open cannot be measured. So that a very slow link can still open, the
    /// limit also grows with the *outage*: the time for which no direct connection to the peer has
    /// worked. Both ends know that time.
    func greetingTimeout(of index: Int, at now: Instant) -> Duration {
        let outage = links[index].condition == .works ? .zero : now - links[index].since
        let measured = meters[links[index].peer]?.roundTrip ?? .zero
        return greetingTimeout(outage: outage, roundTrip: measured)
    }

    /// The time for one step of a handshake on a connection whose peer is not known yet.
    func greetingTimeout(at now: Instant) -> Duration {
        var since = now
        for index in links.indices where links[index].condition != .works {
            since = min(since, links[index].since)
        }
        var slowest = Duration.zero
        for (peer, meter) in meters where !links.range(of: peer).isEmpty {
            slowest = max(slowest, meter.roundTrip)
        }
        return greetingTimeout(outage: now - since, roundTrip: slowest)
    }

    /// The longest of three times: the configured limit; half of the outage, up to twice that
    /// limit; and three round trips, up to four times that limit.
    private func greetingTimeout(outage: Duration, roundTrip: Duration) -> Duration {
        let configured = settings.greetingTimeout
        return min(max(configured, min(outage / 2, configured * 2), roundTrip * 3), configured * 4)
    }

    /// The time for the handshake's ping and its answer, which are padded to test that the
    /// connection carries packets of full size. Each of the two gets the configured time of a step.
    func pingTimeout(of index: Int, at now: Instant) -> Duration {
        max(settings.greetingTimeout * 2, greetingTimeout(of: index, at: now))
    }
}
