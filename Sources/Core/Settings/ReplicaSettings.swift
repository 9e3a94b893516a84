/// The settings of one replica.
public struct ReplicaSettings: Sendable {
    public var raft = RaftSettings()
    /// A snapshot is saved when the log has grown since the last snapshot by more than this size,
    /// and also by more than that snapshot's size.
    public var snapshotLogBytes = 16 << 20
    /// A snapshot is saved after this many entries at the latest. This limits how much a restart
    /// must replay.
    public var snapshotLogEntries = 1_000_000
    /// Entries kept in the log after a snapshot, for followers that lag a little.
    public var keptEntries = 4_096
    /// Bytes of those entries.
    public var keptBytesMaximum = 16 << 20
    /// A leader proposes a flush to a history file when the entries in memory take this many bytes.
    public var sealBytes = 8 << 20
    /// Bytes of one piece when a snapshot is sent to a follower.
    public var snapshotPartBytes = 256 << 10
    /// Bytes of snapshots that a node sends in a second, over all its groups; 0 means no limit.
    /// A lower value leaves more bandwidth for messages, but followers take longer to catch up.
    public var snapshotBytesPerSecondMaximum = 64 << 20
    /// How long the leader waits for the answer to a piece of a snapshot before it stops the
    /// transfer. In this time the follower must be able to restore and save a whole snapshot.
    public var snapshotAnswerTimeout: Duration = .seconds(30)
    /// How long a sent snapshot, and the received pieces of an interrupted one, are kept so that
    /// the transfer can resume.
    public var snapshotResumeTimeout: Duration = .seconds(60)

    public init() {
        // The leader answers proposals and reads, so followers need not learn of commits at once.
        raft.commitNoticeDelay = .milliseconds(25)
        // A voter may have restarted from an old copy of its disk. Its first campaign skips terms,
        // so that it does not lead the same term twice.
        raft.termsSkippedMaximum = 100_000
    }
}
