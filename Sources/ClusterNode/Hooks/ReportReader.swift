import AdminWire
import Base
import ChatTypes
import Gateway
import Membership
import Settings

/// Posts the reports of users to one hook, in order. It runs on the leader of the membership group,
/// which also stores how far the hook has come.
///
///     resting ──▶ finding ──reports──▶ posting ──2xx──▶ moving ──▶ finding
struct ReportReader: Sendable {
    private enum Phase: Sendable {
        case resting, finding, moving
        case posting(through: ReportID, count: Int)
    }

    /// Reports are rare, and nobody waits for one.
    private static let interval: Duration = .seconds(1)
    /// `HookRetries` counts by chat. All reports stand in one line, under an id that no chat has.
    private static let line = ChatID(0)

    private let hook: HookSettings
    private var phase = Phase.resting
    private var retries = HookRetries()

    init(for hook: HookSettings) { self.hook = hook }

    var parkedBy: HookAnswer? { retries.parkedBy }

    mutating func next(
        _ event: HookReader.Event, at now: Instant, _ observations: inout [HookObservation]
    ) -> HookReader.Step {
        switch (phase, event) {
        case (.resting, _), (.moving, .answered(.membership(.recorded))):
            phase = .finding
            return .ask(.lookUp(.app(.backlog(hook: hook.name))))
        case (.finding, .answered(.found(.app(.reports(let found))))) where !found.isEmpty:
            let batch = Array(found.prefix(retries.goesAlone(Self.line) ? 1 : found.count))
            phase = .posting(through: batch[batch.count - 1].id, count: batch.count)
            return .post(HookPost(documents: batch.map(Self.document), to: hook))
        case (.posting(let last, _), .posted(.status(200..<300))):
            if retries.parkedBy != nil { observations.append(.recovered) }
            retries.noteSuccess(in: Self.line)
            phase = .moving
            return .ask(.decide(.app(.moveHook(name: hook.name, through: last))))
        case (.posting(_, let count), .posted(let answer)):
            let wasParked = retries.parkedBy != nil
            let verdict = retries.noteFailure(answer, of: count, in: Self.line, at: now)
            observations.append(
                wasParked || retries.parkedBy == nil ? .failed(answer) : .parked(answer))
            if case .pause(let time) = verdict { return rest(until: time) }
            return rest(until: retries.nextRetry(after: now) ?? now + Self.interval)
        case (.finding, _), (.posting, _), (.moving, _): return rest(until: now + Self.interval)
        }
    }

    private mutating func rest(until time: Instant) -> HookReader.Step {
        phase = .resting
        return .wait(until: time)
    }

    private static func document(of report: Report) -> Bytes {
        var json = JSONWriter(reserving: 512)
        json.beginObject()
        json.member("event", "report-" + report.id.digits)
        json.member("kind", HookSettings.report)
        ReportStatus(report).writeMembers(into: &json)
        json.endObject()
        return json.take()
    }
}
