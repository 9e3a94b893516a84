extension FaultPlan {
    /// Why `holdLink` is not possible as the plan asks for it.
    public var problemsOfHeldLinks: [PlanFailure.Problem] {
        let held: [PlanStep] = steps.filter { $0.kind == .holdLink }
        if nodes < 3, !held.isEmpty || nemeses?.contains(.holdLink) == true {
            return [problem(with: "nodes", "\"holdLink\" needs three nodes or more")]
        }
        return held.compactMap { step in
            guard let on = step.on, on != on.group.map(PlanStep.Target.leader) else { return nil }
            return step.mistake("needs a leader in \"on\", such as \"leader of g100\"")
        }
    }
}
