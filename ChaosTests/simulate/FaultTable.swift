import Glibc
import Settings

/// Searches a seed that finds each planted fault, and records it on the `FaultPage`.
///
/// A seed finds a fault if it fails with the fault and passes without it.
struct FaultTable {
    private let options: Options

    private typealias Found = (run: Options, finding: Supervisor.Finding)

    private static let logSeedsMaximum: UInt64 = 2_000
    private static let clusterSeedsMaximum: UInt64 = 1_000
    /// A skipped seed costs next to nothing.
    private static let filteredSeedsMaximum: UInt64 = 5_000

    init(_ options: Options) { self.options = options }

    /// - Returns: the exit code: 0 if all faults were found, also by their regressions.
    func print() throws(OptionsFailure) -> Int32 {
        let (page, regressions) = (try FaultPage(), try PlanFiles.regressions())
        let faults = options.only.isEmpty ? PlantedFault.allCases : options.only
        var missed = 0
        var complaints: [String] = []
        Swift.print(FaultPage.heading)
        for fault in faults {
            var found: Found?
            if !options.hasPlan, !options.hasSeeds {
                found = try replay(regressions, with: fault, into: &complaints)
            }
            let search = self.search(for: fault)
            if found == nil, let finding = try find(search) { found = (search, finding) }
            if found == nil { missed += 1 }
            let result = found.map { "\($0.finding.seed) | \($0.finding.checker)" } ?? "not found |"
            let place = place(of: found?.run ?? search)
            let row = "| \(fault) | \(fault.search.rule) | \(place) | \(result) |"
            Swift.print(row)
            fflush(nil)
            // Another plan, or a miss among a few seeds, says nothing about the usual search.
            if !options.hasPlan, found != nil || !options.hasSeeds {
                do throws(OptionsFailure) {
                    try page.replaceRow(of: fault, with: row)
                } catch {
                    // The search is also of use in a read-only checkout.
                    Swift.print("simulate: \(error.message)")
                }
            }
        }
        for complaint in complaints { Swift.print(complaint) }
        Swift.print("\(faults.count - missed) of \(faults.count) found")
        return missed == 0 && complaints.isEmpty ? 0 : 1
    }

    /// Runs the regressions that name the fault, and returns the first one that finds it.
    private func replay(
        _ regressions: [PlanFiles.Regression], with fault: PlantedFault,
        into complaints: inout [String]
    ) throws(OptionsFailure) -> Found? {
        var found: Found?
        for regression in regressions where regression.planted == fault {
            let run = try regression.run(with: search(for: fault))
            if let finding = try tryEachSeed(of: run) {
                found = found ?? (run, finding)
            } else {
                complaints.append(
                    "\(regression.file) no longer finds \(fault): give it a plan and a seed that do"
                )
            }
        }
        return found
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
            if spellFilter(of: search) != nil { search.seeds = 1...Self.filteredSeedsMaximum }
        }
        return search
    }

    /// A plan or seeds that the user names are searched whole.
    private func spellFilter(of search: Options) -> ((SlowSpell) -> Bool)? {
        options.hasPlan || options.hasSeeds ? nil : search.planted?.spellFilter
    }

    /// The first seed that fails because of the planted fault, among those that its filter admits.
    private func find(_ search: Options) throws(OptionsFailure) -> Supervisor.Finding? {
        guard let isWanted = spellFilter(of: search) else { return try tryEachSeed(of: search) }
        let plan = try PlanFiles.plan(search.plan)
        for seed in search.seeds {
            guard let spell = SlowService.drawSpell(seed: seed, plan: plan).spell, isWanted(spell)
            else { continue }
            var single = search
            single.seeds = seed...seed
            if let finding = try tryEachSeed(of: single) { return finding }
        }
        return nil
    }

    private func tryEachSeed(of search: Options) throws(OptionsFailure) -> Supervisor.Finding? {
        var rest = search
        while true {
            var supervisor = Supervisor(rest)
            if try supervisor.run() { return nil }
            guard let finding = supervisor.firstFinding else { return nil }
            var control = search
            control.planted = nil
            control.skipsInvariants = !search.checksInvariants
            control.seeds = finding.seed...finding.seed
            var other = Supervisor(control)
            if try other.run() { return finding }
            guard finding.seed < search.seeds.upperBound else { return nil }
            rest.seeds = finding.seed + 1...search.seeds.upperBound
        }
    }
}
