import AdminWire
import Base
import FaultTesting
import SystemIO

/// Faults that lose data of one node.
///
/// The cluster promises to survive them while a majority of intact replicas is left. So each fault
/// begins only when the cluster is whole, which means that all voters have caught up, and lasts
/// until it is whole again. These faults run as operator's steps, of which there is only one at a
/// time. So they never overlap each other, or a change of voters.
final class FileHarm: RunPart {
    static let nemeses = [
        Nemesis(.wipe, .operators, "the node starts again with an empty data directory"),
        Nemesis(
            .rollBack, .operators, keys: [.on, .seconds],
            "the node starts again with a copy of its data that is `seconds` old"),
        Nemesis(
            .damage, .operators, keys: [.on, .value],
            """
            kills a node and damages its synced write-ahead log; `value` 0: a bit flips, 1: a \
            sector is zeroed, 2: the file is cut off
            """),
        Nemesis(
            .harmRun, .operators, keys: [.on, .files, .value],
            """
            damages a history file or an attachment part of a running node; `value` 0: a bit \
            flips, 1: a sector is zeroed, 2: the file is cut off
            """),
        Nemesis(
            .lyingSync, .operators, keys: [.on, .seconds, .value],
            """
            a node's syncs store nothing for `seconds`; then it loses power, and `value` % of its \
            unsynced data
            """),
    ]

    /// How often a node is asked for a scrub. One request is not enough, because a restart ends the
    /// scrub.
    private static let scrubInterval = Duration.seconds(5)

    private unowned let run: PlanRun
    /// When data was last lost. Status reports from before then do not show that loss.
    private var harmedAt = WorldTime.start
    /// A history file or attachment part that the node has not repaired yet.
    private var harmedFile: DamageIsRepaired?

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found: [PlanFailure.Problem] = []
        for kind in nemeses.map(\.kind) where plan.has(kind) {
            if plan.nodes < 3 {
                found.append(plan.problem(with: "nodes", "\"\(kind)\" needs at least 3 nodes"))
            }
            if plan.nodes >= 3, plan.shape?.votersMinimum ?? 3 < 3 {
                found.append(plan.problem(of: kind, "loses data, so each group needs three voters"))
            }
            for step in plan.steps where step.kind == kind {
                found += step.diskProblems(onlyHistory: kind == .harmRun)
                guard let target = step.on, target.group == nil else { continue }
                if case .nodes(let nodes) = target, nodes.count == 1 { continue }
                let text = "\"\(kind)\" loses data, so \"on\" must be one node"
                found.append(PlanFailure.Problem(line: step.line, text))
            }
        }
        return found
    }

    init(_ run: PlanRun) { self.run = run }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard isWhole(), try isFileRepaired() else {
            return fault.refuse("not all groups have three intact voters")
        }
        let machine = run[fault.nodes[0]]
        if fault.kind == .harmRun { return try harmRun(fault, machine.id) }
        if fault.kind == .damage { return try damage(fault, machine) }
        if fault.kind == .wipe {
            try wipe(fault, machine)
            try recover(fault, machine)
            return true
        }
        guard isAlone(fault) else { return fault.refuse("another fault is active") }
        if fault.step.milliseconds == nil {
            fault.step.milliseconds =
                fault.random.within(1_000...4_000) * run.plan.faultLengthPercent / 100
        }
        if fault.kind == .rollBack { try rollBack(fault, machine) } else { try lie(fault, machine) }
        try recover(fault, machine)
        return true
    }

    func finish() throws(ChaosFailure) {
        try awaitRepair()
        guard let harmedFile else { return }
        run.report(harmedFile.violation(content: try content(of: harmedFile)))
    }

    // MARK: When data may be lost

    /// Whether each group has at least three voters, and all of them have caught up.
    func isWhole(since time: WorldTime = .start) -> Bool {
        guard run.watch.isReady(since: max(time, harmedAt)) else { return false }
        return run.groups.allSatisfy { group in
            guard let leader = run.watch.leadership(of: group) else { return false }
            let voters = leader.members.filter { $0.standing == .voter }
            let intact = voters.filter { member in
                let own = run.watch.reports[member.node]?.status.groups.first { $0.group == group }
                return own?.replica == member.replica && member.isInStep != false
            }
            return !leader.isJoint && voters.count >= 3 && intact.count == voters.count
        }
    }

    /// Whether no other fault is active, or has begun since this one. A node learns that its log is
    /// too short only from running peers that know of the lost entries, and any other fault could
    /// prevent that.
    private func isAlone(_ fault: Fault) -> Bool {
        run.schedule.faults.last === fault && run.schedule.active.count == 1
    }

    /// Runs the event loop for the step's `seconds`. Returns false as soon as another fault begins.
    private func staysAlone(_ fault: Fault) throws(ChaosFailure) -> Bool {
        try !run.turns.holds(within: .milliseconds(fault.step.milliseconds ?? 0)) {
            !isAlone(fault)
        }
    }

    // MARK: The write-ahead log

    private func wipe(_ fault: Fault, _ machine: Machine) throws(ChaosFailure) {
        try machine.kill(for: fault)
        try system { () throws(SystemCallFailure) in try run.disk(of: machine.id).wipe() }
        fault.tookEffect = true
    }

    private func rollBack(_ fault: Fault, _ machine: Machine) throws(ChaosFailure) {
        let disk = run.disk(of: machine.id)
        var image: [(folder: Folder, name: String, bytes: Bytes)] = []
        try machine.kill(for: fault)
        try system { () throws(SystemCallFailure) in
            for name in try disk.names() {
                let folder = disk.files.folder(of: name)
                image.append((folder, name, try folder.read(name)))
            }
        }
        try machine.release(from: fault)
        let killedAt = run.now
        let isBack = try run.turns.holds(within: .seconds(run.plan.healSeconds)) {
            run.watch.isReady(since: killedAt) || !isAlone(fault)
        }
        guard isBack, try staysAlone(fault) else {
            fault.detail = "another fault came between, or the node did not come back"
            return
        }
        try wipe(fault, machine)
        try system { () throws(SystemCallFailure) in
            for (folder, name, bytes) in image {
                try folder.create()
                try OpenFile(folder.path(of: name), .replace).write(bytes, at: 0)
            }
        }
    }

    private func lie(_ fault: Fault, _ machine: Machine) throws(ChaosFailure) {
        let disk = run.disk(of: machine.id)
        let percent = fault.step.value ?? fault.random.choice(of: [100, 50, 10])
        fault.step.value = percent
        let slot = try system { () throws(SystemCallFailure) in
            try disk.place(DiskRule(.lie, .sync))
        }
        _ = try staysAlone(fault)
        try machine.kill(for: fault)
        var cut = PowerCut(lostPercent: percent, random: fault.random)
        let count = try system { () throws(SystemCallFailure) in
            try cut.strike(disk)
            return try disk.withdraw(slot)
        }
        fault.tookEffect = count > 0
        fault.detail = "\(count) syncs did nothing, and \(cut.summary)"
    }

    private func damage(_ fault: Fault, _ machine: Machine) throws(ChaosFailure) -> Bool {
        let (disk, damage) = (run.disk(of: machine.id), drawDamage(for: fault))
        guard damage != .truncation || isAlone(fault) else {
            return fault.refuse("another fault is active")
        }
        let (name, frames) = try system { () throws(SystemCallFailure) -> (String, Range<Int>) in
            guard let name = try disk.names(startingWith: "wal-").last else { return ("", 0..<0) }
            return (name, Damage.syncedFrames(of: try disk.content(of: name) ?? []))
        }
        guard !frames.isEmpty else { return fault.refuse("the newest segment is nearly empty") }
        try machine.kill(for: fault)
        let what = try system { () throws(SystemCallFailure) in
            try damage.apply(to: disk.data.path(of: name), within: frames, &fault.random)
        }
        fault.tookEffect = true
        fault.detail = "\(name): \(what)"
        try recover(fault, machine)
        return true
    }

    private func drawDamage(for fault: Fault) -> Damage {
        let damage =
            fault.step.value.flatMap(Damage.init) ?? fault.random.choice(of: Damage.allCases)
        fault.step.value = damage.rawValue
        return damage
    }

    /// Starts the node, and runs the event loop until the cluster is whole, at most for
    /// `healSeconds`.
    ///
    /// It empties the data directory where the manual tells an operator to: if the node refuses to
    /// start, and if the others may be unable to tell it that its log is too short.
    private func recover(_ fault: Fault, _ machine: Machine) throws(ChaosFailure) {
        let isCutOff = fault.kind == .damage && fault.step.value == Damage.truncation.rawValue
        var mayGoUnnoticed = fault.tookEffect && (isCutOff || fault.step.milliseconds != nil)
        harmedAt = run.now
        _ = try run.turns.holds(within: .seconds(run.plan.healSeconds)) { () throws(ChaosFailure) in
            let hasRefused = run.log.ends.contains {
                $0.node == machine.id && $0.at > harmedAt && $0.exitCode == 78
            }
            if hasRefused || mayGoUnnoticed && !isAlone(fault) {
                try wipe(fault, machine)
                (harmedAt, mayGoUnnoticed) = (run.now, false)
                let why = hasRefused ? "the node refused to start" : "another fault began"
                fault.detail +=
                    (fault.detail.isEmpty ? "" : "; ") + "\(why), so its data is removed"
            }
            try machine.release(from: fault)
            if run.watch.isReady(since: harmedAt) { mayGoUnnoticed = false }
            return isWhole()
        }
    }

    // MARK: History files and attachment parts

    private func harmRun(_ fault: Fault, _ node: NodeID) throws(ChaosFailure) -> Bool {
        let (disk, damage) = (run.disk(of: node), drawDamage(for: fault))
        do throws(SystemCallFailure) {
            // Skip names with an extension: those files are still being written.
            let names = try disk.names(startingWith: fault.step.files ?? "").filter {
                ($0.hasPrefix("history-") || $0.hasPrefix("attachment-")) && !$0.contains(".")
            }
            let name = names.isEmpty ? nil : fault.random.choice(of: names)
            guard let name, let intact = try disk.content(of: name), !intact.isEmpty else {
                return fault.refuse("the node has no such run or part")
            }
            let what = try damage.apply(
                to: disk.files.path(of: name), within: 0..<intact.count, &fault.random)
            harmedFile = DamageIsRepaired(on: node, file: name, intact: intact)
            fault.detail = "\(name): \(what)"
        } catch {
            guard error.isMissing else { throw ChaosFailure(error) }
            return fault.refuse("the node has just removed the file")
        }
        // The node must go on serving, so it does not count as harmed.
        fault.harmed = []
        fault.tookEffect = true
        try awaitRepair()
        return true
    }

    private func awaitRepair() throws(ChaosFailure) {
        let end = run.now.advanced(by: run.plan.healSeconds * Nanoseconds.second)
        while try !isFileRepaired(), let node = harmedFile?.node, run.now < end {
            let scrub = run.startScrub(of: node)
            defer { withExtendedLifetime(scrub) {} }
            _ = try run.turns.holds(within: Self.scrubInterval, isFileRepaired)
        }
    }

    /// Whether the harmed file has its bytes again, or no node needs it any more.
    private func isFileRepaired() throws(ChaosFailure) -> Bool {
        guard let harmed = harmedFile else { return true }
        let bytes = try content(of: harmed)
        let count = run.members.count { run.disk(of: $0).status(of: harmed.file) != nil }
        if harmed.isOver(content: bytes, copiesCount: count) { harmedFile = nil }
        return harmedFile == nil
    }

    private func content(of harmed: DamageIsRepaired) throws(ChaosFailure) -> Bytes? {
        try system { () throws(SystemCallFailure) in
            try run.disk(of: harmed.node).content(of: harmed.file)
        }
    }
}
