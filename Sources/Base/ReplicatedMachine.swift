/// A state machine that every replica of a group runs: the same commands in the same order lead to
/// the same state everywhere.
///
/// Commands, replies, queries and answers are bytes here, because they live in logs and travel
/// between nodes; each state machine's module says what they mean. A state machine reads no clock,
/// draws no random numbers and knows no leader. Time and rules are arguments.
public protocol ReplicatedMachine: Sendable {
    /// What an applied command means for the world outside the state.
    associatedtype Effect: Sendable
    /// The result of `apply`.
    associatedtype Reply: MachineReply

    /// The empty state.
    init(group: ReplicaGroupID)

    /// What `apply` will read of `command` that may not be in memory. Replication fetches it first.
    ///
    /// Until history lies on disk, state machines keep everything in memory and need nothing.
    func needs(_ command: Bytes) -> [MachineKey]

    /// Applies a committed command. Total: any bytes lead to a reply; refusals are replies.
    mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [Effect]
    ) -> Reply

    /// These rules are in force from now on, also for queries. Called for each change, and after a
    /// restore, because the bytes of the state do not contain them.
    mutating func follow(_ rules: MachineRules)

    /// Answers a query about the present state. Total, like `apply`.
    func answer(_ query: Bytes) -> Bytes

    /// For a query that reads old entries: a view from which a worker makes the same answer. Nil
    /// for all others.
    func reading(for query: Bytes) -> (any HistoryReading)?

    /// References to all partitions at this moment; cheap. A worker encodes it.
    var snapshot: any MachineSnapshot { get }

    /// The state that a snapshot's bytes describe.
    init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure)

    /// A hash over the whole state: equal on replicas that applied the same commands. Slow; for
    /// checks.
    var digest: UInt64 { get }
}

extension ReplicatedMachine {
    /// Most state machines need the rules only for commands, and get them with each.
    public mutating func follow(_ rules: MachineRules) {}

    public func reading(for query: Bytes) -> (any HistoryReading)? { nil }
}

/// An immutable view of entries, from which a worker answers a query while the state machine goes
/// on.
public protocol HistoryReading: Sendable {
    /// The bytes of the answer.
    func run() -> Bytes
}

/// A reply to a command. It is encoded only where a request waits for it.
public protocol MachineReply: Sendable {
    func encoded() -> Bytes
}

extension Bytes: MachineReply {
    public func encoded() -> Bytes { self }
}

/// An immutable view of the state, which a worker encodes while the state machine goes on.
public protocol MachineSnapshot: Sendable {
    /// The bytes that `init(restoring:)` reads. Equal states give equal bytes.
    func encode() -> Bytes
}

/// The bytes of a state, which a worker restores while the state machine goes on.
public protocol MachineRestoration: Sendable {
    /// The state in a form that its replica knows, or why there is none.
    func restore() -> any Sendable
}

/// Where in the log a command stands, the log time there, and the rules in force.
public struct AppliedPosition: Hashable, Sendable {
    public let index: LogIndex
    /// The group's log time. It goes back only when the clocks of the voters were set back.
    public let time: WallTime
    public let rules: MachineRules

    public init(index: LogIndex, time: WallTime, rules: MachineRules = MachineRules()) {
        self.index = index
        self.time = time
        self.rules = rules
    }
}

/// One row of history that a command may read.
public struct MachineKey: Hashable, Sendable {
    public let partition: PartitionID
    public let key: Bytes

    public init(partition: PartitionID, key: Bytes) {
        self.partition = partition
        self.key = key
    }
}
