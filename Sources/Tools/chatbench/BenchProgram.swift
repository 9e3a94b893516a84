import Base
import Glibc
import SystemIO

/// `chatbench`: loads a cluster, and prints what it measured.
enum BenchProgram {
    static func run(_ arguments: [String]) {
        do throws(BenchFailure) {
            let invocation = try Invocation(Array(arguments.dropFirst()))
            exit(try execute(invocation) ? 0 : 1)
        } catch {
            StandardError.write("chatbench: \(error.message)\n")
            exit(error.exitStatus)
        }
    }

    /// - Returns: whether every check passed.
    private static func execute(_ invocation: Invocation) throws(BenchFailure) -> Bool {
        let report: BenchReport
        switch invocation.command {
        case .ceiling(let settings):
            try raiseDescriptorLimit()
            let report = try CeilingReport.measure(settings)
            print(invocation.isJSON ? report.encoded().text ?? "" : report.text)
            return true
        case .compare(let settings):
            return try compare(settings, isJSON: invocation.isJSON)
        case .deliver(let settings):
            report = try measure(settings, config: invocation.config)
        case .failover(let settings):
            let milliseconds = seconds(try FailoverRun.measure(settings)) * 1_000
            let figure = Int(milliseconds.rounded())
            print(
                invocation.isJSON
                    ? "{\"failoverMilliseconds\":\(figure)}"
                    : "peer=\(settings.peer) case=failover failover_ms=\(figure)")
            return true
        case .members(let settings): return try run(MembersRun.measure, settings, invocation)
        case .logIns(let settings): return try run(LogInsRun.measure, settings, invocation)
        case .accounts(let settings): return try run(AccountsRun.measure, settings, invocation)
        case .lists(let settings): return try run(ReadingRuns.measureLists, settings, invocation)
        case .search(let settings): return try run(ReadingRuns.measureSearch, settings, invocation)
        case .crowd(let settings): return try run(CrowdRun.measure, settings, invocation)
        case .messenger(let settings): return try run(MessengerRun.measure, settings, invocation)
        case .retryStorm(let settings): return try run(RetryStormRun.measure, settings, invocation)
        case .reconnect(let settings): return try run(ReconnectRun.measure, settings, invocation)
        case .planCosts(let settings): return try run(PlanCostsRun.measure, settings, invocation)
        case .history(let settings):
            try raiseDescriptorLimit()
            let table = HistoryTable(isSilent: invocation.isJSON)
            try HistoryRun.measure(settings, config: invocation.config, table: table)
            let line = FigureLine(
                peer: Comparison.ourName, caseName: "history", values: table.values)
            if invocation.isJSON { print(line.encoded().text ?? "") }
            return true
        case .version:
            print("chatbench \(Release.version)")
            return true
        case .help(let topic):
            print(topic.text, terminator: "")
            return true
        case .send(let settings):
            report = try measure(settings, config: invocation.config)
        case .latency(let settings):
            report = try measure(settings, config: invocation.config)
            if !invocation.isJSON {
                print(LatencyChart.lines(of: report.latencies).joined(separator: "\n"))
            }
        }
        if invocation.isJSON {
            print(report.encoded().text ?? "")
        } else {
            print(report.text, terminator: "")
        }
        return report.isGood
    }

    /// Runs a measurement and prints its figures. Returns whether no message was lost, doubled,
    /// changed or reordered.
    private static func run<Settings>(
        _ measure: (Settings, BenchCluster) throws(BenchFailure) -> FigureLine,
        _ settings: Settings, _ invocation: Invocation
    ) throws(BenchFailure) -> Bool {
        try raiseDescriptorLimit()
        let cluster = try BenchCluster(config: invocation.config)
        try cluster.checkPlainText()
        let line = try measure(settings, cluster)
        print(invocation.isJSON ? line.encoded().text ?? "" : line.text)
        return line.isComplete
    }

    /// Runs `send`, `latency` or `deliver`: creates users and chats, sends messages, and then reads
    /// all chats to check them against the record of what was sent (the ledger).
    private static func measure(
        _ settings: LoadSettings, config: String
    ) throws(BenchFailure) -> BenchReport {
        try raiseDescriptorLimit()
        let seed = SystemRandom.seed()
        let cluster = try BenchCluster(config: config)
        try cluster.checkPlainText()
        var builder = try PopulationBuilder(cluster, settings, seed: seed)
        let population = try builder.populate()
        let servers = ServerProcesses(try builder.nodeStatuses())
        var report = BenchReport(settings)

        // `accompany` sends the messages of `run`, and makes log-ins meanwhile if they are wanted.
        var logIns = try LogInLoad(&builder)
        var run = try LoadRun.prepare(cluster, settings, population, seed: seed)
        try run.connect()
        _ = try logIns.accompany(&run, seconds: settings.warmUpSeconds, isMeasured: false)
        let before = servers.usage()
        let ownBefore = try ownProcessorTime()
        report.logInsCount = try logIns.accompany(&run, seconds: settings.seconds, isMeasured: true)
        let after = servers.usage()
        report.ownCPUSeconds = seconds(try ownProcessorTime() - ownBefore)
        try run.drain()

        if let before, let after {
            report.servers = BenchReport.Servers(
                cpuSeconds: seconds(after.processorTime - before.processorTime),
                residentBytes: after.residentBytes, residentBytesPeak: after.residentBytesPeak)
        }
        report.longestTurnMicroseconds = try builder.longestTurnMicroseconds()
        report.take(run.tally)
        var ledger = run.ledger
        var readBack = try ReadBack(cluster, population)
        try readBack.read(into: &ledger)
        report.verdict = ledger.verdict
        report.holesCount = readBack.holesCount
        return report
    }

    private static func raiseDescriptorLimit() throws(BenchFailure) {
        do throws(SystemCallFailure) {
            try DescriptorLimit.raise()
        } catch {
            throw .usage(error.description)
        }
    }

    static func ownProcessorTime() throws(BenchFailure) -> Duration {
        do throws(SystemCallFailure) {
            return try ProcessUsage.read().processorTime
        } catch {
            throw .unreachable(error.description)
        }
    }

    static func seconds(_ duration: Duration) -> Double {
        Double(duration.nanoseconds) / 1_000_000_000
    }
}

extension BenchReport {
    fileprivate mutating func take(_ tally: RunTally) {
        seconds = BenchProgram.seconds(tally.duration)
        latencies = tally.latencies
        deliveries = settings.receivers == .online ? tally.deliveries : nil
        retriesCount = tally.retriesCount
        let codes = tally.retries.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
        retriesText = codes.isEmpty ? "" : " (\(codes))"
        reconnectsCount = tally.reconnectsCount
        pushesCount = tally.pushesCount
        gapsCount = tally.gapsCount
    }
}
