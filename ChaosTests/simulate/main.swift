import Base
import FaultTesting
import Glibc
import Settings

/// Runs the program in the selected mode and returns the exit code.
enum Program {
    static func run(_ arguments: [String]) -> Int32 {
        do throws(OptionsFailure) {
            return try run(Options(arguments))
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
        case .list: list()
        case .table: return try FaultTable(options).print()
        case .regressions: return try regressions(options)
        case .run where options.isWorker:
            return Worker(options: options, plan: try PlanFiles.plan(options.plan)).run() ? 0 : 1
        case .run: return try search(options)
        }
        return 0
    }

    private static func search(_ options: Options) throws(OptionsFailure) -> Int32 {
        let plan = try PlanFiles.plan(options.plan)
        if let folder = options.into { try HistoryFolder(path: folder).write(plan, options) }
        var supervisor = Supervisor(options)
        let isGood = try supervisor.run()
        supervisor.report()
        guard let planted = options.planted else { return isGood ? 0 : 1 }
        print("\(planted): \(isGood ? "not found" : "found")")
        return isGood ? 1 : 0
    }

    private static func list() {
        print("nemeses: " + NemesisKind.allCases.map(\.rawValue).joined(separator: " "))
        print("planted faults: " + PlantedFault.allCases.map(\.rawValue).joined(separator: " "))
        let simulated: [String] = FaultTable.simulatedFaults.map(\.rawValue)
        print("searched by --planted-faults: " + simulated.joined(separator: " "))
    }

    /// Runs one regression on each processor.
    private static func regressions(_ options: Options) throws(OptionsFailure) -> Int32 {
        var waiting = try PlanFiles.regressions()[...]
        var running: [(file: String, supervisor: Supervisor)] = []
        var isGood = true
        while !waiting.isEmpty || !running.isEmpty {
            while running.count < Supervisor.processorsCount, let next = waiting.popFirst() {
                running.append((next.file, try start(next, options)))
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

    private static func start(
        _ regression: PlanFiles.Regression, _ options: Options
    ) throws(OptionsFailure) -> Supervisor {
        var own = options
        own.subject = regression.plan == nil ? .raft : .cluster
        if let plan = regression.plan { own.plan = plan }
        own.seeds = regression.seed...regression.seed
        // The first seed of each plan already checks that two runs are equal.
        own.isOnce = true
        // A worker that cannot read its plan reports no seed, which would count as a pass.
        _ = try PlanFiles.plan(own.plan)
        var supervisor = Supervisor(own)
        try supervisor.start()
        return supervisor
    }
}

exit(Program.run(Array(CommandLine.arguments.dropFirst())))
