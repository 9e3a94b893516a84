import Base
import FaultTesting
import SystemIO

/// `chaos --list`: what a plan can say, and the plans that there are.
///
/// `Tests/Nodes/test_tables.py` copies the keys and nemeses into the manual's `chaos-nemeses.md`.
enum ListCommand {
    /// - Returns: the exit status.
    static func run() -> Int32 {
        do {
            let sections = [
                ("keys of a plan, with their defaults; at most one may add scripted users", keys),
                (
                    "nemeses, with the suite that has each, and the keys that their steps take"
                        + " beside `at` and `do`", nemeses
                ),
                ("plans", try plans()),
            ]
            for (title, rows) in sections { print("\(title):\n\(TextTable.text(rows))") }
            // Scripts take each line after "plans:" for a plan.
            StandardError.write("For a short list to start with, run chaos without arguments.\n")
            return 0
        } catch {
            StandardError.write("chaos: \(error)\n")
            return 2
        }
    }

    private static var keys: [TextTable.Row] {
        let usual = FaultPlan(name: "")
        let others: [TextTable.Row] = [
            ("story", "what the plan is about, for the report"),
            ("steps", "faults at fixed times, such as `{ at: 5, do: \"pause\", on: 2 }`"),
            ("nemeses", "faults at random times; a default set in a plan without steps"),
            ("settings", "sections of a configuration file, with the keys that take numbers"),
            ("expects", "what a simulated run must count to prove anything; chaos ignores it"),
            (
                "smallLimitsProbability: 0.5",
                "the share of seeds with small history files, logs and queues, to reach rare code"
            ),
        ]
        let simple = PlanKey.all.map { ("\($0.name): \($0.text(in: usual))", $0.meaning) }
        return (others + simple).map { ("  " + $0, $1) }
    }

    private static var nemeses: [TextTable.Row] {
        let known = RunParts.nemeses
        return NemesisKind.allCases.map { kind in
            guard let nemesis = known.first(where: { $0.kind == kind }) else {
                return ("  \(kind)", "simulate  \(NemesisKind.onlySimulated[kind] ?? "") []")
            }
            let programs = NemesisKind.simulated.contains(kind) ? "both    " : "chaos   "
            let keys = nemesis.keys.map(\.rawValue).joined(separator: " ")
            let text: String = nemesis.summary + valueRange(kind) + reservation(kind)
            return ("  \(kind)", "\(programs)  \(text) [\(keys)]")
        }
    }

    /// The range of `value`, as it follows the summary. Empty if `value` only chooses among 0, 1
    /// and 2, which the summary explains.
    private static func valueRange(_ kind: NemesisKind) -> String {
        guard let range = kind.values, range.upperBound > 2 else { return "" }
        let sign: String = range.lowerBound < 0 ? "-" : ""
        let lowest: String = sign + Int(abs(range.lowerBound)).groupedDigits
        return " (`value`: \(lowest) to \(Int(range.upperBound).groupedDigits))"
    }

    /// What the simulator does not take in a step of a nemesis that both suites have.
    private static func reservation(_ kind: NemesisKind) -> String {
        var parts: [String] =
            kind.keysOnlyInChaos.map { "`\($0)`" }
            + (kind.valueOnlyInChaos.map { ["`value` \($0)"] } ?? [])
        if kind == .overload { parts += ["several message groups", "a busy workload"] }
        return parts.isEmpty ? "" : " (only in chaos: \(parts.joined(separator: ", ")))"
    }

    private static func plans() throws -> [TextTable.Row] {
        let own = try Folder.ofThisProgram()
        let library = try PlanLibrary(for: .chaos)
        let options = RunOptions(seed: 0, programs: own, earlierPrograms: own)
        return try library.names().map { name in
            let plan = try library.plan(name)
            guard let problem = plan.problems(with: options).first else {
                return ("  " + name, plan.story)
            }
            let why: String =
                plan.problemsInSimulator.isEmpty ? "simulate runs it" : problem.message
            return ("  " + name, "(not here: \(why)) \(plan.story)")
        }
    }
}
