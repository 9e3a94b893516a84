public import Base

/// Adds and removes links as the cluster grows and shrinks. There are two links to each peer, one
/// for each `PeerChannel`. Of two nodes, the one with the smaller id dials.
extension PeeringInstance {
    /// Replaces the list of peers, and closes the links to former ones. A new peer is dialled at
    /// once. If that peer is the one to dial, it is probed instead: this node connects only to see
    /// whether a process listens.
    public mutating func setPeers(
        _ peers: [NodeID], at now: Instant, into directives: inout [PeeringDirective]
    ) {
        for (connection, probe) in probes where !peers.contains(probe.peer) {
            probes.removeValue(forKey: connection)
            directives.append(.close(connection))
        }
        for node in meters.keys where !peers.contains(node) { meters[node] = nil }
        awaitsPeers = false
        let before = links
        links = PeerLinkTable(Self.links(of: identity.node, to: peers, at: now))
        let places = before.map { link in
            links.range(of: link.peer).first { links[$0].channel == link.channel }
        }
        for (link, place) in zip(before, places) {
            if let place {
                links[place] = link
            } else if let connection = link.connection {
                directives.append(.close(connection))
                if link.isOpen { directives.append(.lost(link.peer, link.channel)) }
            }
        }
        renumberLinks(to: places, into: &directives)
    }

    /// Updates the index in `links` by which each unfinished handshake names its link. Such
    /// handshakes belong to accepted connections, or to `trials`, which test whether a relayed link
    /// can be direct again.
    ///
    /// - Parameter places: the new index of each link; nil if it is gone.
    private mutating func renumberLinks(
        to places: [Int?], into directives: inout [PeeringDirective]
    ) {
        for (connection, trial) in trials {
            if let place = places[trial.link] {
                trials[connection]?.link = place
            } else {
                trials.removeValue(forKey: connection)
                directives.append(.close(connection))
            }
        }
        for (connection, newcomer) in unauthenticated {
            guard let challenge = newcomer.challenge else { continue }
            if let place = places[challenge.link] {
                unauthenticated[connection]?.challenge?.link = place
            } else {
                unauthenticated.removeValue(forKey: connection)
                directives.append(.close(connection))
            }
        }
    }

    static func links(of own: NodeID, to peers: [NodeID], at now: Instant) -> [PeerLink] {
        peers.filter { $0 != own }.sorted().flatMap { peer in
            PeerChannel.allCases.map { channel in
                var link = PeerLink(
                    peer: peer, channel: channel, dials: own < peer, state: .idle(retryAt: now),
                    since: now)
                // Probe a peer that should dial this node, to learn soon whether its process runs
                // at all.
                if !link.dials, channel == .consensus { link.probeAt = now }
                return link
            }
        }
    }
}
