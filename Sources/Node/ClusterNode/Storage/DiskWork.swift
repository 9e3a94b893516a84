public import Base
public import HistoryStorage

/// A kind of work that can hang on a disk. Each has threads of its own, so each can hang alone.
public enum DiskWork: Int, Hashable, CaseIterable, Sendable, CustomStringConvertible {
    case log
    /// Writing snapshots, history files, attachment parts and spare segments of the log. One
    /// thread, the bulk lane, does that.
    case writing
    /// Reading history files and attachment parts.
    case reading
    case flushingHistory
    /// Merges, purges and scrubs.
    case maintenance
    /// Measuring the disk's free space.
    case measuring

    public init(_ lane: StorageLane) {
        switch lane {
        case .log: self = .log
        case .bulk: self = .writing
        }
    }

    public init(_ urgency: HistoryWork.Urgency) {
        switch urgency {
        case .reading: self = .reading
        case .flushing: self = .flushingHistory
        case .maintenance: self = .maintenance
        }
    }

    /// The work counts as stalled after this long without progress, and the node then offers its
    /// leaderships to other nodes. Requests time out after 10 s, so those that wait for the log or
    /// a read can still reach the next leader. Maintenance gets longer, because it yields the
    /// processor to everything else.
    public var timeoutSeconds: Int {
        switch self {
        case .log, .reading: 4
        case .writing, .flushingHistory, .measuring: 10
        case .maintenance: 30
        }
    }

    /// Programs may match these texts, because they are the values of `action` in log events. So
    /// they keep their words: "runs" are history files, and "sealing" is flushing.
    public var description: String {
        switch self {
        case .log: "writing the log"
        case .writing: "writing snapshots and runs"
        case .reading: "reading history"
        case .flushingHistory: "sealing history"
        case .maintenance: "merging and checking history"
        case .measuring: "measuring the disk"
        }
    }
}

/// A sign of life from work that has not ended yet.
public enum DiskProgress: Hashable, Sendable {
    /// A lane has advanced. That is the thread for `DiskWork.log`, or the one for `writing`.
    case lane(StorageLane)
    case work(WorkID)
    /// A reader thread took this long for one piece of a read, without any wait in a queue.
    /// `ofRead` decides what counts as slow.
    case slowRead(Duration)
    /// The shell began to measure the disk, or does so again after an error.
    case measurementBegan
}

/// Work that has made no progress for longer than its timeout.
public struct DiskStall: Hashable, Sendable {
    public let work: DiskWork
    /// When the work last made progress, to within a second.
    public let since: Instant
}

/// The beginning and the end of a stall, with how long the work has stood still.
public enum DiskObservation: Hashable, Loggable {
    case stalled(DiskWork, Duration)
    case resumed(DiskWork, Duration)

    public var logLine: LogLine {
        switch self {
        case .stalled(let work, let time):
            .error(
                "storage.detected_stall",
                "\(work) has made no progress for \(time.components.seconds) s: check the disk;"
                    + " offering leaderships to other nodes", .action(work.description),
                .milliseconds(time.nanoseconds / 1_000_000))
        case .resumed(let work, let time):
            .info(
                "storage.ended_stall", "\(work) goes on after \(time.components.seconds) s",
                .action(work.description), .milliseconds(time.nanoseconds / 1_000_000))
        }
    }
}
