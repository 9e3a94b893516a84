import Base
import Configuration
import FaultTesting
import Glibc
import SystemIO

/// `chaos PLAN` and `chaos all`: runs plans one after the other, each in a folder of its own.
struct PlanCommand {
    private let arguments: PlanArguments
    private let library: PlanLibrary

    /// - Returns: the exit status.
    static func run(_ words: [String]) -> Int32 {
        do {
            let own = try Folder.ofThisProgram()
            let options = RunOptions(seed: SystemRandom.seed() >> 32, programs: own)
            let library = try PlanLibrary(for: .chaos)
            var arguments = try PlanArguments(words, options: options)
            if let name = arguments.config {
                let path: String = library.configuration(named: name)
                arguments.options.clusterCopy = try ClusterCopy(at: path, file: name)
            }
            let command = PlanCommand(arguments: arguments, library: library)
            let plans = try command.plans()
            try DescriptorLimit.raise()
            return try command.run(plans).rawValue
        } catch let mistake as PlanArguments.Mistake {
            StandardError.write("chaos: \(mistake.text); see chaos --help\n")
            return 2
        } catch {
            StandardError.write("chaos: \(error)\n")
            return error is PlanFailure ? 2 : Verdict.Outcome.provesNothing.rawValue
        }
    }

    private func plans() throws -> [FaultPlan] {
        let options = arguments.options
        for folder in [options.programs] + [options.earlierPrograms].compactMap(\.self) {
            for name in ["chatnode", "clusterctl"] where access(folder.path(of: name), X_OK) != 0 {
                throw PlanArguments.Mistake(text: "\(folder.path) has no program \(name)")
            }
        }
        let isAll = arguments.plans == ["all"]
        var plans: [FaultPlan] = []
        for name in isAll ? try library.names() : arguments.plans {
            do throws(PlanFailure) {
                plans.append(try plan(name))
            } catch {
                if isAll {
                    print("skipped \(name): \(error.problems[0].message)")
                    continue
                }
                guard let copy = options.clusterCopy else { throw error }
                var failure: PlanFailure = error
                failure.advice =
                    "With --config, the plan must fit \(copy.file): \(copy.shapeInWords)."
                throw failure
            }
        }
        guard !plans.isEmpty else { throw PlanArguments.Mistake(text: "there is no plan to run") }
        return plans
    }

    private func plan(_ name: String) throws(PlanFailure) -> FaultPlan {
        let copy: ClusterCopy? = arguments.options.clusterCopy
        var plan: FaultPlan = try library.plan(name, on: copy?.shape)
        try copy?.apply(to: &plan)
        var problems: [PlanFailure.Problem] = plan.problems(with: arguments.options)
        if let seconds = arguments.seconds {
            plan.faultSeconds = seconds
            if !plan.steps.isEmpty {
                problems.append(plan.problem(with: "steps", "--seconds cannot move steps"))
            }
        }
        guard problems.isEmpty else {
            throw FaultSuite.chaos.refusal(of: plan, file: name, problems)
        }
        return plan
    }

    private func run(_ plans: [FaultPlan]) throws -> Verdict.Outcome {
        let folder = try makeFolder()
        let isSeries = plans.count > 1 || arguments.minutes != nil
        let end = SystemClock.instant() + .seconds(60 * (arguments.minutes ?? 0))
        var options = arguments.options
        var outcomes: [Verdict.Outcome] = []
        while outcomes.count < plans.count || SystemClock.instant() < end {
            let plan = plans[outcomes.count % plans.count]
            let own = isSeries ? Folder(folder.path(of: "\(plan.name)-\(options.seed)")) : folder
            try own.create()
            StandardError.write(
                "\(plan.name), seed \(options.seed)\(plan.story.isEmpty ? "" : ": ")\(plan.story)\n"
            )
            let (report, isWhole) = try run(plan, options, in: own)
            let isBrief = isSeries && report.verdict.outcome == .passed
            print(isBrief ? "\(plan.name): \(report.sentence)\n" : report.text, terminator: "")
            fflush(nil)
            outcomes.append(report.verdict.outcome)
            options.seed += 1
            guard isWhole else { break }
        }
        let counts = [.passed, .violated, .provesNothing].map { kind in
            outcomes.count { $0 == kind }
        }
        if isSeries {
            print(
                "\(counts[0]) runs passed, \(counts[1]) found a violation, \(counts[2]) proved nothing."
                    + " The reports are in \(folder.path)")
        }
        return counts[1] > 0 ? .violated : counts[2] > 0 ? .provesNothing : .passed
    }

    /// The folder for the runs. It must be new or empty, because a run removes files in it.
    private func makeFolder() throws -> Folder {
        guard let folder = arguments.into else {
            return try Folder.temporary(prefix: "rookery-chaos")
        }
        try folder.create()
        guard try folder.names().isEmpty else {
            throw PlanArguments.Mistake(
                text: "--into needs an empty folder, but \(folder.path) has files")
        }
        return folder
    }

    private func run(_ plan: FaultPlan, _ options: RunOptions, in folder: Folder) throws
        -> (RunReport, isWhole: Bool)
    {
        let (record, isWhole) = try Self.record(plan, options, in: folder)
        let report = RunReport(Self.reread(record, from: folder), in: folder)
        try report.save()
        if report.verdict.outcome == .passed, !arguments.keepsData { try removeData(in: folder) }
        return (report, isWhole)
    }

    /// Runs the plan. All processes have ended when it returns.
    private static func record(_ plan: FaultPlan, _ options: RunOptions, in folder: Folder)
        throws(ChaosFailure) -> (RunRecord, isWhole: Bool)
    {
        let run = try PlanRun(plan.drawn(from: Chance(seed: options.seed)), options, in: folder)
        if let copy = options.clusterCopy { StandardError.write(copy.description(for: run.plan)) }
        let own = try system { () throws(SystemCallFailure) in try Folder.ofThisProgram() }
        let flags = [
            "--seed \(options.seed)",
            options.earlierPrograms.map { "--earlier \($0.path.shellWord)" },
            options.programs == own ? nil : "--programs \(options.programs.path.shellWord)",
            options.clusterCopy.map { "--config \($0.file.shellWord)" },
            options.planted.map { "--plant \($0)" },
        ]
        run.log.command =
            ([FaultSuite.chaos.command, folder.path(of: "plan.json5").shellWord]
            + flags.compactMap(\.self))
            .joined(separator: " ")
        let isWhole = run.run()
        let text = repetition(of: run.plan, with: run.schedule.doneSteps).text
        try system { () throws(SystemCallFailure) in
            try folder.replace("plan.json5", by: Bytes(text))
        }
        return (run.record, isWhole)
    }

    /// Reads the record back from the run's files. The checkers judge that copy, so that `chaos
    /// check` later comes to the same verdict.
    private static func reread(_ record: RunRecord, from folder: Folder) -> RunRecord {
        do throws(RecordFailure) {
            var loaded = try RunRecord.load(from: folder)
            loaded.plan.name = record.plan.name
            // Keep the `doubts` that are only in memory, such as a failure to write these files.
            loaded.log.doubts += record.log.doubts.filter { !loaded.log.doubts.contains($0) }
            return loaded
        } catch {
            var record = record
            record.log.doubts.append("the run cannot read its own files: \(error)")
            return record
        }
    }

    /// A plan that repeats the run: it has each fault as a step, including the random ones.
    private static func repetition(of plan: FaultPlan, with done: [PlanStep]) -> FaultPlan {
        var plan = plan
        guard !done.isEmpty else { return plan }
        (plan.nemeses, plan.steps) = ([], done)
        let last = done.map { $0.atMilliseconds + ($0.milliseconds ?? 0) }.max() ?? 0
        plan.faultSeconds = max(plan.faultSeconds, last / 1_000 + 1)
        return plan
    }

    /// Removes the subfolders, such as the nodes' data. The plan, the history, the logs and the
    /// report stay.
    private func removeData(in folder: Folder) throws(SystemCallFailure) {
        for name in try folder.names() where !name.contains(".") {
            try Folder(folder.path(of: name)).removeTree()
        }
    }
}
