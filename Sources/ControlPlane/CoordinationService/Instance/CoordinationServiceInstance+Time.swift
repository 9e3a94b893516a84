public import Coordination
public import Base
import Settings
public import ZooKeeperWire

// Time, changes of the leader, and the expiry of sessions.
//
// A `slot` is a connection's index in `table`. A touch tells the leader that a session's client was
// active, and the leader's `tracker` finds the silent sessions. A barrier is a request for the
// commit index, which only a leader with a majority answers. `leaderEpoch` rises whenever this node
// learns of a leader. `ownTerm` is nil unless this node leads.
extension CoordinationServiceInstance {
    /// Advances the clock to the moment of an event. `timeDidAdvance` is called regularly, so a
    /// long gap means that this node did not run. What clients sent meanwhile may still be unread,
    /// so the gap does not count as silence.
    mutating func advanceClock(
        to moment: Moment, into directives: inout [CoordinationServiceDirective]
    ) {
        let nanoseconds = moment.monotonic.nanoseconds - now.monotonic.nanoseconds
        now = Moment(
            monotonic: max(now.monotonic, moment.monotonic), wall: moment.wall)
        guard nanoseconds > pauseNanoseconds else { return }
        let gap = Duration.nanoseconds(nanoseconds)
        tracker.pause(gap)
        for slot in table.indices where table[slot].isLive {
            table[slot].lastReceivedAt = min(table[slot].lastReceivedAt + gap, now.monotonic)
        }
        directives.append(.observe(.pauseNoticed(milliseconds: nanoseconds / 1_000_000)))
    }

    /// Call this when `nextDeadline` has come.
    public mutating func timeDidAdvance(
        to moment: Moment, machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        barriers.timeDidAdvance(to: now.monotonic)
        removeLeftWatches()
        continueAnswers(machine, into: &directives)
        guard now.monotonic >= nextTick else { return }
        nextTick = now.monotonic + settings.tick / 4
        tryWaitingHandshakes(into: &directives)
        closeSilentConnections(into: &directives)
        closeLostLeases(into: &directives)
        origins.forgetLostProposals(at: now.monotonic)
        reportTouches(into: &directives)
        closeLeaderlessConnections(into: &directives)
        // The last `continueClosing` may have been lost, so allow another.
        lastClosingCount = nil
        continueClosing(machine, into: &directives)
        beginExpiry(into: &directives)
        reap(machine, into: &directives)
    }

    // MARK: Leaders

    /// The leader of the group changed, as far as this node knows.
    public mutating func leaderChanged(
        to new: CoordinationLeadership, machine: CoordinationMachine, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        guard new != leadership else { return }
        if let term = ownTerm {
            silentSessions = SilentSessions(term: term, sessions: tracker.silent(at: now.monotonic))
        }
        leadership = new
        expiry = nil
        lastClosingCount = nil
        tracker = SessionTracker(tick: settings.tick)
        barriers.restart()
        repeatUnconfirmedTouches()
        guard hasLeader else {
            leaderlessSince = leaderlessSince ?? now.monotonic
            return
        }
        leaderlessSince = nil
        leaderEpoch += 1
        let isSameLeader = lastTerm == new.term
        lastTerm = new.term
        if isReadOnlyMode {
            isReadOnlyMode = false
            directives.append(.observe(.readOnlyEnded))
        }
        // A new leader does not know when clients were last active, so every session gets a whole
        // timeout.
        if ownTerm != nil { trackAll(machine) }
        for slot in table.indices where table[slot].isLive {
            if table[slot].isReadOnly {
                // The client reconnects and gets a session that can write.
                drop(slot, into: &directives)
                continue
            }
            // Send touches again that may have been lost. A new leader gets them only for recent
            // activity, because an old touch would prolong a dead session.
            let isRecent = now.monotonic - table[slot].lastReceivedAt < settings.tick
            if table[slot].isOpen, isSameLeader || isRecent { table[slot].isTouched = true }
            answerPendingPing(slot)
            advance(slot, machine, into: &directives)
        }
        tryWaitingHandshakes(into: &directives)
        continueClosing(machine, into: &directives)
    }

    /// Call this when `applied` has reported an entry of the present leader's own term.
    ///
    /// A command usually names the only Raft term in which it may enter the log (`proposalTerm`).
    /// If that is an earlier term and the command is unanswered, it is now lost for certain, and is
    /// proposed again. A command that names no term may still be on its way and be applied, so its
    /// connection is closed and the client reconnects. If this node has only lost and regained the
    /// same leader, in the same term, the timeout in `isWriteOverdue` closes the connection
    /// instead.
    public mutating func leaderSettled(
        machine: CoordinationMachine, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        guard let present = leadership.term else { return }
        for slot in table.indices where table[slot].isLive && hasUnansweredOfEarlierLeader(slot) {
            // A `closeSession` may be applied and still unanswered, while further entries delete
            // the session's znodes. It must not be proposed again.
            guard let term = table[slot].proposalTerm,
                machine.session(table[slot].session)?.isClosing == false
            else {
                drop(slot, into: &directives)
                continue
            }
            if term < present { proposeAgain(slot, into: &directives) }
        }
    }

    /// Returns the sessions that were silent for all the time that this node led. After a transfer
    /// of the leadership, the next leader passes them to `inherit`.
    public mutating func takeSilentSessions() -> SilentSessions? { silentSessions.take() }

    /// Call this on a new leader with the sessions from which the previous leader never heard. They
    /// get only the rest of their timeout, unless they were active since. Without this, repeated
    /// transfers of the leadership would keep a dead session alive.
    public mutating func inherit(
        _ silent: SilentSessions, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        // Only the direct predecessor's list counts. A leader in between may have heard from them.
        guard ownTerm?.rawValue == silent.term.rawValue &+ 1 else { return }
        for session in silent.sessions { tracker.shorten(session, at: now.monotonic) }
    }

    private func hasUnansweredOfEarlierLeader(_ slot: Int) -> Bool {
        guard table[slot].leaderEpoch != leaderEpoch else { return false }
        switch table[slot].stage {
        case .opening: return true
        case .open: return table[slot].queue.proposedCount > 0
        case .fresh, .answeringWord, .waiting: return false
        }
    }

    mutating func trackAll(_ machine: CoordinationMachine) {
        for session in machine.allSessions { tracker.takeOver(session, at: now.monotonic) }
    }

    /// Another node reports these sessions as active. Only the leader uses it.
    public mutating func touched(
        _ sessions: [CoordinationSessionID], at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        if isPlanted(.touchesOfOtherNodesIgnored) { return }
        guard ownTerm != nil else { return }
        for session in sessions { tracker.touch(session, at: now.monotonic) }
    }

    /// Closes connections when there has been no leader for too long. From then on, clients that
    /// accept a read-only server may read the old tree.
    private mutating func closeLeaderlessConnections(
        into directives: inout [CoordinationServiceDirective]
    ) {
        guard let since = leaderlessSince, !isReadOnlyMode,
            now.monotonic - since >= settings.leaderlessTimeout
        else { return }
        for slot in table.indices where table[slot].isLive {
            switch table[slot].stage {
            case .opening, .open: drop(slot, into: &directives)
            case .waiting:
                if !settings.servesReadOnly { drop(slot, into: &directives) }
            case .fresh, .answeringWord: break
            }
        }
        guard settings.servesReadOnly else { return }
        isReadOnlyMode = true
        directives.append(.observe(.readOnlyBegan))
        tryWaitingHandshakes(into: &directives)
    }

    // MARK: Connections

    /// Closes connections whose clients are silent, and those whose writes will never be answered.
    private mutating func closeSilentConnections(
        into directives: inout [CoordinationServiceDirective]
    ) {
        for slot in table.indices where table[slot].isLive {
            let silence = now.monotonic - table[slot].lastReceivedAt
            let isExpired =
                switch table[slot].stage {
                case .fresh, .answeringWord: silence > settings.handshakeTimeout
                case .waiting: false
                case .opening:
                    silence > settings.handshakeTimeout
                        || table[slot].leaderEpoch != leaderEpoch && hasLeader
                            && silence > settings.lostWriteTimeout
                case .open:
                    silence > .milliseconds(Int64(table[slot].timeoutMilliseconds))
                        + settings.tick || isWriteOverdue(slot)
                }
            if isExpired { drop(slot, into: &directives) }
        }
    }

    /// Returns whether a write that was sent to an earlier leader has been unanswered for too long.
    private func isWriteOverdue(_ slot: Int) -> Bool {
        guard hasLeader, table[slot].leaderEpoch != leaderEpoch,
            let first = table[slot].queue.first, case .proposed = first.work
        else { return false }
        return now.monotonic - first.arrivedAt > settings.lostWriteTimeout
    }

    /// The session that the connection uses or asks for. Its client has shown the password.
    func authenticatedSession(_ slot: Int) -> CoordinationSessionID? {
        switch table[slot].stage {
        case .open: table[slot].session
        case .waiting(let request, _, _), .opening(let request):
            request.session == .none ? nil : request.session
        case .fresh, .answeringWord: nil
        }
    }

    // MARK: Expiry

    /// Selects the sessions to expire. They expire only after a new barrier has proved that this
    /// node still leads, because a deposed leader gets no touches and would find live sessions
    /// silent.
    private mutating func beginExpiry(into directives: inout [CoordinationServiceDirective]) {
        guard let term = ownTerm, expiry == nil else { return }
        let overdue = tracker.overdue(
            at: now.monotonic, maximum: CoordinationBounds.sessionsExpiredPerEntryMaximum)
        guard !overdue.isEmpty else { return }
        expiry = PendingExpiry(barrier: barriers.join(), term: term, sessions: overdue)
    }

    /// Expires the selected sessions that are still silent, once the barrier is passed.
    mutating func finishExpiry(into directives: inout [CoordinationServiceDirective]) {
        guard let pending = expiry, pending.barrier <= barriers.passed else { return }
        expiry = nil
        guard ownTerm == pending.term else { return }
        expire(pending.sessions, pending.term, into: &directives)
    }

    private mutating func expire(
        _ sessions: [CoordinationSessionID], _ term: Term,
        into directives: inout [CoordinationServiceDirective]
    ) {
        let silent = tracker.stillOverdue(sessions, at: now.monotonic)
        guard !silent.isEmpty else { return }
        directives.append(.observe(.sessionsExpiring(count: silent.count)))
        directives.append(
            .propose(Self.bytes(of: .expireSessions(silent, term: term)), .housekeeping(term)))
    }

    /// Deletes containers that have become empty and znodes whose time to live is over.
    private mutating func reap(
        _ machine: CoordinationMachine, into directives: inout [CoordinationServiceDirective]
    ) {
        guard let term = ownTerm, now.monotonic >= nextReaping else { return }
        nextReaping = now.monotonic + settings.tick
        let paths = machine.reapCandidates(
            at: now.wall, maximum: CoordinationBounds.pathsReapedPerEntryMaximum)
        guard !paths.isEmpty else { return }
        directives.append(.propose(Self.bytes(of: .reap(paths)), .housekeeping(term)))
    }
}
