import Coordination
import Base
import Settings
import ZooKeeperWire

// Touches, their confirmation, and the output that waits for it. See `SessionLease`.
extension CoordinationServiceInstance {
    /// The client has shown that it lives.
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

    /// Reports those of `slots` that were active. On the leader itself, updates its tracker.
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

    /// The leader or the link to it has changed, so a barrier says nothing about earlier touches.
    mutating func repeatUnconfirmedTouches() {
        touchRounds = []
        for slot in table.indices {
            guard let lease = table[slot].lease, lease.awaitsConfirmation else { continue }
            table[slot].lease?.touchedAt = lease.confirmedAt
            table[slot].isTouched = true
        }
    }

    // MARK: The end of a turn

    var hasConfirmedTouches: Bool {
        touchRounds.first?.barrier.map { $0 <= barriers.passed } ?? false
    }

    /// Extends the leases whose barriers are passed. This waits for the end of the turn: if a later
    /// leader has answered the barrier, `leaderChanged` follows the `applied` that passes it.
    mutating func extendLeases(into directives: inout [CoordinationServiceDirective]) {
        while hasConfirmedTouches {
            let round: TouchRound = touchRounds.removeFirst()
            for id in round.connections {
                guard let slot = table.slot(of: id), let lease = table[slot].lease else { continue }
                if !lease.hasEnded(at: now.monotonic) {
                    table[slot].lease?.confirmedAt = round.sentAt
                } else {
                    // An expiry may be in the log and not yet committed. Only a new handshake is
                    // ordered with it.
                    closeUnconfirmed(slot, into: &directives)
                }
            }
        }
    }

    /// Returns whether the connection's output has to wait for a confirmation.
    ///
    /// A client that is silent itself gets its events at once: a touch on its behalf would prolong
    /// a dead session. `closeLostLeases` ends its trust in time.
    mutating func holdOutput(_ slot: Int) -> Bool {
        guard var lease = table[slot].lease else { return false }
        defer { table[slot].lease = lease }
        let isActive: Bool =
            table[slot].isTouched || lease.awaitsConfirmation || lease.heldSince != nil
        guard isActive, !lease.covers(now.monotonic) else {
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

    /// Sends the touches that cannot wait for the next report, and joins a barrier for all touches
    /// of this turn.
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

    /// Call this every quarter of a tick.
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
