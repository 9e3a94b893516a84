import Base

/// What a node knows of the time for which a connection's session is certain to live.
///
/// A client trusts its session for two thirds of its timeout after the last byte that it has
/// received. So a node may answer it only early in the lease: in the first quarter, which leaves a
/// twelfth for the way to the client.
struct SessionLease: Sendable {
    /// When the handshake or the last confirmed touch was sent. No leader's timeout began earlier.
    var confirmedAt: Instant
    /// When the last touch was sent to the present leader.
    var touchedAt: Instant
    var timeout: Duration
    /// Since when output waits for a confirmation.
    var heldSince: Instant?
    /// When output was last sent.
    var sentAt: Instant

    init(timeout: Duration, at now: Instant) {
        self.timeout = timeout
        (confirmedAt, touchedAt, sentAt) = (now, now, now)
    }

    /// Whether the leader may have expired the session by this time.
    func hasEnded(at time: Instant) -> Bool { time >= confirmedAt + timeout }

    var awaitsConfirmation: Bool { touchedAt > confirmedAt }

    /// Whether a client that is answered at this time stops trusting its session in time.
    func covers(_ time: Instant) -> Bool { time < confirmedAt + timeout / 4 }

    /// Whether the connection must be closed.
    ///
    /// - Parameter margin: more than the time until the next call.
    func isLost(at now: Instant, margin: Duration) -> Bool {
        // The client has the rest of the lease to move its session to another node.
        if let heldSince, now - heldSince >= timeout / 3 { return true }
        // A silent client got an event, so its own timer would run out too late.
        return !covers(sentAt) && hasEnded(at: now + margin)
    }
}
