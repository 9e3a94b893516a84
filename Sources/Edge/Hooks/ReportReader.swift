import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// Sends users' abuse reports to one hook, in order. It runs on the leader of the membership group
/// that has the reports, and that group also stores the hook's position.
///
///     resting ──▶ finding ──reports──▶ posting ──some accepted──▶ moving ──▶ resting
struct ReportReader: HookReader {
    /// How often to look for new reports. They are rare, and not urgent.
    private static let interval: Duration = .seconds(1)

    private let hook: String
    private var isAsking = false
    private var restsUntil = Instant(nanoseconds: 0)
    private var eventsCount = 0
    /// The last report that the hook has accepted, until the group has stored that.
    private var accepted: ReportID?

    init(for hook: HookSettings) { self.hook = hook.name }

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
            guard restsUntil <= now.monotonic else { return restsUntil }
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
            restsUntil = max(restsUntil, now.monotonic + Self.interval)
        }
    }

    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant) {
        eventsCount -= 1
        switch fate {
        case .done: accepted = ReportID(event.seq.rawValue)
        case .again(let time): restsUntil = max(restsUntil, time)
        }
    }
}
