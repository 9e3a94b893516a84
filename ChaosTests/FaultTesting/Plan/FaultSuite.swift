import Glibc

/// One of the two programs that run plans.
public enum FaultSuite: String, CaseIterable, Sendable {
    case chaos, simulate

    /// How the user starts it. The scripts pass on their own path and the flags that chose the
    /// build, which both suites take.
    public var command: String {
        guard let launcher = getenv("ROOKERY_LAUNCHER").map({ String(cString: $0) }) else {
            // The package has no simulator.
            return self == .chaos ? "chaos" : "scripts/simulate"
        }
        return launcher.replacing("scripts/\(other)", with: "scripts/\(self)")
    }

    private var other: FaultSuite { self == .chaos ? .simulate : .chaos }

    /// All that the plan asks for and only the other suite has.
    public func gaps(in plan: FaultPlan) -> [PlanFailure.Problem] {
        switch self {
        case .chaos: plan.problems(for: "chaos", having: NemesisKind.real) + plan.gapsOfChaos
        case .simulate: plan.gapsOfSimulator
        }
    }

    /// Why this suite refuses a plan, with the command that runs it if the other suite can.
    ///
    /// - Parameter file: the plan's name or path, as the user gave it.
    public func refusal(of plan: FaultPlan, file: String, _ problems: [PlanFailure.Problem])
        -> PlanFailure
    {
        var failure: PlanFailure = PlanFailure(file: file, problems)
        let own: [PlanFailure.Problem] = gaps(in: plan)
        // The simulator cannot tell all that chaos refuses, so it names chaos only for its gaps.
        let mayRun: Bool =
            self == .chaos ? plan.problemsInSimulator.isEmpty : own.count == problems.count
        if let gap = other.gaps(in: plan).first {
            if !own.isEmpty { failure.advice = "\(other) cannot run it either: \(gap.message)" }
        } else if mayRun, problems.contains(where: { $0.line != nil }) {
            // A problem without a line is one of the options or of the installation.
            failure.advice = "Run it with: \(other.command) \(file.shellWord)"
        }
        return failure
    }
}
