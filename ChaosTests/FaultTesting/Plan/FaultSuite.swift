import Glibc

/// One of the two programs that run plans.
public enum FaultSuite: String, CaseIterable, Sendable {
    case chaos, simulate

    /// The command with which the user starts this suite. `scripts/chaos` and `scripts/simulate`
    /// put their own path and their build flags into `ROOKERY_LAUNCHER`. Both take the same flags.
    public var command: String {
        guard let launcher = getenv("ROOKERY_LAUNCHER").map({ String(cString: $0) }) else {
            // An installed package has `chaos`, but the simulator exists only in a checkout.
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
        // The simulator does not know all reasons for which chaos refuses a plan. So it recommends
        // chaos only if each problem is a feature that only chaos has.
        let mayRun: Bool =
            self == .chaos ? plan.problemsInSimulator.isEmpty : own.count == problems.count
        if let gap = other.gaps(in: plan).first {
            if !own.isEmpty { failure.advice = "\(other) cannot run it either: \(gap.message)" }
        } else if mayRun, problems.contains(where: { $0.line != nil }) {
            // A problem without a line comes from the options or the installation, not from the
            // plan.
            failure.advice = "Run it with: \(other.command) \(file.shellWord)"
        }
        return failure
    }
}
