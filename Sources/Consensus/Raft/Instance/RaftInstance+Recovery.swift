public import Base
import Settings

// Recovery of a group that has lost its majority for good; not in the paper.
//
// One replica goes on alone with its log, in a new era. It is the only voter, so it alone decides.
// The other replicas of the old configuration know only terms of earlier eras. Whatever they send
// is void, and the first answer from the new era tells them that they are removed. So their votes
// and acknowledgements never count, and they return as new replicas.
//
// Two of them could still form a majority of the old configuration before they hear of that. So
// their nodes tell them of a recovery that they know of (`groupDidRecover`), and let no replica
// lead before they know of all recoveries (`setMayLead`).
extension RaftInstance {
    public var era: Era { term.era }

    /// The group goes on in a later era than this replica's.
    public var isSuperseded: Bool { !isPassive && newestEra > era }

    /// Goes on as the only voter. Every entry in the log is committed, whether it was before or
    /// not.
    ///
    /// - Precondition: a configuration is in the log, and `era` is later than this replica's.
    public mutating func recover(
        in era: Era, at now: Instant, into directives: inout [RaftDirective]
    ) {
        invariant(!isPassive, "an empty replica cannot recover its group")
        invariant(era > self.era, "\(era) after \(self.era)")
        newestEra = max(newestEra, era)
        hardState = HardState(term: Term(firstOf: era), vote: identity.node)
        votedReplica = identity.replica
        leaderRound = 0
        voteLease = nil
        votesWithheldUntil = now
        follow(nil, because: .recovered, at: now, into: &directives)
        append(RaftConfiguration(voters: [identity.member]), at: now, into: &directives)
        electionTimeoutElapsed(at: now, into: &directives)
        finishStep(at: now, into: &directives)
    }

    /// Another replica has recovered the group. This one stands still until it is removed.
    public mutating func groupDidRecover(
        in era: Era, at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard era > newestEra else { return }
        newestEra = era
        if isSuperseded, role != .follower {
            follow(nil, because: .superseded, at: now, into: &directives)
        }
        finishStep(at: now, into: &directives)
    }

    /// Whether this replica may lead its group. If not, it still votes and takes entries.
    public mutating func setMayLead(
        _ mayLead: Bool, at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard mayLead != self.mayLead else { return }
        self.mayLead = mayLead
        if mayLead, leaderMember == nil {
            // Replicas of one group may lead from about the same moment on. Those with a lower
            // priority leave the others the time to win.
            let spread = settings.electionTimeoutMaximum - settings.electionTimeoutMinimum
            let delay =
                drawDuration(from: .zero, to: settings.heartbeatInterval * 3)
                + spread * Int(UInt8.max - priority) / Int(UInt8.max)
            // A campaign includes the own vote, which a restarted voter withholds like any other.
            let earliest = electorate.isOwnOnlyVoter ? now : max(now, votesWithheldUntil)
            electionDeadline = min(electionDeadline, earliest + delay)
        } else if !mayLead, role != .follower {
            follow(nil, because: .notAllowed, at: now, into: &directives)
        }
        finishStep(at: now, into: &directives)
    }

    /// Handles a message between replicas of different eras. Returns false if it is to be handled
    /// like any other: a replica without a configuration can join any era, and questions about a
    /// node's replica have no term.
    mutating func receiveFromOtherEra(
        _ message: RaftMessage, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) -> Bool {
        if message.term.era > era {
            guard !isPassive else { return false }
            guard !isRemoved else { return true }
            isRemoved = true
            if role != .follower { follow(nil, because: .superseded, at: now, into: &directives) }
            directives.append(.observe(.removedFromGroup))
            return true
        }
        guard message.term.era < max(era, newestEra) else { return false }
        switch message {
        case .announcement, .bootstrapProbe, .bootstrapProbeResponse: return false
        case .preVoteResponse, .voteResponse, .appendResponse, .heartbeatResponse, .removalNotice:
            return true
        case .preVoteRequest, .voteRequest, .append, .heartbeat, .timeoutNow:
            guard !isPassive, !isSuperseded else { return true }
            let notice = RaftMessage.RemovalNotice(term: term, index: configurationIndex)
            sendWhenDurable(.removalNotice(notice), to: sender, into: &directives)
            return true
        }
    }
}
