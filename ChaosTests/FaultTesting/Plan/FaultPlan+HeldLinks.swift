extension FaultPlan {
    /// Why `holdLink` is not possible as the plan asks for it.
    public var problemsOfHeldLinks: [PlanFailure.Problem] {
        let held: [PlanStep] = steps.filter { $0.kind == .holdLink }
        if nodes < 3, !held.isEmpty || nemeses?.contains(.holdLink) == true {
            return [problem(with: "nodes", "\"holdLink\" needs three nodes or more")]
        }
        return held.compactMap { step in
            let needs: String
            if let on = step.on, on != on.group.map(PlanStep.Target.leader) {
                needs = "a leader in \"on\", such as \"leader of g100\""
            } else if !(0...1).contains(step.value ?? 0) {
                needs = "a \"value\" of 0 or 1"
            } else {
                return nil
            }
            return PlanFailure.Problem(line: step.line, "\"holdLink\" needs \(needs)")
        }
    }
}
