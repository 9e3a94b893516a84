import FaultTesting
import Glibc
import Settings

/// Searches a seed that finds each planted fault, and prints a table of them.
///
/// A seed finds a fault if the fault's own checker fails, and no checker does without the fault.
struct FaultTable {
    private let options: Options

    private static let logSeedsMaximum: UInt64 = 2_000
    /// A fault that needs more seeds than this should get a plan that is aimed at it.
    private static let clusterSeedsMaximum: UInt64 = 20

    init(_ options: Options) { self.options = options }

    /// - Returns: the exit code: 0 if all faults were found.
    func print() throws(OptionsFailure) -> Int32 {
        let faults = options.only.isEmpty ? PlantedFault.allCases : options.only
        var foundCount: Int = 0
        Swift.print("| planted fault | rule that it breaks | looked for by | checker | seed |")
        Swift.print("| --- | --- | --- | --- | --- |")
        for fault in faults {
            let search: Options = search(for: fault)
            let (seed, others): (UInt64?, [String]) = try find(fault.search.checker, by: search)
            if seed != nil { foundCount += 1 }
            let miss: String =
                "not found" + (others.isEmpty ? "" : ", only by " + others.joined(separator: ", "))
            Swift.print(
                "| \(fault) | \(fault.search.rule) | \(place(of: search))"
                    + " | \(fault.search.checker) | \(seed.map { "\($0)" } ?? miss) |")
            fflush(nil)
        }
        Swift.print("\(foundCount) of \(faults.count) found")
        return foundCount == faults.count ? 0 : 1
    }

    private func place(of search: Options) -> String {
        switch search.subject {
        case .cluster, .mixed: search.plan
        case .raft: "replicated log"
        case .log: "log on disk"
        case .history: "runs on disk"
        }
    }

    private func search(for fault: PlantedFault) -> Options {
        var search = options
        search.mode = .run
        search.planted = fault
        search.isOnce = true
        search.subject = Options.Subject(fault.search.level)
        if case .plan(let plan) = fault.search.level, !options.hasPlan { search.plan = plan }
        if !options.hasSeeds {
            let isCluster = search.subject == .cluster
            search.seeds = 1...(isCluster ? Self.clusterSeedsMaximum : Self.logSeedsMaximum)
        }
        return search
    }

    /// - Returns: the first seed in which the checker finds the fault, and the other checkers that
    ///   have failed before.
    private func find(_ checker: String, by search: Options) throws(OptionsFailure)
        -> (seed: UInt64?, others: [String])
    {
        // Reads the plan first, because a worker that cannot read it would fail each seed without
        // saying why.
        if search.subject == .cluster { _ = try PlanFiles.plan(search.plan) }
        var rest: Options = search
        var others: Set<String> = []
        while true {
            var supervisor = Supervisor(rest)
            _ = try supervisor.run()
            guard let finding = supervisor.firstFinding else { break }
            if finding.checkers.contains(checker), try passesWithoutFault(finding.seed, of: search)
            {
                return (finding.seed, others.sorted())
            }
            others.formUnion(finding.checkers)
            guard finding.seed < search.seeds.upperBound else { break }
            rest.seeds = finding.seed + 1...search.seeds.upperBound
        }
        return (nil, others.sorted())
    }

    private func passesWithoutFault(_ seed: UInt64, of search: Options) throws(OptionsFailure)
        -> Bool
    {
        var control: Options = search
        control.planted = nil
        control.skipsInvariants = !search.checksInvariants
        control.seeds = seed...seed
        var supervisor = Supervisor(control)
        return try supervisor.run() != .violated
    }
}
