public import Base

/// A test message that asks one node to serve one message group. The workload's clients leave a
/// node that fails them, but probes keep asking it, and so measure each node's availability.
public enum Probe {
    /// The `op` of a probe's `Call`, whose key is the group. The outcome is `fail` if the node
    /// refused the message for good, and `info` if the node asked for a retry or did not answer.
    public static let op = "probe"

    /// The time from a probe to the next definite answer, to it or to a later probe.
    public struct Wait: Sendable {
        public let times: ClosedRange<WorldTime>
        public let probes: [Call]
    }

    /// The probes of a group, in the order in which they began.
    public static func all(of group: ReplicaGroupID, in history: History) -> [Call] {
        let key = "\(group)"
        return history.calls.filter { $0.op == op && $0.key == key }
    }

    /// The waits of an imagined client that has sent all `probes`, and stops waiting when any of
    /// them gets a definite answer.
    public static func waits(of probes: [Call]) -> [Wait] {
        var waits: [Wait] = []
        var open: [Call] = []
        var answered: WorldTime?
        func close(at end: WorldTime?) {
            guard let began = open.first?.invoked, let end else { return }
            waits.append(Wait(times: began...max(began, end), probes: open))
            (open, answered) = ([], nil)
        }
        for probe in probes {
            if let time = answered, time <= probe.invoked { close(at: time) }
            open.append(probe)
            guard probe.outcome != .info, let completed = probe.completed else { continue }
            answered = min(completed, answered ?? completed)
        }
        close(at: answered ?? open.map { $0.completed ?? $0.invoked }.max())
        return waits
    }
}
