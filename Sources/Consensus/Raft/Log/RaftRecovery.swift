public import Base

/// The state of a replica on disk when its process starts. All of it counts as durable.
public struct RaftRecovery: Sendable {
    public var hardState: HardState
    /// The state machine's newest durable snapshot; nil if there is none.
    public var snapshot: SnapshotPosition?
    /// The configuration at the snapshot. Without a snapshot it is empty, except after
    /// `bootstrapped`.
    public var configuration: RaftConfiguration
    /// The log, without gaps. Entries up to the snapshot are ignored. The first one after the
    /// snapshot has the index `snapshot.index + 1`, or 1 if there is no snapshot.
    public var entries: [LogEntry]

    public init(
        hardState: HardState, snapshot: SnapshotPosition?,
        configuration: RaftConfiguration = .empty, entries: [LogEntry]
    ) {
        self.hardState = hardState
        self.snapshot = snapshot
        self.configuration = configuration
        self.entries = entries
    }

    /// The state of a new replica.
    public static let empty = RaftRecovery(hardState: .initial, snapshot: nil, entries: [])

    /// The state of a new replica in a group whose voters are known in advance, before the first
    /// entry.
    public static func bootstrapped(_ voters: [RaftMember]) -> RaftRecovery {
        RaftRecovery(
            hardState: .initial, snapshot: nil,
            configuration: RaftConfiguration(voters: voters), entries: [])
    }
}
