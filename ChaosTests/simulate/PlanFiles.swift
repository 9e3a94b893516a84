import FaultTesting

/// Reads plans from the source tree.
enum PlanFiles {
    /// Loads a plan by its name or by the path of its file.
    static func plan(_ name: String) throws(OptionsFailure) -> FaultPlan {
        try withLibrary { library throws(PlanFailure) in
            let plan: FaultPlan = try library.plan(name)
            let problems: [PlanFailure.Problem] = plan.problemsInSimulator
            guard problems.isEmpty else {
                throw FaultSuite.simulate.refusal(of: plan, file: name, problems)
            }
            return plan
        }
    }

    /// The plans that come with Rookery and that the simulator can run.
    static func names() throws(OptionsFailure) -> [String] {
        try withLibrary { library throws(PlanFailure) in
            var names: [String] = []
            for name in try library.names() where try library.plan(name).problemsInSimulator.isEmpty
            {
                names.append(name)
            }
            return names
        }
    }

    static func withLibrary<Value>(_ body: (PlanLibrary) throws(PlanFailure) -> Value)
        throws(OptionsFailure) -> Value
    {
        do throws(PlanFailure) {
            return try body(try PlanLibrary(for: .simulate))
        } catch {
            throw OptionsFailure(message: "\(error)")
        }
    }
}
