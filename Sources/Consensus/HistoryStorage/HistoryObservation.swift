public import Base
public import LogStorage

/// What happened to a node's history files (runs) and attachment parts, for operators.
public enum HistoryObservation: Hashable, Sendable {
    case wrote(Run)
    case fetched(Run, from: NodeID)
    case damaged(FileName, what: String)
    /// The file is whole again, or others have replaced it.
    case repaired(FileName)
    /// A file in the data directory is not used, such as a copy from a backup whose messages differ
    /// from the group's present history.
    case refused(FileName, reason: String)
    /// No replica could read an entry, so a request was refused.
    case unreadable(ReplicaGroupID, FlushedPlace)
    /// The bucket has not supplied an attachment part that was moved there.
    case coldReadFailed(FileName, what: String)
    /// The disk has no space for this history file, so writing it is postponed.
    case outOfSpace(RunName)
    /// A search index is damaged, missing, or of another version of the program.
    case indexDropped(FileName, what: String)
    case scrubbed(bytes: Int)
    /// No history file on this node has any text left that a purge must remove.
    case purged
}

extension HistoryObservation: Loggable {
    public var logLine: LogLine {
        switch self {
        case .wrote(let run):
            .debug(
                "history.wrote_run", "wrote \(run.name), \(run.bytes) bytes", .file("\(run.name)"),
                .bytes(run.bytes))
        case .fetched(let run, let node):
            .info(
                "history.fetched_run", "fetched \(run.name) from \(node), \(run.bytes) bytes",
                .file("\(run.name)"), .peer(node), .bytes(run.bytes))
        case .damaged(let file, let what):
            .error(
                "history.detected_damage",
                "\(file) is damaged: \(what); repairing it, check the disk",
                .file(file.text), .reason(what))
        case .repaired(let file):
            .info("history.repaired_file", "repaired \(file)", .file(file.text))
        case .refused(let file, let reason):
            .warn(
                "history.refused_file", "cannot use \(file): \(reason)",
                .file(file.text), .reason(reason))
        case .unreadable(let group, let place):
            .error(
                "history.failed_read",
                "no replica that answers can read "
                    + (place.part?.file.text ?? "\(place.chat):\(place.seq.digits)")
                    + ": start the other nodes, or restore the damaged file", .chat(place.chat)
            ).of(group).oncePerMinute
        case .coldReadFailed(let file, let what):
            .warn(
                "history.failed_cold_read", "cannot read \(file) from the bucket: \(what)",
                .file(file.text), .reason(what)
            ).oncePerMinute
        case .outOfSpace(let name):
            .warn(
                "history.postponed_run", "postponed \(name): no space on the disk", .file("\(name)")
            ).of(name.group).oncePerMinute
        case .indexDropped(let file, let what):
            .warn(
                "history.dropped_index", "cannot use \(file): \(what); building it anew",
                .file(file.text), .reason(what)
            ).oncePerMinute
        case .scrubbed(let bytes):
            .info("history.finished_scrub", "scrubbed \(bytes) bytes of files", .bytes(bytes))
        case .purged:
            .info("history.finished_purge", "purged deleted texts from all runs that were due")
        }
    }
}
