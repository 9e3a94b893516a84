/// Combinations of keys that the simulator refuses, although it supports each key alone.
extension FaultPlan {
    var problemsOfCombinations: [PlanFailure.Problem] {
        var found: [PlanFailure.Problem] = []
        func refuse(_ key: String, beside other: String?, _ reason: String) {
            guard let other else { return }
            found.append(problem(with: key, "\"\(key)\" does not go with \"\(other)\": \(reason)"))
        }
        let endings: [String] = lastEndings
        if let first = endings.first {
            refuse(first, beside: endings.dropFirst().first, "a run can end with only one of them")
        }
        if hasBucket {
            refuse("bucket", beside: endings.first { $0 != "goesBack" }, "it has its own endings")
            refuse("bucket", beside: addsBucket ? "addsBucket" : nil, "a cluster has one bucket")
        }
        if addsBucket {
            let keepData: [String] = ["deadNode", "badVoter", "interruptedMove"]
            refuse(
                "addsBucket", beside: endings.first { !keepData.contains($0) },
                "only \"bucket\" can judge lost data beside a bucket")
        }
        if hasRollingUpgrade {
            refuse(
                "rollingUpgrade", beside: hasReaders ? "readers" : hasPhones ? "phones" : nil,
                "these users upgrade the cluster themselves")
        }
        if lateNodes > 0, nodes - lateNodes < 3 {
            let key: String? =
                hasBrokenLink ? "brokenLink" : wrongClockMinutes != 0 ? "wrongClockMinutes" : nil
            refuse("lateNodes", beside: key, "that fault needs three nodes from the start")
        }
        return found
    }

    /// The plan's endings after which a run cannot go on. An ending is a scenario that the
    /// simulator plays after the faults.
    private var lastEndings: [String] {
        let keys: [(name: String, isSet: Bool)] = [
            ("goesBack", goesBack), ("deadNode", hasDeadNode), ("lastCopies", leavesLastCopies),
            ("badVoter", hasBadVoter), ("interruptedMove", interruptsMove),
            ("busyBackups", hasBusyBackups), ("suppliedRuns", suppliesRuns),
            ("returnsToCopies", returnsToCopies),
        ]
        return keys.filter(\.isSet).map(\.name)
            + NemesisKind.endings.filter((nemeses ?? []).contains).map(\.rawValue)
    }
}

extension NemesisKind {
    /// These nemeses lose data or start a second cluster, so the simulator plays them only once, at
    /// the end of a run.
    public static let endings: [NemesisKind] = [.otherLife, .wipeGroup]
}
