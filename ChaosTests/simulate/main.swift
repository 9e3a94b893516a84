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
        case .regressions: return try regressions(options)
        case .run where options.isWorker:
            return Worker(options: options, plan: try PlanFiles.plan(options.plan)).run() ? 0 : 1
        case .run where options.isSeries: return try searchEach(options)
        case .run: return try search(options, isBrief: false)
        }
        return 0
    }

    /// Scripts may count on the run and its exit status. Its report is brief, so that the list
    /// stays in view.
    private static func introduce() throws(OptionsFailure) -> Int32 {
        print(
            try PlanFiles.withLibrary { library throws(PlanFailure) in try library.introduction() })
        print("Without a plan, the simulator runs seed 1 of \"everything\":")
        fflush(nil)
        return try search(Options([]), isBrief: true)
    }

    private static func searchEach(_ options: Options) throws(OptionsFailure) -> Int32 {
        let names: [String] = options.plans == ["all"] ? try PlanFiles.names() : options.plans
        // A mistake in the last plan must not wait for the runs of the others.
        for name in names { _ = try PlanFiles.plan(name) }
        var failed: [String] = []
        for name in names {
            var own: Options = options
            own.plan = name
            if try search(own, isBrief: true) != 0 { failed.append(name) }
            fflush(nil)
        }
        let list: String = failed.isEmpty ? "" : ": " + failed.joined(separator: ", ")
        let passedCount: Int = names.count - failed.count
        print("\(passedCount.counting("plan")) passed, \(failed.count) failed\(list).")
        return failed.isEmpty ? 0 : 1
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

    /// - Parameter isBrief: whether a search that passes prints only its verdict.
    private static func search(_ options: Options, isBrief: Bool) throws(OptionsFailure) -> Int32 {
        let plan: FaultPlan =
            options.subject == .mixed
            ? MixedPlan.plan(seed: options.seeds.lowerBound) : try PlanFiles.plan(options.plan)
        if !isBrief { announce(plan, options) }
        if let folder = options.into { try HistoryFolder(path: folder).write(plan, options) }
        var supervisor = Supervisor(options)
        let isGood = try supervisor.run()
        if isBrief, isGood {
            print("\(plan.name): \(supervisor.sentence)")
        } else {
            if isBrief { announce(plan, options) }
            supervisor.report()
        }
        guard let planted = options.planted else { return isGood ? 0 : 1 }
        print("\(planted): \(isGood ? "not found" : "found")")
        return isGood ? 1 : 0
    }

    private static func list() throws(OptionsFailure) {
        print("\(FaultSuite.chaos.command) --list describes the plans and nemeses of both suites.")
        print("plans: " + (try PlanFiles.names()).joined(separator: " "))
        print("nemeses: " + NemesisKind.simulated.map(\.rawValue).joined(separator: " "))
        print("planted faults: " + PlantedFault.allCases.map(\.rawValue).joined(separator: " "))
    }

    /// Runs one regression on each processor.
    private static func regressions(_ options: Options) throws(OptionsFailure) -> Int32 {
        var waiting = try PlanFiles.regressions()[...]
        var running: [(file: String, supervisor: Supervisor)] = []
        var isGood = true
        while !waiting.isEmpty || !running.isEmpty {
            while running.count < Supervisor.processorsCount, let next = waiting.popFirst() {
                var supervisor = Supervisor(try next.run(with: options))
                try supervisor.start()
                running.append((next.file, supervisor))
            }
            let ready = Supervisor.awaitOutput(of: running.map(\.supervisor))
            for index in running.indices { try running[index].supervisor.read(from: ready) }
            for (file, supervisor) in running where !supervisor.isRunning {
                let hasPassed = supervisor.findings.isEmpty
                print("\(file): \(hasPassed ? "passes" : "fails again")")
                if !hasPassed { supervisor.report() }
                isGood = isGood && hasPassed
            }
            running.removeAll { !$0.supervisor.isRunning }
        }
        return isGood ? 0 : 1
    }
}

exit(Program.run(Array(CommandLine.arguments.dropFirst())))
