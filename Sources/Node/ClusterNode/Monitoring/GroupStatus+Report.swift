import AdminWire
import Base
import Membership
import MembershipWire
import NodeReplicas
import Placement
import Raft
import Settings

/// What a node reports about its replicas.
extension GroupStatus {
    /// One status for each group with a replica here, without the digest (hash) of its state.
    static func list(
        _ replicas: ReplicaSet, plan: NodePlan, tables: ClusterTables, at now: Instant
    ) -> [GroupStatus] {
        tables.groups.compactMap { group in
            guard let raft = replicas.raft(of: group.id) else { return nil }
            var status = GroupStatus(
                group: group.id, kind: Kind(group.kind), node: plan.node, role: Role(raft.role),
                leader: raft.leader, term: raft.term)
            status.commit = raft.commitIndex
            status.applied = replicas.applied(of: group.id)
            status.first = raft.firstIndex
            status.last = raft.lastIndex
            status.lastTerm = raft.lastTerm
            status.haltedAt = raft.haltIndex
            status.partitions = tables.share(of: group.id)?.partitions
            status.hasEnded = replicas.end(of: group.id) != nil
            if case .counts(let users, _, _)? = replicas.accountCounts(of: group.id) {
                status.accounts = users
            }
            let preferred = tables.assignments[group.id]?.preferredLeader ?? group.preferredLeader
            status.describe(raft, preferred: preferred, at: now)
            // Every node has a replica of the coordination group. If each node listed all of them,
            // a large cluster's reports would grow with the square of its nodes. So a learner
            // leaves out the other learners. A leader lists all, even if it is no longer a voter.
            if group.kind == .coordination, status.role == .learner, raft.role != .leader,
                tables.nodes.count > plan.settings.peering.smallClusterNodesMaximum
            {
                status.members.removeAll { $0.standing == .learner && $0.node != plan.node }
            }
            return status
        }
    }

    /// Fills in the voters and learners of the group, as this replica knows them.
    private mutating func describe(
        _ raft: RaftInstance, preferred: NodeID, at now: Instant
    ) {
        let configuration = raft.configuration
        if !configuration.isEmpty, !configuration.isVoter(raft.identity.member) { role = .learner }
        replica = raft.identity.replica
        isJoint = configuration.isJoint
        self.preferred = preferred
        waitsFor = raft.awaitedInitialVoters
        let followers = raft.followers
        let inStep = raft.membersInStep(at: now)
        members = configuration.members.map { member in
            GroupMember(
                node: member.node, replica: member.replica,
                standing: GroupMember.Standing(of: member, in: configuration),
                match: followers.first { $0.member == member }?.match,
                isInStep: raft.role == .leader ? inStep.contains(member) : nil)
        }
    }
}

extension GroupMember.Standing {
    fileprivate init(of member: RaftMember, in configuration: RaftConfiguration) {
        let stays = configuration.voters.contains(member)
        let leaves = configuration.outgoing.contains(member)
        self =
            switch (stays, leaves) {
            case (true, true): .voter
            case (true, false): configuration.isJoint ? .incoming : .voter
            case (false, true): .outgoing
            case (false, false): .learner
            }
    }
}

extension GroupStatus.Role {
    init(_ role: RaftRole) {
        switch role {
        case .leader: self = .leader
        case .follower: self = .follower
        case .candidate, .preCandidate: self = .candidate
        }
    }
}

extension ReplicaSet {
    fileprivate func accountCounts(of group: ReplicaGroupID) -> MembershipAnswer? {
        withMembership(of: group) { $0.answer(MembershipQuery.counts) }
    }
}
