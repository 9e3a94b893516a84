import Base
import Settings

// Elections (Raft §5.2, §5.4.1), with pre-vote and check-quorum from Ongaro's thesis (§9.6, §6.2).
//
// A replica that hears from its leader holds a *vote lease*: for the shortest election timeout it
// votes for no other candidate, unless that leader has asked for the election. So a node with a bad
// link cannot depose a working leader.
extension RaftInstance {
    // MARK: Terms

    /// A higher term makes this node a follower, unless the message only asks about a vote.
    mutating func adoptTerm(
        of message: RaftMessage, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard message.term > term else { return }
        switch message {
        case .preVoteRequest, .announcement, .removalNotice, .bootstrapProbe,
            .bootstrapProbeResponse:
            return
        case .preVoteResponse(let response) where response.isGranted: return
        case .voteRequest(let request) where isVoteWithheld(for: request, of: sender, at: now):
            return
        case .append, .heartbeat, .timeoutNow:
            hardState = HardState(term: message.term, vote: nil)
            leaderRound = 0
            follow(sender, because: .higherTerm, at: now, into: &directives)
        case .preVoteResponse, .voteRequest, .voteResponse, .appendResponse, .heartbeatResponse:
            let wasPreCandidate = role == .preCandidate
            hardState = HardState(term: message.term, vote: nil)
            leaderRound = 0
            follow(nil, because: .higherTerm, at: now, into: &directives)
            electionAwaitedSince = now
            // The pre-vote asked for a term that is over. Retry soon in the new one.
            if wasPreCandidate {
                retryElectionSoon(within: settings.heartbeatInterval * 3, at: now)
            }
        }
    }

    /// Becomes a follower of `newLeader` in the current term, and keeps the vote of this term.
    mutating func follow(
        _ newLeader: RaftMember?, because reason: StepDownReason, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        let isChange = role != .follower || leaderMember != newLeader
        let wasLeader = role == .leader
        if let reads = leadership?.reads.takeAll(), !reads.isEmpty {
            directives.append(.readRefused(reads))
        }
        if let transfer = leadership?.transfer { pendingTransferTarget = transfer.target.node }
        leadership = nil
        ballot = nil
        isTransferCampaign = false
        role = .follower
        leaderMember = newLeader
        if let newLeader { renewVoteLease(to: newLeader, at: now) }
        drawElectionTimeout()
        // Only a message from a leader postpones an election, never one from a candidate.
        if wasLeader || newLeader != nil { electionDeadline = now + electionTimeout }
        if isChange {
            directives.append(
                .observe(.becameFollower(of: newLeader?.node, term: term, because: reason)))
        }
        if let newLeader { transferDidEnd(under: newLeader.node, into: &directives) }
    }

    private mutating func renewVoteLease(to leader: RaftMember, at now: Instant) {
        voteLease = (leader, now + settings.electionTimeoutMinimum)
        (electionAwaitedSince, yieldedTerm) = (nil, nil)
        mayBeRestored = false
    }

    /// Records a message from the leader of this term. Returns false if the sender cannot be that
    /// leader.
    mutating func acceptLeader(
        _ sender: RaftMember, at now: Instant, into directives: inout [RaftDirective]
    ) -> Bool {
        if role != .follower || leaderMember == nil {
            guard role != .leader else {
                directives.append(.observe(.nonsense(from: sender.node)))
                return false
            }
            follow(sender, because: .heardLeader, at: now, into: &directives)
        }
        guard leaderMember == sender else {
            directives.append(.observe(.nonsense(from: sender.node)))
            return false
        }
        renewVoteLease(to: sender, at: now)
        electionDeadline = now + electionTimeout + delays.quorum.heartbeatAllowance
        return true
    }

    // MARK: Campaigning

    /// Prepares the first election of a group that was just made from a snapshot, as in a split.
    /// The group has never had a leader, so this replica has promised nothing and may vote at once.
    ///
    /// - Parameter campaigns: whether this replica asks for votes at once, and again after each
    ///   heartbeat interval, because the other replicas may not exist yet.
    public mutating func beginGroup(campaigns: Bool, at now: Instant) {
        (votesWithheldUntil, mayBeRestored) = (now, false)
        if campaigns { (eagerTerm, electionDeadline) = (term, now) }
    }

    mutating func electionTimeoutElapsed(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        // Start no new election while this replica is still writing a vote, for itself or for
        // another candidate. Otherwise a candidate with a slow disk would abandon each term before
        // it could request votes.
        if role == .follower || role == .candidate, barrier.holdsVote {
            electionDeadline = now + electionTimeout
            return
        }
        // Campaign only if no running election may still succeed, given the measured delays.
        guard awaitsElection(at: now) else { return startPreVote(at: now, into: &directives) }
        drawElectionTimeout()
        electionDeadline = now + electionTimeout
        // The requests or their responses may have been lost.
        if role == .candidate { requestVotes(into: &directives) }
    }

    /// Starts a pre-vote: asks whether a quorum would vote for this node, without changing any
    /// term.
    private mutating func startPreVote(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        transferDidEnd(under: nil, into: &directives)
        // Votes granted to an earlier pre-vote in this term still count, unless they are old.
        if role != .preCandidate || ballotIsOld(at: now) {
            ballot = Ballot(began: now)
            countOwnVote()
        }
        ballot?.forgetRefusals()
        if role != .preCandidate {
            role = .preCandidate
            directives.append(.observe(.becamePreCandidate(term: term)))
        }
        leaderMember = nil
        isTransferCampaign = false
        drawElectionTimeout()
        electionDeadline = now + (eagerTerm == term ? settings.heartbeatInterval : electionTimeout)
        let request = RaftMessage.preVoteRequest(
            .init(term: term.next, lastIndex: log.lastIndex, lastTerm: log.lastTerm))
        sendToVoters(request, into: &directives)
        campaignIfPreVoteWon(at: now, into: &directives)
    }

    private func ballotIsOld(at now: Instant) -> Bool {
        guard let ballot else { return true }
        return now - ballot.began > settings.electionTimeoutMaximum + delays.slowest.answerAllowance
    }

    private mutating func campaignIfPreVoteWon(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard let ballot, electorate.hasQuorum(ballot.granted), !awaitsElection(at: now) else {
            return
        }
        becomeCandidate(at: now, into: &directives)
    }

    mutating func becomeCandidate(at now: Instant, into directives: inout [RaftDirective]) {
        hardState = HardState(term: takeCampaignTerm(), vote: identity.node)
        votedReplica = identity.replica
        role = .candidate
        leaderMember = nil
        leaderRound = 0
        ballot = Ballot(began: now)
        drawElectionTimeout()
        electionDeadline = now + electionTimeout
        directives.append(.observe(.becameCandidate(term: term)))
        // The votes are requested in `candidacyDidPersist`, once this node's own vote is durable.
        holdCandidacy()
        if isPlanted(.candidateAsksBeforePersist) { requestVotes(into: &directives) }
    }

    // Deviates: Raft §5.2 — the term may rise by more than one. If this disk was restored from an
    // old copy, it has forgotten terms that may have had leaders already, and no term may have two
    // leaders. So a restarted voter that has not heard from a leader yet skips a random number of
    // terms. A risk remains if the cluster was also restarted between the old copy and a newer one,
    // because the voter may draw a term that this restart has reached. By default the chance is 1
    // in 50,000 for each term that the cluster has used since that restart.
    private mutating func takeCampaignTerm() -> Term {
        defer { mayBeRestored = false }
        let half = settings.termsSkippedMaximum / 2
        guard mayBeRestored, half > 0, !electorate.isOwnOnlyVoter else { return term.next }
        return max(term.next, Term(term.rawValue &+ UInt64(half + random.below(half))))
    }

    /// Counts this replica's vote for itself. A removed voter may campaign, but has no vote.
    private mutating func countOwnVote() {
        guard let position = electorate.ownPosition else { return }
        let voter = electorate.bit(position)
        ballot?.record(isGranted: true, by: voter)
    }

    private mutating func requestVotes(into directives: inout [RaftDirective]) {
        let request = RaftMessage.voteRequest(
            .init(
                term: term, lastIndex: log.lastIndex, lastTerm: log.lastTerm,
                isTransfer: isTransferCampaign))
        sendToVoters(request, into: &directives)
    }

    mutating func sendToVoters(_ message: RaftMessage, into directives: inout [RaftDirective]) {
        for position in electorate.members.indices
        where position != electorate.ownPosition && electorate.isVoter(position) {
            directives.append(.send(message, to: electorate.members[position]))
        }
    }

    /// This node's vote is durable, and so is the log that the requests describe. Requesting votes
    /// any earlier could elect a log whose tail is then lost in a crash.
    mutating func candidacyDidPersist(at now: Instant, into directives: inout [RaftDirective]) {
        electionAwaitedSince = now
        requestVotes(into: &directives)
        countOwnVote()
        becomeLeaderIfElected(at: now, into: &directives)
    }

    // MARK: Voting

    mutating func receivePreVoteRequest(
        _ request: RaftMessage.VoteRequest, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        let isVoteAvailable = request.term > term || request.term == term && mayVote(for: sender)
        let isGranted =
            isVoteAvailable && isUpToDate(request)
            && !isVoteWithheld(for: request, of: sender, at: now)
        let response = RaftMessage.VoteResponse(
            term: isGranted ? request.term : term, isGranted: isGranted)
        // A pre-vote changes no state, so the response need not wait for the disk.
        directives.append(.send(.preVoteResponse(response), to: sender))
        // Postpone this replica's own campaign, so that the sender has time to request votes.
        if isGranted { self.yield(to: sender, request, at: now) }
        notifyIfRemoved(sender, into: &directives)
    }

    mutating func receiveVoteRequest(
        _ request: RaftMessage.VoteRequest, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        // If the request's term is still higher, `adoptTerm` has ignored it because of a vote
        // lease. Such a request gets no answer.
        guard request.term <= term else { return }
        let isGranted =
            request.term == term && mayVote(for: sender) && isUpToDate(request)
            && !isVoteWithheld(for: request, of: sender, at: now)
        if isGranted {
            hardState = HardState(term: term, vote: sender.node)
            votedReplica = sender.replica
        }
        let response = RaftMessage.VoteResponse(term: term, isGranted: isGranted)
        sendWhenDurable(.voteResponse(response), to: sender, into: &directives)
    }

    /// Postpones this node's own election, now that its vote for another candidate is durable. A
    /// request that it refuses postpones nothing (Apache Ratis, RATIS-980).
    mutating func voteDidPersist(at now: Instant) {
        guard role == .follower, leaderMember == nil else { return }
        electionAwaitedSince = now
        electionDeadline = now + electionTimeout
    }

    private func mayVote(for candidate: RaftMember) -> Bool {
        guard let vote = hardState.vote else { return leaderMember == nil }
        return vote == candidate.node && votedReplica == candidate.replica
    }

    /// The log with the later last term wins, then the longer log (Raft §5.4.1).
    private func isUpToDate(_ request: RaftMessage.VoteRequest) -> Bool {
        (request.lastTerm, request.lastIndex) >= (log.lastTerm, log.lastIndex)
    }

    /// True while this node must not vote for another candidate: it heard from a leader recently,
    /// or may have done so before it restarted.
    private func isVoteWithheld(
        for request: RaftMessage.VoteRequest, of candidate: RaftMember, at now: Instant
    ) -> Bool {
        // A vote lease protects a leader. It does not apply if that leader has asked for this
        // election, or is the candidate itself.
        if request.isTransfer { return false }
        if now < votesWithheldUntil { return true }
        if role == .leader {
            return isQuorumResponding(within: settings.electionTimeoutMinimum, at: now)
        }
        guard let voteLease, voteLease.leader != candidate else { return false }
        return now < voteLease.until
    }

    // MARK: Counting votes

    mutating func receivePreVoteResponse(
        _ response: RaftMessage.VoteResponse, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        if isPlanted(.preVoteCountedAsVote), role == .candidate {
            return receiveVoteResponse(response, from: sender, at: now, into: &directives)
        }
        guard role == .preCandidate, let position = electorate.position(of: sender) else { return }
        guard !response.isGranted || response.term == term.next else { return }
        let voter = electorate.bit(position)
        ballot?.record(isGranted: response.isGranted, by: voter)
        campaignIfPreVoteWon(at: now, into: &directives)
        if role == .preCandidate {
            retrySoonIfUnlikelyToWin(delay: settings.heartbeatInterval * 3, at: now)
        }
    }

    mutating func receiveVoteResponse(
        _ response: RaftMessage.VoteResponse, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard role == .candidate, response.term == term,
            let position = electorate.position(of: sender)
        else { return }
        let voter = electorate.bit(position)
        ballot?.record(isGranted: response.isGranted, by: voter)
        becomeLeaderIfElected(at: now, into: &directives)
        guard role == .candidate, let ballot else { return }
        retrySoonIfUnlikelyToWin(delay: settings.electionTimeoutMinimum, at: now)
        if electorate.isLost(refused: ballot.refused) {
            follow(nil, because: .electionLost, at: now, into: &directives)
        }
    }

    /// Campaigns again before a full timeout has passed, if one more refusal or one failed voter
    /// would lose the election. Pre-vote makes the early retry harmless, and it resolves split
    /// votes sooner.
    private mutating func retrySoonIfUnlikelyToWin(delay: Duration, at now: Instant) {
        guard let ballot, electorate.isLost(refused: ballot.refused, margin: 1) else { return }
        retryElectionSoon(within: delay, at: now)
    }

    private mutating func retryElectionSoon(within delay: Duration, at now: Instant) {
        let shortest = settings.heartbeatInterval
        let again = now + drawDuration(from: shortest, to: max(shortest, delay))
        electionDeadline = min(electionDeadline, again)
    }

    private mutating func becomeLeaderIfElected(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard let ballot, electorate.hasQuorum(ballot.granted) else { return }
        self.ballot = nil
        role = .leader
        leaderMember = identity.member
        voteLease = nil
        electionAwaitedSince = nil
        directives.append(.observe(.becameLeader(term: term)))
        beginLeadership(electionTime: now - ballot.began, at: now, into: &directives)
    }

    // MARK: Randomness

    mutating func drawElectionTimeout() {
        electionTimeout = drawDuration(
            from: settings.electionTimeoutMinimum, to: settings.electionTimeoutMaximum)
        // A lower priority lengthens the timeout, by at most the difference between the longest and
        // the shortest timeout. Such a node then usually campaigns only if the others do not.
        let spread = settings.electionTimeoutMaximum - settings.electionTimeoutMinimum
        electionTimeout += spread * Int(UInt8.max - priority) / Int(UInt8.max)
    }

    /// Sets the election priority: 255 campaigns first, 0 last. It applies from the next election
    /// timeout on. A node with priority 0 can still win if it is the only one left.
    public mutating func setPriority(_ priority: UInt8) {
        self.priority = priority
        drawElectionTimeout()
    }

    mutating func drawDuration(from shortest: Duration, to longest: Duration) -> Duration {
        let spread = UInt64(longest.nanoseconds - shortest.nanoseconds)
        return .nanoseconds(shortest.nanoseconds + Int64(random.below(spread + 1)))
    }
}
