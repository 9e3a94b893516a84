public import Base
import Settings

// Linearizable reads without writing to the log: ReadIndex (Ongaro's thesis, §6.4).
//
// A leader may have been deposed without knowing it. So before it answers a read, it sends a
// numbered *round* of heartbeats, and waits until a quorum has confirmed that round. A query
// from a follower can bring that follower's confirmation along. If the two replicas are a quorum,
// the read needs no round.
extension RaftInstance {
    /// Asks for an index at which the read may be answered. `readReady` or `readRefused` follows,
    /// now or later.
    public mutating func requestRead(
        _ id: RequestID, at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard let waiting = leadership?.reads.count, waiting < settings.readsWaitingMaximum else {
            directives.append(.readRefused([id]))
            return
        }
        leadership?.reads.add(id)
        beginReadRound(at: now, into: &directives)
        finishStep(at: now, into: &directives)
    }

    /// What this replica can confirm to the leader on `node`, for a query that is sent now. Nil
    /// unless it follows that leader, and would respond to its heartbeat.
    ///
    /// It changes nothing, but is `mutating` so that the compiler does not copy the instance.
    public mutating func confirmation(of node: NodeID) -> LeaderConfirmation? {
        var followed: RaftMember? = leaderMember
        if isPlanted(.confirmedTermNotCompared) { followed = configuration.voter(on: node) }
        // Unlike `isSuperseded`, this also holds for a voter that has no configuration yet.
        var knowsLaterEra: Bool = newestEra > era
        if isPlanted(.supersededReplicaConfirms) { knowsLaterEra = false }
        var confirmation: LeaderConfirmation?
        if let followed, followed.node == node, role != .leader, !knowsLaterEra, !isRemoved {
            confirmation = LeaderConfirmation(
                follower: identity.member, leader: followed, term: term)
        }
        if isPlanted(.confirmationCached) {
            if let confirmation { cachedConfirmations[node] = confirmation }
            return cachedConfirmations[node]
        }
        return confirmation
    }

    /// The index at which the read that came with `confirmation` may be answered. Nil if the read
    /// needs a round, and so `requestRead`.
    public func readIndex(confirmedBy confirmation: LeaderConfirmation) -> LogIndex? {
        var isOwnTerm: Bool = confirmation.term == term
        if isPlanted(.confirmedTermNotCompared) { isOwnTerm = true }
        var follower: RaftMember = confirmation.follower
        if isPlanted(.confirmationMatchedByNode) {
            follower = configuration.voter(on: follower.node) ?? follower
        }
        guard role == .leader, confirmation.leader == identity.member, isOwnTerm, knowsCommitIndex,
            let position = electorate.position(of: follower)
        else { return nil }
        // A leader that is being removed has no vote.
        let own: Electorate.Voters = electorate.ownPosition.map { electorate.bit($0) } ?? 0
        if isPlanted(.learnerConfirms), !electorate.isVoter(position) { return commitIndex }
        return electorate.hasQuorum(own | electorate.bit(position)) ? commitIndex : nil
    }

    /// Begins a round of heartbeats for the waiting reads, unless `ReadQueue.roundsMaximum` rounds
    /// are in flight.
    mutating func beginReadRound(at now: Instant, into directives: inout [RaftDirective]) {
        guard leadership?.reads.mayBeginRound == true, knowsCommitIndex else { return }
        beginRound(at: now, into: &directives)
    }

    /// A leader knows the commit index only after it has committed an entry of its own term (Raft
    /// §8).
    var hasCommittedInTerm: Bool {
        guard let leadership else { return false }
        return commitIndex >= leadership.firstIndex
    }

    private var knowsCommitIndex: Bool {
        if isPlanted(.readBeforeOwnTermCommits) { return true }
        return hasCommittedInTerm
    }

    /// Begins a round: sends numbered heartbeats, which ask the followers to confirm that this node
    /// still leads. Any response to this round, or to a later one, was sent after the round began.
    mutating func beginRound(at now: Instant, into directives: inout [RaftDirective]) {
        guard let round = leadership.map({ $0.round + 1 }) else { return }
        leadership?.round = round
        let includesLearners = takeLearnersTurn(at: now)
        for position in electorate.members.indices where position != electorate.ownPosition {
            guard includesLearners || electorate.isVoter(position) else { continue }
            guard let follower = leadership?.followers[position] else { return }
            let commit = min(commitIndex, follower.match)
            leadership?.followers[position].didSend(commit: commit)
            let heartbeat = RaftMessage.Heartbeat(term: term, commit: commit, round: round)
            directives.append(.send(.heartbeat(heartbeat), to: electorate.members[position]))
        }
        if knowsCommitIndex {
            leadership?.reads.roundDidBegin(round, commit: commitIndex)
        }
        answerReads(at: now, into: &directives)
    }

    /// Whether the round that begins now also goes to the learners. No quorum counts their
    /// responses. So if there are many learners, they get only enough heartbeats to keep following
    /// this leader.
    private mutating func takeLearnersTurn(at now: Instant) -> Bool {
        let learnersCount = electorate.members.count - electorate.votersCount
        guard learnersCount > Limits.smallClusterNodesMaximum else { return true }
        if let due = leadership?.learnersDeadline, now < due { return false }
        let next = Self.nextMultiple(of: durations.learnerHeartbeat, after: now)
        leadership?.learnersDeadline = next
        return true
    }

    /// Answers the reads whose round a quorum has confirmed, and begins the next round.
    mutating func answerReads(at now: Instant, into directives: inout [RaftDirective]) {
        guard let count = leadership?.reads.count, count > 0 else { return }
        let confirmed = confirmedRound
        for batch in leadership?.reads.takeConfirmed(through: confirmed) ?? [] {
            directives.append(.readReady(batch.reads, at: batch.index))
        }
        beginReadRound(at: now, into: &directives)
    }

    /// The newest round that a quorum has confirmed, counting this node.
    var confirmedRound: UInt64 {
        guard let leadership else { return 0 }
        let own = electorate.ownPosition
        return electorate.reached {
            $0 == own ? leadership.round : leadership.followers[$0].round
        }
    }
}
