import Base
import FaultTesting
import Glibc
import Settings

/// Runs the program in the selected mode and returns the exit code.
enum Program {
    static func run(_ arguments: [String]) -> Int32 {
        do throws(OptionsFailure) {
            return try arguments.isEmpty ? introduce() : run(Options(arguments))
        } catch {
            print("simulate: \(error.message)")
            return 2
        }
    }

    private static func run(_ options: Options) throws(OptionsFailure) -> Int32 {
        if options.planted != nil || options.mode == .table, !PlantedFault.isAvailable {
            throw OptionsFailure(
                message: "this build has no planted faults;"
                    + " build with ROOKERY_PLANTED_FAULTS=1 in the environment")
        }
        switch options.mode {
        case .help: print(Options.usage)
        case .version: print("simulate \(Release.version)")
        case .list: try list()
        case .table: return try FaultTable(options).print()
        case .run where options.isWorker:
            return Worker(options: options, plan: try PlanFiles.plan(options.plan)).run() ? 0 : 1
        case .run where options.isSeries: return try searchEach(options).rawValue
        case .run: return try search(options, isBrief: false).rawValue
        }
        return 0
    }

    /// What the program does without arguments: it lists some plans, and runs seed 1 of
    /// `everything`, because scripts may rely on that run and its exit status. The run's report is
    /// brief, so that the list stays in view.
    private static func introduce() throws(OptionsFailure) -> Int32 {
        print(
            try PlanFiles.withLibrary { library throws(PlanFailure) in try library.introduction() })
        print("Without a plan, the simulator runs seed 1 of \"everything\":")
        fflush(nil)
        return try search(Options([]), isBrief: true).rawValue
    }

    private static func searchEach(_ options: Options) throws(OptionsFailure) -> Verdict.Outcome {
        let names: [String] = options.plans == ["all"] ? try PlanFiles.names() : options.plans
        // Reads all plans first, so that a mistake in the last one shows at once.
        for name in names { _ = try PlanFiles.plan(name) }
        var (failed, unproved): ([String], [String]) = ([], [])
        for name in names {
            var own: Options = options
            own.plan = name
            switch try search(own, isBrief: true) {
            case .passed: break
            case .violated: failed.append(name)
            case .provesNothing: unproved.append(name)
            }
            fflush(nil)
        }
        let passedCount: Int = names.count - failed.count - unproved.count
        var line: String = "\(passedCount.counting("plan")) passed, \(failed.count) failed"
        if !failed.isEmpty { line += ": " + failed.joined(separator: ", ") }
        if !unproved.isEmpty {
            line += "; \(unproved.count) proved nothing: " + unproved.joined(separator: ", ")
        }
        print(line + ".")
        return !failed.isEmpty ? .violated : unproved.isEmpty ? .passed : .provesNothing
    }

    /// Says what runs, since a search prints nothing until it ends.
    private static func announce(_ plan: FaultPlan, _ options: Options) {
        let (first, last): (UInt64, UInt64) = (options.seeds.lowerBound, options.seeds.upperBound)
        let seeds: String = first == last ? "seed     \(first)" : "seeds    \(first) to \(last)"
        let isCluster: Bool = options.subject == .cluster
        if isCluster {
            print("plan     \(plan.name)\(plan.story.isEmpty ? "" : ": ")\(plan.story)")
        }
        print(seeds + (options.isOnce ? "" : ", run twice to see that a seed repeats exactly"))
        if isCluster { print("cluster  \(plan.clusterInWords), all simulated") }
        print("")
        fflush(nil)
    }

    /// Runs the seeds of one plan, and prints the report.
    ///
    /// - Parameter isBrief: whether a search that passes prints only its verdict.
    private static func search(_ options: Options, isBrief: Bool) throws(OptionsFailure)
        -> Verdict.Outcome
    {
        let plan: FaultPlan =
            options.subject == .mixed
            ? MixedPlan.plan(seed: options.seeds.lowerBound) : try PlanFiles.plan(options.plan)
        if !isBrief { announce(plan, options) }
        if let folder = options.into { try HistoryFolder(path: folder).write(plan, options) }
        var supervisor = Supervisor(options)
        let outcome: Verdict.Outcome = try supervisor.run()
        if let path = options.countsFile { try append(supervisor.tables.tally, to: path) }
        if isBrief, outcome == .passed {
            print("\(plan.name): \(supervisor.sentence)")
        } else {
            if isBrief { announce(plan, options) }
            supervisor.report()
        }
        guard let planted = options.planted else { return outcome }
        print("\(planted): \(outcome == .violated ? "found" : "not found")")
        // With a planted fault, a violation is the success.
        return outcome == .violated ? .passed : .violated
    }

    private static func append(_ tally: Tally, to path: String) throws(OptionsFailure) {
        let text: String = Tally.names.map { "\($0) \(tally[$0])\n" }.joined()
        let descriptor: Int32 = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o666)
        defer { if descriptor >= 0 { close(descriptor) } }
        guard descriptor >= 0, write(descriptor, text, text.utf8.count) == text.utf8.count else {
            throw OptionsFailure(
                message: "cannot write \(path): \(String(cString: strerror(errno)))")
        }
    }

    private static func list() throws(OptionsFailure) {
        print("\(FaultSuite.chaos.command) --list describes the plans and nemeses of both suites.")
        print("plans: " + (try PlanFiles.names()).joined(separator: " "))
        print("nemeses: " + NemesisKind.simulated.map(\.rawValue).joined(separator: " "))
        print("counts: " + Tally.names.joined(separator: " "))
        print("planted faults: " + PlantedFault.allCases.map(\.rawValue).joined(separator: " "))
    }
}

exit(Program.run(Array(CommandLine.arguments.dropFirst())))
