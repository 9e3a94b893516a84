import Base
import FaultTesting
import SystemIO

/// Kills a node in the middle of an election.
///
/// A node logs that it asks for votes, but not that it grants one. So unlike the simulator, this
/// part kills only candidates.
final class VoterKills: RunPart {
    static let nemeses = [
        Nemesis(
            .killVoter, .lasting(3_000...8_000), on: .nobody, keys: [],
            "SIGKILL to the next node that becomes a candidate within `seconds`")
    ]

    /// An election takes a few milliseconds.
    private static let interval = Duration.milliseconds(1)

    private unowned let run: PlanRun
    private var logs = LogFollower()
    private var waiting: Fault?
    private(set) var nextDeadline: Instant?

    init(_ run: PlanRun) { self.run = run }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard waiting == nil else { return fault.refuse("another one waits for an election") }
        // Earlier elections do not count.
        _ = try newCandidates()
        (waiting, nextDeadline) = (fault, SystemClock.instant())
        return true
    }

    func advance() throws(ChaosFailure) {
        guard let fault = waiting else { return }
        nextDeadline = SystemClock.instant() + Self.interval
        guard let machine = try newCandidates().first(where: \.isUp) else { return }
        try machine.kill(for: fault)
        (waiting, nextDeadline) = (nil, nil)
        fault.nodes = [machine.id]
        fault.harmed = [machine.id]
        fault.tookEffect = true
        fault.detail = "killed \(machine.id)"
        fault.endsAt = run.now.advanced(
            by: fault.random.within(0...1_500 * Nanoseconds.millisecond))
    }

    func end(_ fault: Fault) {
        guard waiting === fault else { return }
        (waiting, nextDeadline) = (nil, nil)
        fault.detail = "no election began"
    }

    private func newCandidates() throws(ChaosFailure) -> [Machine] {
        var found: [Machine] = []
        for machine in run.machines where machine.startedAt > .start {
            let lines = try system { () throws(SystemCallFailure) in
                try logs.newLines(of: machine.files)
            }
            if lines.contains(where: { Bytes($0).has("became candidate") }) {
                found.append(machine)
            }
        }
        return found
    }
}
