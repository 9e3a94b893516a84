/// What a plan may ask for that only one suite has, and the mistakes that both refuse.
extension FaultPlan {
    /// `chaos` runs no more nodes than this, because one machine must run them and the clients.
    public static let realNodesMaximum: Int = 9

    /// Whether the plan names the nemesis, as a step or among the random ones.
    public func has(_ kind: NemesisKind) -> Bool {
        steps.contains { $0.kind == kind } || nemeses?.contains(kind) == true
    }

    /// The plan's keys that `chaos` does not support.
    public var gapsOfChaos: [PlanFailure.Problem] {
        let keys: [(name: String, isUsed: Bool)] = [
            ("scenes", scenes > 0), ("deletions", hasDeletions), ("bucket", hasBucket),
            ("check", hasCheck), ("thefts", hasThefts), ("revocations", hasRevocations),
            ("phones", hasPhones), ("readers", hasReaders), ("idleLocks", hasIdleLocks),
            ("deadNode", hasDeadNode), ("lastCopies", leavesLastCopies),
            ("badVoter", hasBadVoter), ("interruptedMove", interruptsMove),
            ("busyBackups", hasBusyBackups), ("suppliedRuns", suppliesRuns),
            ("returnsToCopies", returnsToCopies),
            ("newMachines", replacesMachines), ("nodeChanges", nodeChanges > 0),
            ("acquaintances", acquaintances > 0), ("addsBucket", addsBucket),
            ("rollingUpgrade", hasRollingUpgrade),
            ("roundTripMilliseconds", roundTripMilliseconds > 0),
        ]
        var found: [PlanFailure.Problem] = keys.filter(\.isUsed).map {
            problem(with: $0.name, "chaos does not have \"\($0.name)\"")
        }
        if nodes > Self.realNodesMaximum {
            found.append(
                problem(with: "nodes", "chaos runs at most \(Self.realNodesMaximum) nodes"))
        }
        return found
    }

    /// The plan's nemeses, keys and values that the simulator does not support.
    var gapsOfSimulator: [PlanFailure.Problem] {
        var found: [PlanFailure.Problem] = problems(
            for: "the simulator", having: NemesisKind.simulated)
        if usesTLS { found.append(problem(with: "tls", "the simulator has no TLS")) }
        if steadyClients > 0 {
            found.append(problem(with: "steadyClients", "the simulator has no steady clients"))
        }
        for key in ["pauseSecondsMaximum", "accounts.passwordHashCost"] where lines[key] != nil {
            found.append(problem(with: key, "only chaos has \"\(key)\""))
        }
        for step in steps where NemesisKind.simulated.contains(step.kind) {
            var parts: [String] = step.keys.filter(step.kind.keysOnlyInChaos.contains)
                .filter { _ in !step.isLogStall }.map { "\"\($0)\"" }
            if let value = step.value, value == step.kind.valueOnlyInChaos {
                parts.append("the \"value\" \(value)")
            }
            // With `wideRanges` the simulator draws the delay itself, and its checkers rely on
            // that.
            if hasWideRanges, step.value != nil, [.slowDisk, .slowLinks].contains(step.kind) {
                parts.append("a \"value\" beside \"wideRanges\"")
            }
            found += parts.map { step.mistake("takes \($0) only in chaos") }
        }
        return found + problemsOfOverloads
    }

    /// Why the simulator cannot run the plan as it is.
    public var problemsInSimulator: [PlanFailure.Problem] {
        var found: [PlanFailure.Problem] = gapsOfSimulator + problemsOfSteps + problemsOfHeldLinks
        if has(.slowReader), coordinationClients == 0 {
            found.append(
                problem(with: "slowReader", "\"slowReader\" needs \"coordinationClients\""))
        }
        for step in steps where NemesisKind.simulated.contains(step.kind) {
            found += step.problems(
                unlessKeysAre: step.kind.simulatedKeys + step.kind.keysOnlyInChaos)
        }
        return found + problemsOfCorrespondents + problemsOfRecordingCallers
            + problemsOfCombinations
    }

    /// Values out of range, and steps that name nodes where they need a group.
    public var problemsOfSteps: [PlanFailure.Problem] {
        steps.compactMap { step in
            if let value = step.value, let range = step.kind.values, !range.contains(value) {
                return step.mistake(
                    "needs a \"value\" of \(range.lowerBound) to \(range.upperBound)")
            }
            guard NemesisKind.ofGroups.contains(step.kind) else { return nil }
            if let on = step.on, on.group == nil {
                return step.mistake("needs a group in \"on\", such as \"leader of g100\"")
            }
            return step.to?.isOneNode == false ? step.mistake("needs one node in \"to\"") : nil
        }
    }
}
