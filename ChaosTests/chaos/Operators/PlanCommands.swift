import Base
import FaultTesting
import SystemIO

/// Runs the commands that a plan's author wrote, for the faults that `chaos` does not have.
final class PlanCommands: RunPart {
    static let nemeses = [
        Nemesis(
            .command, .lasting(0...0), on: .nobody, keys: [.on, .run],
            """
            runs your own program `run`; the nodes `on` need not serve for `seconds`. An exit \
            status other than 0 means no effect. It is killed 60 s after `seconds`
            """)
    ]

    private struct Running {
        let command: Command
        let fault: Fault
        /// When the step's `seconds` have passed.
        let earliestEnd: WorldTime
    }

    /// A command is killed this long after its `seconds`.
    private static let overtimeSeconds: Int64 = 60

    private unowned let run: PlanRun
    private var running: [Running] = []

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.problems(ifRandom: [.command])
            + plan.steps.filter { $0.kind == .command && $0.run == nil }.map {
                $0.mistake("needs \"run\", such as [\"sh\", \"-c\", \"date\"]")
            }
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard let words = fault.step.run, let program = words.first else {
            unreachable("a command without \"run\" was not refused")
        }
        let processes = fault.nodes.compactMap { run[$0].processID }
        guard processes.count == fault.nodes.count else { return fault.refuse("a node is down") }
        if fault.step.milliseconds == 0 { fault.harmed = [] }
        let variables = [
            "CHAOS_NODES=\(fault.nodes.map(\.digits).joined(separator: " "))",
            "CHAOS_PIDS=\(processes.map { "\($0)" }.joined(separator: " "))",
            "CHAOS_FOLDER=\(run.files.folder.path)", "CHAOS_CONFIG=\(run.files.configuration)",
            "CHAOS_PROGRAMS=\(run.operatorsPrograms.path)",
        ]
        do throws(ChaosFailure) {
            let command = try run.start(program, Array(words.dropFirst()), variables: variables)
            running.append(Running(command: command, fault: fault, earliestEnd: fault.endsAt))
            fault.endsAt = fault.endsAt.advanced(by: Self.overtimeSeconds * Nanoseconds.second)
        } catch {
            (fault.detail, fault.endsAt) = ("\(error)", run.now)
        }
        return true
    }

    func advance() throws(ChaosFailure) {
        for one in running {
            guard let result = try one.command.result() else { continue }
            running.removeAll { $0.fault === one.fault }
            (one.fault.tookEffect, one.fault.detail) = (result.isSuccess, result.summary)
            one.fault.endsAt = one.earliestEnd
        }
    }

    /// Drops the `Command`, which kills the program and its children.
    func end(_ fault: Fault) {
        guard let index = running.firstIndex(where: { $0.fault === fault }) else { return }
        running.remove(at: index)
        fault.detail = "it still ran \(Self.overtimeSeconds) s after its time, and was killed"
    }

    func close() { running = [] }
}
