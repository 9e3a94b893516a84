import Base
import FaultTesting
import SystemIO

/// Faults that wait for an election, which they learn of from the nodes' logs.
///
/// A node logs that it asks for votes, but not that it grants one. So unlike the simulator's,
/// this `killVoter` kills only candidates.
final class ElectionFaults: RunPart {
    static let nemeses = [
        Nemesis(
            .killVoter, .lasting(3_000...8_000), on: .nobody, keys: [],
            """
            kills the next node that takes part in an election within `seconds` (in chaos, only a \
            candidate); it stays down for up to 1.5 s. Another fault must cause the election
            """),
        Nemesis(
            .isolateNextLeader, .lasting(3_000...8_000), on: .nobody, keys: [],
            """
            cuts all links of the next node that becomes a leader within `seconds`, for up to 5 s. \
            Another fault must cause the election
            """),
    ]

    /// How often the logs are read. An election takes only a few milliseconds.
    private static let interval = Duration.milliseconds(1)

    private unowned let run: PlanRun
    private var logs = LogFollower()
    private var waiting: Fault?
    private(set) var nextDeadline: Instant?

    init(_ run: PlanRun) { self.run = run }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard waiting == nil else { return fault.refuse("another fault waits for an election") }
        // Earlier elections do not count.
        _ = try newVictims(of: fault)
        (waiting, nextDeadline) = (fault, SystemClock.instant())
        return true
    }

    func advance() throws(ChaosFailure) {
        guard let fault = waiting else { return }
        nextDeadline = SystemClock.instant() + Self.interval
        guard let machine = try newVictims(of: fault).first(where: \.isUp) else { return }
        fault.nodes = [machine.id]
        let length: ClosedRange<Int64>
        if fault.kind == .killVoter {
            try machine.kill(for: fault)
            fault.harmed = fault.nodes
            fault.tookEffect = true
            length = 0...1_500
        } else {
            guard try run.part(LinkFaults.self).begin(fault) else { return }
            length = 500...5_000
        }
        (waiting, nextDeadline) = (nil, nil)
        // The fault counts only from now, because the node was unharmed while the fault waited.
        fault.began = run.now
        fault.detail = "it struck \(machine.id)"
        fault.endsAt = run.now.advanced(by: fault.random.within(length) * Nanoseconds.millisecond)
    }

    func end(_ fault: Fault) throws(ChaosFailure) {
        if waiting === fault {
            (waiting, nextDeadline) = (nil, nil)
            fault.detail = "there was no election"
        } else if fault.kind == .isolateNextLeader {
            try run.part(LinkFaults.self).end(fault)
        }
    }

    /// The nodes that have logged what the fault waits for since the last call.
    private func newVictims(of fault: Fault) throws(ChaosFailure) -> [Machine] {
        let words = fault.kind == .killVoter ? "became candidate" : "became leader"
        var found: [Machine] = []
        for machine in run.machines where machine.startedAt > .start {
            let lines = try system { () throws(SystemCallFailure) in
                try logs.newLines(of: machine.files)
            }
            if lines.contains(where: { Bytes($0).has(words) }) { found.append(machine) }
        }
        return found
    }
}
