import AdminWire
import Base
import FaultTesting
import Placement

/// An operator lets nodes join through seed nodes, splits groups, or removes nodes. Each step ends
/// when the cluster has finished the change. The node in `to` is killed once while that work goes
/// on.
///
/// Source: growth.md in the manual.
///
/// It kills that node from within each step, because a kill at a fixed time would miss its phase on
/// a slower machine. After a split it changes the run's partition maps, so parts must ask
/// `PlanRun.groups` for the groups, and not the plan.
final class GrowthSteps: RunPart {
    static let nemeses = [
        Nemesis(
            .joinNodes, .operators, on: .nobody, keys: [.on, .to],
            """
            the late nodes `on` start with files that name only themselves and seeds. The step \
            ends when the replicas are spread evenly; `to` is killed once meanwhile
            """),
        Nemesis(
            .splitGroups, .operators, on: .nobody, keys: [.to, .value],
            """
            splits the message group with the most partitions until there are `value` message \
            groups, at most 64; `to` is killed once meanwhile. Later steps may name the new groups
            """),
        Nemesis(
            .splitAccounts, .operators, on: .nobody, keys: [.to, .value],
            """
            splits the membership group with the most partitions until there are `value` \
            membership groups, 2 to 64; `to` is killed once meanwhile
            """),
        Nemesis(
            .dismissNodes, .operators, on: .nobody, keys: [.on, .to],
            """
            `clusterctl node remove` for the nodes `on`, which must then exit by themselves; `to` \
            is killed once meanwhile. Three nodes must be left
            """),
    ]

    /// One row of `clusterctl node list`.
    private struct Row {
        let node: Int64
        let isGone: Bool
        let messageGroupsCount: Int
        let isWaiting: Bool
    }

    /// Selects the run's partition map of the message groups, or that of the membership groups.
    private typealias MapPath = WritableKeyPath<ClusterFiles, PartitionMap>

    private static let groupsMaximum: Int64 = 64
    /// The exit status of a node that cannot start, or was removed. Source: deployment.md.
    private static let refusalStatus: Int32 = 78

    private unowned let run: PlanRun
    private var joined: [NodeID] = []
    private var dismissed: [NodeID] = []

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found = plan.problems(ifRandom: nemeses.map(\.kind))
        for (key, count) in [("splits", plan.splits), ("accountSplits", plan.accountSplits)]
        where count > 0 && (!plan.steps.isEmpty || plan.goesBack) {
            let text = "chaos has no \"\(key)\" beside \"steps\" or \"goesBack\": use steps"
            found.append(plan.problem(with: key, text))
        }
        let totals = [
            ("splits", plan.shards + plan.splits), ("accountSplits", 1 + plan.accountSplits),
        ]
        for (key, total) in totals where plan.lines[key] != nil && total > groupsMaximum {
            found.append(
                plan.problem(with: key, "chaos splits into at most \(groupsMaximum) groups"))
        }
        var present = plan.firstNodes
        var waiting = plan.nodeIDs.filter { !present.contains($0) }
        for step in plan.steps {
            let nodes = step.on?.namedNodes ?? []
            if step.kind == .joinNodes {
                if nodes.isEmpty || !nodes.allSatisfy(waiting.contains) || plan.has(.addNode) {
                    found.append(step.mistake("needs late nodes in \"on\", and no \"addNode\""))
                }
                waiting.removeAll(where: nodes.contains)
                present += nodes
            } else if step.kind == .dismissNodes {
                let isKnown = nodes.allSatisfy(present.contains)
                present.removeAll(where: nodes.contains)
                if nodes.isEmpty || !isKnown || present.count < 3 {
                    found.append(step.mistake("needs nodes of the cluster, and must leave three"))
                }
            } else if step.kind == .splitGroups,
                !(Int64(plan.shards) < step.value ?? 0 && step.value ?? 0 <= groupsMaximum)
            {
                found.append(
                    step.mistake("needs a \"value\" above \"shards\", up to \(groupsMaximum)"))
            } else if step.kind == .splitAccounts, !(2...groupsMaximum).contains(step.value ?? 0) {
                found.append(step.mistake("needs a \"value\" from 2 to \(groupsMaximum)"))
            }
        }
        return found
    }

    /// No node's file ever names a node that has joined from seeds, other than its own.
    func configure(_ configuration: inout ClusterFiles.Configuration) {
        guard let reader = configuration.reader, !(joined + dismissed).isEmpty else { return }
        if joined.contains(reader) {
            configuration.members = [reader]
            configuration.seeds = run.members.filter { $0 != reader }
        } else {
            configuration.members = (configuration.members + dismissed).filter {
                !joined.contains($0)
            }
        }
    }

    func processEnded(_ end: FaultLog.ProcessEnd) {
        guard dismissed.contains(end.node), end.exitCode == Self.refusalStatus else { return }
        run[end.node].isWanted = false
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let acting = Operator(run, fault)
        if fault.kind == .joinNodes {
            fault.tookEffect = try join(fault.nodes, acting)
        } else if fault.kind == .splitGroups {
            fault.tookEffect = try split(\.partitions, into: Int(fault.step.value ?? 0), acting)
        } else if fault.kind == .splitAccounts {
            fault.tookEffect = try split(\.accounts, into: Int(fault.step.value ?? 0), acting)
        } else {
            fault.tookEffect = try dismiss(fault.nodes, acting)
        }
        return true
    }

    // MARK: Nodes

    private func join(_ nodes: [NodeID], _ acting: Operator) throws(ChaosFailure) -> Bool {
        joined += nodes
        for node in nodes {
            (run[node].programs, run[node].isWanted) = (run.operatorsPrograms, true)
        }
        let areReady = try run.turns.holds(within: Operator.timeout) {
            nodes.allSatisfy { acting.readyStatus(of: $0) != nil }
        }
        guard areReady else { return acting.step.refuse("a new node did not get ready") }
        try writeFile(for: acting.present)
        let hasBegun = try waitForRoster("a replica on a new node", acting) { rows in
            rows.contains { $0.messageGroupsCount > 0 && nodes.contains(NodeID(UInt16($0.node))) }
        }
        guard hasBegun else { return false }
        try killVictims(of: acting.step)
        return try waitForRoster("equal shares", acting) { rows in
            let counts = rows.filter { !$0.isGone }.map(\.messageGroupsCount)
            return (counts.max() ?? 0) - (counts.min() ?? 0) <= 1
                && !rows.contains(where: \.isWaiting)
        }
    }

    private func dismiss(_ nodes: [NodeID], _ acting: Operator) throws(ChaosFailure) -> Bool {
        dismissed += nodes
        try writeFile(for: run.members.filter { !nodes.contains($0) })
        for node in nodes {
            guard try acting.insist(["node", "remove", node.digits]) != nil else { return false }
        }
        try run.turns.pause(.milliseconds(acting.step.random.within(0...1_000)))
        try killVictims(of: acting.step)
        let areGone = try waitForRoster("the removal", acting) { rows in
            nodes.allSatisfy { node in rows.contains { $0.node == node.rawValue && $0.isGone } }
        }
        guard areGone else { return false }
        return try run.turns.holds(within: Operator.timeout) {
            nodes.allSatisfy { !run[$0].isWanted }
        } || acting.step.refuse("a removed node runs on")
    }

    private func waitForRoster(_ what: String, _ acting: Operator, _ isDone: ([Row]) -> Bool)
        throws(ChaosFailure) -> Bool
    {
        var last = ""
        let hasCome = try run.turns.holds(within: Operator.timeout) { () throws(ChaosFailure) in
            try run.turns.pause(Operator.retryDelay)
            let result = try run.clusterctl(["node", "list", "--json"])
            last = result.summary
            let rows = try Self.list(in: result).map { row in
                Row(
                    node: row["node"]?.integer ?? 0, isGone: row["state"]?.string == "gone",
                    messageGroupsCount: (row["replicas"]?.array ?? []).count {
                        Self.group($0).map(GroupNumbers.storesMessages) ?? false
                    }, isWaiting: row["waits_for"]?.array?.isEmpty == false)
            }
            return !rows.isEmpty && isDone(rows)
        }
        return hasCome || acting.step.refuse("waited in vain for \(what): \(last)")
    }

    private func writeFile(for members: [NodeID]) throws(ChaosFailure) {
        run.members = members
        _ = try run.writeConfiguration(for: nil)
    }

    // MARK: Groups

    /// Splits the group with the most partitions, until there are `count` groups. The node in `to`
    /// is killed during the split in the middle.
    private func split(_ path: MapPath, into count: Int, _ acting: Operator)
        throws(ChaosFailure) -> Bool
    {
        let middle = (run.files[keyPath: path].shardsCount + count) / 2
        while run.files[keyPath: path].shardsCount < count {
            let map = run.files[keyPath: path]
            guard let parent = map.shares.max(by: { $0.partitions.count < $1.partitions.count })
            else { unreachable("a map has no groups") }
            let words = ["group", "split", "\(parent.group)", "--json"]
            if map.shardsCount == middle, !acting.step.others.isEmpty {
                guard try acting.insist(words) != nil else { return false }
                try killVictims(of: acting.step)
            }
            guard try acting.insist(words + ["--wait", "40"]) != nil,
                try follow(parent, in: path, acting)
            else { return false }
        }
        return true
    }

    /// Puts the successors of `parent` into the run's map.
    private func follow(_ parent: GroupShare, in path: MapPath, _ acting: Operator)
        throws(ChaosFailure) -> Bool
    {
        try run.turns.holds(within: Operator.timeout) { () throws(ChaosFailure) in
            let rows = try Self.list(in: try run.clusterctl(["groups", "--json"]))
            let successors = rows.compactMap(Self.share).filter {
                $0.group != parent.group && parent.partitions.covers($0.partitions)
                    && GroupNumbers.storesMessages($0.group)
                        == GroupNumbers.storesMessages(parent.group)
            }.sorted { $0.partitions.lowerBound < $1.partitions.lowerBound }
            guard successors.divide(parent) else { return false }
            run.files[keyPath: path] = run.files[keyPath: path].succeeded(by: successors)
            return true
        } || acting.step.refuse("clusterctl groups shows no successors of \(parent.group)")
    }

    private static func share(in row: JSONValue) -> GroupShare? {
        let ends = (row["partitions"]?.array ?? []).compactMap {
            $0.integer.flatMap(UInt16.init(exactly:))
        }
        guard ends.count == 2, ends[0] <= ends[1], let group = row["group"].flatMap(Self.group)
        else { return nil }
        return GroupShare(group, partitions: ends[0]..<ends[1] + 1)
    }

    private static func group(_ number: JSONValue) -> ReplicaGroupID? {
        number.integer.flatMap(UInt32.init(exactly:)).map { ReplicaGroupID($0) }
    }

    // MARK: All steps

    private func killVictims(of step: Fault) throws(ChaosFailure) {
        guard !step.others.isEmpty else { return }
        run.say("killing \(PlanStep.Target.nodes(step.others)) in the middle of \(step.kind)")
        try run.schedule.harm(step.others, during: step, as: .killOne) {
            inner throws(ChaosFailure) in
            inner.detail = "during \(step.kind)"
            for node in step.others { try run[node].kill(for: inner) }
            try run.turns.pause(.seconds(1))
        }
    }

    /// Empty if the program printed nothing, because no node answered.
    private static func list(in result: Command.Result) throws(ChaosFailure) -> [JSONValue] {
        guard !result.output.isEmpty else { return [] }
        do throws(JSONFailure) {
            return try JSONValue.parse(result.output).array ?? []
        } catch {
            throw .answered("clusterctl printed no JSON: \(result.summary)")
        }
    }
}
