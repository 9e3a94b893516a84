public import Base
import Settings

// Configuration changes (Raft §6; Ongaro's thesis, §4). A change of learners takes one log entry. A
// change of voters takes two: the first begins a *joint phase*, in which decisions need majorities
// of both the outgoing and the incoming voters, and the second ends that phase. A `position` is a
// replica's index in `electorate`, which lists the replicas of the configuration in force.
extension RaftInstance {
    /// Starts a configuration change if this node leads and the group can make progress in the new
    /// configuration. Only one change runs at a time, and it finishes without further calls.
    ///
    /// - Parameter unableToStore: the nodes whose disks are full or hang. The caller must name
    ///   them, because in a group that writes nothing they do not fall behind.
    public mutating func change(
        _ change: ConfigurationChange, unableToStore: [NodeID] = [], at now: Instant,
        into directives: inout [RaftDirective]
    ) -> ConfigurationChangeOutcome {
        let outcome = begin(change, unableToStore: unableToStore, at: now, into: &directives)
        finishStep(at: now, into: &directives)
        return outcome
    }

    private mutating func begin(
        _ change: ConfigurationChange, unableToStore: [NodeID] = [], at now: Instant,
        into directives: inout [RaftDirective]
    ) -> ConfigurationChangeOutcome {
        guard let leadership else { return .refused(.notLeader(leader: leader)) }
        if leadership.transfer != nil { return .refused(.transferRunning) }
        // Until this leader has committed an entry of its term, it may not know of a change by an
        // earlier leader (Ongaro's erratum of 2015).
        guard mayChangeInTerm else { return .refused(.nothingCommittedInTerm) }
        guard !isChangeRunning else { return .refused(.changeRunning) }
        switch configuration.planned(change) {
        case .unchanged: return .unchanged
        case .refused(let refusal): return .refused(refusal)
        case .next(let next):
            if let refusal = risk(of: next, unableToStore: unableToStore, at: now) {
                return .refused(refusal)
            }
            self.leadership?.jointDeadline = next.isJoint ? now + settings.jointTimeout : nil
            append(next, at: now, into: &directives)
            return .accepted(index: log.lastIndex, term: term)
        }
    }

    private var mayChangeInTerm: Bool {
        if isPlanted(.changeBeforeOwnTermCommits) { return true }
        return hasCommittedInTerm
    }

    private var isChangeRunning: Bool {
        if isPlanted(.secondChangeAllowed) { return false }
        return !configurations.isCommitted || configuration.isJoint
    }

    /// Why the group could lose its quorum in `next` or on the way there; nil if no such risk is
    /// known.
    private func risk(
        of next: RaftConfiguration, unableToStore: [NodeID], at now: Instant
    ) -> ConfigurationChangeRefusal? {
        guard let leadership else { return .notLeader(leader: leader) }
        // A new leader sets `lastResponseAt` to the time of its election, so a dead follower seems
        // to respond for a while. Only actual responses count here.
        func isResponding(_ member: RaftMember) -> Bool {
            guard let position = electorate.position(of: member) else { return false }
            return responds(position, within: responseTimeout, at: now)
                && (position == electorate.ownPosition
                    || leadership.followers[position].hasResponded)
        }
        for member in next.voters where !configuration.isVoter(member) {
            guard let position = electorate.position(of: member) else {
                return .unknownMember(member.node)
            }
            let follower = leadership.followers[position]
            guard follower.isCaughtUp, isResponding(member) else {
                return .lagging(member.node, entries: follower.match.distance(to: log.lastIndex))
            }
        }
        for voters in [configuration.voters, next.voters]
        where voters.filter(isResponding).count <= voters.count / 2 {
            let all = RaftConfiguration(voters: configuration.voters, outgoing: next.voters)
            var silent: [NodeID] = []
            for member in all.members where !isResponding(member) && member.node != silent.last {
                silent.append(member.node)
            }
            return .quorumAtRisk(silent: silent)
        }
        // The response to a heartbeat needs no disk, so a voter can respond and yet be unable to
        // store entries.
        let unable =
            laggingMembers(at: now) + next.members.filter { unableToStore.contains($0.node) }
        // Positive if a majority of these voters responds and can store entries.
        func margin(of voters: [RaftMember]) -> Int {
            2 * voters.count { isResponding($0) && !unable.contains($0) } - voters.count
        }
        // Refuse only a change that makes matters worse. If no majority can store entries now, the
        // group may need several changes to get such a majority.
        guard margin(of: next.voters) <= 0,
            margin(of: next.voters) < margin(of: configuration.voters)
        else { return nil }
        return .cannotStore(next.voters.filter(unable.contains).map(\.node))
    }

    // MARK: Automatic steps

    /// Ends the joint phase as soon as both majorities have committed it, even if an earlier leader
    /// began it. `left` is the configuration without the outgoing voters.
    mutating func leaveJointIfCommitted(at now: Instant, into directives: inout [RaftDirective]) {
        guard role == .leader, configuration.isJoint, configurationIndex <= commitIndex,
            hasCommittedInTerm
        else { return }
        append(configuration.left, at: now, into: &directives)
    }

    /// Called at each heartbeat. Measures which followers have caught up, reverts a joint phase
    /// that is stuck, and promotes a learner that replaces its node's voter.
    mutating func continueConfigurationChange(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        for position in electorate.members.indices where position != electorate.ownPosition {
            let (last, limit) = (log.lastIndex, catchUpLimit)
            leadership?.followers[position].measureCatchUp(last: last, limit: limit, at: now)
        }
        revertJointIfStuck(at: now, into: &directives)
        // A node that has lost its disk returns as a learner with a new replica id. That learner
        // now replaces the node's old voter. Any leader can finish this replacement, because the
        // configuration shows that the node has both.
        for learner in configuration.learners where configuration.voter(on: learner.node) != nil {
            let outcome = begin(.promote(learner.node), at: now, into: &directives)
            if case .accepted = outcome { return }
        }
    }

    /// Returns to the old voters if the joint configuration that this leader has appended is not
    /// committed in time. Without this, new voters that fail would block the group for good.
    ///
    /// This is safe because the incoming voters cannot have decided anything alone. A leader that
    /// is elected in the joint phase also needs a majority of the outgoing voters, and such a
    /// majority commits the entry that reverts the change. Such a new leader would end the joint
    /// phase only after committing an entry of its own term.
    ///
    /// A later leader has no `jointDeadline`, and must not revert. Its predecessor may have ended
    /// the joint phase on some incoming voters, which could then elect a second leader.
    mutating func revertJointIfStuck(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard let deadline = leadership?.jointDeadline, now >= deadline, configuration.isJoint,
            !configurations.isCommitted
        else { return }
        append(configuration.reverted, at: now, into: &directives)
    }

    /// A removed leader steps down once its removal is committed, and tells the voter with the
    /// longest log to campaign (Raft §6).
    mutating func stepDownIfRemoved(at now: Instant, into directives: inout [RaftDirective]) {
        guard role == .leader, !electorate.isOwnVoter, configurations.isCommitted,
            !configuration.isJoint, let leadership
        else { return }
        var best: Int?
        for position in electorate.members.indices where electorate.isVoter(position) {
            if let known = best,
                leadership.followers[position].match
                    <= leadership.followers[known].match
            {
                continue
            }
            best = position
        }
        if let best {
            let order = RaftMessage.TimeoutNow(term: term, round: leadership.round)
            directives.append(.send(.timeoutNow(order), to: electorate.members[best]))
        }
        follow(nil, because: .removed, at: now, into: &directives)
    }

    // MARK: Replaced and removed replicas

    /// A learner that hears from no leader asks whether it is still in the configuration.
    mutating func announceToVoters(at now: Instant, into directives: inout [RaftDirective]) {
        electionDeadline = now + settings.electionTimeoutMaximum
        sendToVoters(.announcement(.init(term: term)), into: &directives)
    }

    /// Handles a node's report of its present replica id. If the configuration has another id for
    /// that node, the node has lost its old replica, and the leader adds the new one as a learner.
    mutating func receiveAnnouncement(
        from sender: RaftMember, at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard role == .leader, sender.replica != .none else { return }
        // If another replica of that node still responds, the announcement is a delayed message
        // from the node's previous replica. Ignore it.
        let others = electorate.members.indices.filter {
            electorate.members[$0].node == sender.node && electorate.members[$0] != sender
        }
        guard others.allSatisfy({ !responds($0, within: responseTimeout, at: now) }) else { return }
        if configuration.contains(sender) {
            dropLearner(replacedBy: sender, at: now, into: &directives)
        } else if !others.isEmpty {
            _ = begin(.addLearner(sender), at: now, into: &directives)
        } else {
            notifyIfRemoved(sender, into: &directives)
        }
    }

    /// Removes a learner that is an earlier replica of the node on which `member` now runs.
    private mutating func dropLearner(
        replacedBy member: RaftMember, at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard let learner = configuration.learner(on: member.node), learner != member,
            mayChangeInTerm, !isChangeRunning, leadership?.transfer == nil
        else { return }
        let rest = configuration.learners.filter { $0 != learner }
        append(
            RaftConfiguration(voters: configuration.voters, learners: rest), at: now,
            into: &directives)
    }

    /// Tells a replica outside of the configuration that the group goes on without it.
    mutating func notifyIfRemoved(_ member: RaftMember, into directives: inout [RaftDirective]) {
        guard role == .leader, hasCommittedInTerm, configurations.isCommitted,
            !configuration.contains(member)
        else { return }
        let notice = RaftMessage.RemovalNotice(term: term, index: configurationIndex)
        directives.append(.send(.removalNotice(notice), to: member))
    }

    /// Accepts the notice only if it proves that this replica was removed. A notice can be
    /// outdated: it may be delayed, or come from a deposed leader that never saw this replica being
    /// added.
    ///
    /// A removed id is never added again. So this replica is removed if a configuration without it
    /// was committed after the last one that contains it. It is also removed if a leader of a later
    /// term has an older configuration, because then the configuration here was never committed.
    ///
    /// A replica that is in no configuration accepts every notice. It has nothing to lose: if a
    /// leader is just adding it, its node creates another replica.
    mutating func receiveRemovalNotice(
        _ notice: RaftMessage.RemovalNotice, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard role != .leader, !isRemoved else { return }
        let isLaterTerm = log.term(at: configurationIndex).map { notice.term > $0 } ?? false
        // The removal itself may be in this log, not known to be committed.
        let isSameRemoval =
            notice.index == configurationIndex && !configuration.contains(identity.member)
        guard isOutside || notice.index > configurationIndex || isLaterTerm || isSameRemoval else {
            return
        }
        isRemoved = true
        if role != .follower { follow(nil, because: .removed, at: now, into: &directives) }
        directives.append(.observe(.removedFromGroup))
    }
}
