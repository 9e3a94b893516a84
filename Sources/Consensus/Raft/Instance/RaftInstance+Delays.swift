import Base
import Settings

// Time-outs that grow with the measured delays of disks and links. With fixed time-outs, a group on
// slow disks would abort each election before it ends. Each *allowance* of `RaftDelays` is the
// extra time for one kind of step.
//
// Raft's log is safe under any timing, and so are reads, since a quorum confirms each of them. So
// the delays may be wrong, stale, or different on each node.
//
// - Campaigning later and yielding only leave out a campaign, as a slow process might.
// - A waiting candidate may repeat its vote requests, because the network may duplicate them
//   anyway. Its vote and its log are durable, and do not change while it is a candidate.
// - Older pre-votes may count, because a pre-vote binds nobody. The vote itself is still refused
//   during a vote lease.
// - A leader may step down at any time, or later than usual, because being in office proves
//   nothing. A commit needs a durable quorum, and a read needs a round that began after it.
// - A leader with a slow disk may go on, because it counts itself only for durable entries.
// - A transfer may last longer. The target needs a quorum of votes like any candidate, and these
//   voters confirm no later round of the old term.
// - Slower followers may count in a change of voters. That test protects only availability. The
//   joint configuration protects the log.
//
// `DelayTests` checks these rules. A quarter of the simulator's Raft runs give each replica other,
// wrong delays.
extension RaftInstance {
    /// Replaces the measured delays. They also apply to an election that is running.
    public mutating func setDelays(_ delays: RaftDelays) { self.delays = delays }

    // MARK: Elections

    /// Whether an election in which this replica takes part may still succeed, given the delays.
    /// Another campaign would only abort it.
    func awaitsElection(at now: Instant) -> Bool {
        guard let electionAwaitedSince else { return false }
        // A refused vote suggests a split vote. The election should then be repeated soon, so wait
        // only as long as the fastest majority needs.
        let isUnopposed = role == .candidate && ballot?.refused == 0
        let delay = isUnopposed ? delays.slowest : delays.quorum
        return now - electionAwaitedSince < delay.writeAllowance
    }

    /// This replica has granted `rival` a pre-vote, and leaves it the time to request votes. Of two
    /// pre-candidates with equal logs, only the one with the higher node id yields like this.
    ///
    /// A replica yields only once until the term or the leader changes. Otherwise a rival that
    /// sends but does not receive would prevent all elections.
    mutating func yield(to rival: RaftMember, _ request: RaftMessage.VoteRequest, at now: Instant) {
        guard yieldedTerm != term else { return }
        let hasEqualLog = (request.lastTerm, request.lastIndex) == (log.lastTerm, log.lastIndex)
        if role == .preCandidate, hasEqualLog, identity.node < rival.node { return }
        (yieldedTerm, electionAwaitedSince) = (term, now)
    }

    // MARK: Leaders

    /// A follower counts as silent after this time without a response.
    var responseTimeout: Duration {
        settings.quorumTimeout + delays.slowest.answerAllowance
    }

    /// The time in which the target of a transfer must catch up and request votes.
    var transferTimeout: Duration {
        settings.electionTimeoutMinimum
            + min(delays.quorum.writeAllowance * 2, RaftDelays.Delay.allowanceMaximum)
    }

    /// A follower has caught up when it gets the end of the log within this time.
    var catchUpLimit: Duration {
        settings.electionTimeoutMinimum + delays.slowest.writeAllowance
    }

    /// Steps down because this leader's links to a quorum fail, and delays its next campaign. The
    /// followers' election time-outs begin only when the last heartbeat reaches them. Without the
    /// delay, this replica would campaign first, and might win again.
    mutating func makeWay(
        because reason: StepDownReason, at now: Instant, into directives: inout [RaftDirective]
    ) {
        follow(nil, because: reason, at: now, into: &directives)
        electionDeadline = electionDeadline + settings.electionTimeoutMaximum
    }

    /// How long a new leader stays in office even if a quorum takes too long to confirm its
    /// numbered heartbeats (rounds).
    ///
    /// If this replica has won a slow election, no other voter was much faster. Measurements that
    /// say otherwise are probably outdated, and new ones take about five round trips to arrive. The
    /// election's duration stands for one round trip.
    static func lateRoundsGrace(afterElectionOf time: Duration) -> Duration {
        min(time * 5, RaftDelays.Delay.allowanceMaximum)
    }

    /// Whether this leader's messages are so late that the other voters would do better without it.
    /// The leader must notice that itself: a congested link delays all heartbeats alike, so the
    /// followers see no pause and never campaign.
    func isTooLateToLead(at now: Instant) -> Bool {
        guard let limit = delays.roundMaximum, let timed = leadership?.timedRound,
            now - timed.began > limit, confirmedRound < timed.round, let leadership,
            now >= leadership.lateRoundsAllowedUntil
        else { return false }
        // The others must be able to elect a successor among themselves. Only those that have an
        // entry of this term count. The rest may even lack the configuration, and would elect this
        // node again and again.
        var able = respondingVoters(within: responseTimeout, at: now)
        for position in electorate.members.indices
        where position == electorate.ownPosition
            || leadership.followers[position].match < leadership.firstIndex
        {
            able &= ~electorate.bit(position)
        }
        return electorate.hasQuorum(able)
    }

    /// Starts measuring how long a quorum takes to confirm the newest round of heartbeats, unless
    /// an earlier round is still being measured.
    mutating func timeNewestRound(at now: Instant) {
        guard let round = leadership?.round, leadership?.timedRound?.round ?? 0 <= confirmedRound
        else { return }
        leadership?.timedRound = (round, now)
    }
}
