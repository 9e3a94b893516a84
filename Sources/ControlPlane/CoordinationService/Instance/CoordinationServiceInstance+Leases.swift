import Coordination
import Base
import Settings
import ZooKeeperWire

// Renews the leases of sessions, and holds output back while a lease is too old. A lease
// (`SessionLease`) is the time in which this node knows that a session cannot have expired. A reply
// late in the lease could let a client go on trusting its locks after the session has expired.
//
// A touch tells the leader that a session's client was active. A read barrier, which asks the
// leader for its commit index, follows the touch. Its answer confirms that the leader has received
// the touch, and renews the lease. A `slot` is a connection's index in `table`.
extension CoordinationServiceInstance {
    /// Records that the client was active. If its lease is too old for a reply, the touch is sent
    /// at the end of this iteration of the event loop, and not with the next periodic report.
    mutating func recordActivity(_ slot: Int) {
        if !table[slot].isTouched, table[slot].lease?.covers(now.monotonic) == false {
            awaitingTouch.append(slot)
        }
        table[slot].isTouched = true
    }

    /// Tells the leader which sessions were active here since the last call.
    mutating func reportTouches(into directives: inout [CoordinationServiceDirective]) {
        let closed: [CoordinationSessionID] = disconnected
        disconnected = []
        touch(table.indices, and: closed, into: &directives)
    }

    /// Sends touches for the active connections among `slots`, and for the sessions in `closed`. On
    /// the leader itself, it updates `tracker`, which has each session's last activity.
    private mutating func touch(
        _ slots: some Sequence<Int>, and closed: [CoordinationSessionID] = [],
        into directives: inout [CoordinationServiceDirective]
    ) {
        guard hasLeader else { return }
        let time: Instant = now.monotonic
        var active: [CoordinationSessionID] = closed
        var leased: [ConnectionID] = []
        for slot in slots
        where table[slot].isTouched && table[slot].isLive && !table[slot].isReadOnly {
            guard let session = authenticatedSession(slot) else { continue }
            table[slot].isTouched = false
            active.append(session)
            guard table[slot].isOpen, table[slot].lease != nil else { continue }
            table[slot].lease?.touchedAt = time
            leased.append(table[slot].id)
        }
        if !leased.isEmpty { touchRounds.append(TouchRound(sentAt: time, connections: leased)) }
        switch leadership {
        case .unknown: break
        case .own: for session in active { tracker.touch(session, at: time) }
        case .other(let leader, _):
            if !active.isEmpty { directives.append(.tellLeader(leader, active)) }
        }
    }

    /// Call this when the leader or the link to it has changed. Earlier touches may be lost, and a
    /// new barrier would not confirm them, so they are sent again.
    mutating func repeatUnconfirmedTouches() {
        touchRounds = []
        for slot in table.indices {
            guard let lease = table[slot].lease, lease.awaitsConfirmation else { continue }
            table[slot].lease?.touchedAt = lease.confirmedAt
            table[slot].isTouched = true
        }
    }

    // MARK: The end of an iteration of the event loop

    /// Whether the read barrier that follows the oldest unconfirmed touches is passed, which shows
    /// that the leader has received them.
    var hasConfirmedTouches: Bool {
        touchRounds.first?.barrier.map { $0 <= barriers.passed } ?? false
    }

    /// Renews the leases whose barriers are passed.
    ///
    /// A barrier that a later leader has answered confirms no touch. But `applied` passes such a
    /// barrier before `leaderChanged` discards the touches. So this runs only in `endTurn`, after
    /// both.
    mutating func extendLeases(into directives: inout [CoordinationServiceDirective]) {
        while hasConfirmedTouches {
            let round: TouchRound = touchRounds.removeFirst()
            for id in round.connections {
                guard let slot = table.slot(of: id), let lease = table[slot].lease else { continue }
                if !lease.hasEnded(at: now.monotonic) {
                    table[slot].lease?.confirmedAt = round.sentAt
                } else {
                    // The confirmation is too late: the session's expiry may be in the log, not yet
                    // committed. The client must reconnect, because its handshake goes through the
                    // log and so comes after such an expiry.
                    closeUnconfirmed(slot, into: &directives)
                }
            }
        }
    }

    /// Returns whether the connection's output must wait until the lease is renewed.
    ///
    /// A silent client gets its watch events at once, because a touch on its behalf would prolong a
    /// dead session. `closeLostLeases` closes its connection before the session can expire.
    mutating func holdOutput(_ slot: Int) -> Bool {
        guard var lease = table[slot].lease else { return false }
        defer { table[slot].lease = lease }
        let isActive: Bool =
            table[slot].isTouched || lease.awaitsConfirmation || lease.heldSince != nil
        guard isActive, !lease.covers(now.monotonic) else {
            // The held output may go now. The queued requests go on in the next iteration.
            if lease.heldSince != nil, !table[slot].queue.isEmpty { awaitTurn(slot) }
            (lease.heldSince, lease.sentAt) = (nil, now.monotonic)
            return false
        }
        lease.heldSince = lease.heldSince ?? now.monotonic
        if !lease.awaitsConfirmation {
            table[slot].isTouched = true
            awaitingTouch.append(slot)
        }
        return true
    }

    /// Sends the touches that cannot wait for the next periodic report. Then it asks for one
    /// barrier that confirms all touches of this iteration of the event loop.
    mutating func requestConfirmation(into directives: inout [CoordinationServiceDirective]) {
        if !awaitingTouch.isEmpty {
            let slots: [Int] = awaitingTouch
            awaitingTouch = []
            touch(slots, into: &directives)
        }
        for index in touchRounds.indices.reversed() {
            guard touchRounds[index].barrier == nil else { break }
            touchRounds[index].barrier = barriers.join()
        }
    }

    // MARK: Giving up

    /// Closes the connections whose leases could not be renewed. Call this every quarter of
    /// ZooKeeper's tick (`settings.tick`).
    mutating func closeLostLeases(into directives: inout [CoordinationServiceDirective]) {
        for slot in table.indices
        where table[slot].lease?.isLost(at: now.monotonic, margin: settings.tick / 2) == true {
            closeUnconfirmed(slot, into: &directives)
        }
    }

    /// Closes a connection without its unsent output. Its session may continue on another node.
    private mutating func closeUnconfirmed(
        _ slot: Int, into directives: inout [CoordinationServiceDirective]
    ) {
        directives.append(.observe(.sessionUnconfirmed(table[slot].id)))
        table[slot].isDirty = false
        drop(slot, into: &directives)
    }
}
