import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// Sends users' abuse reports to one hook (a webhook at the operator's server), in order. It runs
/// on the leader of the membership group that has the reports, and that group also stores the
/// hook's position: the last report that the hook has accepted.
///
/// The reader repeats three steps: it looks up the reports after the position, posts them, and
/// moves the position past the accepted ones.
struct ReportReader: HookReader {
    /// How often to look for new reports. They are rare, and not urgent.
    private static let interval: Duration = .seconds(1)

    private let hook: String
    /// Whether a request to the membership group is under way.
    private var isAsking = false
    private var pausedUntil = Instant(nanoseconds: 0)
    /// The posted reports whose outcome is not known yet.
    private var eventsCount = 0
    /// The last report that the hook has accepted, until the group has stored that.
    private var accepted: ReportID?

    init(for hook: HookSettings) { self.hook = hook.name }

    /// Nil, because this reader has no position in a message group.
    var backlog: HookBacklog? { nil }

    func record(_ changes: [AppliedEffect<AppliedChange>], at now: Instant) -> Instant? { nil }

    mutating func advance(
        to now: Moment, hasRoom: Bool, present: PresenceProbe, into output: inout HookOutput
    ) -> Instant? {
        guard !isAsking, eventsCount == 0 else { return nil }
        if let last = accepted.take() {
            output.ask(.decide(.app(.moveHook(name: hook, through: last))), for: .move)
        } else {
            guard hasRoom else { return nil }
            guard pausedUntil <= now.monotonic else { return pausedUntil }
            output.ask(.lookUp(.app(.backlog(hook: hook))), for: .backlog)
        }
        isAsking = true
        return nil
    }

    mutating func take(
        _ answer: ClusterResponse, to question: HookQuestion, at now: Moment,
        into output: inout HookOutput
    ) {
        isAsking = false
        if case .found(.app(.reports(let found))) = answer, !found.isEmpty {
            eventsCount = found.count
            output.events += found.map(HookEvent.init)
        } else if answer != .membership(.recorded) {
            // There is no report, or a request has failed. `.recorded` means that the position has
            // moved, and then the next look-up follows at once.
            pausedUntil = max(pausedUntil, now.monotonic + Self.interval)
        }
    }

    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant) {
        eventsCount -= 1
        switch fate {
        case .done: accepted = ReportID(event.seq.rawValue)
        case .again(let time): pausedUntil = max(pausedUntil, time)
        }
    }
}
