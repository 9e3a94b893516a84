import FaultTesting
import Glibc
import Settings

/// Distributes seeds over worker processes, one for each processor, and collects their reports.
struct Supervisor {
    /// The failure of one seed.
    struct Finding {
        let seed: UInt64
        var lines: [String]

        /// The checker of each violation, which is the text before the first colon, or a fixed text
        /// for a failed invariant of the tested code.
        var checkers: [String] {
            lines.filter { !$0.hasPrefix(Supervisor.tailPrefix) }.map { line in
                let name = line.split(separator: ":").first.map(String.init) ?? ""
                return name.contains(" ") ? PlantedFault.invariant : name
            }
        }
    }

    private static let tailPrefix: String = "  | "
    /// The report names at most this many of the seeds that prove nothing.
    private static let namedMissesMaximum: Int = 5

    private static let processorsCount = UInt64(max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))))

    let options: Options
    private var workers: [WorkerProcess] = []
    private(set) var findings: [Finding] = []
    private var seedsCount = 0
    private var simulatedNanoseconds: Int64 = 0
    private var acceptedCount = 0
    private var faultsCount = 0
    private var eventsCount: Int64 = 0
    /// The seeds that broke no rule, but missed a number that their plan expects.
    private var misses: [(seed: UInt64, text: String)] = []
    private(set) var tables: SearchReport = SearchReport()
    /// The pairs of keys in the mixed plans that have passed.
    private var pairs: KeyPairs = KeyPairs()
    private let began: timespec
    private let workersCount: UInt64

    init(_ options: Options) {
        self.options = options
        began = Self.now()
        // Each worker needs a seed. This counts the seeds after the first, because the number of
        // all seeds may not fit into 64 bits.
        let furtherSeedsCount = options.seeds.upperBound - options.seeds.lowerBound
        workersCount = 1 + min(Self.processorsCount - 1, furtherSeedsCount)
    }

    mutating func run() throws(OptionsFailure) -> Verdict.Outcome {
        for worker in 0..<workersCount {
            workers.append(
                try WorkerProcess.start(
                    options, from: options.seeds.lowerBound + worker, stride: workersCount))
        }
        while !workers.isEmpty { try read(from: awaitOutput()) }
        return outcome
    }

    /// Some seeds of any plan are unlucky, so a search may have a tenth that prove nothing.
    private var outcome: Verdict.Outcome {
        !findings.isEmpty ? .violated : misses.count * 10 > seedsCount ? .provesNothing : .passed
    }

    /// Returns the descriptors of the workers that have written something or have ended.
    private func awaitOutput() -> [Int32] {
        var waits = workers.map {
            pollfd(fd: $0.descriptor, events: Int16(POLLIN), revents: 0)
        }
        poll(&waits, nfds_t(waits.count), -1)
        return waits.filter { $0.revents != 0 }.map(\.fd)
    }

    private mutating func read(from ready: [Int32]) throws(OptionsFailure) {
        for index in workers.indices.reversed() where ready.contains(workers[index].descriptor) {
            if let lines = workers[index].readLines() {
                for line in lines { take(line, from: index) }
            } else {
                try end(index)
            }
        }
        if !findings.isEmpty, !options.keepsGoing, hasEnded { stopAll() }
    }

    /// Whether the lowest failing seed is known and fully reported: no worker is still before it.
    private var hasEnded: Bool {
        guard let lowest = findings.lazy.map(\.seed).min() else { return false }
        return workers.allSatisfy {
            $0.seed > lowest || $0.seed == lowest && $0.isSeedDone
        }
    }

    /// The finding of the lowest seed.
    var firstFinding: Finding? { findings.min { $0.seed < $1.seed } }

    private mutating func stopAll() {
        for worker in workers {
            worker.stop()
            _ = worker.reap()
        }
        workers = []
    }

    private mutating func take(_ line: String, from index: Int) {
        let words = line.split(separator: " ", maxSplits: 2)
        guard words.count >= 2, let seed = UInt64(words[1]) else {
            return print(line)
        }
        switch words[0] {
        case "begin":
            workers[index].seed = seed
            workers[index].isSeedDone = false
        case "good":
            if options.subject == .mixed { pairs.add(MixedPlan.plan(seed: seed)) }
            workers[index].isSeedDone = true
            count(line.split(separator: " ").dropFirst(2).compactMap { Int64($0) })
        case "missed": misses.append((seed, String(words[words.count - 1])))
        case "bad": record(seed, words.count > 2 ? String(words[2]) : "")
        case "tail": record(seed, Self.tailPrefix + (words.count > 2 ? String(words[2]) : ""))
        case "end": workers[index].isSeedDone = true
        default: if !tables.take(line) { print(line) }
        }
    }

    private mutating func record(_ seed: UInt64, _ line: String) {
        if let last = findings.indices.last(where: { findings[$0].seed == seed }) {
            findings[last].lines.append(line)
        } else {
            findings.append(Finding(seed: seed, lines: [line]))
        }
    }

    private mutating func count(_ numbers: [Int64]) {
        guard numbers.count >= 4 else { return }
        seedsCount += 1
        simulatedNanoseconds += numbers[0]
        eventsCount += numbers[1]
        acceptedCount += Int(numbers[2])
        faultsCount += Int(numbers[3])
    }

    /// Handles the end of a worker, which has finished or trapped.
    private mutating func end(_ index: Int) throws(OptionsFailure) {
        let worker = workers.remove(at: index)
        guard let signal = worker.reap() else {
            if !worker.isSeedDone {
                record(worker.seed, "the process exited; see its output above")
            }
            return
        }
        let problem =
            signal == SIGPROF
            ? "RunEnds: the run did not end within \(Worker.runSecondsMaximum) s of CPU time"
            : "the process ended by signal \(signal); see its output above"
        record(worker.seed, problem)
        let (next, hasOverflowed) = worker.seed.addingReportingOverflow(workersCount)
        if options.keepsGoing, !hasOverflowed, next <= worker.last {
            workers.append(try WorkerProcess.start(options, from: next, stride: workersCount))
        }
    }

    // MARK: Reporting

    /// The faults, the checks, the verdict, and the commands that repeat the failed seeds.
    func report() {
        let all: Int = seedsCount + findings.count
        for table in tables.tables(seedsCount: all, violations: violations) { print(table.text) }
        if let cases = tables.cases { print(cases + "\n") }
        for finding in findings {
            print("seed \(finding.seed) failed:")
            for line in finding.lines { print("  \(line)") }
            if options.subject == .mixed {
                print("Its plan:\n" + MixedPlan.plan(seed: finding.seed).text, terminator: "")
            }
            print("")
        }
        if seedsCount > 1 {
            for (seed, text) in misses.sorted(by: <).prefix(Self.namedMissesMaximum) {
                print("Seed \(seed) proves nothing: it counted \(text).")
            }
            print(effort)
        }
        if seedsCount > 1, options.subject == .mixed {
            print(
                "Their plans contain \(pairs.count) of the \(pairs.completed.count) pairs of drawn"
                    + " keys that the simulator accepts.")
        }
        print(sentence)
        for finding in findings {
            let kind = options.subject.options(plan: options.plan).map(\.shellWord)
            var hint = "REPRODUCE  \(FaultSuite.simulate.command) \(kind.joined(separator: " "))"
            hint += " --seed 0x" + String(finding.seed, radix: 16, uppercase: true)
            if let planted = options.planted { hint += " --plant \(planted)" }
            if options.skipsInvariants { hint += " --no-invariants" }
            print(hint)
        }
    }

    var sentence: String {
        let all: Int = seedsCount + findings.count
        let sentence: VerdictSentence = VerdictSentence(
            runs: all == 1 ? "a run" : "the runs of \(all.counting("seed"))",
            faultsCount: max(faultsCount, tables.faultsCount))
        let share: String = "\(misses.count) of \(seedsCount) seeds proved nothing"
        switch outcome {
        case .violated: return sentence.failed(with: violations)
        case .provesNothing where all == 1:
            return "This run proves nothing: it counted \(misses[0].text)."
        case .provesNothing: return "This search proves too little: \(share)."
        case .passed where options.subject.hasCluster:
            let work: String = acceptedCount.counting("acknowledged message")
            return sentence.passed(with: work) + (all == 1 ? "" : " \(share).")
        case .passed: return sentence.passed(with: acceptedCount.counting("write"))
        }
    }

    /// The first violation of each seed that failed.
    private var violations: [Violation] {
        findings.map { Violation($0.checkers.first ?? "", $0.lines.first ?? "") }
    }

    private var effort: String {
        let seconds = max(0.001, Self.seconds(from: began, to: Self.now()))
        let perMinute = Double(seedsCount) / seconds * 60
        let hours = Double(simulatedNanoseconds) * (options.isOnce ? 1 : 2) / 3.6e12
        return "\(seedsCount.counting("seed")) passed with \(Int(eventsCount).counting("event")),"
            + " at \(Int(perMinute)) seeds and \(Self.oneDigit(hours / seconds * 60))"
            + " simulated hours a minute."
    }

    private static func oneDigit(_ number: Double) -> String {
        let tenths = Int(number * 10)
        return "\(tenths / 10).\(tenths % 10)"
    }

    private static func now() -> timespec {
        var time = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return time
    }

    private static func seconds(from start: timespec, to end: timespec) -> Double {
        Double(end.tv_sec - start.tv_sec) + Double(end.tv_nsec - start.tv_nsec) / 1e9
    }
}
