public import Base
import Settings

// Recovery of a group that has lost its majority for good. The paper does not cover it.
//
// One surviving replica goes on with its log as the only voter. The old replicas might return, and
// must then have no say. So the survivor begins a new era: it raises the upper half of its term,
// which makes the term higher than any that the old replicas can know. It ignores their votes and
// acknowledgements, and answers their requests by telling them that they are removed. Their nodes
// then join the group with new replicas.
//
// Two old replicas could still form a majority of the old configuration before they hear of the new
// era. So a node tells its replicas of each recovery that it learns of (`groupDidRecover`), and
// lets none of them lead until it knows of all recoveries (`setMayLead`).
extension RaftInstance {
    public var era: Era { term.era }

    /// True if another replica has recovered the group, which now goes on without this one. Never
    /// true of a replica that has no configuration yet (`isPassive`).
    public var isSuperseded: Bool { !isPassive && newestEra > era }

    /// Goes on as the only voter. Every entry in the log is committed, whether it was before or
    /// not. A halted replica first drops the entries from `haltIndex` on.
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
        dropHaltedEntries(into: &directives)
        append(RaftConfiguration(voters: [identity.member]), at: now, into: &directives)
        electionTimeoutElapsed(at: now, into: &directives)
        finishStep(at: now, into: &directives)
    }

    /// Another replica has recovered the group. This replica stops campaigning, and waits to be
    /// removed.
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

    /// Sets whether this replica may lead its group. If not, it still votes and takes entries.
    public mutating func setMayLead(
        _ mayLead: Bool, at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard mayLead != self.mayLead else { return }
        self.mayLead = mayLead
        if mayLead, leaderMember == nil {
            // The replicas of a group often get this permission at about the same moment. Those
            // with a lower priority wait longer, so that the others can win.
            let spread = settings.electionTimeoutMaximum - settings.electionTimeoutMinimum
            let delay =
                drawDuration(from: .zero, to: settings.heartbeatInterval * 3)
                + spread * Int(UInt8.max - priority) / Int(UInt8.max)
            // A candidate votes for itself, and a restarted voter may not vote before
            // `votesWithheldUntil`.
            let earliest = electorate.isOwnOnlyVoter ? now : max(now, votesWithheldUntil)
            electionDeadline = min(electionDeadline, earliest + delay)
        } else if !mayLead, role != .follower {
            follow(nil, because: .notAllowed, at: now, into: &directives)
        }
        finishStep(at: now, into: &directives)
    }

    /// Handles a message from a replica of another era, that is, from before or after a recovery.
    /// Returns true if that is all there is to do, and false if the caller must handle the message
    /// as usual. The result can be false even for another era. A replica without a configuration
    /// (`isPassive`) can join a later era. And announcements and bootstrap probes, with which nodes
    /// learn each other's replica ids, stay valid from an earlier era.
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
