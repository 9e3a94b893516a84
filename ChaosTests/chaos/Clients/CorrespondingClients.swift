import FaultTesting

/// Runs the `Correspondents`, from before the faults until they have searched the nodes' files.
///
/// The correspondents block until each answer arrives, and an operator's step blocks until it ends.
/// To go on during such a step, for example a split, they run in a `Coroutine`.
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
