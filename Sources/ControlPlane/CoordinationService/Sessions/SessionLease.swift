import Base

/// The time until which a node knows that a connection's session cannot have expired.
///
/// A client assumes that it holds its locks for two thirds of its timeout after the last byte that
/// it has received. If a node that is cut off from the leader went on answering, the leader could
/// expire the session and give a lock to a second client meanwhile. So a node answers only in the
/// first quarter of the lease, which is as long as the timeout. With the client's two thirds, that
/// leaves a twelfth for the network.
///
/// For example, the timeout is 12 s, and the last confirmed touch (a report to the leader that the
/// client was active) was sent at 0 s. The session cannot expire before 12 s. The node answers
/// until 3 s, so the client gives its locks up at 11 s, plus the network's delay. Later output
/// waits until another touch is confirmed.
struct SessionLease: Sendable {
    /// When the client's connect request or the last confirmed touch was sent to the leader. No
    /// leader counts the session's timeout from an earlier moment.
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

    /// Whether output may be sent at this time: the client's trust in its session would then end
    /// before the lease does.
    func covers(_ time: Instant) -> Bool { time < confirmedAt + timeout / 4 }

    /// Whether the connection must be closed.
    ///
    /// - Parameter margin: more than the time until the next call.
    func isLost(at now: Instant, margin: Duration) -> Bool {
        // Output has waited too long. Closing now leaves the client time to move its session to
        // another node.
        if let heldSince, now - heldSince >= timeout / 3 { return true }
        // A silent client got a watch event late in the lease, which restarted its timer. Only a
        // closed connection tells it in time that its session may expire.
        return !covers(sentAt) && hasEnded(at: now + margin)
    }
}
