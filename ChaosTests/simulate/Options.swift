import FaultTesting
import Settings

/// The parsed command line.
struct Options {
    enum Mode {
        case run
        case table
        case help
        case version
        case list
    }

    /// What a run simulates.
    enum Subject: Hashable {
        case cluster
        /// A cluster under a plan that the seed draws.
        case mixed
        /// One Raft log with its replicas.
        case raft
        /// The write-ahead log of one node.
        case log
        /// The history files of one node.
        case history

        init(_ level: PlantedFault.Level) {
            switch level {
            case .raft: self = .raft
            case .log: self = .log
            case .history: self = .history
            case .plan: self = .cluster
            }
        }

        var hasCluster: Bool { self == .cluster || self == .mixed }

        /// The options that select this subject, for reproducing a seed.
        func options(plan: String) -> [String] {
            switch self {
            case .cluster: ["--plan", plan]
            case .mixed: ["--mixed"]
            case .raft: ["--raft"]
            case .log: ["--log"]
            case .history: ["--history"]
            }
        }
    }

    var mode = Mode.run
    var plan = "everything"
    var subject = Subject.cluster
    /// The plans that the command line names. `plan` is the one that runs.
    private(set) var plans: [String] = []
    var hasPlan: Bool { !plans.isEmpty }
    var seeds: ClosedRange<UInt64> = 1...1
    /// Distance between seeds, since workers share a range of seeds.
    var stride: UInt64 = 1
    var isVerbose = false
    /// Whether each seed runs only once, without comparing two runs.
    var isOnce = false
    var keepsGoing = false
    var planted: PlantedFault?
    var skipsInvariants = false
    /// The faults for `--planted-faults`; all faults if empty.
    var only: [PlantedFault] = []
    var hasSeeds = false
    /// The folder for the history of the one seed.
    var into: String?
    /// The file to which each search appends its counts.
    var countsFile: String?
    /// Whether this process runs seeds for a supervisor.
    var isWorker = false

    /// Whether runs call `checkInvariants` of state machines, history stores and tables.
    var checksInvariants: Bool { !skipsInvariants && planted?.needsInvariants != false }

    /// Whether several plans run, one after the other.
    var isSeries: Bool { plans.count > 1 || plans == ["all"] }

    static let usage = """
        usage: simulate PLAN... [OPTIONS]   run plans, by name or from a file
               simulate all [OPTIONS]       run every plan that the simulator can run
               simulate                     print a dozen plans to try first, and run "everything"

        simulate runs a whole cluster in one process, with a virtual network, disks and clocks.
        Clients chat, the plan's faults strike, and checkers test the cluster's guarantees. All that
        is random comes from one number, the seed, so the same seed repeats a run exactly.

        It takes the same plans as chaos. "scripts/chaos --help" shows how to write one, and
        "scripts/chaos --list" describes all plans and faults.

          --seed N           one seed, decimal or 0x... (default: 1)
          --seeds A..B       all seeds from A to B, with a process for each processor
          --plan PLAN        the same as PLAN (default: everything)
          --mixed            each seed draws a plan of its own, which combines features and faults
          --raft             one replicated log in many configurations: faster, needs no plan
          --log              one node's write-ahead log and its disk: faster still
          --history          one node's message files, with a crash at every point of a scenario
          --verbose          print every event
          --into FOLDER      write history.jsonl and plan.json5 of one seed of a plan there
          --once             run each seed once; by default twice, and both runs must be equal
          --keep-going       continue after a failure
          --no-invariants    skip checkInvariants of state machines, history stores and tables, to
                             see what the other checkers make of a seed
          --counts FILE      append what the seeds have counted, as lines of a name and a number
          --regressions      the same as all
          --plant FAULT      break a rule on purpose and print the seed that finds it
          --planted-faults   do so for every planted fault and print a table. Its own checker must
                             find each within 20 seeds of a cluster or 2,000 of a log; --seeds
                             changes that
          --only NAME        with --planted-faults: only this fault; repeat it for several
          --list             print the names of all plans, nemeses, counts and planted faults
          --help             print this
          --version          print the version

        Planted faults need a build with ROOKERY_PLANTED_FAULTS=1 in its environment.
        Exit code: 0 if all seeds passed (with --plant: if the fault was found), 1 if not, 2 for a
        wrong plan or command line, 3 if over a tenth of the seeds proved nothing. A seed proves
        nothing if it misses a number of its plan's "expects", or acknowledges no message during the
        faults.

        Examples: simulate power_cuts
                  simulate my.json5 --seeds 1..100
                  simulate --raft --seeds 1..5000
        """

    init(_ arguments: [String]) throws(OptionsFailure) {
        var rest = arguments[...]
        var config: String?
        while let argument = rest.popFirst() {
            switch argument {
            case "--seed":
                let seed = try Self.number(rest.popFirst(), argument)
                seeds = seed...seed
                hasSeeds = true
            case "--seeds":
                seeds = try Self.range(rest.popFirst(), argument)
                hasSeeds = true
            case "--plan": plans.append(try Self.value(rest.popFirst(), argument))
            case "--config": config = try Self.value(rest.popFirst(), argument)
            case "--mixed": subject = .mixed
            case "--raft": subject = .raft
            case "--log": subject = .log
            case "--history": subject = .history
            case "--verbose": isVerbose = true
            case "--into": into = try Self.value(rest.popFirst(), argument)
            case "--counts": countsFile = try Self.value(rest.popFirst(), argument)
            case "--once": isOnce = true
            case "--keep-going": keepsGoing = true
            case "--no-invariants": skipsInvariants = true
            case "--regressions": plans = ["all"]
            case "--plant":
                let fault = try Self.fault(rest.popFirst(), argument)
                planted = fault
                subject = Subject(fault.search.level)
                if case .plan(let name) = fault.search.level, !hasPlan { plan = name }
            case "--planted-faults": mode = .table
            case "--only": only.append(try Self.fault(rest.popFirst(), argument))
            case "--list": mode = .list
            case "--help", "-h": mode = .help
            case "--version": mode = .version
            case "--worker": isWorker = true
            case "--stride": stride = max(1, try Self.number(rest.popFirst(), argument))
            case _ where !argument.hasPrefix("-"): plans.append(argument)
            default: throw OptionsFailure(message: "unknown option \(argument); see --help")
            }
        }
        plan = plans.last ?? plan
        if let config, mode != .help {
            let words: [String] = ["--config", config] + (hasPlan ? plans : ["leader_kills"])
            throw OptionsFailure(
                message: "the simulator draws its own settings, so it has no --config. To test"
                    + " that cluster, run: \(FaultSuite.chaos.command) "
                    + words.map(\.shellWord).joined(separator: " "))
        }
        if subject == .mixed, hasPlan {
            throw OptionsFailure(message: "--mixed draws its own plans, so it takes no other")
        }
        let isOneRun: Bool = seeds.lowerBound == seeds.upperBound && !isSeries
        if into != nil, mode != .run || !subject.hasCluster || !isOneRun {
            throw OptionsFailure(message: "--into needs one seed of one plan")
        }
    }

    private static func value(
        _ text: String?, _ option: String
    ) throws(OptionsFailure) -> String {
        guard let text else { throw OptionsFailure(message: "\(option) needs a value") }
        return text
    }

    private static func number(_ text: String?, _ option: String) throws(OptionsFailure) -> UInt64 {
        let text = try value(text, option)
        let number = text.hasPrefix("0x") ? UInt64(text.dropFirst(2), radix: 16) : UInt64(text)
        guard let number else {
            throw OptionsFailure(message: "\(option): \(text) is not a number")
        }
        return number
    }

    private static func range(
        _ text: String?, _ option: String
    ) throws(OptionsFailure) -> ClosedRange<UInt64> {
        let text = try value(text, option)
        guard let dots = text.firstRange(of: "..") else {
            throw OptionsFailure(message: "\(option) needs A..B, such as 1..100")
        }
        let first = try number(String(text[..<dots.lowerBound]), option)
        let last = try number(String(text[dots.upperBound...]), option)
        guard first <= last else { throw OptionsFailure(message: "\(option): \(first) > \(last)") }
        return first...last
    }

    private static func fault(
        _ text: String?, _ option: String
    ) throws(OptionsFailure) -> PlantedFault {
        let text = try value(text, option)
        guard let fault = PlantedFault(rawValue: text) else {
            let names = PlantedFault.allCases.map(\.rawValue).joined(separator: ", ")
            throw OptionsFailure(
                message: "unknown planted fault \(text); there are \(names)")
        }
        return fault
    }
}

/// Why the command line is invalid.
struct OptionsFailure: Error {
    let message: String
}
