import Base
import Settings

// Replication from the leader to its followers (Raft §5.3), pipelined. Each follower has a window,
// which limits the entries that are sent but not acknowledged.
//
// A `position` is a replica's index in `electorate.members` and in the leader's `followers`. A
// `round` is the number of a heartbeat, which followers repeat to confirm that this node leads.
extension RaftInstance {
    // MARK: Leading

    mutating func beginLeadership(
        electionTime: Duration, at now: Instant, into directives: inout [RaftDirective]
    ) {
        let payload: Bytes = isTransferCampaign && marksTransfers ? LogEntry.transferMark : Bytes()
        isTransferCampaign = false
        let noop = LogEntry(index: log.lastIndex.next, term: term, kind: .noop, payload: payload)
        let progress = FollowerProgress(next: noop.index, now: now)
        leadership = Leadership(
            followers: Array(repeating: progress, count: electorate.members.count),
            firstIndex: noop.index,
            lateRoundsAllowedUntil: now + Self.lateRoundsGrace(afterElectionOf: electionTime),
            heartbeatDeadline: nextHeartbeat(after: now))
        // Entries of earlier terms commit only together with one of this term (Raft §5.4.2).
        log.append(CollectionOfOne(noop))
        sendAppendsToAll(into: &directives)
    }

    mutating func sendAppendsToAll(into directives: inout [RaftDirective]) {
        for position in electorate.members.indices where position != electorate.ownPosition {
            sendAppends(to: position, into: &directives)
        }
    }

    /// Heartbeats fall on multiples of their interval, so that those of all groups that this node
    /// leads can share network frames.
    private func nextHeartbeat(after now: Instant) -> Instant {
        Self.nextMultiple(of: settings.heartbeatInterval, after: now)
    }

    static func nextMultiple(of duration: Duration, after now: Instant) -> Instant {
        let interval = duration.nanoseconds
        let (quotient, remainder) = now.nanoseconds.quotientAndRemainder(dividingBy: interval)
        return Instant(nanoseconds: (remainder < 0 ? quotient : quotient + 1) * interval)
    }

    mutating func heartbeatIfDue(at now: Instant, into directives: inout [RaftDirective]) {
        guard let due = leadership?.heartbeatDeadline, now >= due else { return }
        // If this process was suspended, its followers' responses are still unread. So it checks
        // for a silent quorum only at the next heartbeat, after it has read them.
        let wasSuspended = now - due >= durations.suspension
        guard wasSuspended || isQuorumResponding(within: responseTimeout, at: now) else {
            return makeWay(because: .quorumSilent, at: now, into: &directives)
        }
        // The suspension must not count as time that a quorum took to confirm a round.
        if wasSuspended { leadership?.timedRound = nil }
        guard !isTooLateToLead(at: now) else {
            return makeWay(because: .quorumLate, at: now, into: &directives)
        }
        let next = nextHeartbeat(after: now)
        leadership?.heartbeatDeadline = next
        continueTransfer(at: now, into: &directives)
        guard diskAllowsHeartbeat(at: now, into: &directives) else { return }
        for position in electorate.members.indices {
            leadership?.followers[position].heartbeatIntervalDidPass()
        }
        beginTimedRound(at: now, into: &directives)
        timeNewestRound(at: now)
        continueConfigurationChange(at: now, into: &directives)
    }

    /// True if a quorum, counting this node, has responded after `now - duration`.
    ///
    /// Until a joint phase is committed, the outgoing voters suffice. So the leader stays in office
    /// and can revert the change if the incoming voters have failed.
    public func isQuorumResponding(within duration: Duration, at now: Instant) -> Bool {
        let responding = respondingVoters(within: duration, at: now)
        if electorate.outgoing != 0, !configurations.isCommitted {
            return Electorate.isMajority(responding, of: electorate.outgoing)
        }
        return electorate.hasQuorum(responding)
    }

    /// On a leader: whether the replica is this one, or has responded after `now - duration`.
    func responds(_ position: Int, within duration: Duration, at now: Instant) -> Bool {
        guard let last = leadership?.followers[position].lastResponseAt else { return false }
        return position == electorate.ownPosition || now - last < duration
    }

    func respondingVoters(within duration: Duration, at now: Instant) -> Electorate.Voters {
        var responding: Electorate.Voters = 0
        for position in electorate.members.indices {
            let bit = electorate.bit(position)
            if bit != 0, responds(position, within: duration, at: now) { responding |= bit }
        }
        return responding
    }

    // MARK: Sending

    /// Sends missing entries to the follower, as far as its window allows.
    mutating func sendAppends(to position: Int, into directives: inout [RaftDirective]) {
        // Change the progress in place: a copy would copy its window with each append.
        while leadership?.followers[position].maySend(settings) == true,
            let next = leadership?.followers[position].next, next <= log.lastIndex
        {
            guard sendAppend(to: position, into: &directives) else { return }
        }
    }

    /// Sends the next append. Returns false if the follower needs a snapshot.
    private mutating func sendAppend(
        to position: Int, into directives: inout [RaftDirective]
    ) -> Bool {
        guard let next = leadership?.followers[position].next else { return false }
        let entries = entriesToSend(from: next)
        guard send(entries, from: next, to: position, into: &directives) else { return false }
        leadership?.followers[position].didSend(
            through: entries.last?.index ?? next.previous,
            bytes: entries.reduce(0) { $0 + $1.payload.count }, commit: commitIndex)
        return true
    }

    private mutating func send(
        _ entries: [LogEntry], from next: LogIndex, to position: Int,
        into directives: inout [RaftDirective]
    ) -> Bool {
        guard let round = leadership?.round, let previousTerm = log.term(at: next.previous) else {
            leadership?.followers[position].becomeSnapshot()
            directives.append(.sendSnapshot(to: electorate.members[position]))
            return false
        }
        let request = RaftMessage.AppendRequest(
            term: term, previous: SnapshotPosition(index: next.previous, term: previousTerm),
            commit: commitIndex, round: round, entries: entries)
        directives.append(.send(.append(request), to: electorate.members[position]))
        return true
    }

    /// The entries for one append, from `first` on. Followers that need the same entries share one
    /// array.
    private mutating func entriesToSend(from first: LogIndex) -> [LogEntry] {
        guard first > log.base.index else { return [] }
        if let recent = recentEntries, recent.first == first { return recent.entries }
        let entries = log.entries(
            from: first, through: log.lastIndex, countMaximum: settings.appendEntriesMaximum,
            bytesMaximum: settings.appendBytesMaximum)
        recentEntries = (first, entries)
        return entries
    }

    // MARK: Responses

    mutating func receiveAppendResponse(
        _ response: RaftMessage.AppendResponse, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard
            let position = recordResponse(
                response.term, round: response.round, from: sender, at: now)
        else { return }
        switch response.outcome {
        case .matched(let index):
            guard index <= log.lastIndex else {
                directives.append(.observe(.nonsense(from: sender.node)))
                return
            }
            let firstIndex = log.firstIndex
            if leadership?.followers[position].didMatch(index, firstIndex: firstIndex) == true {
                advanceCommit()
                // If the other voters were faster than this node's disk, record how long they took.
                if commitIndex > log.durableIndex { barrier.othersDidCommit(commitIndex, at: now) }
                leadership?.hasNewCommit = true
                sendTimeoutNowIfCaughtUp(position, into: &directives)
            }
        case .rejected(let previous, let hint):
            // The last index at which the two logs can still match. Up to `hint.index` the follower
            // has no term above `hint.term`, so this log's entries with higher terms cannot match.
            let agreement = log.lastPosition(upTo: hint.index, termAtMost: hint.term).index
            _ = leadership?.followers[position].didReject(
                previous: previous, agreement: agreement)
        }
        sendAppends(to: position, into: &directives)
        answerReads(at: now, into: &directives)
    }

    mutating func receiveHeartbeatResponse(
        _ response: RaftMessage.HeartbeatResponse, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard
            let position = recordResponse(
                response.term, round: response.round, from: sender, at: now)
        else { return }
        if leadership?.followers[position].didRespondToHeartbeat(last: log.lastIndex) == true,
            let next = leadership?.followers[position].next
        {
            // Nothing was acknowledged since the last heartbeat. Probe with an empty append, even
            // if the window is full. If those entries have left the log, send a snapshot.
            _ = send([], from: next, to: position, into: &directives)
        }
        sendAppends(to: position, into: &directives)
        answerReads(at: now, into: &directives)
    }

    /// Records a response to this leader in this term, and returns the sender's position.
    private mutating func recordResponse(
        _ answerTerm: Term, round: UInt64, from sender: RaftMember, at now: Instant
    ) -> Int? {
        guard role == .leader, answerTerm == term, let newest = leadership?.round,
            let position = electorate.position(of: sender), round <= newest
        else { return nil }
        leadership?.followers[position].lastResponseAt = now
        leadership?.followers[position].hasResponded = true
        if let known = leadership?.followers[position].round, known < round {
            let isPrompt: Bool = confirmedRound < round
            leadership?.followers[position].isPrompt = isPrompt
            leadership?.followers[position].round = round
        }
        return position
    }

    // MARK: Committing

    /// Commits what a quorum has made durable. The leader counts like any other voter, so entries
    /// may commit before the leader has written them (thesis §10.2.1).
    mutating func advanceCommit() {
        guard let leadership else { return }
        let own = electorate.ownPosition
        let durable = log.durableIndex.rawValue
        let reached = LogIndex(
            electorate.reached {
                $0 == own ? durable : leadership.followers[$0].match.rawValue
            })
        guard reached > commitIndex, mayCommitByCounting(reached, in: leadership) else { return }
        // `uncommittedBytes` includes only the entries after this leader's first one.
        let counted = max(commitIndex, leadership.firstIndex).next
        self.leadership?.uncommittedBytes -= log.payloadBytes(from: counted, through: reached)
        commitIndex = reached
        self.leadership?.hasNewCommit = true
    }

    /// Entries of earlier terms are never committed by counting replicas (Raft §5.4.2, Figure 8).
    private func mayCommitByCounting(_ index: LogIndex, in leadership: Leadership) -> Bool {
        if isPlanted(.oldTermCommittedByCounting) { return true }
        return index >= leadership.firstIndex
    }

    /// Tells a new commit index to the followers that have the committed entries. The index travels
    /// with the next append or heartbeat, or after a delay with a heartbeat that asks for no
    /// response.
    ///
    /// The delay costs no latency, because the leader itself answers proposals and reads.
    mutating func sendCommitIndex(at now: Instant, into directives: inout [RaftDirective]) {
        guard role == .leader else { return }
        let isNoticePending = leadership?.commitNoticeDeadline != nil
        guard isNoticePending || leadership?.hasNewCommit == true else { return }
        leadership?.hasNewCommit = false
        let deadline = leadership?.commitNoticeDeadline ?? now + settings.commitNoticeDelay
        var isSent = true
        for position in electorate.members.indices where position != electorate.ownPosition {
            guard let match = leadership?.followers[position].match,
                let sent = leadership?.followers[position].commitSent
            else { return }
            let commit = min(commitIndex, match)
            guard commit > sent else { continue }
            guard deadline <= now else {
                isSent = false
                break
            }
            leadership?.followers[position].didSend(commit: commit)
            let heartbeat = RaftMessage.Heartbeat(term: term, commit: commit, round: 0)
            directives.append(.send(.heartbeat(heartbeat), to: electorate.members[position]))
        }
        leadership?.commitNoticeDeadline = isSent ? nil : deadline
    }

    /// Emits one batch of committed entries for the state machine. After a restart, hundreds of
    /// thousands may be due. Each call of `timeDidAdvance` emits only one more batch, so that the
    /// node can serve its other groups in between.
    mutating func applyCommitted(at now: Instant, into directives: inout [RaftDirective]) {
        guard appliedIndex < commitIndex, appliesSince == nil else { return }
        let entries = log.entries(
            from: appliedIndex.next, through: commitIndex,
            countMaximum: settings.applyEntriesMaximum, bytesMaximum: settings.applyBytesMaximum)
        appliedIndex = appliedIndex.advanced(by: entries.count)
        directives.append(.apply(entries))
        if appliedIndex < commitIndex { appliesSince = now }
    }

    /// Takes back the entries after `index` that `apply` has emitted, because the caller has no
    /// time for them in this turn. The next `timeDidAdvance` emits them again.
    public mutating func postponeApplying(after index: LogIndex, at now: Instant) {
        invariant(index >= log.base.index, "postponed after \(index), dropped \(log.base.index)")
        invariant(index <= appliedIndex, "postponed after \(index), applied \(appliedIndex)")
        appliedIndex = index
        if appliedIndex < commitIndex { appliesSince = now }
    }
}
