import AdminWire
import Base
import Configuration
import SystemIO

/// `chatbench history --catch-up`: a follower's node is stopped while one message group grows.
/// Measures how the node catches up while clients send messages.
///
/// There are two loads: `filling` writes long texts to build up history, and `sending` writes short
/// ones at a fixed rate. `own` controls the nodes, which this program has started.
extension JoinRun {
    /// The history that the follower has before it stops, as a fraction of what it then misses. The
    /// other replicas merge the two into the same history files.
    private static var initialShare: (numerator: Int, denominator: Int) { (3, 8) }

    func measureCatchUp(bytes: Int) throws(BenchFailure) {
        // Accounts and chats are made while all nodes run.
        var filling = try prepareFilling()
        var sending = try prepareSending()
        let initialBytes = bytes * Self.initialShare.numerator / Self.initialShare.denominator
        try filling.connect()
        try fill(&filling, through: initialBytes)
        table.log("stopping \(follower.id)")
        _ = try own.awaitMerges(limit: .zero)
        let before = try runBytes(on: follower, meanwhile: own.idle)
        try own.stop(follower, meanwhile: own.idle)
        try fill(&filling, through: initialBytes + bytes)

        try sending.connect()
        var dueAt = SystemClock.instant()
        func work() throws(BenchFailure) {
            try sending.pace(every: Self.sendInterval, next: &dueAt)
        }
        let start = SystemClock.instant()
        dueAt = start
        table.log("starting \(follower.id)")
        try own.start(follower)
        // Allow two minutes, and a second for each 8 MiB.
        try own.wait(
            for: "\(follower.id) to catch up", timeout: .seconds(120 + bytes >> 23),
            interval: .milliseconds(200), meanwhile: work
        ) { () throws(BenchFailure) in
            try isCurrent(meanwhile: work)
        }
        let (span, latencies) = (SystemClock.instant() - start, sending.tally.latencies)
        try sending.drainAll()
        let fetched = try own.storage(of: follower, meanwhile: own.idle).fetchedBytes
        let missed = try runBytes(on: leader, meanwhile: own.idle) - before
        report(missed: missed, fetched: Int(fetched), span: span, latencies: latencies)
        try checkPages(long: filling, short: sending)
    }

    /// Whether the follower lacks no history file, and is at most 100 ms behind the leader.
    private func isCurrent(meanwhile work: OwnNodes.Work) throws(BenchFailure) -> Bool {
        let leading = try own.status(of: leader, meanwhile: work).groups
        let end = SystemClock.instant() + .milliseconds(100)
        while SystemClock.instant() < end { try work() }
        let commit = leading.first { $0.group == group }?.commit ?? .zero
        return try hasJoined(through: commit, meanwhile: work)
    }

    /// The size of the node's history files (runs).
    private func runBytes(
        on node: NodeConfiguration, meanwhile work: OwnNodes.Work
    ) throws(BenchFailure) -> Int {
        let groups = try own.storage(of: node, meanwhile: work).groups
        return groups.reduce(0) { $0 + Int($1.runBytes) }
    }

    private func report(missed: Int, fetched: Int, span: Duration, latencies: Histogram) {
        let seconds = BenchProgram.seconds(span)
        let (ratio, rate) = (
            Double(fetched) / Double(max(missed, 1)), Double(latencies.count) / seconds
        )
        table.values["missed_bytes"] = Double(missed)
        table.values["fetched_bytes"] = Double(fetched)
        table.values["catch_up_us"] = seconds * 1e6
        table.values["catch_up_ops_s"] = rate
        table.add("runs that the node missed", "\(missed) bytes")
        // A node that missed little gets it from the leader's log, and fetches no history file.
        table.add(
            "runs that it fetched", "\(fetched) bytes, \(Figure.hundredths(ratio)) times as much",
            .init("at most 1.2 times", isMet: fetched > 0 ? ratio <= 1.2 : nil))
        table.add("time until it has caught up", Figure.duration(span))
        table.add(
            "sends that were accepted meanwhile",
            "\(Int(rate))/s, \(table.percentiles(of: latencies, named: "catch_up"))",
            .init("1000/s, within 2 %", isMet: rate >= 980))
    }
}
