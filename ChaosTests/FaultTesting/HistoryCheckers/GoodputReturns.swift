import Base
import ChatWire

/// The cluster recovers from an overload: within 30 s of its end, it again accepts 90 % of the
/// workload's messages, each within 2 s.
///
/// The messages are judged in stretches of at least 100 messages and 2 s, so that a few lucky ones
/// prove nothing. One good stretch is enough. The 30 s begin anew at the end of any other fault.
public enum GoodputReturns {
    private enum Judgement {
        case returned(afterNanoseconds: Int64)
        case collapsed(best: Int, during: ClosedRange<WorldTime>)
        case tooFewMessages
    }

    private static let name = "GoodputReturns"
    private static let delayMaximum = 30 * Nanoseconds.second
    private static let latencyMaximum = 2 * Nanoseconds.second
    private static let stretchMessagesMinimum = 100
    private static let stretchMinimum = 2 * Nanoseconds.second
    private static let percentMinimum = 90

    /// Nil for a run without an overload.
    public static func finding(in record: RunRecord) -> Finding? {
        let ends = overloadEnds(in: record)
        guard !ends.isEmpty else { return nil }
        var finding = Finding(name, count: 0, lookedAt: "\(ends.count) overloads")
        var delays: [Int64] = []
        for end in ends {
            switch judge(record, after: end) {
            case .returned(let delay): delays.append(delay / Nanoseconds.millisecond)
            case .collapsed(let best, let times):
                var violation = Violation(
                    name, "in 30 s after an overload, at best \(best) % of messages were accepted")
                violation.times = times
                finding.violations.append(violation)
            case .tooFewMessages:
                finding.doubts.append("too few messages were sent after an overload to judge it")
            }
        }
        finding.count = delays.count + finding.violations.count
        if let longest = delays.max() { finding.lookedAt += ", back within \(longest) ms" }
        return finding
    }

    /// Whether the workload must go on, so that each overload can be judged.
    public static func needsLoad(_ record: RunRecord, at now: WorldTime) -> Bool {
        overloadEnds(in: record).contains { end in
            if case .returned = judge(record, after: end) { return false }
            return now < deadline(after: end, record.log).advanced(by: latencyMaximum)
        }
    }

    private static func overloadEnds(in record: RunRecord) -> [WorldTime] {
        record.log.faults.filter { $0.step.kind == .overload && $0.tookEffect }.compactMap(\.ended)
    }

    private static func deadline(after end: WorldTime, _ log: FaultLog) -> WorldTime {
        log.faults.reduce(end.advanced(by: delayMaximum)) { deadline, fault in
            guard fault.began < deadline, let ended = fault.ended else { return deadline }
            return max(deadline, ended.advanced(by: delayMaximum))
        }
    }

    private static func judge(_ record: RunRecord, after end: WorldTime) -> Judgement {
        let period = end...deadline(after: end, record.log)
        var (began, offeredCount, goodCount) = (end, 0, 0)
        var best: Int?
        for send in record.history.sends where period.contains(send.invoked) {
            // Skip messages that the chat's rules refuse, such as those of a removed member.
            if case .refused(let code) = send.outcome, code.retry == .no { continue }
            offeredCount += 1
            let due = send.invoked.advanced(by: latencyMaximum)
            if send.acceptedAt != nil, send.completed ?? due < due { goodCount += 1 }
            guard offeredCount >= stretchMessagesMinimum,
                send.invoked >= began.advanced(by: stretchMinimum)
            else { continue }
            let percent = 100 * goodCount / offeredCount
            if percent >= percentMinimum {
                return .returned(afterNanoseconds: send.invoked.nanoseconds - end.nanoseconds)
            }
            best = max(best ?? 0, percent)
            (began, offeredCount, goodCount) = (send.invoked, 0, 0)
        }
        // If the run stopped before the end of the period, the cluster might still have recovered.
        guard let best, let last = record.history.sends.last, last.invoked > period.upperBound
        else { return .tooFewMessages }
        return .collapsed(best: best, during: period)
    }
}
