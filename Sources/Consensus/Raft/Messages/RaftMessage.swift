public import Base

/// Messages between the replicas of a group (Raft Fig. 2). Each carries its sender's term.
public enum RaftMessage: Hashable, Sendable {
    case preVoteRequest(VoteRequest)
    case preVoteResponse(VoteResponse)
    case voteRequest(VoteRequest)
    case voteResponse(VoteResponse)
    case append(AppendRequest)
    case appendResponse(AppendResponse)
    case heartbeat(Heartbeat)
    case heartbeatResponse(HeartbeatResponse)
    /// The leader transfers leadership: the receiver must campaign at once (thesis §3.10).
    case timeoutNow(TimeoutNow)
    /// Reports the sender's replica id. A node that has lost its disk gets a new id. The node sends
    /// this in response to a message for its old id. A learner that hears from no leader sends it
    /// too.
    case announcement(Announcement)
    /// The leader tells a replica that it was removed from the configuration.
    case removalNotice(RemovalNotice)
    /// Before a node creates a new group, it asks each of the other initial voters for its replica
    /// id, and whether its disk has data of the group.
    case bootstrapProbe
    case bootstrapProbeResponse(BootstrapProbeResponse)

    /// Asks for a vote, or whether one would be given.
    public struct VoteRequest: Hashable, Sendable {
        /// The term of the election; a pre-vote asks for the one after the sender's.
        public let term: Term
        /// The end of the sender's log.
        public let lastIndex: LogIndex
        public let lastTerm: Term
        /// The leader of the previous term asked for this election. So a voter may grant its vote
        /// even if it has just heard from that leader.
        public let isTransfer: Bool

        public init(
            term: Term, lastIndex: LogIndex, lastTerm: Term, isTransfer: Bool = false
        ) {
            self.term = term
            self.lastIndex = lastIndex
            self.lastTerm = lastTerm
            self.isTransfer = isTransfer
        }
    }

    public struct VoteResponse: Hashable, Sendable {
        /// The term of the election if granted, otherwise the responder's term.
        public let term: Term
        public let isGranted: Bool

        public init(term: Term, isGranted: Bool) {
            self.term = term
            self.isGranted = isGranted
        }
    }

    /// Entries that follow `previousIndex`; may be empty.
    public struct AppendRequest: Hashable, Sendable {
        public let term: Term
        public let previousIndex: LogIndex
        public let previousTerm: Term
        public let commit: LogIndex
        /// The newest round of heartbeats that the leader had begun when it sent this. The response
        /// repeats the number, and so confirms that the sender still leads.
        public let round: UInt64
        /// Contiguous from `previousIndex + 1`. Terms never decrease and never exceed `term`.
        public let entries: [LogEntry]

        public init(
            term: Term, previous: SnapshotPosition, commit: LogIndex, round: UInt64,
            entries: [LogEntry]
        ) {
            self.term = term
            previousIndex = previous.index
            previousTerm = previous.term
            self.commit = commit
            self.round = round
            self.entries = entries
        }
    }

    public struct AppendResponse: Hashable, Sendable {
        public enum Outcome: Hashable, Sendable {
            /// All entries up to this index equal the leader's and are durable.
            case matched(LogIndex)
            /// The follower has no entry with the requested term at `previous`. No index above
            /// `hint.index` can match, and neither can a leader's entry up to there with a term
            /// above `hint.term`.
            case rejected(previous: LogIndex, hint: SnapshotPosition)
        }

        public let term: Term
        /// The round of the request.
        public let round: UInt64
        public let outcome: Outcome

        public init(term: Term, round: UInt64, outcome: Outcome) {
            self.term = term
            self.round = round
            self.outcome = outcome
        }
    }

    public struct Heartbeat: Hashable, Sendable {
        public let term: Term
        /// At most the index up to which the receiver's log is known to match.
        public let commit: LogIndex
        /// Numbers the leader's rounds of heartbeats; the response repeats it. 0 asks for no
        /// response.
        public let round: UInt64

        public init(term: Term, commit: LogIndex, round: UInt64) {
            self.term = term
            self.commit = commit
            self.round = round
        }
    }

    public struct HeartbeatResponse: Hashable, Sendable {
        public let term: Term
        public let round: UInt64

        public init(term: Term, round: UInt64) {
            self.term = term
            self.round = round
        }
    }

    public struct TimeoutNow: Hashable, Sendable {
        /// The leader's term.
        public let term: Term
        /// The leader's newest round of heartbeats. A receiver that has confirmed a later round of
        /// this term must ignore the message, because the leader may have given up the transfer
        /// since.
        public let round: UInt64

        public init(term: Term, round: UInt64) {
            self.term = term
            self.round = round
        }
    }

    public struct Announcement: Hashable, Sendable {
        public let term: Term

        public init(term: Term) { self.term = term }
    }

    public struct RemovalNotice: Hashable, Sendable {
        public let term: Term
        /// The index of the committed configuration that does not contain the receiver.
        public let index: LogIndex

        public init(term: Term, index: LogIndex) {
            self.term = term
            self.index = index
        }
    }

    public struct BootstrapProbeResponse: Hashable, Sendable {
        /// The disk has a configuration, entries, or a term above 0.
        public let hasGroupData: Bool

        public init(hasGroupData: Bool) { self.hasGroupData = hasGroupData }
    }

    /// The sender's term, or that of the election; 0 in messages without a term.
    public var term: Term {
        switch self {
        case .preVoteRequest(let request), .voteRequest(let request): request.term
        case .preVoteResponse(let response), .voteResponse(let response): response.term
        case .append(let request): request.term
        case .appendResponse(let response): response.term
        case .heartbeat(let heartbeat): heartbeat.term
        case .heartbeatResponse(let response): response.term
        case .timeoutNow(let order): order.term
        case .announcement(let announcement): announcement.term
        case .removalNotice(let notice): notice.term
        case .bootstrapProbe, .bootstrapProbeResponse: .zero
        }
    }
}
