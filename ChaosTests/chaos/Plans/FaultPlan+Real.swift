import Base
import Configuration
import FaultTesting

/// What the keys of a plan mean for real processes.
extension FaultPlan {
    var hasZones: Bool { shape?.hasZones ?? (zones > 0) }

    /// Whether the nodes have several addresses or zones. Otherwise all are on 127.0.0.1.
    var hasPlaces: Bool { hasZones || hosts > 0 || shape?.hostsCount ?? 1 > 1 }

    /// The nemeses from which random faults are drawn.
    var randomKinds: [NemesisKind] {
        let known = RunParts.nemeses.map(\.kind)
        return nemeses ?? (steps.isEmpty ? NemesisKind.ordinary.filter(known.contains) : [])
    }

    /// Why `chaos` cannot run the plan as it is.
    func problems(with options: RunOptions) -> [PlanFailure.Problem] {
        let known = RunParts.nemeses
        var found =
            problems(for: "chaos", having: known.map(\.kind)) + gapsOfChaos + problemsOfSteps
        for nemesis in known {
            for (index, step) in steps.enumerated() where step.kind == nemesis.kind {
                found += step.problems(for: nemesis, isLast: index == steps.count - 1)
            }
            guard case .ending = nemesis.manner, nemeses?.contains(nemesis.kind) == true else {
                continue
            }
            let text = "\"\(nemesis.kind)\" loses data, so it can only be the last step"
            found.append(problem(with: nemesis.kind.rawValue, text))
        }
        return found + RunParts.all.flatMap { $0.problems(of: self, options) }
    }

    /// The settings of a run unless its plan says otherwise: cheap log-ins, and small files for the
    /// write-ahead log.
    static let usualSettings: [String: Int64] = [
        "accounts.passwordHashCost": 1, "gateway.messagesPerSecond": 0,
        "gateway.heartbeatMilliseconds": 5_000, "log.segmentBytes": 1 << 20,
        "log.batchBytesMaximum": 512 << 10,
    ]

    /// The settings that other keys of the plan imply.
    var impliedSettings: [String: Int64] {
        var values: [String: Int64] = [:]
        if replicaGraceSeconds > 0 {
            values["controller.replicaGraceMilliseconds"] = replicaGraceSeconds * 1_000
        }
        // Purge early, except in a run with a restore. That ends with a search for edited texts,
        // which an earlier purge would have removed.
        if amendPercent > 0, !has(.restore), !goesBack { values["history.purgeDelaySeconds"] = 10 }
        if hasCorrespondents { values["history.purgeDelaySeconds"] = 2 }
        return values
    }

    /// The plan with all settings of a run: those that other keys imply, and those that the seed
    /// draws.
    func drawn(from chance: Chance) -> FaultPlan {
        var values = Self.usualSettings.merging(impliedSettings) { $1 }
        var random = chance.stream(.settings)
        if random.chance(smallLimitsProbability) {
            values["history.sealBytes"] = random.choice(of: [4 << 10, 32 << 10])
            values["replication.snapshotLogEntries"] = random.choice(of: [50, 500])
            values["replication.keptEntries"] = random.choice(of: [0, 50])
            values["raft.appendEntriesMaximum"] = random.choice(of: [2, 16])
            values["delivery.recentEffectsMaximum"] = random.choice(of: [64, 1_024])
        }
        var plan = withSplitsAsSteps(chance)
        plan.smallLimitsProbability = 0
        // If the plan has any `log` setting, leave out both `log` values of `usualSettings`,
        // because they depend on each other.
        let setsLog = settings.contains { $0.key.section == "log" }
        plan.settings =
            SettingTable.keys.filter { !setsLog || $0.section != "log" }.compactMap { key in
                values["\(key.section).\(key.name)"].map { Setting(key, $0) }
            } + settings
        return plan
    }

    /// Turns `splits` and `accountSplits` into steps at random times.
    private func withSplitsAsSteps(_ chance: Chance) -> FaultPlan {
        guard splits + accountSplits > 0 else { return self }
        var random = chance.stream(.nemesis, member: 3)
        let kinds =
            Array(repeating: NemesisKind.splitGroups, count: splits)
            + Array(repeating: NemesisKind.splitAccounts, count: accountSplits)
        let times = kinds.map { _ in random.within(0...faultSeconds * 1_000) }.sorted()
        var plan = self
        (plan.splits, plan.accountSplits, plan.nemeses) = (0, 0, randomKinds)
        for (kind, time) in zip(random.shuffled(kinds), times) {
            let before = (kind == .splitGroups ? shards : 1) + plan.steps.count { $0.kind == kind }
            var step = PlanStep(kind, atMilliseconds: time)
            step.value = Int64(before + 1)
            plan.steps.append(step)
        }
        return plan
    }

    func draft(_ options: RunOptions, _ chance: Chance) -> ClusterDraft {
        let places = places(chance)
        var draft = ClusterDraft(
            zones: places.map { zones > 0 ? "z\($0.zone + 1)" : "" }, shardsCount: shards,
            replicas: 3,
            settings: Self.text(of: settings, indent: "  ", accounts: ClusterDraft.accounts))
        if hasPlaces { draft.hosts = places.map { $0.host + 1 } }
        if let shape {
            (draft.zones, draft.roles) = (shape.nodes.map(\.zone), shape.nodes.map(\.roles))
            draft.replicas = shape.replicas
        }
        (draft.ports, draft.avoidedPorts) = (options.ports, options.clusterCopy?.ports ?? [])
        draft.servesCoordination = coordinationClients > 0
        return draft
    }
}

extension PlanStep {
    fileprivate func problems(for nemesis: Nemesis, isLast: Bool) -> [PlanFailure.Problem] {
        var found = problems(unlessKeysAre: nemesis.keys)
        if case .ending = nemesis.manner, !isLast {
            found.append(mistake("loses data, so it must be the last step"))
        }
        return found
    }
}
