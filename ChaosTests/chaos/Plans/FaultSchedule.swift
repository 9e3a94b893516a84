import Base
import FaultTesting

/// Begins and ends the faults of a run: the plan's steps at their times, and random ones beside
/// them.
final class FaultSchedule {
    /// The nemeses of this run's random faults.
    let kinds: [NemesisKind]
    /// All faults that have begun, in that order.
    private(set) var faults: [Fault] = []
    private unowned let run: PlanRun
    private var random: SeededRandom
    /// Steps that have not begun. A `RunPart` may add some in its `init`.
    var steps: [PlanStep]
    /// The nemeses that are still to come before any comes again, like a shuffled deck of cards.
    private var deck: [NemesisKind] = []
    /// A randomly drawn operator's step that has not begun yet.
    private var drawnForOperator: PlanStep?
    private var isOperatorBusy = false
    private var began: WorldTime?
    private var nextRandom = WorldTime.start
    private var isEnded = false
    /// Why each kind was not possible when it was last tried.
    private var refusals: [NemesisKind: String] = [:]
    private var missedSteps: [PlanStep] = []

    /// How long a step waits until it becomes possible, for example until its group has a leader.
    private static let stepDelayMaximum = 30 * Nanoseconds.second
    /// How long a random fault waits for the clients to be served after the one before.
    private static let recoveryMaximum = 5 * Nanoseconds.second

    init(_ run: PlanRun) {
        self.run = run
        random = run.chance.stream(.nemesis)
        steps = run.plan.steps
        let all = run.plan.randomKinds
        kinds = run.plan.isSwarm ? Array(random.shuffled(all).prefix((all.count + 1) / 2)) : all
    }

    /// The faults that have begun and not ended.
    var active: [Fault] { faults.filter { $0.ended == nil } }

    func begin() {
        began = run.now
        nextRandom = run.now
    }

    /// Whether the plan's time has passed, and its steps are done. Real processes are slow, so
    /// random faults go on for a while if one of the plan's kinds has not worked yet.
    var isOver: Bool {
        let planned = run.plan.faultSeconds * Nanoseconds.second
        guard passed >= planned, steps.allSatisfy({ isEnding($0) }), drawnForOperator == nil,
            !active.contains(where: \.record.isPlanned)
        else { return false }
        return missingKinds.isEmpty || passed >= 2 * planned + Self.stepDelayMaximum
    }

    /// The reasons why the run proves nothing: each step or nemesis of the plan that never took
    /// effect.
    var doubts: [String] {
        guard isEnded else { return [] }
        func doubt(_ what: String, _ why: String?) -> String {
            "\(what) never took effect" + (why.map { $0.isEmpty ? "" : ": \($0)" } ?? "")
        }
        return (missedSteps + steps).map { doubt("the step \($0.text)", refusals[$0.kind]) }
            + faults.filter { $0.record.isPlanned && !$0.tookEffect }.map {
                doubt("the step \($0.step.text)", $0.detail)
            } + missingKinds.map { doubt("the nemesis \($0)", refusals[$0]) }
    }

    /// The nemeses that must still take effect. With `swarm: false`, each one that the plan names
    /// must. Otherwise any one is enough.
    private var missingKinds: [NemesisKind] {
        let worked = faults.filter { $0.tookEffect && !$0.isInner }.map(\.kind)
        let missing = Set(kinds).subtracting(worked).sorted { $0.rawValue < $1.rawValue }
        let needsAll = run.plan.nemeses != nil && !run.plan.isSwarm
        return needsAll || missing.count == Set(kinds).count ? missing : []
    }

    private var passed: Int64 { began.map { run.now.nanoseconds - $0.nanoseconds } ?? -1 }

    // MARK: Beginning and ending

    func advance() throws(ChaosFailure) {
        guard began != nil, !isEnded else { return }
        for fault in active where isLasting(fault.step) && fault.endsAt <= run.now {
            try end(fault)
        }
        guard !active.contains(where: \.isExclusive) else { return }
        try beginDueSteps(where: isLasting)
        guard !kinds.isEmpty, run.now >= nextRandom, hasRecovered else { return }
        let step = PlanStep(drawKind(), atMilliseconds: 0)
        var hasBegun = false
        if isLasting(step) {
            hasBegun = try begin(step, isPlanned: false)
        } else if !isOperatorBusy, drawnForOperator == nil {
            (drawnForOperator, hasBegun) = (step, true)
        }
        let mean = hasBegun ? run.plan.faultIntervalMilliseconds : 100
        nextRandom = run.now.advanced(by: random.delay(around: mean * Nanoseconds.millisecond))
    }

    /// Does the operator's next step, if one is due. It waits, and runs the event loop meanwhile.
    func performOperatorsStep() throws(ChaosFailure) {
        isOperatorBusy = true
        defer { isOperatorBusy = false }
        try beginDueSteps(inOrder: true) { !isLasting($0) && !isEnding($0) }
        guard let step = drawnForOperator else { return }
        drawnForOperator = nil
        _ = try begin(step, isPlanned: false)
    }

    /// Records that an operator's step harms `nodes` only while `body` runs.
    func harm<Result>(
        _ nodes: [NodeID], during step: Fault, as kind: NemesisKind? = nil,
        _ body: (Fault) throws(ChaosFailure) -> Result
    ) throws(ChaosFailure) -> Result {
        var own = PlanStep(kind ?? step.kind, atMilliseconds: passed / Nanoseconds.millisecond)
        own.on = .nodes(nodes)
        let fault = Fault(
            FaultLog.Fault(own, isPlanned: step.record.isPlanned, began: run.now),
            random: step.random)
        (fault.isInner, fault.nodes) = (true, nodes)
        fault.harmed = nodes
        fault.tookEffect = true
        faults.append(fault)
        let result = try body(fault)
        try end(fault)
        return result
    }

    /// The steps that repeat the run.
    var doneSteps: [PlanStep] {
        faults.filter { !$0.isInner && ($0.tookEffect || $0.record.isPlanned) }.map(\.step)
    }

    func endAll() throws(ChaosFailure) {
        isEnded = true
        for fault in active { try end(fault) }
    }

    /// Does the last step if it loses data. It waits, and runs the event loop meanwhile.
    func performEnding() throws(ChaosFailure) {
        guard let step = steps.popLast() else { return }
        if try !begin(step, isPlanned: true) { missedSteps.append(step) }
    }

    /// - Parameter inOrder: whether a step that is not possible yet holds up the later ones.
    private func beginDueSteps(inOrder: Bool = false, where isWanted: (PlanStep) -> Bool)
        throws(ChaosFailure)
    {
        for step in steps where isWanted(step) {
            let earlier = inOrder ? faults.last { !isLasting($0.step) }?.ended : nil
            let due = max(
                step.atMilliseconds * Nanoseconds.millisecond,
                (earlier?.nanoseconds ?? 0) - (began?.nanoseconds ?? 0))
            guard passed >= due else { return }
            let hasBegun = try begin(step, isPlanned: true)
            guard hasBegun || passed > due + Self.stepDelayMaximum else {
                if inOrder { return } else { continue }
            }
            if !hasBegun { missedSteps.append(step) }
            if let index = steps.firstIndex(of: step) { steps.remove(at: index) }
        }
    }

    /// - Returns: false if the fault is not possible now.
    private func begin(_ planned: PlanStep, isPlanned: Bool) throws(ChaosFailure) -> Bool {
        let (part, nemesis) = owner(of: planned)
        var step = planned
        step.atMilliseconds = min(
            passed / Nanoseconds.millisecond, isEnded ? planned.atMilliseconds : .max)
        var own = random.stream(random.next())
        // Two slow faults together could exceed the manual's limits, although each alone is within
        // them.
        let addsUp = step.isSlowing && active.contains { $0.step.isSlowing }
        if run.plan.hasWideRanges, !isPlanned {
            guard !addsUp else { return false }
            step.drawFromWideRanges(&own)
        }
        if case .lasting(let usual) = nemesis.manner, step.milliseconds == nil {
            step.milliseconds = own.within(usual) * run.plan.faultLengthPercent / 100
        }
        let fault = Fault(FaultLog.Fault(step, isPlanned: isPlanned, began: run.now), random: own)
        // An operator's step blocks in `part.begin`, and must be among the active faults meanwhile.
        faults.append(fault)
        guard run.aim(fault, nemesis), try part.begin(fault) else {
            faults.removeAll { $0 === fault }
            for machine in run.machines { try machine.release(from: fault) }
            refusals[step.kind] = fault.detail
            return false
        }
        // Several nodes that are slow within the manual's limits must still serve. A single slow
        // node counts as harmed, so that the others must serve without it.
        if run.plan.hasWideRanges, fault.step.isTolerated, !addsUp, fault.nodes.count > 1 {
            fault.harmed = []
        }
        run.say(fault.step.summary + (fault.detail.isEmpty ? "" : ": \(fault.detail)"))
        if !isLasting(step) { try end(fault) }
        return true
    }

    private func end(_ fault: Fault) throws(ChaosFailure) {
        if isLasting(fault.step) { try owner(of: fault.step).part.end(fault) }
        for machine in run.machines { try machine.release(from: fault) }
        fault.ended = run.now
        if !fault.tookEffect { refusals[fault.kind] = fault.detail }
    }

    // MARK: Random faults

    /// Whether a message that was sent after the last random fault began has been accepted.
    /// Otherwise quick faults would keep real nodes down for good, and test nothing.
    private var hasRecovered: Bool {
        guard let last = faults.last(where: { !$0.record.isPlanned })?.record.began else {
            return true
        }
        let recent = run.history.sends.reversed().prefix { $0.invoked > last }
        return recent.contains { $0.acceptedAt != nil }
            || run.now > last.advanced(by: Self.recoveryMaximum)
    }

    private func drawKind() -> NemesisKind {
        let isLate = passed >= run.plan.faultSeconds * Nanoseconds.second
        if isLate, !missingKinds.isEmpty { return random.choice(of: missingKinds) }
        if deck.isEmpty { deck = random.shuffled(kinds) }
        return deck.removeLast()
    }

    // MARK: Nemeses

    private lazy var owners: [NemesisKind: (part: any RunPart, nemesis: Nemesis)] = Dictionary(
        uniqueKeysWithValues: run.parts.flatMap { part in
            type(of: part).nemeses.map { ($0.kind, (part, $0)) }
        })

    private func owner(of step: PlanStep) -> (part: any RunPart, nemesis: Nemesis) {
        guard let owner = owners[step.kind] else { unreachable("no part has \(step.kind)") }
        return owner
    }

    private func isLasting(_ step: PlanStep) -> Bool {
        if case .lasting = owner(of: step).nemesis.manner { true } else { false }
    }

    private func isEnding(_ step: PlanStep) -> Bool {
        if case .ending = owner(of: step).nemesis.manner { true } else { false }
    }
}
