import AdminWire
import Base
import Configuration
import Placement
import SystemIO

/// Fills one message group of a new cluster, deletes a follower's data, and measures the latency of
/// sends while that follower joins again.
///
/// There are two loads: `filling` writes long texts to build up history, and `sending` writes short
/// ones at a fixed rate.
struct JoinRun {
    private static let textBytes = 10_000
    /// The sends have a fixed rate. Clients that wait for each acknowledgement would send nothing
    /// during a stall, and so hide it.
    static let sendInterval: Duration = .milliseconds(1)

    /// The nodes, which this process starts itself.
    let own: OwnNodes
    /// Prints each figure beside its target.
    let table: HistoryTable
    let group: ReplicaGroupID
    let leader: NodeConfiguration
    let follower: NodeConfiguration

    init(_ own: OwnNodes, _ table: HistoryTable) throws(BenchFailure) {
        guard let leading = try own.leaders().first(where: { $0.kind == .messages }),
            let other = leading.members.last(where: { $0.node != leading.node })
        else { throw .answer("no message group has a leader and a follower") }
        self.own = own
        self.table = table
        group = leading.group
        leader = try own.cluster.node(leading.node)
        follower = try own.cluster.node(other.node)
    }

    /// Fills the group with `bytes` bytes of texts, and compares the latency of sends before and
    /// while the follower joins again. Then checks the messages that the new replica returns.
    ///
    /// - Parameter normalSeconds: how long to measure sends before the follower's data is deleted.
    ///   This gives the normal latency, the baseline of the comparison.
    func measure(bytes: Int, normalSeconds: Int) throws(BenchFailure) {
        var filling = try prepareFilling()
        try filling.connect()
        try fill(&filling, through: bytes)
        table.log("waiting for the merges")
        _ = try own.awaitMerges(limit: .seconds(45))
        var sending = try prepareSending()
        try sending.connect()
        try measureSends(&sending, bytes: bytes, normalSeconds: normalSeconds)
        try checkPages(long: filling, short: sending)
    }

    func prepareFilling() throws(BenchFailure) -> LoadRun {
        var shape = LoadSettings()
        // Over HTTP, no text comes back as a push.
        (shape.connections, shape.transport, shape.textBytes) = (64, .http, Self.textBytes)
        return try prepare(shape, chatsCount: 1_024)
    }

    func prepareSending() throws(BenchFailure) -> LoadRun {
        var shape = LoadSettings()
        shape.connections = 4
        return try prepare(shape, chatsCount: 64)
    }

    /// Sends long texts until all texts of `filling` together have `bytes` bytes.
    func fill(_ filling: inout LoadRun, through bytes: Int) throws(BenchFailure) {
        let (first, last) = (filling.ledger.count, bytes / Self.textBytes)
        for tenth in 1...10 {
            let rate = try filling.load(through: first + (last - first) * tenth / 10, on: own)
            table.log("\(filling.ledger.count) long texts in \(group), \(Int(rate))/s")
        }
        try filling.drainAll()
    }

    /// Checks that the new replica returns the messages that both loads have sent.
    func checkPages(long filling: borrowing LoadRun, short sending: borrowing LoadRun)
        throws(BenchFailure)
    {
        // Only a leader serves clients from its own history files, so make the new replica the
        // leader.
        let transfer = try own.cluster.call(
            AdminRoutes.changeGroup(group, GroupChange(.transfer, follower.id)),
            to: try currentLeader())
        _ = try BenchCluster.body(of: try own.perform(transfer, meanwhile: own.idle), "transfer")
        try own.wait(for: "\(follower.id) to lead", meanwhile: own.idle) {
            () throws(BenchFailure) in
            try own.leaders().contains { $0.group == group && $0.node == follower.id }
        }
        var long = try PageReader(filling, own)
        var short = try PageReader(sending, own)
        try long.checkSample(of: 600, limit: 15)
        try short.checkSample(of: 200, limit: 50)
        table.add(
            "pages of the new replica that hold what was sent",
            "all \(long.checkedCount + short.checkedCount)", .init("all", isMet: true))
    }

    /// Prepares senders that connect to the leader's node, with about `chatsCount` chats in its
    /// group.
    private func prepare(_ shape: LoadSettings, chatsCount: Int) throws(BenchFailure) -> LoadRun {
        let (seed, partitions) = (SystemRandom.seed(), own.cluster.configuration.partitions)
        var shape = shape
        (shape.chats, shape.place) = (chatsCount * partitions.shardsCount, .node(leader.id))
        var builder = try PopulationBuilder(own.cluster, shape, seed: seed)
        var population = try builder.populatePairs()
        population.conversations.removeAll { partitions.group(of: $0.chat) != group }
        return try LoadRun.prepare(own.cluster, shape, population, seed: seed)
    }

    private func measureSends(
        _ run: inout LoadRun, bytes: Int, normalSeconds: Int
    ) throws(BenchFailure) {
        var dueAt = SystemClock.instant()
        func work() throws(BenchFailure) { try run.pace(every: Self.sendInterval, next: &dueAt) }
        // The first second is a warm-up.
        for seconds in [1, normalSeconds] {
            run.tally.latencies = Histogram()
            let end = SystemClock.instant() + .seconds(seconds)
            while SystemClock.instant() < end { try work() }
        }
        let normal = run.tally.latencies
        let stored = [try own.storage(of: leader, meanwhile: work)]
        table.add(
            "1000 sends a second",
            table.percentiles(of: normal, named: "normal") + stored.mergeDebtRemark)

        table.log("wiping \(follower.id)")
        try own.stop(follower, meanwhile: work)
        try run.drainAll()
        let former = try own.status(of: leader, meanwhile: own.idle).groups
        try follower.wipe()
        let start = SystemClock.instant()
        (dueAt, run.tally.latencies) = (start, Histogram())
        try own.start(follower)
        let commit = former.first { $0.group == group }?.commit ?? .zero
        // Allow two minutes, and a second for each 8 MiB.
        try own.wait(
            for: "\(follower.id) to join", timeout: .seconds(120 + bytes >> 23),
            interval: .milliseconds(200), meanwhile: work
        ) { () throws(BenchFailure) in try hasJoined(through: commit, meanwhile: work) }
        let span = SystemClock.instant() - start
        try run.drainAll()
        report(normal: normal, joining: run.tally.latencies, bytes: bytes, span: span)
    }

    /// Whether the new replica votes, has applied `commit` and lacks no history file.
    func hasJoined(
        through commit: LogIndex, meanwhile work: OwnNodes.Work
    ) throws(BenchFailure) -> Bool {
        let replicas = try own.status(of: follower, meanwhile: work).groups
        guard let replica = replicas.first(where: { $0.group == group }), replica.applied >= commit,
            replica.members.contains(where: {
                $0.replica == replica.replica && $0.standing == .voter
            })
        else { return false }
        let stored = try own.storage(of: follower, meanwhile: work).groups
        return stored.allSatisfy { $0.missingFlushes == 0 }
    }

    private func report(normal: Histogram, joining: Histogram, bytes: Int, span: Duration) {
        let size = "\(Figure.hundredths(Double(bytes) / Double(1 << 30))) GiB"
        let ratio =
            Double(joining.percentile(perMille: 990)) / Double(normal.percentile(perMille: 990))
        table.add(
            "the same while a replica of \(size) joins",
            "\(table.percentiles(of: joining, named: "join")): \(Figure.hundredths(ratio)) times"
                + " the normal; longest \(Figure.microseconds(joining.longestMicroseconds))",
            .init("p99 under twice the normal", isMet: ratio < 2))
        let seconds = BenchProgram.seconds(span)
        table.values["join_us"] = seconds * 1e6
        table.add(
            "time until that replica votes and has its history",
            "\(Figure.duration(span)), \(Int(Double(bytes) / seconds / 1e6)) MB/s")
    }

    private func currentLeader() throws(BenchFailure) -> NodeConfiguration {
        try own.cluster.node(try own.leaders().first { $0.group == group }?.node ?? leader.id)
    }
}
