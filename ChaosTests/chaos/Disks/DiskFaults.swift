import AdminWire
import Base
import FaultTesting
import SystemIO

/// Power cuts, bad disks and wrong clocks. Each fault is a `DiskRule` that the preloaded library
/// applies inside the node's process.
final class DiskFaults: RunPart {
    static let nemeses = [
        Nemesis(
            .powerOffOne, .lasting(0...1_500), keys: [.on, .value],
            "a node loses power for `seconds`, and `value` % of its unsynced data"),
        Nemesis(
            .powerOffAll, .lasting(0...1_500), on: .all, keys: [.on, .value],
            "all nodes lose power for `seconds`, and `value` % of their unsynced data"),
        Nemesis(
            .killMidWrite, .lasting(3_000...4_000), keys: [.on, .files, .value],
            """
            kills a node before its `value`-th write, sync or change of a file name, if that comes \
            within `seconds`. Without `value`, the first such fault takes 1, the next one 2, and \
            so on up to 24
            """),
        Nemesis(
            .failSync, .lasting(3_000...4_000), keys: [.on, .files, .value],
            "a node's `value`-th disk sync fails with EIO, if it comes within `seconds`"),
        Nemesis(
            .slowDisk, .lasting(500...8_000), keys: [.on, .files, .value],
            "each disk sync of a node takes `value` ms longer"),
        Nemesis(
            .slowDiskReads, .lasting(30_000...40_000), keys: [.on, .files, .value],
            """
            each read from a node's disk takes `value` ms longer. By default that is 1 to 2 s, and \
            the fault lasts 30 to 40 s
            """),
        Nemesis(
            .diskStall, .lasting(100...3_000), keys: [.on, .files],
            "a node's disk hangs: no sync returns"),
        Nemesis(.logStall, .lasting(100...2_000), "a node's syncs of its write-ahead log hang"),
        Nemesis(
            .readStall, .lasting(1_000...6_000), keys: [.on, .files],
            """
            a node's reads from its disk hang. The step starts a scrub, so that the node reads
            """),
        Nemesis(
            .readError, .lasting(1_000...4_000), keys: [.on, .files],
            """
            a node's reads of history files or attachment parts fail with EIO. The step starts a \
            scrub, so that the node reads
            """),
        Nemesis(
            .diskFull, .lasting(1_500...5_000), keys: [.on, .files, .value],
            """
            files grow only into space that the node frees; `value` 0: the disk is full (ENOSPC), \
            1: a quota is used up (EDQUOT) while the disk reports space
            """),
        Nemesis(
            .smallDisk, .lasting(3_000...10_000), keys: [.on, .value],
            """
            the disk has only `value` MiB left, so the node takes no new replicas. Its own files \
            may fill the rest
            """),
        Nemesis(
            .wallJump, .lasting(500...5_000), keys: [.on, .value],
            "the wall clock is `value` seconds ahead, or behind if negative"),
        Nemesis(
            .clocksAhead, .lasting(1_000...4_000), on: .several, keys: [.on, .value],
            "several wall clocks are `value` days ahead"),
        Nemesis(
            .oneClockAhead, .lasting(500...8_000), on: .leader, keys: [.value],
            """
            one wall clock is `value` seconds ahead, by default 4 s to three days. It is a \
            leader's clock at first, and the same one throughout a run
            """),
        Nemesis(
            .clockDrift, .lasting(1_000...10_000), keys: [.on, .value],
            "the monotonic clock runs fast by `value` parts per million"),
    ]

    /// Syncs hang for this long before a power cut. Otherwise it would seldom meet unsynced data.
    private static let powerFading = 80 * Nanoseconds.millisecond
    /// How long a fault waits for the end of a process whose sync has failed.
    private static let haltMaximum = 15 * Nanoseconds.second
    /// Steps of `killMidWrite` without a `value` kill at the 1st call, then at the 2nd, and so on
    /// up to this number.
    private static let crashPointsCount: Int64 = 24

    /// A rule in force on one node.
    private struct Order {
        let fault: Fault
        let node: NodeID
        let rule: DiskRule
        let slot: NodeDisk.Slot
        /// For a fault of reads: the request for a scrub, which makes the node read its files.
        let scrub: Exchange?

        /// Whether the node's process should end when the rule has matched `rule.value` calls.
        var isFatal: Bool { rule.action == .die || rule.action == .failOnce }
    }

    private unowned let run: PlanRun
    private var orders: [Order] = []
    private var crashesCount: Int64 = 0
    /// The node that each `oneClockAhead` of the run affects. Nodes remember a peer's clock for
    /// some seconds, so with a second node they would see two wrong clocks at once.
    private var wrongClockNode: NodeID?

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.steps.filter { step in nemeses.contains { $0.kind == step.kind } }.flatMap { step in
            // `readError` must spare the write-ahead log. An unreadable log loses data, which only
            // `damage` may do.
            step.diskProblems(onlyHistory: step.kind == .readError)
        }
    }

    init(_ run: PlanRun) { self.run = run }

    // MARK: Beginning

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        if fault.kind == .oneClockAhead {
            let node = wrongClockNode ?? fault.nodes[0]
            (wrongClockNode, fault.nodes) = (node, [node])
            fault.harmed = [node]
        }
        guard fault.nodes.allSatisfy({ run.disk(of: $0).hasRoom }) else {
            return fault.refuse("the node has too many faults at once")
        }
        if fault.step.value == nil { fault.step.value = drawValue(for: fault) }
        if fault.kind == .readError, fault.step.files == nil { fault.step.files = "history-" }
        try system { () throws(SystemCallFailure) in
            for node in fault.nodes {
                let disk = run.disk(of: node)
                let rule = try Self.rule(for: fault.step, on: disk)
                let slot = try disk.place(rule)
                let scrub = rule.calls == .read ? run.startScrub(of: node) : nil
                orders.append(Order(fault: fault, node: node, rule: rule, slot: slot, scrub: scrub))
            }
        }
        if fault.cutsPower { fault.endsAt = fault.endsAt.advanced(by: Self.powerFading) }
        return true
    }

    private func drawValue(for fault: Fault) -> Int64? {
        if fault.kind == .killMidWrite {
            defer { crashesCount += 1 }
            return 1 + crashesCount % Self.crashPointsCount
        }
        if fault.cutsPower { return fault.random.choice(of: [100, 100, 50, 10]) }
        if fault.kind == .oneClockAhead {
            return fault.random.choice(of: [4, 40, 600, 3_600, 3 * 86_400])
        }
        let usual: [NemesisKind: ClosedRange<Int64>] = [
            .failSync: 1...3, .slowDisk: 2...60, .diskFull: 0...0, .wallJump: -3_600...3_600,
            .slowDiskReads: 1_000...2_000,
            .clocksAhead: 7...56, .smallDisk: 1...16, .clockDrift: 1...500,
        ]
        return usual[fault.kind].map { fault.random.within($0) }
    }

    private static func rule(for step: PlanStep, on disk: NodeDisk) throws(SystemCallFailure)
        -> DiskRule
    {
        let (value, files) = (step.value ?? 0, step.files ?? "")
        let capacity = [.diskFull, .smallDisk].contains(step.kind) ? try disk.usedBytes() : 0
        let rules: [NemesisKind: DiskRule] = [
            .powerOffOne: DiskRule(.hold, .sync), .powerOffAll: DiskRule(.hold, .sync),
            .killMidWrite: DiskRule(.die, [.write, .sync, .name], value: value, files: files),
            .failSync: DiskRule(.failOnce, .sync, value: value, files: files),
            .slowDisk: DiskRule(.delay, .sync, value: value, files: files),
            .slowDiskReads: DiskRule(.delay, .read, value: value, files: files),
            .diskStall: DiskRule(.hold, .sync, files: files),
            .logStall: DiskRule(.hold, .sync, files: "wal-"),
            .readStall: DiskRule(.hold, .read, files: files),
            .readError: DiskRule(.fail, .read, files: files),
            .diskFull: DiskRule(value == 0 ? .fill : .quota, value: capacity, files: files),
            .smallDisk: DiskRule(.fill, value: capacity + min(value, 1_000) << 20),
            .wallJump: DiskRule(.shift, value: value),
            .oneClockAhead: DiskRule(.shift, value: value),
            .clockDrift: DiskRule(.drift, value: value),
            .clocksAhead: DiskRule(.shift, value: value * 86_400),
        ]
        guard let rule = rules[step.kind] else { unreachable("\(step.kind) has no rule") }
        return rule
    }

    // MARK: Ending

    func advance() throws(ChaosFailure) {
        for order in orders where order.isFatal {
            guard try hasStruck(order), !order.fault.tookEffect else { continue }
            order.fault.tookEffect = true
            order.fault.endsAt = max(order.fault.endsAt, run.now.advanced(by: Self.haltMaximum))
        }
        for fault in run.schedule.active
        where fault.cutsPower && run.now >= fault.record.began.advanced(by: Self.powerFading) {
            try cutPower(fault)
        }
    }

    func processEnded(_ end: FaultLog.ProcessEnd) throws(ChaosFailure) {
        for order in orders where order.node == end.node && order.isFatal {
            guard try hasStruck(order) else { continue }
            _ = try withdraw(order)
            order.fault.tookEffect = true
            if !orders.contains(where: { $0.fault === order.fault }) {
                order.fault.endsAt = run.now
            }
        }
    }

    func end(_ fault: Fault) throws(ChaosFailure) {
        if fault.cutsPower { return try cutPower(fault) }
        var total: Int64 = 0
        for order in orders where order.fault === fault {
            let count = try withdraw(order)
            total += count
            guard count >= (order.isFatal ? order.rule.value : 1) else { continue }
            fault.tookEffect = true
            // Kill the process now. If it ended later by itself, no fault would explain that.
            if order.isFatal { try run[order.node].kill(for: fault) }
        }
        if total > 0 || !fault.tookEffect {
            fault.detail = "it affected \(Int(total).counting("system call"))"
        }
    }

    private func cutPower(_ fault: Fault) throws(ChaosFailure) {
        guard !fault.tookEffect else { return }
        for node in fault.nodes { try run[node].kill(for: fault) }
        for order in orders where order.fault === fault { _ = try withdraw(order) }
        var cut = PowerCut(lostPercent: fault.step.value ?? 100, random: fault.random)
        try system { () throws(SystemCallFailure) in
            for node in fault.nodes { try cut.strike(run.disk(of: node)) }
        }
        fault.tookEffect = true
        fault.detail = cut.summary
    }

    private func hasStruck(_ order: Order) throws(ChaosFailure) -> Bool {
        try system { () throws(SystemCallFailure) in
            try run.disk(of: order.node).count(of: order.slot) >= order.rule.value
        }
    }

    /// - Returns: how many calls the rule has matched.
    private func withdraw(_ order: Order) throws(ChaosFailure) -> Int64 {
        orders.removeAll { $0.node == order.node && $0.slot == order.slot }
        return try system { () throws(SystemCallFailure) in
            try run.disk(of: order.node).withdraw(order.slot)
        }
    }
}

extension Fault {
    var cutsPower: Bool { kind == .powerOffOne || kind == .powerOffAll }
}

extension PlanRun {
    /// Asks the node to read and check all its files.
    func startScrub(of node: NodeID) -> Exchange {
        Exchange(request(AdminRoutes.scrub(), to: node), within: .seconds(5), turns.sockets)
    }
}
