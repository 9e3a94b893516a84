import Base

/// The connections that this node relays between two other nodes, which cannot reach each other
/// directly. The code calls such a relayed connection a detour.
struct PeerDetours: Sendable {
    /// A peer's announcement that it will open a connection to this node, to be relayed to
    /// `acceptor`.
    private struct Request: Sendable {
        let dialer: NodeID
        let acceptor: NodeID
        let nonce: PeerNonce
        let until: Instant
    }

    /// One of the two connections of a relay. `other` is the second one.
    private struct End: Sendable {
        let other: ConnectionID
        /// The dialer's first frame, which is forwarded once this connection is established; nil
        /// from then on.
        var hello: Bytes?
    }

    private var requests: [Request] = []
    private var ends: SortedMap<ConnectionID, End> = SortedMap()

    /// Records the announcement of `dialer`, which is valid until `until`.
    mutating func expect(
        _ dialer: NodeID, for acceptor: NodeID, _ nonce: PeerNonce, until: Instant, at now: Instant
    ) {
        requests.removeAll { $0.until <= now }
        requests.append(Request(dialer: dialer, acceptor: acceptor, nonce: nonce, until: until))
    }

    /// Whether a peer has announced this connection over its authenticated connection to this node.
    /// If so, the announcement is used up. The nonce in `hello`, the connection's first frame,
    /// proves the sender, because only that peer knows it.
    mutating func takeRequest(for hello: PeerHello, at now: Instant) -> Bool {
        let place = requests.firstIndex {
            $0.dialer == hello.dialer && $0.acceptor == hello.acceptor && $0.nonce == hello.nonce
                && $0.until > now
        }
        if let place { requests.remove(at: place) }
        return place != nil
    }

    /// Starts relaying between `accepted` and `dialled`, which is not established yet.
    mutating func join(_ accepted: ConnectionID, _ dialled: ConnectionID, hello: Bytes) {
        ends[accepted] = End(other: dialled)
        ends[dialled] = End(other: accepted, hello: hello)
    }

    /// What to send first over a connection that has just been established; nil if it is not
    /// relayed.
    mutating func connected(_ connection: ConnectionID) -> Bytes? {
        guard let hello = ends[connection]?.hello else { return nil }
        ends[connection]?.hello = nil
        return hello
    }

    /// The connection to which this one's bytes are forwarded; nil if it is not relayed.
    func other(than connection: ConnectionID) -> ConnectionID? { ends[connection]?.other }

    /// Ends the relay; returns the other connection, which must be closed.
    mutating func end(_ connection: ConnectionID) -> ConnectionID? {
        guard let end = ends.removeValue(forKey: connection) else { return nil }
        ends.removeValue(forKey: end.other)
        return end.other
    }
}
