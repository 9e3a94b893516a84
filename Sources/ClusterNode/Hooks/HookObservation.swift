public import Base

/// What happened to one hook in one group.
public enum HookObservation: Hashable, Sendable {
    /// The group keeps a position for the hook, and this node continues from there.
    case started
    case failed(HookAnswer)
    /// It has failed for a long time.
    case parked(HookAnswer)
    case recovered
    /// The hook has refused this event for a long time, while it accepted others.
    case skipped(event: String, HookAnswer)

    public func logLine(ofHook name: String) -> LogLine {
        switch self {
        case .started: .debug("hooks.started", "posting events to hook \(name)", .hook(name))
        case .failed(let answer):
            .warn(
                "hooks.failed", "hook \(name) failed, trying again: \(answer)", .hook(name),
                .reason("\(answer)")
            ).oncePerMinute
        case .parked(let answer):
            .error(
                "hooks.parked",
                "hook \(name) is parked after 10 minutes of failures, its events wait: \(answer)",
                .hook(name), .reason("\(answer)"))
        case .recovered: .info("hooks.recovered", "hook \(name) accepts events again", .hook(name))
        case .skipped(let event, let answer):
            .error(
                "hooks.skipped_event",
                "hook \(name) refused event \(event) for an hour, left it out: \(answer)",
                .hook(name), .reason("\(answer)"))
        }
    }
}
