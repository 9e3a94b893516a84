public import Base

/// A change of a replica group's voters or learners, which an operator or the group itself
/// requests.
public enum ConfigurationChange: Hashable, Sendable {
    /// Adds a learner, which receives the log but counts towards no majority. If the same node
    /// already has another learner, the new one replaces it.
    case addLearner(RaftMember)
    /// Makes the node's learner a voter. If the node also has a voter, such as the replica that it
    /// had before it lost its disk, that voter leaves the group.
    case promote(NodeID)
    /// Makes the node's voter a learner.
    case demote(NodeID)
    /// Demotes the voter and promotes the learner in one joint change.
    case swap(voter: NodeID, learner: NodeID)
    /// Removes all replicas of the node from the group.
    case remove(NodeID)
    /// Makes the replicas of these nodes, now voters or learners, the only voters. Voters that are
    /// not listed leave the group.
    case setVoters([NodeID])
}

/// The immediate result of a change. Observations report when it is in force and committed.
public enum ConfigurationChangeOutcome: Hashable, Sendable {
    /// The first entry of the change is in this node's log. The rest follows automatically, also
    /// under another leader, unless a new leader replaces the entry.
    case accepted(index: LogIndex, term: Term)
    /// The configuration is already as requested.
    case unchanged
    case refused(ConfigurationChangeRefusal)
}

/// Why the change was refused. Nothing was appended.
public enum ConfigurationChangeRefusal: Hashable, Sendable {
    case notLeader(leader: NodeID?)
    /// Only one change runs at a time, until its joint phase has ended.
    case changeRunning
    /// This leader has not committed an entry of its own term yet. Try again soon.
    case nothingCommittedInTerm
    case unknownMember(NodeID)
    case notALearner(NodeID)
    /// The learner lacks this many entries, or has not responded recently.
    case lagging(NodeID, entries: Int)
    /// No majority of the current or the new voters responded within `RaftSettings.quorumTimeout`.
    case quorumAtRisk(silent: [NodeID])
    /// The new voters would have no majority without these nodes. They respond, but store no
    /// entries, for example because their disks are full.
    case cannotStore([NodeID])
    case noVoters
    case tooManyVoters
    case tooManyLearners
    /// The leader is transferring its leadership to another voter.
    case transferRunning
}
