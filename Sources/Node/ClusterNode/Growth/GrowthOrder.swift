import Admin
import AdminWire
import Base
import Controller
import Placement
import Settings
import ZooKeeperWire

/// An operator's order that changes the node list or the groups' assignments, which say on which
/// nodes each group should be. The order only writes the tables. The controller and the groups'
/// leaders do the work.
///
/// Planning is a pure function of `GrowthFacts`: this node's tables and the status reports of all
/// nodes. It gives a refusal, or one ZooKeeper transaction that checks the versions of all znodes
/// that the plan relies on. So any node may write the transaction. If two concurrent orders each
/// remove one of the last two gateways, for example, only one of them succeeds.
enum GrowthOrder: Hashable, Sendable {
    case add(NodeAddition)
    case node(NodeID, NodeChange)
    case move(ReplicaGroupID, ReplicaMove)
    case cancel(ReplicaGroupID)
    case split(ReplicaGroupID)
    /// Sets the number of replicas that each group should have.
    case replicas(Int64)

    /// An order that was not refused.
    struct Plan: Sendable {
        /// The transaction to write. For an order that is already in force, it only checks that the
        /// tables were up to date.
        var operations: [MultiOperation]
        /// The body of the response, once the tree has accepted the operations.
        var answer: Bytes
        var result: AuditedChange.Result
    }

    struct Refusal: Error, Sendable {
        var status = 409
        let error: AdminError
        /// The cause may go away by itself in a moment, so the order is tried again before it
        /// fails.
        var isTemporary = false

        init(_ code: String, _ message: String, status: Int = 409) {
            error = AdminError(code: code, message: message)
            self.status = status
        }

        var temporary: Refusal {
            var refusal = self
            refusal.isTemporary = true
            return refusal
        }
    }

    /// The order as the audit log names it.
    var audited: AuditedChange.Request {
        switch self {
        case .add(let addition): .newNode(at: addition.peerAddress)
        case .node(let node, let change):
            .node(
                node, action: change.acceptsLoss ? "accept loss and remove" : change.action.rawValue
            )
        case .move(let group, let move): .group(group, action: "move \(move.from) to", move.to)
        case .cancel(let group): .cancel(group)
        case .split(let group): .split(group)
        case .replicas(let count): .setting(SettingsStatus.replicasKey, count)
        }
    }

    func plan(_ facts: GrowthFacts) throws(Refusal) -> Plan {
        if case .add(let addition) = self, let plan = Self.planRepeat(of: addition, facts) {
            return plan
        }
        try Self.requireTables(facts)
        switch self {
        case .add(let addition): return try Self.plan(addition, facts)
        case .node(let node, let change): return try Self.plan(change, of: node, facts)
        case .move(let group, let move): return try Self.plan(move, in: group, facts)
        case .cancel(let group): return try Self.planCancellation(in: group, facts)
        case .split(let group): return try Self.planSplit(of: group, facts)
        case .replicas(let count): return try Self.planReplicas(count, facts)
        }
    }

    private static func requireTables(_ facts: GrowthFacts) throws(Refusal) {
        let tables = facts.tables
        guard !facts.isFenced, tables.areComplete else {
            let message =
                "\(facts.node) has no contact with the coordination group: see \"clusterctl status\""
            throw Refusal("not_ready", message, status: 503).temporary
        }
        guard !tables.roster.isEmpty, tables.settings?.replicas != nil else {
            let message = "the controller has not written the node list yet: try again"
            throw Refusal("not_ready", message, status: 503).temporary
        }
    }

    // MARK: Nodes

    static func record(of node: NodeID, _ facts: GrowthFacts) throws(Refusal) -> NodeRecord {
        if let record = facts.tables.roster[node] { return record }
        let message = "there is no node \(node): see \"clusterctl node list\""
        let refusal = Refusal("not_found", message, status: 404)
        // The controller will soon add a running node to the node list.
        throw facts.alive.contains(node) ? refusal.temporary : refusal
    }

    static func gone(_ node: NodeID) -> Refusal {
        Refusal("node_gone", "\(node) was removed for good: add a node with a new number")
    }

    private static func plan(
        _ change: NodeChange, of node: NodeID, _ facts: GrowthFacts
    ) throws(Refusal) -> Plan {
        let (action, before) = (change.action, try record(of: node, facts))
        var record = before
        switch (action, before.state) {
        case (.drain, .gone), (.undrain, .gone): throw gone(node)
        case (.drain, .draining), (.drain, .leaving), (.remove, .leaving), (.remove, .gone): break
        case (.undrain, _): record.state = .active
        case (.drain, .active):
            try requireGateway(without: node, facts)
            record.state = .draining
        case (.remove, .active), (.remove, .draining):
            try requireRoom(without: node, facts)
            try requireGateway(without: node, facts)
            for group in facts.groups(on: node) { try requireQuorum(of: group, facts) }
            for group in facts.groups(on: node) { try requireFirstLeader(of: group, facts) }
            record.state = .leaving
        }
        var row = RosterStatus(facts)[node] ?? RosterNode(node: node, state: .active)
        row.state = RosterNode.State(record.state)
        // `undrain` ends a drain or a removal, so the answer lists nothing that these wait for.
        if action == .undrain { row.waitsFor = [] }
        let (tables, path) = (facts.tables, RookeryPaths.record(of: node))
        let acceptance = acceptance(after: change, of: node, facts)
        guard record != before || !acceptance.isEmpty else {
            return Plan(
                operations: tables.checking([path]), answer: row.encoded(), result: .unchanged)
        }
        let relied = tables.records.filter { $0 != path } + [RookeryPaths.settings]
        return Plan(
            operations: tables.checking(relied) + [tables.writing(record.encoded(), to: path)]
                + acceptance,
            answer: row.encoded(), result: action == .undrain ? .done : .begun)
    }

    /// Creates or deletes the znode that records `--accept-loss`, with which the operator lets a
    /// node go although it may have the last copy of some data. That counts for one removal, so
    /// `undrain` deletes the znode.
    private static func acceptance(after change: NodeChange, of node: NodeID, _ facts: GrowthFacts)
        -> [MultiOperation]
    {
        let path = RookeryPaths.lossAccepted(of: node)
        if facts.has(path) {
            return change.action == .undrain ? [.delete(DeleteRequest(path: path))] : []
        }
        guard change.acceptsLoss, facts.state(of: node) != .gone
        else { return [] }
        return [.create(CreateRequest(path: path, data: Bytes(), mode: .persistent))]
    }

    /// Refuses unless another running node serves clients.
    private static func requireGateway(without node: NodeID, _ facts: GrowthFacts) throws(Refusal) {
        guard facts.tables.roster[node]?.has(.gateway) == true else { return }
        let others = facts.nodes(.active, with: .gateway).filter { $0 != node }
        guard !others.contains(where: facts.answers) else { return }
        throw Refusal(
            "last_node",
            "no other active node serves clients: add, start or undrain one before \(node) goes")
    }

    /// Refuses unless enough nodes remain for the replicas of all groups.
    private static func requireRoom(without node: NodeID, _ facts: GrowthFacts) throws(Refusal) {
        let stores = facts.nodes(.active, .draining, with: .storage)
        let wanted = facts.tables.settings?.replicas ?? 1
        if stores.contains(node), stores.count <= wanted {
            throw Refusal(
                "too_few_nodes",
                "without \(node), \(stores.count - 1) nodes would store \(wanted) replicas of each"
                    + " group: add a node first, or use \"clusterctl set replicas\"")
        }
        if facts.nodes(.active, .draining, with: .coordination) == [node] {
            throw Refusal(
                "too_few_nodes",
                "without \(node), no node would coordinate: add one with that role first")
        }
    }

    static func requireQuorum(of group: ReplicaGroupID, _ facts: GrowthFacts) throws(Refusal) {
        guard let silent = facts.missingMajority(of: group) else { return }
        throw Refusal(
            "no_quorum",
            "\(group) has no quorum: start \(silent.names), or see \"clusterctl group recover\"")
    }

    /// The controller replaces no voter of a new cluster's group before its first leader has
    /// written its voters, because the old and the new voters could each create the group.
    private static func requireFirstLeader(
        of group: ReplicaGroupID, _ facts: GrowthFacts
    ) throws(Refusal) {
        guard group != GroupNumbers.coordination, !GroupNumbers.isSuccessor(group),
            facts.voters(of: group).isEmpty
        else { return }
        let message =
            "\(group) waits for its first leader, and needs all its voters for that: start them,"
            + " with an empty disk if one is lost"
        throw Refusal("no_quorum", message).temporary
    }

    // MARK: The number of replicas

    private static func planReplicas(_ count: Int64, _ facts: GrowthFacts) throws(Refusal) -> Plan {
        guard (1...Int64(Limits.votersMaximum)).contains(count), var table = facts.tables.settings
        else {
            let message = "replicas must be 1 to \(Limits.votersMaximum) voters"
            throw Refusal("invalid_field", message, status: 400)
        }
        let (tables, isRepeat) = (facts.tables, table.replicas == Int(count))
        let stores = facts.nodes(.active, .draining, with: .storage)
        guard isRepeat || stores.count >= count else {
            throw Refusal(
                "too_few_nodes",
                "\(count) replicas need as many nodes that store groups, and the cluster has"
                    + " \(stores.count): add nodes first")
        }
        if !isRepeat {
            table.replicas = Int(count)
            table.revision = max(table.revision, facts.latestRevision) + 1
        }
        let answer = SettingsStatus(table, node: facts.node, isFenced: false).encoded()
        let path = RookeryPaths.settings
        if isRepeat {
            return Plan(operations: tables.checking([path]), answer: answer, result: .unchanged)
        }
        return Plan(
            operations: tables.checking(tables.records)
                + [tables.writing(table.encoded(), to: path)] + tables.endingOrders,
            answer: answer, result: .done)
    }
}

extension ClusterTables {
    /// The records of the nodes that are not gone.
    fileprivate var records: [ZnodePath] { nodes.map { RookeryPaths.record(of: $0.id) } }

    /// When an operator has chosen a group's voters (`orderedEpoch`), the controller keeps their
    /// number. These writes end such choices, so that all groups follow a new `replicas`. The limit
    /// of 256 keeps the transaction near 50 KiB, and the controller ends the remaining choices.
    fileprivate var endingOrders: [MultiOperation] {
        let ordered = assignments.filter {
            $0.value.orderedEpoch != nil && $0.value.successors.isEmpty
        }
        return ordered.prefix(256).map { group, assignment in
            var next = assignment.led(by: assignment.preferredLeader)
            next.orderedEpoch = nil
            return writing(next.encoded(), to: RookeryPaths.group(group))
        }
    }

    /// The operations that make a transaction fail if one of these znodes has changed since it was
    /// read.
    func checking(_ paths: [ZnodePath]) -> [MultiOperation] {
        paths.compactMap { path in
            version(of: path).map { .check(CheckRequest(path: path, version: $0)) }
        }
    }
}

extension SettingsStatus {
    init(_ table: SettingsTable, node: NodeID, isFenced: Bool) {
        self.init(node: node, isFenced: isFenced, revision: table.revision, limits: table.limits)
        guard let replicas = table.replicas else { return }
        settings.append(Setting(key: Self.replicasKey, value: Int64(replicas)))
    }
}
