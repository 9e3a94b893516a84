import Base
import Settings

/// The durations that a leader derives from its settings. They are computed once, because dividing
/// a `Duration` is slow.
struct LeaderDurations: Sendable {
    /// A disk counts as stalled when a write has waited longer than this: about three eighths of
    /// the shortest election timeout. If other voters have faster disks, the leader then stops its
    /// heartbeats, to make way for one of them.
    let diskStall: Duration
    /// If a heartbeat is overdue by this much when the leader sends it, the leader's process was
    /// suspended.
    let suspension: Duration
    /// The interval between heartbeats to the learners of a group that has many learners. It is a
    /// multiple of the voters' interval, and less than half of the time after which a learner or
    /// its leader considers the other one silent.
    let learnerHeartbeat: Duration
    /// How long a read waits for the prompt voters before the leader asks the others: 5 ms by
    /// default.
    let promptResponse: Duration

    init(_ settings: RaftSettings) {
        diskStall = settings.electionTimeoutMinimum * 297 / 800
        suspension = settings.quorumTimeout / 2
        promptResponse = settings.heartbeatInterval / 10
        let silence = min(settings.electionTimeoutMinimum, settings.quorumTimeout)
        let heartbeats = silence.nanoseconds / settings.heartbeatInterval.nanoseconds
        learnerHeartbeat = settings.heartbeatInterval * max(1, (heartbeats - 1) / 2)
    }
}
