import Base
import FaultTesting
import Raft

/// The last known log of one replica, as rolling hashes of its entries. So two logs can be compared
/// at one index with one number.
struct ReplicaTrail: Sendable {
    /// The index before the first mark.
    private(set) var base = LogIndex.zero
    private var marks: [EntryMark] = []
    private var basePrefix: UInt64 = 0
    let replicaID: ReplicaID
    var lastSeen: Term?
    var role = RaftRole.follower
    var term = Term.zero
    var commit = LogIndex.zero
    var applied = LogIndex.zero

    init(replicaID: ReplicaID) { self.replicaID = replicaID }

    var last: LogIndex { base.advanced(by: marks.count) }

    func mark(at index: LogIndex) -> EntryMark? {
        guard index > base, index <= last else { return nil }
        return marks[base.distance(to: index) - 1]
    }

    /// Resets what a new process need not remember. Its log may be unchanged.
    mutating func forgetProcess() {
        lastSeen = nil
        role = .follower
        // The term is reset too, because a term that the process had from a message may not be
        // durable.
        term = .zero
        commit = .zero
        applied = .zero
    }

    /// Whether the replica has not changed since the last call of `follow`.
    func isCurrent(_ replica: some ObservedReplica) -> Bool {
        replica.commitIndex == commit && replica.appliedIndex == applied
            && replica.lastIndex == last && replica.lastTerm == lastSeen
            && replica.role == role && replica.term == term
    }

    /// Updates the trail from `replica`'s log.
    ///
    /// - Parameter known: the hash up to an entry from any replica, for replicas that start from a
    ///   snapshot.
    /// - Returns: the first changed index; nil if nothing has changed.
    mutating func follow(
        _ replica: some ObservedReplica, known: (LogIndex, Term) -> UInt64?
    ) -> LogIndex? {
        if replica.lastIndex == last, replica.lastTerm == lastSeen { return nil }
        lastSeen = replica.lastTerm
        let beforeFirst = LogIndex(replica.firstIndex.rawValue - 1)
        if beforeFirst > last || beforeFirst < base || !agrees(replica, at: beforeFirst) {
            rebase(at: beforeFirst, term: replica.term(at: beforeFirst), known)
        }
        var index = min(last, replica.lastIndex)
        while index > beforeFirst, !agreesOnEntry(replica, at: index) { index = index.previous }
        index = max(index, beforeFirst)
        marks.removeLast(last.rawValue > index.rawValue ? Int(last.rawValue - index.rawValue) : 0)
        let firstNew = index.next
        if firstNew <= replica.lastIndex {
            for entry in replica.entries(from: firstNew, through: replica.lastIndex) {
                append(entry)
            }
        }
        return firstNew <= replica.lastIndex ? firstNew : nil
    }

    private mutating func append(_ entry: LogEntry) {
        let hash = LogsMatch.hash(of: entry)
        let before = marks.last?.prefix ?? basePrefix
        marks.append(
            EntryMark(term: entry.term, hash: hash, prefix: LogsMatch.roll(before, hash)))
    }

    private mutating func rebase(
        at index: LogIndex, term: Term?, _ known: (LogIndex, Term) -> UInt64?
    ) {
        base = index
        marks = []
        basePrefix = term.flatMap { known(index, $0) } ?? 0
    }

    private func agrees(_ replica: some ObservedReplica, at index: LogIndex) -> Bool {
        guard let mark = mark(at: index) else { return index == base }
        return replica.term(at: index) == mark.term
    }

    private func agreesOnEntry(_ replica: some ObservedReplica, at index: LogIndex) -> Bool {
        guard let mark = mark(at: index), replica.term(at: index) == mark.term else { return false }
        guard index >= replica.firstIndex else { return true }
        let entries = replica.entries(from: index, through: index)
        return entries.first.map { LogsMatch.hash(of: $0) } == mark.hash
    }
}
