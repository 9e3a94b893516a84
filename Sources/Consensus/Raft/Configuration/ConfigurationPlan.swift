import Base

/// What a `ConfigurationChange` leads to: usually the configuration that the leader must append to
/// its log. If the voters change, that is a joint configuration (Raft §6), which a second entry
/// ends later. The plan depends only on the present configuration, not on which replicas respond.
enum ConfigurationPlan: Hashable, Sendable {
    case next(RaftConfiguration)
    case unchanged
    case refused(ConfigurationChangeRefusal)
}

extension RaftConfiguration {
    /// - Precondition: this configuration is neither joint nor empty.
    func planned(_ change: ConfigurationChange) -> ConfigurationPlan {
        switch change {
        case .addLearner(let member): adding(member)
        case .promote(let node): promoting(node)
        case .demote(let node): demoting(node)
        case .swap(let voter, let learner): swapping(voter, for: learner)
        case .remove(let node): removing(node)
        case .setVoters(let nodes): setting(nodes)
        }
    }

    private func adding(_ member: RaftMember) -> ConfigurationPlan {
        if learners.contains(member) { return .unchanged }
        if voters.contains(member) { return .refused(.notALearner(member.node)) }
        if member.replica == .none { return .refused(.unknownMember(member.node)) }
        return withLearners(learners.filter { $0.node != member.node } + [member])
    }

    private func promoting(_ node: NodeID) -> ConfigurationPlan {
        guard let learner = learner(on: node) else {
            return voter(on: node) == nil ? .refused(.unknownMember(node)) : .unchanged
        }
        return withVoters(
            voters.filter { $0.node != node } + [learner],
            learners: learners.filter { $0 != learner })
    }

    private func demoting(_ node: NodeID) -> ConfigurationPlan {
        guard let voter = voter(on: node) else {
            return learner(on: node) == nil ? .refused(.unknownMember(node)) : .unchanged
        }
        return withVoters(
            voters.filter { $0 != voter }, learners: learners.filter { $0.node != node } + [voter])
    }

    private func swapping(_ going: NodeID, for coming: NodeID) -> ConfigurationPlan {
        guard let old = voter(on: going) else { return .refused(.unknownMember(going)) }
        guard let new = learner(on: coming), voter(on: coming) == nil else {
            return .refused(.notALearner(coming))
        }
        return withVoters(
            voters.filter { $0 != old } + [new],
            learners: learners.filter { $0 != new && $0.node != going } + [old])
    }

    private func removing(_ node: NodeID) -> ConfigurationPlan {
        let others = learners.filter { $0.node != node }
        if let voter = voter(on: node) {
            return withVoters(voters.filter { $0 != voter }, learners: others)
        }
        return others == learners ? .unchanged : withLearners(others)
    }

    private func setting(_ nodes: [NodeID]) -> ConfigurationPlan {
        var next: [RaftMember] = []
        for node in nodes where !next.contains(where: { $0.node == node }) {
            guard let member = voter(on: node) ?? learner(on: node) else {
                return .refused(.unknownMember(node))
            }
            next.append(member)
        }
        if next.sorted() == voters { return .unchanged }
        // A learner on the same node as a voter is a new replica that is meant to replace that
        // voter, for example after a lost disk. So if the voter leaves the group, that learner
        // leaves too.
        let staying: [RaftMember] = learners.filter {
            !next.contains($0) && (nodes.contains($0.node) || voter(on: $0.node) == nil)
        }
        return withVoters(next, learners: staying)
    }

    /// Learners do not vote, so changing them needs no joint configuration.
    private func withLearners(_ learners: [RaftMember]) -> ConfigurationPlan {
        guard learners.count <= Self.learnersMaximum else { return .refused(.tooManyLearners) }
        return .next(RaftConfiguration(voters: voters, learners: learners))
    }

    private func withVoters(_ next: [RaftMember], learners: [RaftMember]) -> ConfigurationPlan {
        guard !next.isEmpty else { return .refused(.noVoters) }
        guard next.count <= Limits.votersMaximum else { return .refused(.tooManyVoters) }
        guard learners.count <= Self.learnersMaximum else { return .refused(.tooManyLearners) }
        return .next(entering(voters: next, learners: learners))
    }
}
