import FaultTesting

/// Runs the `Correspondents`, from before the faults until they have searched the nodes' files.
///
/// The correspondents block until each answer arrives, and an operator's step blocks until it ends.
/// To go on during such a step, for example a split, they run in a `Coroutine`.
///
/// Real runs differ from simulated ones:
///
/// - A run lasts longer than `faultSeconds` if a split or a repair is still under way, and the
///   correspondents go on meanwhile.
/// - Small limits are larger than in the simulator: a group flushes after 4 or 32 KiB, so fewer
///   texts are in history files when they expire.
/// - No crash is aimed at a step of a split. `killVoter` kills only candidates, and `clockDrift`
///   only speeds a clock up. `killVoter` and `isolateNextLeader` learn of an election from the
///   logs, so they come later than in the simulator.
/// - A saved plan does not name the nodes that `oneClockAhead`, `killVoter` and `isolateNextLeader`
///   have hit. A repeated run may hit others, or have no election.
/// - The history has the violations and the counts, but not the calls. So `chaos check` cannot find
///   a violation anew.
final class CorrespondingClients: RunPart {
    private unowned let run: PlanRun
    private var coroutine: Coroutine?

    /// Refuses the keys and nemeses whose checks expect that messages stay, because the
    /// correspondents may set a retention.
    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        guard plan.hasCorrespondents else { return [] }
        let kinds: [NemesisKind] = [.erase, .restore, .recover]
        var others = kinds.filter(plan.has).map(\.rawValue)
        if plan.goesBack { others.append("goesBack") }
        if plan.steadyClients > 0 { others.append("steadyClients") }
        return plan.problemsOfCorrespondents + others.map(plan.problemOfCorrespondents)
    }

    init(_ run: PlanRun) { self.run = run }

    func start() throws(ChaosFailure) {
        guard run.plan.hasCorrespondents else { return }
        coroutine = try Coroutine(name: "correspondents") { [unowned self] in correspond() }
        run.turns.coroutine = coroutine
    }

    var needsLoad: Bool { coroutine?.isOver == false }

    func close() { coroutine?.cancel() }

    private func correspond() {
        var users = Correspondents(Witness(run: run), plan: run.plan, chance: run.chance)
        do throws(Violation) {
            try users.run()
            let tally: Tally = users.tally
            if let missing = CheckedCase.required.first(where: { tally[$0] == 0 }) {
                if coroutine?.isCancelled == true { return }
                run.log.doubts.append("the run has checked no \(missing)")
            }
        } catch {
            // After the run has stopped, calls get no answer and searches find nothing. `Witness`
            // has then recorded that the run proves nothing.
            if coroutine?.isCancelled == true { return run.report(users.firstViolation) }
            run.report(error)
        }
        _ = run.history.begin(CorrespondentsRecord.call(users.tally, at: run.now))
        run.say("the users who try expiry, threads and a sealed chat have finished")
    }
}
