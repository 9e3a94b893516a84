import Base
import FaultTesting

/// Faults by signals: processes are killed, stopped and paused.
final class SignalFaults: RunPart {
    static let nemeses = [
        Nemesis(
            .killOne, .lasting(0...1_500),
            "kills a node with SIGKILL; it stays down for `seconds`"),
        Nemesis(
            .killLeader, .lasting(0...1_500), on: .leader,
            "kills a group's leader with SIGKILL; it stays down for `seconds`"),
        Nemesis(
            .killSeveral, .lasting(0...1_500), on: .several,
            "kills two or more nodes at once; they stay down for `seconds`"),
        Nemesis(
            .killAll, .lasting(0...1_500), on: .all,
            "kills all nodes at once; they stay down for `seconds`"),
        Nemesis(
            .stayAway, .lasting(10_000...25_000),
            "kills a node, and keeps it down for 10 to 25 s, or for `seconds`"),
        Nemesis(
            .killInRecovery, .lasting(1_000...2_500),
            "kills a node, and for `seconds` kills it again within about 100 ms of each start"),
        Nemesis(
            .gracefulRestart, .lasting(0...1_500),
            """
            stops a node with SIGTERM without asking `--may-stop`, and starts it again `seconds` \
            after its exit
            """),
        // Most pauses are longer than an election, so that a leader wakes up deposed.
        Nemesis(
            .pause, .lasting(700...3_000), on: .leader,
            "freezes a node, by default a leader, with SIGSTOP for `seconds`"),
    ]

    private unowned let run: PlanRun
    /// How long the next process of a `killInRecovery` lives, in nanoseconds.
    private var lifetime: Int64 = 0

    init(_ run: PlanRun) { self.run = run }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let victims = fault.nodes.map { run[$0] }.filter(\.isUp)
        guard !victims.isEmpty else { return fault.refuse("the node is down") }
        if fault.kind == .stayAway, !fault.record.isPlanned, !run.watch.isReady() {
            return fault.refuse("another node is away")
        }
        if fault.kind == .gracefulRestart || fault.kind == .pause,
            victims.contains(where: { $0.isPaused || $0.isStopping })
        {
            return fault.refuse("the node is paused or stopping")
        }
        for machine in victims {
            if fault.kind == .pause {
                try machine.pause(for: fault)
            } else if fault.kind == .gracefulRestart {
                try machine.stop(for: fault)
            } else {
                try machine.kill(for: fault)
            }
            if fault.kind == .killInRecovery { try machine.release(from: fault) }
        }
        fault.tookEffect = true
        return true
    }

    func advance() throws(ChaosFailure) {
        for fault in run.schedule.active {
            let machines = fault.nodes.map { run[$0] }
            if fault.kind == .gracefulRestart, machines.contains(where: \.isStopping) {
                // The time of the fault begins when the process has ended.
                let length = (fault.step.milliseconds ?? 0) * Nanoseconds.millisecond
                let latest = fault.record.began.advanced(by: 60 * Nanoseconds.second + length)
                fault.endsAt = min(latest, run.now.advanced(by: length + Nanoseconds.second / 10))
            }
            guard fault.kind == .killInRecovery else { continue }
            for machine in machines
            where machine.isUp && machine.startedAt.advanced(by: lifetime) <= run.now {
                lifetime = fault.random.within(0...100 * Nanoseconds.millisecond)
                try machine.kill(for: fault)
                try machine.release(from: fault)
            }
        }
    }
}
