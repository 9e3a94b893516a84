public import Base
public import Raft

/// The state of a replica that the checkers read.
public protocol ObservedReplica {
    var group: ReplicaGroupID { get }
    /// Changes after a disk was lost, or the replica was removed and created again.
    var replicaID: ReplicaID { get }
    var role: RaftRole { get }
    var term: Term { get }
    var commitIndex: LogIndex { get }
    var appliedIndex: LogIndex { get }
    var firstIndex: LogIndex { get }
    var lastIndex: LogIndex { get }
    var lastTerm: Term { get }
    /// Nil outside of `firstIndex - 1 ... lastIndex`.
    func term(at index: LogIndex) -> Term?
    /// - Precondition: the range lies in the log.
    func entries(from first: LogIndex, through last: LogIndex) -> [LogEntry]
}

extension ObservedReplica {
    public var replicaID: ReplicaID { .none }
}

/// What the checkers store of an entry.
struct EntryMark: Hashable, Sendable {
    var term: Term
    /// Hash of this entry alone.
    var hash: UInt64
    /// Hash of this entry and all before it.
    var prefix: UInt64
}
