public import Base
import Settings

// Leadership transfer (Ongaro's thesis, §3.10). The leader brings another voter, the target, up to
// date, and sends it `timeoutNow`. The target then campaigns without waiting for its election
// timeout.
extension RaftInstance {
    /// Brings the voter on `node` up to date and tells it to campaign. This leader refuses
    /// proposals until that voter leads, or for `transferTimeout`.
    public mutating func transferLeadership(
        to node: NodeID, at now: Instant, into directives: inout [RaftDirective]
    ) -> TransferOutcome {
        guard let leadership else { return .refused(.notLeader(leader: leader)) }
        if node == identity.node { return .alreadyLeader }
        if let transfer = leadership.transfer {
            let target = transfer.target.node
            return target == node ? .begun : .refused(.transferRunning(to: target))
        }
        guard configurations.isCommitted, !configuration.isJoint else {
            return .refused(.changeRunning)
        }
        guard let target = configuration.voter(on: node),
            let position = electorate.position(of: target)
        else {
            let isLearner = configuration.learner(on: node) != nil
            return .refused(isLearner ? .notAVoter(node) : .unknownMember(node))
        }
        let follower = leadership.followers[position]
        guard now - follower.lastResponseAt < responseTimeout, follower.mode != .snapshot
        else {
            return .refused(.unreachable(node))
        }
        let deadline = now + transferTimeout
        self.leadership?.transfer = LeadershipTransfer(target: target, deadline: deadline)
        directives.append(.observe(.transferBegan(to: node)))
        sendTimeoutNowIfCaughtUp(position, into: &directives)
        sendAppends(to: position, into: &directives)
        finishStep(at: now, into: &directives)
        return .begun
    }

    /// Tells the target to campaign once it has the whole log. Called when the follower at
    /// `position` acknowledged entries, and again at each heartbeat in case the message was lost.
    mutating func sendTimeoutNowIfCaughtUp(_ position: Int, into directives: inout [RaftDirective])
    {
        guard let transfer = leadership?.transfer,
            electorate.members[position] == transfer.target,
            leadership?.followers[position].match == log.lastIndex, let round = leadership?.round
        else { return }
        let order = RaftMessage.TimeoutNow(term: term, round: round)
        directives.append(.send(.timeoutNow(order), to: transfer.target))
    }

    /// Called at each heartbeat. Repeats `timeoutNow`, or gives the transfer up at its deadline.
    mutating func continueTransfer(at now: Instant, into directives: inout [RaftDirective]) {
        guard let transfer = leadership?.transfer else { return }
        guard now >= transfer.deadline else {
            if let position = electorate.position(of: transfer.target) {
                sendTimeoutNowIfCaughtUp(position, into: &directives)
            }
            return
        }
        leadership?.transfer = nil
        directives.append(.observe(.transferEnded(to: transfer.target.node, succeeded: false)))
    }

    /// Reports the end of a transfer. `leader` is nil if no leader is known.
    mutating func transferDidEnd(under leader: NodeID?, into directives: inout [RaftDirective]) {
        guard let target = pendingTransferTarget else { return }
        pendingTransferTarget = nil
        directives.append(.observe(.transferEnded(to: target, succeeded: leader == target)))
    }

    /// The leader asks this node to campaign. No pre-vote is needed, since the current leader
    /// agrees.
    mutating func receiveTimeoutNow(
        _ order: RaftMessage.TimeoutNow, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        // The leader numbers its heartbeats (`round`), and the request names the newest number.
        // Ignore the request if this replica has received a later heartbeat: the leader may have
        // given up the transfer since. A replica that has just restarted does not know which
        // heartbeats it has received, so it ignores all requests until `votesWithheldUntil`.
        guard order.term == term, role == .follower, leaderMember == sender,
            order.round >= leaderRound, electorate.isOwnVoter, canCampaign,
            now >= votesWithheldUntil
        else { return }
        isTransferCampaign = true
        becomeCandidate(at: now, into: &directives)
    }
}
