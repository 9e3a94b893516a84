public import Coordination
public import Base
import Settings
import ZooKeeperWire

// Handles applied log entries. Clients get first the watch events, then the replies to writes, and
// then the answers to reads.
//
// A `slot` is a connection's index in `table`. `tracker` finds silent sessions on the leader, and
// `origins` counts the sessions that each host has opened here. A read barrier is passed when this
// node has applied all that was committed when it asked the leader. `ownTerm` is nil unless this
// node leads.
extension CoordinationServiceInstance {
    /// This node's replica has applied entries.
    ///
    /// Each entry's watch events are sent before its reply. Reads that waited for these entries are
    /// answered last, since they see the state after the last entry.
    ///
    /// - Parameters:
    ///   - effects: the effects of all entries since the last call, in order.
    ///   - index: the last entry, whether or not it was a command.
    ///   - machine: the state machine with exactly these entries applied.
    public mutating func applied(
        _ effects: [CoordinationEffect], through index: LogIndex, machine: CoordinationMachine,
        at moment: Moment, into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        appliedThrough = max(appliedThrough, index)
        (zxid, jumps) = (machine.zxid, machine.jumps)
        for effect in effects { handle(effect, machine, into: &directives) }
        tryWaitingHandshakes(into: &directives)
        advanceReady(machine, into: &directives)
        passBarriers(machine, into: &directives)
        continueClosing(machine, into: &directives)
    }

    /// A snapshot replaced the state of this node's replica. The changes in between fired no
    /// watches, so all clients must reconnect and set their watches again.
    public mutating func restored(
        through index: LogIndex, machine: CoordinationMachine, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        // This may lower both values. If this node's replica was replaced, the new one begins at a
        // lower index than the old one had reached. After a recovery that lost entries, it does not
        // catch up with the old one either.
        (appliedThrough, zxid, jumps) = (index, machine.zxid, machine.jumps)
        for slot in table.indices where table[slot].isLive {
            switch table[slot].stage {
            case .opening, .open: drop(slot, into: &directives)
            case .fresh, .answeringWord, .waiting: break
            }
        }
        origins.endAll { machine.session($0)?.isClosing ?? true }
        if ownTerm != nil {
            tracker = SessionTracker(tick: settings.tick)
            trackAll(machine)
        }
        tryWaitingHandshakes(into: &directives)
        passBarriers(machine, into: &directives)
    }

    private mutating func handle(
        _ effect: CoordinationEffect, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        switch effect {
        case .changed(let change):
            if !watches.isEmpty { fire(change) }
            if ownTerm != nil, let path = machine.subtreeAboveSoftQuota(around: change.path) {
                directives.append(.observe(.quotaExceeded(path)))
            }
        case .replied(let reply): receive(reply, machine, into: &directives)
        case .sessionOpened(let session):
            if session.owner.node == node, session.owner.incarnation == incarnation {
                origins.open(session.id, on: session.owner.connection)
            }
            if ownTerm != nil { tracker.track(session, at: now.monotonic) }
        case .sessionMoved(let session, let old):
            if ownTerm != nil { tracker.track(session, at: now.monotonic) }
            if old != session.owner { closeConnection(of: old, into: &directives) }
        case .sessionClosed(let id, let owner, let end):
            tracker.forget(id)
            origins.end(id)
            switch end {
            // The connection is closed after the reply.
            case .closed: break
            case .expired: closeConnection(of: owner, into: &directives)
            }
        }
    }

    /// Closes the connection of a session that has ended or has moved to another connection.
    private mutating func closeConnection(
        of owner: CoordinationOwner, into directives: inout [CoordinationServiceDirective]
    ) {
        guard owner.node == node, owner.incarnation == incarnation,
            let slot = table.slot(of: owner.connection)
        else { return }
        drop(slot, into: &directives)
    }

    /// Goes on with the next requests of the connections in `ready`, whose earlier requests have
    /// been answered.
    mutating func advanceReady(
        _ machine: CoordinationMachine, into directives: inout [CoordinationServiceDirective]
    ) {
        var position = 0
        while position < ready.count {
            let slot = ready[position]
            position += 1
            guard table[slot].isLive else { continue }
            if !table[slot].queue.isAllProposed { advance(slot, machine, into: &directives) }
            if table[slot].isPaused { resume(slot, machine, into: &directives) }
        }
        ready.removeAll(keepingCapacity: true)
    }

    /// Proposes to delete more ephemeral znodes of ended sessions, if there are any. It proposes
    /// again only when the number of ephemeral znodes has changed, which it takes as the sign that
    /// the last proposal was applied.
    mutating func continueClosing(
        _ machine: CoordinationMachine, into directives: inout [CoordinationServiceDirective]
    ) {
        guard let term = ownTerm, machine.closingSessionsCount > 0 else {
            lastClosingCount = nil
            return
        }
        let remaining = machine.counts.ephemerals
        guard lastClosingCount != remaining else { return }
        lastClosingCount = remaining
        directives.append(.propose(Self.bytes(of: .continueClosing), .housekeeping(term)))
    }
}
