import FaultTesting

/// Runs the `Opposites` or the `SyncingDevice` of a plan. They wait for answers, so they run in a
/// `Coroutine`.
final class RecordingClients: RunPart {
    private unowned let run: PlanRun
    private var coroutine: Coroutine?

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.problemsOfRecordingCallers
    }

    init(_ run: PlanRun) { self.run = run }

    func start() throws(ChaosFailure) {
        guard run.plan.hasOpposites || run.plan.hasCursors else { return }
        coroutine = try Coroutine(name: "callers") { [unowned self] in act() }
        run.turns.coroutine = coroutine
    }

    var needsLoad: Bool { coroutine?.isOver == false }

    func close() { coroutine?.cancel() }

    private func act() {
        do throws(Violation) {
            if run.plan.hasCursors {
                var device = SyncingDevice(Witness(run: run), chance: run.chance)
                return try device.run()
            }
            var user = Opposites(Witness(run: run), chance: run.chance)
            try user.run()
            if user.undoneCount == 0 {
                run.log.doubts.append("no command was undone while its reply was lost")
            }
        } catch {
            // After the run has stopped, calls get no answer. `Witness` has then recorded that the
            // run proves nothing.
            if coroutine?.isCancelled != true { run.report(error) }
        }
    }
}
