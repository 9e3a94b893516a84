import Base
import SystemIO

/// Clients want to send three times what a cluster can take, and retry each refused message as the
/// protocol says. Measures what is acknowledged meanwhile, and how soon the cluster recovers.
///
/// `backlog` counts the unacknowledged messages at the end of the overload, and `backlog_us` lasts
/// until no more than half a second's messages are left. `recovery_us` is the time after that until
/// the p99 of one second is at most twice `calm_p99_us`, or 50 ms more.
struct RetryStormRun: ~Copyable {
    /// The offered rate during the overload, as a multiple of the best measured rate.
    private static let overloadFactor = 3.0
    /// The messages in flight of each connection while the best rate is measured. Several at once
    /// let the nodes form larger batches.
    private static let batchedWindow = 4
    /// A node stops shedding load within this time after an overload.
    private static let settlingTime: Duration = .seconds(3)
    private static let measuringTime: Duration = .seconds(3)
    private static let backlogTimeout: Duration = .seconds(120)
    private static let recoveryTimeout: Duration = .seconds(30)
    private static let turnTimeout: Duration = .milliseconds(2)

    /// The clients, with the record (`ledger`) of their messages.
    private var load: LoadRun
    private var nextConnection = 0
    private var figures: [String: Double] = [:]

    static func measure(_ settings: LoadSettings, _ cluster: BenchCluster) throws(BenchFailure)
        -> FigureLine
    {
        let seed = SystemRandom.seed()
        var builder = try PopulationBuilder(cluster, settings, seed: seed)
        let population = try builder.populate()
        var run = RetryStormRun(
            load: try LoadRun.prepare(cluster, settings, population, seed: seed))
        (run.load.order, run.load.isMeasuring) = (SendOrder(), true)
        try run.load.connect()

        // Clients under normal load send one message at a time, which costs a node more than
        // batches. So the normal load is half of the rate that such clients reach (`capacity`),
        // while the overload is based on the rate with batches, if that is higher (`best`).
        let capacity = try run.closedLoopRate(window: 1)
        let best = max(capacity, try run.closedLoopRate(window: batchedWindow))
        try run.load.drain()
        run.figures["capacity_s"] = capacity
        try run.offer(capacity / 2, for: settlingTime)
        let calmMicroseconds = try run.p99Microseconds(at: capacity / 2, for: measuringTime)
        (run.figures["best_s"], run.figures["calm_p99_us"]) = (best, calmMicroseconds)
        try run.overload(at: best * overloadFactor)
        try run.recover(at: capacity / 2, calmMicroseconds: calmMicroseconds)
        try run.check(cluster)
        return FigureLine(peer: Comparison.ourName, caseName: "retry_storm", values: run.figures)
    }

    // MARK: Phases

    /// The rate of acknowledgements while each connection keeps `window` messages in flight.
    private mutating func closedLoopRate(window: Int) throws(BenchFailure) -> Double {
        try keep(window, for: .seconds(1))
        load.tally.latencies = Histogram()
        try keep(window, for: Self.measuringTime)
        let rate = acknowledgedRate(in: Self.measuringTime)
        guard rate > 0 else { throw .unreachable("the cluster acknowledges no message") }
        return rate
    }

    private mutating func overload(at rate: Double) throws(BenchFailure) {
        let start = SystemClock.instant()
        let (earlierSends, earlierRetries) = (load.order?.sendsCount ?? 0, load.tally.retriesCount)
        load.tally.latencies = Histogram()
        try offer(rate, for: .seconds(load.settings.seconds))
        // This is longer than planned if this program has fallen behind its timetable.
        let elapsed = SystemClock.instant() - start
        let seconds = BenchProgram.seconds(elapsed)
        figures["messages_s"] = rate * Double(load.settings.seconds) / seconds
        figures["ops_s"] = acknowledgedRate(in: elapsed)
        figures["sends_s"] = Double((load.order?.sendsCount ?? 0) - earlierSends) / seconds
        figures["refused_s"] = Double(load.tally.retriesCount - earlierRetries) / seconds
        figures["backlog"] = Double(load.outstandingCount)
    }

    /// Measures how soon the backlog is gone and the latency is normal again. The figure of a step
    /// that does not end in time is left out.
    ///
    /// - Parameter calmMicroseconds: the 99th percentile of the latency before the overload.
    private mutating func recover(at rate: Double, calmMicroseconds: Double) throws(BenchFailure) {
        let start = SystemClock.instant()
        // The backlog counts as gone when no more than half a second's messages are outstanding.
        while Double(load.outstandingCount) > rate / 2 {
            guard SystemClock.instant() - start < Self.backlogTimeout else { return }
            try offer(rate, for: .milliseconds(100))
        }
        let emptyAt = SystemClock.instant()
        figures["backlog_us"] = Double(LoadRun.microseconds(emptyAt - start))
        // Latency counts as normal up to twice its calm value, or 50 ms above it if that is more.
        let normalMicroseconds = max(2 * calmMicroseconds, calmMicroseconds + 50_000)
        while SystemClock.instant() - emptyAt < Self.recoveryTimeout {
            let p99 = try p99Microseconds(at: rate, for: .seconds(1))
            if p99 <= normalMicroseconds, acknowledgedRate(in: .seconds(1)) >= 0.9 * rate {
                let span = SystemClock.instant() - emptyAt
                figures["recovery_us"] = Double(LoadRun.microseconds(span))
                return
            }
        }
    }

    private mutating func check(_ cluster: BenchCluster) throws(BenchFailure) {
        try load.drain()
        var ledger = load.ledger
        var readBack = try ReadBack(cluster, load.population)
        try readBack.read(into: &ledger)
        let verdict = ledger.verdict
        let counts = [
            "lost": verdict.lost + readBack.holesCount, "doubled": verdict.doubled,
            "changed": verdict.changed, "reordered": load.order?.reorderedCount(in: ledger) ?? 0,
            "unanswered": verdict.unanswered, "reconnects": load.tally.reconnectsCount,
            "timeouts": load.tally.retries["timeout"] ?? 0,
        ]
        for (name, count) in counts { figures[name] = Double(count) }
    }

    // MARK: Sending

    /// Keeps `window` unacknowledged messages on each connection.
    private mutating func keep(_ window: Int, for duration: Duration) throws(BenchFailure) {
        let end = SystemClock.instant() + duration
        while SystemClock.instant() < end {
            let now = SystemClock.instant()
            for connection in load.connections where connection.unacknowledgedCount < window {
                while connection.unacknowledgedCount < window {
                    load.sendNext(on: connection, at: now)
                }
                load.flush(connection)
            }
            try load.turn(timeout: Self.turnTimeout)
        }
    }

    /// Sends at a fixed rate over all connections in turn, without waiting for acknowledgements. A
    /// client whose queue is full skips its message.
    private mutating func offer(_ rate: Double, for duration: Duration) throws(BenchFailure) {
        var due = SystemClock.instant()
        let (end, interval) = (due + duration, Duration.seconds(1 / rate))
        while due < end {
            let now = SystemClock.instant()
            while due <= now, due < end {
                let connection = load.connections[nextConnection]
                nextConnection = (nextConnection + 1) % load.connections.count
                due = due + interval
                guard connection.unacknowledgedCount < load.settings.inFlight else { continue }
                load.sendNext(on: connection, at: now)
                load.flush(connection)
            }
            try load.turn(timeout: Self.turnTimeout)
        }
    }

    private mutating func p99Microseconds(at rate: Double, for duration: Duration)
        throws(BenchFailure) -> Double
    {
        load.tally.latencies = Histogram()
        try offer(rate, for: duration)
        return Double(load.tally.latencies.percentile(perMille: 990))
    }

    private func acknowledgedRate(in duration: Duration) -> Double {
        Double(load.tally.latencies.count) / BenchProgram.seconds(duration)
    }
}
