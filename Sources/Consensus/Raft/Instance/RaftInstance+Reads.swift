public import Base
import Settings

// Linearizable reads without writing to the log: ReadIndex (Ongaro's thesis, §6.4).
//
// A leader may have been deposed without knowing it. So before it answers a read, it sends a
// numbered *round* of heartbeats, and waits until a quorum has confirmed that round. A query
// from a follower can bring that follower's confirmation along. If the two replicas are a quorum,
// the read needs no round.
//
// A round for reads goes first to the *prompt* voters, whose responses have completed the last
// quorum. If n2 was faster than n3, only n2 is woken. Should n2 not respond soon, n3 gets the same
// round. That timer only decides who is asked: the read still waits for a quorum.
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
        let voters: Electorate.Voters = promptQuorum
        beginRound(asking: voters, includesLearners: false, at: now, into: &directives)
    }

    /// This replica and the prompt voters. All voters if those are no quorum, as at a new leader.
    private var promptQuorum: Electorate.Voters {
        guard let leadership else { return 0 }
        var voters: Electorate.Voters = 0
        for position in electorate.members.indices
        where position == electorate.ownPosition || leadership.followers[position].isPrompt {
            voters |= electorate.bit(position)
        }
        return electorate.hasQuorum(voters) ? voters : electorate.voters
    }

    /// Sends the newest round to the other voters, if reads have waited too long for the prompt
    /// ones.
    mutating func askOtherVotersIfDue(at now: Instant, into directives: inout [RaftDirective]) {
        guard let due = leadership?.otherVotersDeadline, now >= due else { return }
        let voters: Electorate.Voters = electorate.voters
        sendRound(to: voters, includesLearners: false, at: now, into: &directives)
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

    /// Begins the round that the heartbeat interval causes, which goes to all voters.
    mutating func beginTimedRound(at now: Instant, into directives: inout [RaftDirective]) {
        let voters: Electorate.Voters = electorate.voters
        let includesLearners: Bool = takeLearnersTurn(at: now)
        beginRound(asking: voters, includesLearners: includesLearners, at: now, into: &directives)
    }

    /// Begins a round: sends numbered heartbeats, which ask the followers to confirm that this node
    /// still leads. Any response to this round, or to a later one, was sent after the round began.
    private mutating func beginRound(
        asking voters: Electorate.Voters, includesLearners: Bool, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard let round = leadership.map({ $0.round + 1 }) else { return }
        leadership?.round = round
        if knowsCommitIndex {
            leadership?.reads.roundDidBegin(round, commit: commitIndex)
        }
        sendRound(to: voters, includesLearners: includesLearners, at: now, into: &directives)
    }

    /// Sends the newest round to those of these followers to which it was not sent yet.
    private mutating func sendRound(
        to voters: Electorate.Voters, includesLearners: Bool, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard let round = leadership?.round else { return }
        for position in electorate.members.indices where position != electorate.ownPosition {
            let isAmongVoters: Bool = voters & electorate.bit(position) != 0
            guard electorate.isVoter(position) ? isAmongVoters : includesLearners,
                let follower = leadership?.followers[position], follower.roundSent < round
            else { continue }
            let commit = min(commitIndex, follower.match)
            leadership?.followers[position].didSend(commit: commit)
            leadership?.followers[position].roundSent = round
            let heartbeat = RaftMessage.Heartbeat(term: term, commit: commit, round: round)
            directives.append(.send(.heartbeat(heartbeat), to: electorate.members[position]))
        }
        if voters == electorate.voters {
            leadership?.otherVotersDeadline = nil
        } else if leadership?.otherVotersDeadline == nil {
            let deadline: Instant = now + durations.promptResponse
            leadership?.otherVotersDeadline = deadline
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
        if leadership?.reads.count == 0 { leadership?.otherVotersDeadline = nil }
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
