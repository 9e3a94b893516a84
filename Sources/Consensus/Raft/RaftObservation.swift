public import Base

/// What happened to a replica, for operators and for callers that track its role and configuration.
public enum RaftObservation: Hashable, Sendable {
    /// `leader` is nil until a message of the term's leader arrives.
    case becameFollower(of: NodeID?, term: Term, because: StepDownReason)
    case becamePreCandidate(term: Term)
    case becameCandidate(term: Term)
    case becameLeader(term: Term)
    /// Uncommitted entries from here on were replaced by those of another leader.
    case truncated(from: LogIndex)
    /// A message that no correct peer sends; it was dropped.
    case nonsense(from: NodeID)
    /// The leader's log differs from this one at an entry that is committed here. Only disks that
    /// were rolled back lead to this: the replica must not go on.
    case diverged(from: NodeID, at: LogIndex)
    /// Another configuration is in force: one was appended or came with a snapshot, or the newest
    /// one was truncated.
    case configurationChanged(RaftConfiguration, at: LogIndex)
    case configurationCommitted(RaftConfiguration, at: LogIndex)
    /// The group no longer needs this replica: the node may delete it.
    case removedFromGroup
    case transferBegan(to: NodeID)
    case transferEnded(to: NodeID, succeeded: Bool)
    /// This node has created the group, after it found that none of the other initial voters has
    /// data of it.
    case founded(RaftConfiguration)
}

/// Why a replica became a follower.
public enum StepDownReason: UInt8, Hashable, Sendable {
    case heardLeader
    case higherTerm
    /// A leader that no quorum answered for `RaftSettings.quorumTimeout`.
    case quorumSilent
    case electionLost
    /// A leader that is no longer a voter and has transferred leadership.
    case removed
    /// A leader whose own disk did not complete a write for `RaftSettings.diskStallTimeout`.
    case diskStalled
    /// A candidate that is no longer a voter.
    case notAVoter
    /// The group has lost its majority, and an operator's recovery lets this replica go on alone.
    case recovered
    /// Another replica has recovered the group.
    case superseded
    /// The node lets no replica lead, because it is fenced, or the cluster's format is too old to
    /// serve and has to be upgraded first.
    case notAllowed
    /// A leader whose heartbeats take longer than `RaftDelays.roundMaximum` to be confirmed.
    case quorumLate
}

extension RaftObservation: Loggable {
    public var logLine: LogLine {
        switch self {
        case .becameFollower(let leader, let term, let reason):
            Self.line(leader, term, reason)
        case .becamePreCandidate(let term):
            .info("raft.started_pre_vote", "started pre-vote at term \(term.digits)", .term(term))
        case .becameCandidate(let term):
            .info("raft.became_candidate", "became candidate at term \(term.digits)", .term(term))
        case .becameLeader(let term):
            .info("raft.became_leader", "became leader at term \(term.digits)", .term(term))
        case .truncated(let index):
            .info(
                "raft.truncated_log",
                "truncated conflicting log entries from index \(index.digits)", .index(index))
        case .nonsense(let node):
            .warn(
                "raft.dropped_invalid_message",
                "dropped message from \(node) that no correct peer sends", .peer(node)
            ).oncePerMinute
        case .diverged(let node, let index):
            .error(
                "raft.diverged",
                "the committed entry at index \(index.digits) differs from that of leader \(node):"
                    + " disks were restored from copies of different times. This replica has"
                    + " stopped",
                .index(index), .peer(node))
        case .configurationChanged(let configuration, let index):
            .info(
                "raft.changed_configuration",
                "configuration at index \(index.digits): \(configuration)", .index(index))
        case .configurationCommitted(let configuration, let index):
            .info(
                "raft.committed_configuration",
                "committed configuration at index \(index.digits): \(configuration)",
                .index(index))
        case .removedFromGroup: .info("raft.removed_replica", "replica removed from group")
        case .transferBegan(let node):
            .info(
                "raft.started_transfer", "transferring leadership to \(node)", .peer(node))
        case .transferEnded(let node, succeeded: true):
            .info("raft.transferred_leadership", "transferred leadership to \(node)", .peer(node))
        case .transferEnded(let node, succeeded: false):
            .info(
                "raft.failed_transfer", "\(node) did not take over leadership in time",
                .peer(node))
        case .founded(let configuration):
            .info("raft.bootstrapped_group", "bootstrapped with configuration \(configuration)")
        }
    }

    private static func line(
        _ leader: NodeID?, _ term: Term, _ reason: StepDownReason
    ) -> LogLine {
        let text = "became follower at term \(term.digits)"
        if let leader {
            return .info(
                "raft.became_follower", "\(text), leader \(leader)", .term(term), .peer(leader))
        }
        return LogLine(
            reason.level, "raft.became_follower", "\(text): \(reason)",
            [.term(term), .reason("\(reason)")])
    }
}

extension StepDownReason: CustomStringConvertible {
    /// A warning if the group lost its leader to a fault.
    fileprivate var level: LogLevel {
        switch self {
        case .quorumSilent, .quorumLate, .diskStalled, .recovered, .superseded: .warn
        case .notAllowed, .heardLeader, .higherTerm, .electionLost, .removed, .notAVoter: .info
        }
    }

    public var description: String {
        switch self {
        case .heardLeader: "received a message from its leader"
        case .higherTerm: "received a higher term"
        case .quorumSilent: "no quorum answered"
        case .quorumLate: "its links are much slower than those of the other voters"
        case .electionLost: "lost the election"
        case .removed: "removed from the voters"
        case .diskStalled: "own disk does not complete writes, or the process was paused"
        case .notAVoter: "no longer a voter"
        case .recovered: "the group is recovered from this replica"
        case .superseded: "the group was recovered from another replica"
        case .notAllowed: "the node is not registered, or the cluster's format is too old"
        }
    }
}
