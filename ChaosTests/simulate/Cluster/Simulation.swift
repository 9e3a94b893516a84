import Base
import ClusterNode
import FaultTesting
import Settings

/// One run from one seed: a cluster, its clients, faults, and checks during the run and at its end.
///
///     faults ──▶ healing ──▶ writing ──▶ reading ──▶ restored, if there are backups ──▶ done
///
/// The first phase follows the `PlanClock`: it includes the founding and the waits between bursts.
/// In that phase only safety is checked, except on a `BadDay` and by `SlowService`. After the
/// faults every operation must complete, every client must be able to write again, and all accepted
/// messages must be there.
///
/// After the faults, and before anybody writes again, all devices must be connected and have shown
/// the last message of their direct chats.
///
/// With the nemesis `backUp`, all nodes then get copies of their disks from different times, and
/// clients write again. Nodes that say they are ready must have the state of their leaders
/// (`OneHistory`).
public struct Simulation: Sendable {
    enum Phase: Sendable { case faults, healing, writing, reading, restored, done }

    let plan: FaultPlan
    let seed: UInt64
    var cluster: SimulatedCluster
    var workload: Workload
    var coordination: CoordinationWorkload
    var stage: Stage
    var nemesis: Nemesis
    private var growth: GrowthOperator
    private var features: FeatureOperator
    private var leaderReaders: LeaderReaders?
    var phase = Phase.faults
    /// Keeps the run from entering its final phases while a `Caller` is at work.
    var isHeld = false
    /// Whether each node's `checkInvariants` runs once a second, and at the end.
    var checksInvariants = true
    /// The history that the checkers have judged. A restore may follow, after which clients go on.
    private(set) var checkedHistory: History?
    private var phaseBegan = WorldTime.start
    private var sweeps = 0
    private var eventsCount = 0
    /// The number of elections until the phase `reading` ended. Later faults force more of them,
    /// which the report leaves out.
    private var electionsCount: Int?

    /// Interval between checks of all invariants.
    private static let sweepInterval = 250 * Nanoseconds.millisecond
    /// A run with more events than this counts as stuck. Links grow with the square of the nodes.
    private let eventsMaximum: Int

    public init(
        plan: FaultPlan, seed: UInt64, detail: Transcript.Detail = .hashOnly
    ) {
        self.plan = plan
        self.seed = seed
        eventsMaximum = max(60_000_000, 6_000 * plan.nodes * plan.nodes)
        let chance = Chance(seed: seed)
        let blueprint = ClusterBlueprint(plan: plan, chance: chance)
        cluster = SimulatedCluster(
            plans: blueprint.firstPlans + blueprint.plans.dropFirst(blueprint.firstPlans.count),
            plan: plan, chance: chance, detail: detail)
        if plan.joinsFromSeeds {
            for node in cluster.nodes.indices.suffix(plan.lateNodes) { cluster.lose(node) }
        } else if plan.lateNodes > 0 {
            cluster.nextPlans = blueprint.plans
        }
        coordination = CoordinationWorkload(plan: plan, chance: chance)
        stage = Stage(plan: plan, client: plan.stageClient, chance: chance)
        nemesis = Nemesis(plan: plan, random: chance.stream(.nemesis))
        growth = GrowthOperator(plan: plan, chance: chance)
        features = FeatureOperator(plan: plan, chance: chance)
        leaderReaders = LeaderReaders(plan: plan)
        workload = Workload(plan: plan, nemeses: nemesis.kinds, chance: chance)
        workload.history.recentMessagesCount = blueprint.recentMessagesCount
        cluster.transcript.record(
            .start,
            "plan \(plan.name), small limits: \(blueprint.hasSmallLimits), nemeses: "
                + nemesis.kinds.map(\.rawValue).joined(separator: " "))
    }

    /// Runs to the end or to the first violation.
    public mutating func run() -> SimulationResult {
        for node in cluster.nodes.indices.dropLast(plan.lateNodes) {
            cluster.scheduleStart(node, after: 1)
        }
        workload.begin(&cluster)
        coordination.begin(&cluster)
        nemesis.scheduleFoundingFaults(&cluster)
        scheduleSteps(where: \.isPartOfSetUp)
        cluster.events.schedule(.sweep, at: cluster.now.advanced(by: Self.sweepInterval))
        if plan.checksSlowService {
            perform(SlowService(self))
        } else if plan.hasWideRanges {
            cluster.beginSpellByChance()
        }
        if plan.has(.overload) { perform(Senders(self)) }
        var people: [Person] = []
        var gone: [UserID] = []
        if plan.acquaintances > 0 {
            let circle = perform(Acquaintances(self))
            (people, gone) = (circle.people, circle.gone)
        }
        if plan.hasCorrespondents { correspond() }
        if plan.hasOpposites || plan.hasCursors { recordCalls() }
        if plan.hasDeletions { perform(Deletions(self)) }
        if plan.hasCheck { perform(CheckedSenders(self)) }
        if plan.hasThefts { perform(Thefts(self)) }
        if plan.hasRevocations { perform(Revokers(self)) }
        if plan.hasReaders { perform(Readers(self)) }
        if plan.hasPhones { perform(Phones(self)) }
        let coldFiles = plan.hasBucket ? perform(ColdFiles(self)) : nil
        while phase != .done, !hasViolations, step() {
            if phase == .restored { (cluster.violations, workload.violations) = ([], []) }
        }
        guard phase == .done, !hasViolations else { return result }
        electionsCount = cluster.raft.elections.electionsCount
        if plan.splitsAccounts || plan.acquaintances > 0, !cluster.isRestored {
            perform(FinalAudit(world: self, people: people, gone: gone))
        }
        if !hasViolations, !cluster.isRestored, !plan.hasBucket, !plan.leavesLastCopies {
            perform(DomainLoss(self))
        }
        if plan.hasEnding, !hasViolations { runEndings(with: coldFiles) }
        return result
    }

    /// The endings in which nodes or their disks are lost.
    private mutating func runEndings(with coldFiles: ColdFiles?) {
        perform(EndingPreparation(self))
        if plan.hasStuckMove, !hasViolations { perform(StuckMove(self)) }
        if plan.replacesMachines, !hasViolations { perform(NewMachines(self)) }
        guard !hasViolations else { return }
        if var coldFiles {
            coldFiles.world = self
            end(with: coldFiles, judgedBy: ColdFiles.lastingCheckers)
        } else if plan.leavesLastCopies {
            perform(LastCopies(self))
        } else if plan.hasDeadNode {
            perform(DeadNode(self))
        } else if plan.hasBadVoter {
            perform(BadVoter(self))
        } else if plan.interruptsMove {
            perform(InterruptedMove(self))
        } else if plan.goesBack || plan.hasBusyBackups || plan.suppliesRuns {
            end(with: Rewind(self), judgedBy: LossLedger.checkers)
        } else if plan.returnsToCopies {
            end(with: Rewind(self), judgedBy: LossLedger.checkers + Rewind.checkersOfCopies)
        } else if plan.has(.wipeGroup) {
            end(
                with: LostDisks(self),
                judgedBy: ["MajorityKeepsLogs", "OperatorIsTold", "GreenSurvives"])
        } else if plan.has(.otherLife) {
            end(with: OtherLife(self), judgedBy: ["LivesStayApart"])
        } else if plan.replacesMachines {
            // The remaining endings need the files with which the cluster was founded.
            return
        } else if plan.hasOneFounder {
            end(with: EmptyFounder(self))
        } else if plan.hasSecondCluster {
            end(with: SecondCluster(self))
        }
    }

    private mutating func correspond() {
        isHeld = true
        awaitUsers()
        let users = perform(Correspondents(self, plan: plan, chance: Chance(seed: seed)))
        cluster.tally.add(users.tally)
        isHeld = false
    }

    private mutating func recordCalls() {
        isHeld = true
        awaitUsers()
        let chance: Chance = Chance(seed: seed)
        if plan.hasOpposites {
            let count: Int = perform(Opposites(self, chance: chance)).undoneCount
            cluster.tally.count(.undoneCommands, count)
        } else {
            let count: Int = perform(SyncingDevice(self, chance: chance)).convergedCount
            cluster.tally.count(.convergedLists, count)
        }
        isHeld = false
    }

    /// Runs an ending that loses data, after which most checkers no longer apply.
    ///
    /// - Parameter checkers: the checkers that still apply, besides those that judge processes.
    private mutating func end<Part: Caller>(
        with part: consuming Part, judgedBy checkers: [String] = []
    )
    where Part.World == Simulation {
        var found: [Violation] = []
        do throws(Violation) { try part.run() } catch { found = [error] }
        self = part.world
        let valid = ["NodesEndForAReason", "NodeStarts", "NodeRests"] + checkers
        // If no data has been lost yet, a violation of any checker counts.
        guard cluster.isRestored || !hasViolations else { return }
        let stillValid = cluster.violations.filter { valid.contains($0.checker) }
        (cluster.violations, workload.violations) = (stillValid + found, [])
    }

    var hasViolations: Bool { !cluster.violations.isEmpty || !workload.violations.isEmpty }

    /// Lets a `Caller` run a copy of the simulation, and then continues from that copy.
    @discardableResult
    private mutating func perform<Part: Caller>(_ part: Part) -> Part
    where Part.World == Simulation {
        var part = part
        var found: [Violation] = []
        do throws(Violation) { try part.run() } catch { found = [error] }
        self = part.world
        // A checker's violation also makes the caller's wait fail. Report the cause, not that
        // failure.
        if !hasViolations { cluster.violations = found }
        return part
    }

    /// Handles the next event. Returns false if the run counts as stuck.
    mutating func step() -> Bool {
        guard eventsCount < eventsMaximum, let next = cluster.events.popFirst() else {
            return false
        }
        cluster.now = next.time
        handle(next.event)
        cluster.deliver(to: &workload, and: &stage)
        coordination.takeDeliveries(&cluster)
        if phase != .restored { leaderReaders?.advance(&workload, &coordination, &cluster) }
        nemesis.isolateNewLeader(&cluster)
        if cluster.heldLink != nil { cluster.reelectLeaderOfHeldLink() }
        eventsCount += 1
        return true
    }

    private mutating func handle(_ event: WorldEvent) {
        switch event {
        case .client(stage.client): stage.run(&cluster)
        case .client(let client): workload.run(client, &cluster)
        case .coordinationClient(let client): coordination.run(client, &cluster)
        case .nemesis:
            if nemesis.injectFault(&cluster) == .logInWithoutQuorum, cluster.planClock.began != nil
            {
                workload.logInAgain(&cluster)
            }
        case .step(let index): takeStep(index)
        case .faultEnds(let index): nemesis.endFault(index, &cluster)
        case .badDayEnds: nemesis.endBadDay(&cluster)
        case .sweep: sweep()
        case .network, .turn, .disk, .work, .history, .progress, .start, .grow, .powerLoss,
            .secondTurn:
            cluster.handle(event)
        }
    }

    /// Takes a step of the plan. If its nodes do not exist yet, it is tried again until the faults
    /// end.
    private mutating func takeStep(_ index: Int) {
        guard phase == .faults else {
            let text = "\(plan.steps[index].text) found no such node"
            return cluster.violations.append(Violation("StepsTakeEffect", text))
        }
        guard nemesis.take(plan.steps[index], &cluster) else {
            let later: WorldTime = cluster.now.advanced(by: Self.sweepInterval)
            return cluster.events.schedule(.step(index), at: later)
        }
        if plan.steps[index].kind == .logInWithoutQuorum { workload.logInAgain(&cluster) }
    }

    /// Schedules the chosen steps of the plan. Their times count from now.
    private mutating func scheduleSteps(where isWanted: (PlanStep) -> Bool) {
        for (index, step) in plan.steps.enumerated() where isWanted(step) {
            let delay: Int64 = step.atMilliseconds * Nanoseconds.millisecond
            cluster.events.schedule(.step(index), at: cluster.now.advanced(by: delay))
        }
    }

    // MARK: Phases

    private mutating func sweep() {
        sweeps += 1
        cluster.applySpells()
        if sweeps % 4 == 0 { checkInvariants() }
        if sweeps % 4 == 0, !cluster.isRestored {
            cluster.sweep()
            BadDayChecks.sweep(&cluster, workload)
            cluster.watchSlowReads(workload.history)
        }
        cluster.checkRevokedTokens()
        if workload.hasOneWrongClock { cluster.checkTimesOfServingNodes() }
        coordination.checkDeadlines(&cluster)
        if plan.usesBucket { cluster.watchBucket() }
        cluster.checkStatusIfDue()
        cluster.events.schedule(.sweep, at: cluster.now.advanced(by: Self.sweepInterval))
        if plan.isLive, cluster.hook.record.since == nil, cluster.busyReadersCount() != nil {
            cluster.hook.record.since = cluster.now
        }
        if plan.isLive, cluster.hasExpiredLogIns { workload.history.away?.since = cluster.now }
        if !stage.hasBegun, cluster.hook.record.since != nil, cluster.planClock.began != nil {
            stage.begin(&cluster)
        }
        if phase == .faults { growth.work(&cluster) } else { growth.finish(&cluster) }
        features.install(&cluster)
        features.giveOrders(&cluster)
        advancePhase()
    }

    private mutating func advancePhase() {
        let passed = cluster.now.nanoseconds - phaseBegan.nanoseconds
        switch phase {
        case .faults: advanceFaults()
        case .healing:
            guard isQuiet, workload.hasCaughtUp, !cluster.hasStall else {
                return checkTimeLimit(passed, "to complete all operations")
            }
            // This is checked before anybody writes again, because a later message would hide a
            // missing push.
            if let missing = workload.unshownMessage ?? workload.wrongPresence {
                return checkTimeLimit(passed, "to show \(missing)")
            }
            workload.sendOnceMore(&cluster)
            coordination.writeOnceMore(&cluster)
            stage.playLastScene(&cluster)
            enter(.writing)
        case .writing:
            guard isQuiet else { return checkTimeLimit(passed, "to write once more") }
            workload.readEverything(&cluster)
            coordination.leave(&cluster)
            enter(.reading)
        case .reading:
            guard isQuiet, workload.hasCaughtUp else {
                return checkTimeLimit(passed, "to read everything")
            }
            if plan.isLive, cluster.busyReadersCount(except: stage.heldChats) != 0 {
                return checkTimeLimit(passed, "to post all events")
            }
            // Waits for notifications until the time limit. After it, their checker names what is
            // missing.
            if passed <= plan.healSeconds * Nanoseconds.second,
                stage.awaitsNotifications(after: cluster.receivers.calls, &cluster)
            {
                return
            }
            if let missing = BadDayChecks.wrongReport(&cluster) {
                return checkTimeLimit(passed, "to report \(missing)")
            }
            if let unrest = cluster.unrest() {
                if passed > plan.healSeconds * Nanoseconds.second {
                    cluster.violations.append(unrest)
                }
                return
            }
            // The last messages may take as long to arrive as `MessagesArriveInTime` allows.
            if passed <= workload.history.pushDelayMaximum, workload.awaitsPush { return }
            checkHistory()
            guard cluster.hasBackups, cluster.violations.isEmpty else { return enter(.done) }
            cluster.putBackBackups()
            workload.beginAgain(&cluster)
            enter(.restored)
        case .restored:
            if passed >= 12 * Nanoseconds.second { workload.finishOperations() }
            guard passed >= 16 * Nanoseconds.second else { return }
            cluster.tally.count("OneHistory")
            if let violation = cluster.secondHistory { cluster.violations.append(violation) }
            enter(.done)
        case .done: return
        }
    }

    private mutating func advanceFaults() {
        let signs: PlanClock.Signs = PlanClock.Signs(
            isReady: workload.hasAllUsers && !cluster.forbidsFaults,
            lastFault: nemesis.lastRandomFault,
            lastServedSend: workload.history.sends.last { $0.acceptedAt != nil }?.invoked)
        switch cluster.planClock.advance(to: cluster.now, signs) {
        case .endFoundingFaults:
            cluster.endSpells()
            nemesis.heal(nodesCount: plan.nodes - plan.lateNodes, &cluster)
        case .beginBurst(let burst):
            if burst.lowerBound == 0 { beginPlan() }
            nemesis.scheduleFaults(in: burst, &cluster)
        case .endFaults where plan.checksSlowService:
            let text = "the checks of \(cluster.slow.spells) took more than faultSeconds:"
            cluster.violations.append(Violation("MajorityServes", text + cluster.unfinished))
        case .endFaults: endFaults()
        case nil: break
        }
        if plan.hasWideRanges, !plan.checksSlowService { cluster.beginSpellByChance() }
        // `SlowService` may found the cluster during its spell, and has its own time limits.
        if let since = cluster.planClock.awaitsLogInsSince, !plan.checksSlowService {
            checkTimeLimit(cluster.now.nanoseconds - since.nanoseconds, "to log all clients in")
        }
    }

    private mutating func beginPlan() {
        cluster.recordLine("the plan's clock starts")
        scheduleSteps { !$0.isPartOfSetUp }
        if plan.lateNodes > 0, !plan.joinsFromSeeds { cluster.growLater() }
    }

    mutating func endFaults() {
        cluster.planClock.end(at: cluster.now)
        cluster.tally.count(.acknowledgedMessages, acknowledgedCount)
        features.install(&cluster, isLastChance: true)
        cluster.endSpells()
        cluster.receivers.isReliable = true
        nemesis.heal(nodesCount: plan.nodes, &cluster)
        workload.finishOperations()
        coordination.finishOperations(&cluster)
        enter(.healing)
    }

    /// The messages that were sent since the plan's first fault, and are acknowledged by now. In a
    /// plan without faults they count from the start of its clock.
    private var acknowledgedCount: Int {
        guard let began = cluster.planClock.began else { return 0 }
        let first: WorldTime = nemesis.faults.first { $0.at >= began }?.at ?? began
        return workload.history.sends.count { $0.invoked >= first && $0.acceptedAt != nil }
    }

    private mutating func enter(_ phase: Phase) {
        cluster.transcript.record(cluster.now, "phase: \(phase)")
        self.phase = phase
        phaseBegan = cluster.now
    }

    /// Whether all requests have responses and all replicas have applied the same entries.
    private var isQuiet: Bool {
        !isHeld && workload.isIdle && stage.isIdle && coordination.isIdle && cluster.second == nil
            && cluster.hasConverged && cluster.unfinishedChange == nil && features.unfinished == nil
    }

    /// Restarts the time limit of healing. A caller whose script pauses for minutes calls it, so
    /// that each of its rounds has `healSeconds`.
    mutating func renewTimeLimit() { if phase == .healing { phaseBegan = cluster.now } }

    private mutating func checkTimeLimit(_ passed: Int64, _ what: String) {
        guard passed > plan.healSeconds * Nanoseconds.second else { return }
        if let stray = cluster.strayNode { cluster.violations.append(stray) }
        let operations: String = (features.unfinished ?? "") + cluster.unfinished
        cluster.violations.append(
            Violation(
                "WorkCompletes",
                "\(plan.healSeconds) s without faults were not enough \(what): "
                    + workload.unfinished + stage.unfinished + coordination.unfinished
                    + (workload.hasCaughtUp ? "" : " a session has not caught up;")
                    + (cluster.network.hasStall(at: cluster.now) ? " a connection is stalled;" : "")
                    + operations))
    }

    private func checkInvariants() {
        guard checksInvariants else { return }
        for node in cluster.nodes { node.process.first?.checkInvariants() }
    }

    private mutating func checkHistory() {
        var violations: [Violation] = []
        checkInvariants()
        cluster.sweep()
        cluster.checkCoordinationEnd()
        cluster.checkLimits()
        cluster.checkClientTimes()
        workload.finishSessions()
        workload.history.hook = cluster.hook.record
        checkedHistory = workload.history
        var findings: [Finding] = HistoryChecker.check(workload.history, into: &violations)
        if let finding = stage.finding(calls: cluster.receivers.calls) {
            cluster.transcript.record(cluster.now, "\(finding.checker) saw \(finding.lookedAt)")
            findings.append(finding)
            violations += finding.violations + finding.doubts.map { Violation(finding.checker, $0) }
        }
        for finding in findings { cluster.tally.count(finding.checker, finding.count) }
        cluster.violations += violations
    }

    private var result: SimulationResult {
        var violations = cluster.violations + workload.violations
        if violations.isEmpty, phase != .done {
            violations.append(Violation("WorkCompletes", "no end after \(eventsCount) events"))
        }
        return SimulationResult(
            seed: seed, violations: violations, traceHash: cluster.transcript.hash,
            simulated: cluster.now, eventsCount: eventsCount, faults: nemesis.faults,
            electionsCount: electionsCount ?? cluster.raft.elections.electionsCount,
            coordination: coordination.counts, tally: tally, tail: cluster.transcript.tail)
    }
}

extension PlanStep {
    /// Such a step gives a node other settings from its first start on.
    fileprivate var isPartOfSetUp: Bool {
        atMilliseconds == 0 && [.otherTimeouts, .otherSettings].contains(kind)
    }
}

/// The result of a run.
public struct SimulationResult: Sendable {
    public let seed: UInt64
    public let violations: [Violation]
    /// Equal for every run of this seed with this program.
    public let traceHash: UInt64
    /// Simulated duration.
    public let simulated: WorldTime
    public let eventsCount: Int
    public let faults: [(at: WorldTime, step: PlanStep)]
    public let electionsCount: Int
    public let coordination: CoordinationCounters
    public let tally: Tally
    /// The last lines of the transcript, if any were kept.
    public let tail: [String]
}
