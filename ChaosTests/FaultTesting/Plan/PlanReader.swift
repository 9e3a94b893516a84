import Base
import Configuration
import Placement

extension FaultPlan {
    private static let fileBytesMaximum = 16 << 20

    /// Reads a plan from a file or a pipe.
    ///
    /// - Parameters:
    ///   - file: what errors call it.
    ///   - shape: replaces the plan's own cluster.
    public init(name: String, at path: String, file: String, on shape: ClusterShape? = nil)
        throws(PlanFailure)
    {
        let bytes: [UInt8]
        do throws(FileAccess.Failure) {
            bytes = try FileAccess.read(path, bytesMaximum: Self.fileBytesMaximum)
        } catch {
            throw PlanFailure(file: file, [.init(line: nil, error.message)])
        }
        try self.init(name: name, bytes, file: file, on: shape)
    }

    /// Parses a plan, which is JSON5. Missing keys keep their defaults; unknown keys are errors.
    public init(name: String, _ bytes: [UInt8], file: String, on shape: ClusterShape? = nil)
        throws(PlanFailure)
    {
        let value: LocatedValue
        do throws(JSON5Failure) {
            value = try JSON5Reader.read(bytes)
        } catch {
            throw PlanFailure(file: file, [.init(line: error.line, error.message)])
        }
        guard case .object(let members) = value.content else {
            throw PlanFailure(file: file, [.init(line: value.line, "a plan must be one object")])
        }
        var reader = PlanReader(
            plan: FaultPlan(name: name), root: ObjectReader(members, name: nil, line: value.line))
        for member in members { reader.plan.lines[member.key] = member.line }
        reader.plan.shape = shape
        reader.read()
        let problems = reader.root.problems.map { problem -> PlanFailure.Problem in
            var message: String = problem.message
            if message.hasPrefix("unknown key"), message.hasSuffix(" in \"steps\"") {
                message += "; a step takes at, do, on, to, seconds, files, value and run"
            }
            return PlanFailure.Problem(line: problem.line, message)
        }
        guard problems.isEmpty else { throw PlanFailure(file: file, problems) }
        self = reader.plan
    }

    /// Whether the simulator would accept a file with these keys.
    var isAcceptedBySimulator: Bool {
        var reader: PlanReader = PlanReader(plan: self, root: ObjectReader([], name: nil, line: 1))
        reader.checkCombinations()
        return reader.root.problems.isEmpty && problemsInSimulator.isEmpty
    }

    /// The groups of the new cluster, before any split.
    public var groups: [ReplicaGroupID] {
        [GroupNumbers.coordination, GroupNumbers.membership]
            + (0..<shards).map { GroupNumbers.messages(of: ShardID(UInt16($0))) }
    }
}

/// Reads the keys of a plan and collects all errors.
private struct PlanReader {
    var plan: FaultPlan
    var root: ObjectReader

    mutating func read() {
        plan.story = root.textIfAny("story") ?? ""
        for key in PlanKey.all { read(key) }
        if let shape = plan.shape { adopt(shape) }
        if let probability = root.numberIfAny("smallLimitsProbability", 0...1) {
            plan.smallLimitsProbability = probability
        }
        if let list = root.listIfAny("nemeses") { readNemeses(list.elements) }
        if let list = root.listIfAny("steps") { readSteps(list.elements) }
        if let settings = root.object("settings") { readSettings(settings) }
        if let expects = root.object("expects") { readExpects(expects) }
        root.finish()
        checkCombinations()
    }

    mutating func checkCombinations() {
        if plan.lateNodes >= plan.nodes { refuse("lateNodes", "must be less than \"nodes\"") }
        // The coordination group must outlive the loss of two nodes.
        if plan.goesBack, plan.nodes != 5 { refuse("goesBack", "needs \"nodes\": 5") }
        if plan.hasBrokenLink, plan.nodes < 3 { refuse("brokenLink", "needs three nodes") }
        if plan.zones > 0, plan.zones < 3 || plan.zones > plan.nodes - plan.lateNodes {
            refuse("zones", "must be at least 3, with a node for each")
        }
        if plan.zones > 0, plan.goesBack { refuse("zones", "does not fit \"goesBack\"") }
        if plan.hasRegions, plan.zones != 3 { refuse("regions", "needs \"zones\": 3") }
        if plan.roundTripMilliseconds > 0, !plan.hasWideRanges {
            refuse("roundTripMilliseconds", "needs \"wideRanges\": true")
        }
        if plan.hasDeadNode, plan.nodes < 6 || plan.replicaGraceSeconds == 0 {
            refuse("deadNode", "needs six nodes and \"replicaGraceSeconds\"")
        }
        if plan.leavesLastCopies, plan.nodes < 4 || plan.shards != 1 || plan.splits > 0 {
            refuse("lastCopies", "needs four nodes, \"shards\": 1 and no \"splits\"")
        }
        if plan.hasBadVoter, plan.nodes < 3 { refuse("badVoter", "needs three nodes") }
        if plan.interruptsMove, plan.nodes < 4 { refuse("interruptedMove", "needs four nodes") }
        if plan.hasBusyBackups || plan.suppliesRuns { checkBackupEndings() }
        if plan.returnsToCopies { checkCopies() }
        if plan.hasCheck { checkSenders() }
        if plan.scenes > 0 { checkScenes() }
        if plan.hasDeletions { checkDeletions() }
        if plan.hasBucket { checkBucket() }
        if plan.hasThefts { checkThefts() }
        if plan.hasRevocations { checkRevocations() }
        if plan.hasReaders { checkReaders() }
        if plan.hasPhones { checkPhones() }
        if plan.hasPush, plan.scenes == 0 { refuse("push", "needs \"scenes\"") }
    }

    /// Replaces the plan's cluster with the user's own. Steps and all rules are then checked
    /// against that cluster.
    private mutating func adopt(_ shape: ClusterShape) {
        if plan.lateNodes > 0 {
            refuse("lateNodes", "adds nodes, which the cluster's file does not describe")
        }
        (plan.nodes, plan.lateNodes, plan.shards) = (shape.nodes.count, 0, shape.shardsCount)
        plan.zones = plan.hasRegions && shape.zones.count == 3 ? 3 : 0
        (plan.hosts, plan.isUneven) = (0, false)
    }

    /// Checks `busyBackups` and `suppliedRuns`. Both need each node to be a voter of each group.
    /// `suppliedRuns` needs the many history files that small limits give. `busyBackups` cannot
    /// have small limits, because they leave the write-ahead log no reserve for a full disk.
    private mutating func checkBackupEndings() {
        let key: String = plan.suppliesRuns ? "suppliedRuns" : "busyBackups"
        if plan.nodes != 3 || plan.lateNodes + plan.nodeChanges + plan.splits > 0 {
            refuse(key, "needs \"nodes\": 3, and no \"lateNodes\", \"nodeChanges\" or \"splits\"")
        }
        if plan.suppliesRuns, plan.shards != 1 || plan.smallLimitsProbability < 1 {
            refuse(key, "needs \"shards\": 1 and \"smallLimitsProbability\": 1")
        } else if !plan.suppliesRuns, plan.smallLimitsProbability > 0 {
            refuse(key, "needs \"smallLimitsProbability\": 0")
        }
    }

    /// Checks `returnsToCopies`. After such a return, ids are unique only if the clocks are right.
    private mutating func checkCopies() {
        let key: String = "returnsToCopies"
        if plan.nodes != 3 || plan.lateNodes + plan.nodeChanges + plan.splits > 0 {
            refuse(key, "needs \"nodes\": 3, and no \"lateNodes\", \"nodeChanges\" or \"splits\"")
        }
        let jumps: [NemesisKind] = [.wallJump, .clocksAhead, .oneClockAhead]
        let drawsAny: Bool = plan.nemeses == nil && plan.steps.isEmpty
        if drawsAny || jumps.contains(where: plan.has) || plan.wrongClockMinutes != 0 {
            refuse(key, "needs \"nemeses\" that leave the clocks right")
        }
    }

    /// Checks the key `check`. Its users' tokens and message ids must not expire, so no clock may
    /// jump. Other scripted users do not expect the app's check to fail.
    private mutating func checkSenders() {
        let jumps: [NemesisKind] = [.wallJump, .weekPasses, .clocksAhead, .oneClockAhead]
        if kinds.contains(where: jumps.contains) {
            refuse("check", "needs \"nemeses\" without jumps of clocks")
        }
        if plan.acquaintances > 0 || plan.hasCorrespondents || plan.hasThefts || plan.hasReaders
            || plan.hasDeletions || plan.scenes > 0
        {
            refuse("check", "does not fit other keys that add further users")
        }
    }

    /// Scenes need the hook. Their tokens and declined requests must not expire.
    private mutating func checkScenes() {
        if !plan.isLive { refuse("scenes", "needs \"live\": true") }
        if kinds.contains(.weekPasses) || kinds.contains(.clocksAhead) {
            refuse("scenes", "needs \"nemeses\" without \"weekPasses\" and \"clocksAhead\"")
        }
    }

    /// Deletions need the hook, and tokens that last. No other scripted users can act beside them.
    private mutating func checkDeletions() {
        if !plan.isLive { refuse("deletions", "needs \"live\": true") }
        if hasClockJumps {
            refuse("deletions", "needs \"nemeses\" without jumps of clocks")
        }
        if plan.acquaintances > 0 || plan.hasCorrespondents || plan.hasThefts || plan.hasReaders {
            refuse("deletions", "does not fit other scripted users")
        }
    }

    /// No token or code may expire. The other scripted users act while the faults last, too.
    private mutating func checkThefts() {
        if hasClockJumps {
            refuse("thefts", "needs \"nemeses\" without jumps of clocks")
        }
        if plan.acquaintances > 0 || plan.hasCorrespondents || plan.scenes > 0 {
            refuse("thefts", "does not fit \"acquaintances\", \"correspondents\" or \"scenes\"")
        }
    }

    /// No token may expire. Scripted users act one kind after the other, so only the first kind
    /// would meet the faults.
    private mutating func checkRevocations() {
        if hasClockJumps { refuse("revocations", "needs \"nemeses\" without jumps of clocks") }
        if plan.acquaintances > 0 || plan.hasCorrespondents || plan.hasThefts || plan.hasReaders
            || plan.hasDeletions || plan.hasCheck || plan.hasPhones || plan.hasBucket
            || plan.scenes > 0
        {
            refuse("revocations", "does not fit other keys that add further users")
        }
    }

    /// Readers need the hook for their notifications, and right clocks to tell what has expired.
    private mutating func checkReaders() {
        if !plan.isLive { refuse("readers", "needs \"live\": true") }
        let clocks: [NemesisKind] = [
            .wallJump, .weekPasses, .clocksAhead, .oneClockAhead, .clockDrift,
        ]
        if kinds.contains(where: clocks.contains) {
            refuse("readers", "needs \"nemeses\" without faults of clocks")
        }
        if plan.acquaintances > 0 || plan.hasCorrespondents || plan.hasThefts || plan.scenes > 0 {
            refuse(
                "readers",
                "does not fit \"acquaintances\", \"correspondents\", \"thefts\" or \"scenes\"")
        }
    }

    /// Phones need the hook, and right clocks to tell how long presence and muting last.
    private mutating func checkPhones() {
        if !plan.isLive { refuse("phones", "needs \"live\": true") }
        if hasClockJumps || kinds.contains(.clockDrift) {
            refuse("phones", "needs \"nemeses\" without faults of clocks")
        }
        if plan.acquaintances > 0 || plan.hasCorrespondents || plan.hasThefts || plan.hasReaders
            || plan.hasDeletions || plan.hasCheck || plan.scenes > 0
        {
            refuse("phones", "does not fit other keys that add further users")
        }
    }

    /// No clock may jump. A leader deletes an object a second time a day later, in case of a
    /// delayed upload, and after a jump that deletion could come before the upload.
    private mutating func checkBucket() {
        if plan.nodes < 3 || plan.splits == 0 {
            refuse("bucket", "needs three nodes and \"splits\"")
        }
        if hasClockJumps { refuse("bucket", "needs \"nemeses\" without jumps of clocks") }
        if plan.acquaintances > 0 || plan.hasCorrespondents || plan.hasThefts || plan.hasReaders
            || plan.hasDeletions || plan.hasCheck || plan.hasPhones || plan.scenes > 0
        {
            refuse("bucket", "does not fit other keys that add further users")
        }
    }

    private var hasClockJumps: Bool {
        let jumps: [NemesisKind] = [.wallJump, .weekPasses, .clocksAhead, .oneClockAhead]
        return kinds.contains(where: jumps.contains)
    }

    /// All faults that a run may have.
    private var kinds: [NemesisKind] {
        (plan.nemeses ?? (plan.steps.isEmpty ? NemesisKind.ordinary : [])) + plan.steps.map(\.kind)
    }

    private mutating func refuse(_ key: String, _ why: String) {
        root.report(plan.lines[key] ?? root.line, "\"\(key)\" \(why)")
    }

    private mutating func read(_ key: PlanKey) {
        switch key.place {
        case .number(let path, let range):
            if let value = root.integerIfAny(key.name, range, unit: "") {
                plan[keyPath: path] = value
            }
        case .count(let path, let range):
            if let value = root.integerIfAny(key.name, range, unit: "") {
                plan[keyPath: path] = Int(value)
            }
        case .flag(let path): if let flag = root.flagIfAny(key.name) { plan[keyPath: path] = flag }
        }
    }

    private mutating func kind(named name: String, line: Int) -> NemesisKind? {
        if let kind = NemesisKind(spelled: name) { return kind }
        let guesses: [String] = NemesisKind.guesses(for: name).map { "\"\($0)\"" }
        let hint: String =
            guesses.isEmpty
            ? "; see chaos --list" : " (did you mean \(guesses.joined(separator: " or "))?)"
        root.report(line, "unknown nemesis \(JSONValue.text(name).json)\(hint)")
        return nil
    }

    private mutating func readNemeses(_ elements: [LocatedValue]) {
        plan.nemeses = []
        for element in elements {
            guard case .text(let name) = element.content else {
                root.report(element.line, "\"nemeses\" must be a list like [\"killOne\"]")
                continue
            }
            guard let kind = kind(named: name, line: element.line) else { continue }
            plan.nemeses?.append(kind)
            plan.lines[kind.rawValue] = element.line
        }
    }

    private mutating func readSettings(_ sections: ObjectReader) {
        var sections = sections
        for name in SettingTable.sections {
            guard var section = sections.object(name) else { continue }
            for key in SettingTable.keys(of: name) {
                guard let value = section.integerIfAny(key.name, key.range, unit: key.unit) else {
                    continue
                }
                plan.settings.append(FaultPlan.Setting(key, value))
                plan.lines["\(name).\(key.name)"] = section.member(key.name)?.line
            }
            section.finish()
            sections.adopt(section)
        }
        sections.finish()
        root.adopt(sections)
        var settings = ClusterSettings()
        if let problem = settings.set(plan.settings.map { ($0.key, $0.value) }) {
            root.report(sections.line, problem)
        }
    }

    private mutating func readExpects(_ counts: ObjectReader) {
        var counts: ObjectReader = counts
        for name in Tally.names {
            plan.expects[name] = counts.integerIfAny(name, 0...1_000_000_000, unit: "").map(
                Int.init)
        }
        counts.finish()
        root.adopt(counts)
    }

    // MARK: Steps

    private mutating func readSteps(_ elements: [LocatedValue]) {
        for element in elements {
            guard case .object(let members) = element.content else {
                root.report(element.line, "a step must be an object like { at: 5, do: \"pause\" }")
                continue
            }
            var reader = ObjectReader(members, name: "steps", line: element.line)
            if let step = step(&reader) { plan.steps.append(step) }
            reader.finish()
            root.adopt(reader)
        }
        plan.steps.sort { $0.atMilliseconds < $1.atMilliseconds }
    }

    private mutating func step(_ reader: inout ObjectReader) -> PlanStep? {
        let kind = reader.text("do").flatMap { self.kind(named: $0, line: reader.line) }
        let at = reader.numberIfAny("at", 0...86_400)
        var step = PlanStep(kind ?? .pause, atMilliseconds: Self.milliseconds(at ?? 0))
        step.line = reader.line
        step.on = target("on", &reader)
        step.to = target("to", &reader)
        step.milliseconds = reader.numberIfAny("seconds", 0...86_400).map(Self.milliseconds)
        step.files = reader.textIfAny("files")
        step.value = reader.integerIfAny("value", -(1 << 50)...(1 << 50), unit: "")
        step.run = words(&reader)
        if reader.member("at") == nil { reader.report(reader.line, "the step lacks \"at\"") }
        if step.atMilliseconds + (step.milliseconds ?? 0) > plan.faultSeconds * 1_000 {
            reader.report(
                reader.line,
                "the step lasts beyond the end of the faults; raise \"faultSeconds\", which is"
                    + " \(plan.faultSeconds)")
        }
        return kind == nil ? nil : step
    }

    private static func milliseconds(_ seconds: Double) -> Int64 { Int64(seconds * 1_000 + 0.5) }

    private func words(_ reader: inout ObjectReader) -> [String]? {
        guard let list = reader.listIfAny("run") else { return nil }
        let words = list.elements.compactMap { element -> String? in
            guard case .text(let word) = element.content, !word.utf8.contains(0) else { return nil }
            return word
        }
        if words.isEmpty || words.count < list.elements.count {
            reader.report(list.line, "\"run\" must be a list like [\"sh\", \"-c\", \"date\"]")
        }
        return words
    }

    /// A node is `2`, `"2"` or `"n2"`.
    private static func nodeNumber(_ element: LocatedValue) -> Int64? {
        if case .integer(let number) = element.content { return number }
        guard case .text(let text) = element.content else { return nil }
        return Int64(text.lowercased().hasPrefix("n") ? text.dropFirst() : text[...])
    }

    private func target(_ key: String, _ reader: inout ObjectReader) -> PlanStep.Target? {
        guard let member = reader.member(key) else { return nil }
        var elements = [member.value]
        if case .list(let list) = member.value.content { elements = list }
        let nodes = elements.compactMap { element -> NodeID? in
            guard let number = Self.nodeNumber(element), 1...Int64(plan.nodes) ~= number else {
                return nil
            }
            return NodeID(UInt16(number))
        }
        if !nodes.isEmpty, Set(nodes).count == elements.count { return .nodes(nodes) }
        guard case .text(let text) = member.value.content, let target = PlanStep.Target(text) else {
            reader.report(
                member.line,
                "\"\(key)\" must be a node of 1 to \(plan.nodes), such as 1 or \"n1\", a list of"
                    + " different ones, \"leader of g100\", \"follower of g100\", \"minority\" or"
                    + " \"all\"")
            return nil
        }
        let followsSplit = plan.steps.contains { [.splitGroups, .splitAccounts].contains($0.kind) }
        if let group = target.group, !plan.groups.contains(group),
            !(followsSplit && GroupNumbers.isSuccessor(group))
        {
            let groups = plan.groups.map(\.description).joined(separator: " ")
            reader.report(member.line, "there is no group \(group); the plan has \(groups)")
        }
        if plan.nodes < 3, target == .minority || target == target.group.map({ .follower(of: $0) })
        {
            reader.report(member.line, "\"\(target)\" needs at least three nodes")
        }
        return target
    }
}
