import Base

/// Draws a plan from a seed, so that features and faults meet which no written plan combines.
///
/// `PlanKey.all` names the values. There is no list of exclusions here: a plan that the simulator
/// would refuse is drawn again.
///
/// A new plan key changes what every seed draws. So if a drawn plan has found a bug, keep it as a
/// file in `ChaosTests/Plans`.
///
/// A `Caller` runs the world until it is done, so two sets of scripted users cannot act together.
/// `GrowthOperator` and `FeatureOperator` wait for no answer. Their splits, removals, upgrade and
/// bucket therefore meet any users.
///
/// A script must fit any plan:
///
/// - Use `cluster.members`. Any node may have been removed, also the first one.
/// - Read timeouts and limits from the cluster, because another key may have changed them.
/// - Begin no crash while `cluster.forbidsFaults`. Another fault then needs the remaining nodes.
/// - An ending can count on working links, three replicas and no retention, which
///   `EndingPreparation` restores. If an ending lacks nodes, it skips itself, and the report counts
///   it as `endingsSkipped`.
public enum MixedPlan {
    /// The nemeses to draw from, by topic. Some are left out because they need a run with few other
    /// faults, such as `readsHang`, `overload`, `secondProcess` and `backUp`.
    private static let families: [[NemesisKind]] = [
        [.killOne, .killLeader, .killSeveral, .killAll, .gracefulRestart, .pause, .suspend],
        [.powerOffOne, .powerOffAll, .killMidWrite, .killVoter, .killInRecovery, .crashTwice],
        [
            .partition, .isolate, .isolateLeader, .isolateNextLeader, .oneWay, .partialPartition,
            .refusingPartition,
        ],
        [
            .noise, .slowLinks, .breakConnections, .stallConnections, .holdLink, .loseReplies,
            .laggingLink, .slowReader,
        ],
        [.clockDrift, .wallJump, .weekPasses, .clocksAhead, .oneClockAhead],
        [.diskStall, .logStall, .slowDisk, .slowDiskReads, .failSync, .diskFull],
        [.wipe, .rollBack, .damage, .harmRun],
        [.setLimit, .otherLimits, .otherShards, .otherTimeouts, .otherSettings],
        [.changeMembers, .transferLeader, .setReplicas, .cancelMove, .addresses],
        [.stayAway, .loseQuorum, .loseDomain, .smallDisk],
    ]
    /// After this many refusals, the required keys count as impossible together.
    private static let attemptsMaximum: Int = 1_000
    /// Postponed notifications take minutes, and so do long scripts between distant regions.
    private static let longHealSeconds: Int64 = 500

    public static func plan(seed: UInt64) -> FaultPlan {
        var random: SeededRandom = Chance(seed: seed).stream(.plan)
        let users: [PlanKey] = PlanKey.all.filter {
            if case .asUsers = $0.draw { true } else { false }
        }
        let endings: [PlanKey] = PlanKey.all.filter {
            if case .asEnding = $0.draw { true } else { false }
        }
        while true {
            // Keep these keys when a refused plan is drawn again. Otherwise the keys with many
            // restrictions would be rare.
            var required: [String] = []
            if random.chance(0.6) { required.append(random.choice(of: users).name) }
            if random.chance(0.4) {
                required.append(
                    random.choice(of: endings.map(\.name) + NemesisKind.endings.map(\.rawValue)))
            }
            if let plan = plan(with: required, &random) { return plan }
        }
    }

    /// A plan with these keys or endings; nil if the simulator has refused all attempts.
    static func plan(with required: [String], _ random: inout SeededRandom) -> FaultPlan? {
        for _ in 0..<attemptsMaximum {
            var plan: FaultPlan = drawKeys(with: required, &random)
            plan.nemeses =
                drawNemeses(&random) + NemesisKind.endings.filter { required.contains($0.rawValue) }
            if plan.hasOpposites { plan.nemeses?.append(.loseReplies) }
            if plan.hasPhones || plan.hasPush || plan.hasRegions {
                plan.healSeconds = longHealSeconds
            }
            let cases: [CheckedCase] =
                plan.hasCorrespondents
                ? CheckedCase.required : plan.hasThefts ? CheckedCase.ofAccounts : []
            for met in cases { plan.expects[met.rawValue] = 1 }
            if plan.isAcceptedBySimulator { return plan }
        }
        return nil
    }

    private static func drawKeys(with required: [String], _ random: inout SeededRandom) -> FaultPlan
    {
        var plan: FaultPlan = FaultPlan(name: "mixed")
        let probability: Double = Double(33 + random.below(34)) / 100
        for key in PlanKey.all {
            let isRequired: Bool = required.contains(key.name)
            let values: [Int64] =
                switch key.draw {
                case .never: []
                case .always(let values): values
                case .sometimes(let values): isRequired || random.chance(probability) ? values : []
                case .asUsers(let values): isRequired ? values : []
                case .asEnding: isRequired ? [1] : []
                }
            if !values.isEmpty { key.set(random.choice(of: values), in: &plan) }
        }
        return plan
    }

    private static func drawNemeses(_ random: inout SeededRandom) -> [NemesisKind] {
        let chosen: ArraySlice<[NemesisKind]> = random.shuffled(families).prefix(
            3 + random.below(4))
        return chosen.flatMap { random.shuffled($0).prefix(1 + random.below(2)) }
    }
}
