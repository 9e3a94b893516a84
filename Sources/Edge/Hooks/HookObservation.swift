public import Base

/// Something to log about sending the events of one replica group to a hook (a webhook at the
/// operator's server) or to a push service.
public enum HookObservation: Hashable, Sendable {
    /// This node has begun to send the group's events, from the point that the group has stored for
    /// the hook.
    case started
    case failed(HookAnswer)
    /// All requests to the hook have failed for ten minutes. Its events wait.
    case parked(HookAnswer)
    /// The hook has refused this entry or report for ten minutes. The events behind it wait.
    case parkedAt(event: String, HookAnswer)
    /// A parked hook has accepted a request.
    case recovered
    /// The hook has refused this notification for a long time, while it accepted others.
    case skipped(event: String, HookAnswer)
    /// A notification has failed, and will be retried. The string is the reason.
    case pushFailed(String)
    /// A notification was refused, and will not be retried. The string is the reason.
    case pushRejected(String)
    case pushRecovered
    /// The push service has said that the device's push token is no longer valid.
    case tokenRemoved(UserID, DeviceID)
    /// A notification of this chat was dropped: it has failed for too long, or too many others have
    /// failed too.
    case gaveUp(ChatID)
    /// Like `gaveUp`, for the notification of a friend request.
    case gaveUpFriendRequest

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
        case .parkedAt(let event, let answer):
            .error(
                "hooks.parked",
                "hook \(name) is parked at event \(event), which it has refused for 10 minutes:"
                    + " \(answer)",
                .hook(name), .reason("\(answer)")
            ).oncePerMinute
        case .recovered: .info("hooks.recovered", "hook \(name) accepts events again", .hook(name))
        case .skipped(let event, let answer):
            .error(
                "hooks.skipped_event",
                "hook \(name) refused event \(event) for an hour, left it out: \(answer)",
                .hook(name), .reason("\(answer)"))
        case .pushFailed(let reason):
            .warn(
                "push.failed", "\(name) failed, trying again: \(reason)", .hook(name),
                .reason(reason)
            ).oncePerMinute
        case .pushRejected(let reason):
            .warn(
                "push.rejected", "\(name) rejected a notification: \(reason)", .hook(name),
                .reason(reason)
            ).oncePerMinute
        case .gaveUp(let chat):
            .warn(
                "push.gave_up", "\(name) keeps failing, left out a notification of \(chat)",
                .hook(name), .chat(chat)
            ).oncePerMinute
        case .gaveUpFriendRequest:
            .warn(
                "push.gave_up",
                "left out a friend request for \(name): it keeps failing, or too many wait",
                .hook(name)
            ).oncePerMinute
        case .pushRecovered:
            .info("push.recovered", "\(name) takes notifications again", .hook(name)).oncePerMinute
        case .tokenRemoved(let user, let device):
            .info(
                "push.token_removed", "\(name) reports an invalid push token: \(device) of \(user)",
                .hook(name)
            ).oncePerMinute
        }
    }
}
