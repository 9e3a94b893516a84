public import Base
public import Raft
import Settings

/// A follower can answer a query from its own state, so that the answer need not travel between
/// nodes. It asks the leader only for a `ReadIndex`, which the leader confirms like any read.
///
/// The follower never waits for entries. If it lacks that index, its node sends the query to the
/// leader. The getters here are `mutating` only so that the compiler does not copy the replica.
extension ReplicaInstance {
    /// Takes a follower's question. The reply is an encoded `ReadIndex`.
    public mutating func askReadIndex(
        for requester: Requester, confirmedBy confirmation: LeaderConfirmation?
    ) {
        ask(Bytes(), for: requester, confirmedBy: confirmation)
        queuedQueries[queuedQueries.count - 1].wantsReadIndex = true
    }

    /// The answer to a question that is confirmed, and whose index is applied.
    var presentReadIndex: ReadIndex {
        mutating get {
            ReadIndex(
                leader: raft.identity.member, term: raft.term(at: applied) ?? .zero, index: applied,
                time: queryTime)
        }
    }

    /// Whether a question is likely to let this replica serve. Safety does not depend on it.
    public var expectsToServe: Bool {
        mutating get {
            guard !isStopped, raft.role != .leader, raft.leader != nil, !raft.isSuperseded,
                loggedRules?.end?.index == nil
            else { return false }
            return raft.term(at: applied) == raft.term
                && raft.configuration.isVoter(raft.identity.member)
        }
    }

    /// A follower learns of a commit up to `commitNoticeDelay` late, so it would seem to lag after
    /// each write. But a read index is committed. If the follower has that entry, its log matches
    /// the leader's up to there, and the index counts like a heartbeat that carries only a commit.
    mutating func receive(
        _ read: ReadIndex, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        if isPlanted(.readServedBeforeIndex) { return }
        guard read.index > raft.commitIndex, raft.followsLeader(of: read),
            raft.term(at: read.index) == read.term
        else { return }
        let notice: RaftMessage = .heartbeat(
            RaftMessage.Heartbeat(term: read.term, commit: read.index, round: 0))
        let own: ReplicaID = raft.identity.replica
        receive(notice, from: read.leader, to: own, at: now, into: &directives)
    }

    /// Answers a query that had begun when the question for `read` left. Nil if the leader must
    /// answer, or a successor after a split.
    public mutating func serve(_ query: Bytes, at read: ReadIndex) -> MachineResponse? {
        var hasApplied: Bool = applied >= read.index && raft.term(at: applied) == read.term
        if isPlanted(.readServedBeforeIndex) { hasApplied = true }
        guard !isStopped, raft.followsLeader(of: read), hasApplied, loggedRules?.end?.index == nil
        else { return nil }
        machine.setQueryTime(read.time)
        return machine.serve(query)
    }
}
