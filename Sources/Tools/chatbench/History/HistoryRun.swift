import AdminWire
import Base
import Configuration
import SystemIO

/// Fills a new cluster with history, and measures writing, reading and restarting.
struct HistoryRun: ~Copyable {
    /// The bytes of an encoded entry besides its text.
    private static let entryOverheadBytes = 24
    /// How many pages of messages are read between two evictions of the history files from the
    /// kernel's cache. The number is small, so that these reads do not warm that cache.
    private static let roundPagesCount = 1_000

    /// The nodes, which this process starts itself.
    let own: OwnNodes
    /// Prints each figure beside its target. A target's `isMet` is nil if the figure cannot decide
    /// it. For example, a client's latency cannot show that a target inside the node was missed.
    let table: HistoryTable
    /// The clients that send the messages. Their `ledger` records each message.
    var load: LoadRun
    private let settings: HistoryRunSettings

    /// Runs the parts that `settings` asks for, each on a new cluster.
    static func measure(
        _ settings: HistoryRunSettings, config: String, table: HistoryTable
    ) throws(BenchFailure) {
        let own = try OwnNodes(config: config)
        if settings.measuresLoad {
            try own.startAll()
            var run = try HistoryRun(settings, own, table)
            try run.measure()
            try own.removeAll()
        }
        if let bytes = settings.joinBytes {
            try own.startAll()
            try JoinRun(own, table).measure(bytes: bytes, normalSeconds: 2 * settings.seconds)
            try own.removeAll()
        }
        if let bytes = settings.catchUpBytes {
            try own.startAll()
            try JoinRun(own, table).measureCatchUp(bytes: bytes)
            try own.removeAll()
        }
    }

    private init(
        _ settings: HistoryRunSettings, _ own: OwnNodes, _ table: HistoryTable
    ) throws(BenchFailure) {
        var shape = LoadSettings()
        // Use enough senders that none comes near the limit of 10,000 chats for a user.
        shape.connections = min(settings.chats, max(24, settings.chats / 5_000))
        (shape.chats, shape.inFlight, shape.burst) = (settings.chats, 40, 10)
        table.log("creating \(settings.chats) chats")
        let seed = SystemRandom.seed()
        var builder = try PopulationBuilder(own.cluster, shape, seed: seed)
        let population = try builder.populatePairs()
        table.log("sending \(settings.messages) messages")
        load = try LoadRun.prepare(own.cluster, shape, population, seed: seed)
        self.settings = settings
        self.own = own
        self.table = table
    }

    private mutating func measure() throws(BenchFailure) {
        let turnBefore = try longestTurn()
        let writtenBefore = try own.diskBytes().written
        try fill()
        table.log("waiting for the merges")
        let reports = try own.awaitMerges(limit: .seconds(120))
        try measureDisk(writtenBytes: try own.diskBytes().written - writtenBefore, reports)
        measureRows(reports)
        var checkedCount = try measurePages()
        try measureProcesses(turnBefore: turnBefore)
        try measureRestarts()
        var reader = try PageReader(load, own)
        try reader.checkSample(of: 4_000, limit: 50)
        checkedCount += reader.checkedCount
        table.values["pages_checked"] = Double(checkedCount)
        table.add("pages that hold what was sent", "all \(checkedCount)", .init("all", isMet: true))
    }

    // MARK: Writing

    private mutating func fill() throws(BenchFailure) {
        // Reserve room for the messages sent during the restarts too, because growing the ledger
        // would stop the load while it is copied.
        load.ledger.reserveCapacity(settings.messages + 5_000_000)
        try load.connect()
        var rates: [Double] = []
        for tenth in 1...10 {
            rates.append(try load.load(through: settings.messages * tenth / 10, on: own))
            table.log("\(load.ledger.count) messages, \(Int(rates[tenth - 1]))/s")
        }
        try load.drainAll()
        let share = rates[9] / rates[0]
        table.values["first_ops_s"] = rates[0]
        table.values["last_ops_s"] = rates[9]
        table.add(
            "accepted messages/s, last tenth against first",
            "\(Int(share * 100)) %: \(Int(rates[9])) against \(Int(rates[0]));"
                + " \(load.tally.retriesCount) retries",
            .init("85 %", isMet: share >= 0.85))
    }

    private func measureDisk(writtenBytes: Int, _ reports: [StorageStatus]) throws(BenchFailure) {
        let replicas = min(own.cluster.configuration.replicas, own.nodes.count)
        let entryBytes = Double(load.settings.textBytes + Self.entryOverheadBytes)
        let allBytes = entryBytes * Double(load.ledger.count * replicas)
        func perByte(_ count: (StorageStatus) -> UInt64) -> String {
            Figure.hundredths(reports.reduce(0) { $0 + Double(count($1)) } / allBytes)
        }
        let written = Double(writtenBytes) / allBytes
        let writtenMaximum = settings.messages < 200_000_000 ? 4.5 : 6
        table.values["written_per_byte"] = written
        table.add(
            "bytes written for each byte of entries, log included",
            "\(Figure.hundredths(written)); flushes \(perByte(\.flushedBytes)),"
                + " merges \(perByte(\.mergedBytes))" + reports.mergeDebtRemark,
            .init("under \(writtenMaximum)", isMet: written < writtenMaximum))
        var (logBytes, otherBytes) = (0, 0)
        for node in own.nodes {
            let sizes = try node.sizes()
            (logBytes, otherBytes) = (max(logBytes, sizes.logBytes), otherBytes + sizes.otherBytes)
        }
        let stored = Double(otherBytes) / allBytes
        table.values["disk_bytes_per_message"] = stored * entryBytes
        table.add(
            "disk for each message",
            "\(Int(stored * entryBytes)) bytes, \(Figure.hundredths(stored)) times its entry;"
                + " and \(Figure.mebibytes(logBytes)) of log",
            .init("under 1.15 times, and the log", isMet: stored < 1.15))
    }

    /// Measures the size of a row, which is the packed state of a chat without its entries.
    private func measureRows(_ reports: [StorageStatus]) {
        let groups = reports.flatMap(\.groups)
        let chatsCount = groups.reduce(0) { $0 + Double($1.chats) }
        guard chatsCount > 0 else { return }
        let bytes = groups.reduce(0) { $0 + Double($1.rowBytes) } / chatsCount
        table.values["row_bytes"] = bytes
        // Chats are only packed into rows at a flush, so the target applies only after one.
        let isFlushed = groups.allSatisfy { $0.chats == 0 || $0.flushes > 0 }
        table.add(
            "row of a chat of two", "\(Figure.hundredths(bytes)) bytes",
            .init("100 bytes", isMet: isFlushed ? bytes <= 100 : nil))
    }

    // MARK: Reading

    /// Reads random pages of messages twice: first from the disk (cold), and then from the kernel's
    /// cache.
    ///
    /// - Returns: the number of pages that it checked.
    private func measurePages() throws(BenchFailure) -> Int {
        var reader = try PageReader(load, own)
        var (cold, cached) = (PageReader.Result(), PageReader.Result())
        var readBytes = 0
        table.log("reading pages")
        while cold.duration + cached.duration < .seconds(settings.seconds) {
            let requests = reader.anyPages(Self.roundPagesCount, limit: 50)
            for node in own.nodes { try node.dropRunsFromCache() }
            let before = try own.diskBytes().read
            try reader.read(requests, into: &cold)
            readBytes += try own.diskBytes().read - before
            try reader.read(requests, into: &cached)
        }
        let pageBytes = readBytes / Int(cold.latencies.count)
        let isFast = cold.rate >= 5_000 && cold.latencies.percentile(perMille: 990) < 20_000
        table.values["cold_ops_s"] = cold.rate
        table.values["cached_ops_s"] = cached.rate
        table.add(
            "pages of 50, cold",
            "\(Int(cold.rate))/s, \(table.percentiles(of: cold.latencies, named: "cold"));"
                + " \(pageBytes) bytes from the disk for each",
            .init("5000/s, p99 under 20 ms", isMet: pageBytes > 0 ? isFast : nil))
        table.add(
            "pages of 50, cached",
            "\(Int(cached.rate))/s, \(table.percentiles(of: cached.latencies, named: "cached"))",
            .init("50000/s inside the node", isMet: cached.rate >= 50_000 ? true : nil))
        try measureNewest(&reader)
        return reader.checkedCount
    }

    private func measureNewest(_ reader: inout PageReader) throws(BenchFailure) {
        var (warming, newest) = (PageReader.Result(), PageReader.Result())
        let requests = reader.newestPages(Self.roundPagesCount, limit: 15)
        try reader.read(requests, into: &warming)
        while newest.duration < .seconds(settings.seconds) / 3 {
            try reader.read(requests, clientsCount: 1, into: &newest)
        }
        let isFast = newest.latencies.percentile(perMille: 990) < 200
        table.add(
            "last 15 of a chat, cached, one at a time",
            table.percentiles(of: newest.latencies, named: "newest"),
            .init("p99 under 200 us inside the node", isMet: isFast ? true : nil))
    }

    // MARK: Processes

    /// Measures the nodes' memory, and the longest iteration (turn) of their event loops.
    private func measureProcesses(turnBefore: UInt64) throws(BenchFailure) {
        let (bytes, peakBytes) = try own.memory()
        table.values["node_rss_mb"] = BenchReport.megabytes(bytes)
        table.values["node_peak_rss_mb"] = BenchReport.megabytes(peakBytes)
        table.add(
            "resident memory of a node",
            "\(Figure.mebibytes(bytes)), at most \(Figure.mebibytes(peakBytes))",
            .init("512 MiB", isMet: peakBytes <= 512 << 20))
        let turn = try longestTurn()
        table.values["longest_turn_us"] = Double(turn)
        table.add(
            "longest turn, of any cause",
            "\(Figure.microseconds(turn)); \(Figure.microseconds(turnBefore)) before the messages",
            .init("1 ms caused by storage", isMet: turn <= 1_000 ? true : nil))
    }

    private func longestTurn() throws(BenchFailure) -> UInt64 {
        var longest: UInt64 = 0
        for node in own.nodes {
            let report = try own.status(of: node, meanwhile: own.idle)
            longest = max(longest, report.node.longestTurnMicroseconds)
        }
        return longest
    }
}

extension LoadRun {
    /// Sends until the ledger has `count` messages, and returns how many were accepted per second.
    mutating func load(through count: Int, on own: OwnNodes) throws(BenchFailure) -> Double {
        let (start, before) = (SystemClock.instant(), ledger.count - outstandingCount)
        var progressAt = start
        repeat {
            let sentCount = ledger.count
            try load(until: SystemClock.instant() + .milliseconds(10), isMeasured: false)
            try own.expectAllAlive()
            if ledger.count > sentCount { progressAt = SystemClock.instant() }
            guard SystemClock.instant() < progressAt + PopulationBuilder.timeout else {
                throw .unreachable("the cluster accepts no more after \(sentCount) messages")
            }
        } while ledger.count < count
        return Double(ledger.count - outstandingCount - before)
            / BenchProgram.seconds(SystemClock.instant() - start)
    }

    /// Waits for the outstanding acknowledgements, and fails if a message stays unacknowledged.
    mutating func drainAll() throws(BenchFailure) {
        try drain()
        guard tally.unansweredCount == 0 else {
            throw .unreachable("\(tally.unansweredCount) messages got no answer")
        }
    }
}
