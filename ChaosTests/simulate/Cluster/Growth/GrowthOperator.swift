import Settings
import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement

/// An operator who joins, drains and removes nodes, moves replicas and splits groups through the
/// admin port, during all other faults. It has a random stream of its own, so its draws change
/// nothing else in a run.
///
/// It reads no answer, because a crash can lose one. Instead it repeats an order, to any node,
/// until the coordination tree shows its effect.
struct GrowthOperator: Sendable {
    private enum Task: Equatable {
        case join(Int)
        case split
        case splitAccounts
        case changeNode

        var isSplit: Bool { self == .split || self == .splitAccounts }
    }

    private enum Order {
        case split(ReplicaGroupID)
        case node(Int, NodeChange.Action)
        case move(ReplicaGroupID, from: NodeID, to: NodeID)
    }

    /// The cluster may refuse an order for good, so the operator gives up after this time.
    private static let orderTimeout = 4 * Nanoseconds.second
    /// The latest time after the start of the run at which the first split of accounts is due.
    private static let firstSplitDelayMaximum: Int64 = 4 * Nanoseconds.second

    private var random: SeededRandom
    /// The tasks, each with the time of the plan's clock at which it is due; nil means at once.
    private var tasks: [(at: Int64?, task: Task)] = []
    private var firstSplitAt: WorldTime?
    private var orders: [(until: WorldTime, order: Order)] = []
    /// The removed nodes that have come back, with their old disks or empty ones.
    private var returned: [Int] = []

    init(plan: FaultPlan, chance: Chance) {
        random = chance.stream(.nemesis, member: 2)
        guard plan.grows else { return }
        let joiners = plan.joinsFromSeeds ? (0..<plan.nodes).suffix(plan.lateNodes) : 0..<0
        // The last task needs a moment before the faults end.
        let span: Int64 = (plan.faultSeconds - 1) * Nanoseconds.second
        for task in joiners.map(Task.join) + repeatElement(.split, count: plan.splits)
            + repeatElement(.changeNode, count: plan.nodeChanges)
            + repeatElement(.splitAccounts, count: max(0, plan.accountSplits - 1))
        {
            // Early joins leave time to use the new nodes.
            let last = if case .join = task { span / 2 } else { span }
            tasks.append((random.within(0...last), task))
        }
        // The first split comes early, so that most of the run has several membership groups. Some
        // seeds split before anybody registers.
        guard plan.accountSplits > 0 else { return }
        firstSplitAt = WorldTime(nanoseconds: random.within(0...Self.firstSplitDelayMaximum))
    }

    // MARK: During the faults

    mutating func work(_ cluster: inout SimulatedCluster) {
        guard cluster.plan.grows else { return }
        if let time = firstSplitAt, time <= cluster.now {
            firstSplitAt = nil
            tasks.insert((nil, .splitAccounts), at: 0)
        }

        let isSplitDue = orders.contains { if case .split = $0.order { true } else { false } }
        let isBusy = isSplitDue || cluster.growth.isSplitting || cluster.growth.assignments.isEmpty
        let due = tasks.firstIndex {
            $0.at.map(cluster.planHasReached) != false && !($0.task.isSplit && isBusy)
        }
        if let due { begin(tasks.remove(at: due).task, &cluster) }
        for node in cluster.nodes.indices where cluster.nodes[node].status == .outside {
            let state = cluster.growth.state(of: node)
            if state == .active || state == .draining { send(.node(node, .remove), &cluster) }
            if state == .gone, random.chance(0.1) { bringBack(node, &cluster) }
        }
        for (until, order) in exchange(&orders, with: []) {
            guard isTaken(order, cluster.growth) else {
                guard cluster.now < until else {
                    // The first split of accounts is never given up, because much of the run
                    // depends on it.
                    if case .split(GroupNumbers.membership) = order {
                        tasks.insert((nil, .splitAccounts), at: 0)
                    }
                    continue
                }
                orders.append((until, order))
                send(order, &cluster)
                continue
            }
            if case .move = order { cluster.count(.replicasMoved) }
        }
    }

    private mutating func begin(_ task: Task, _ cluster: inout SimulatedCluster) {
        switch task {
        case .join(let node):
            arm(CrashPoint.ofJoins, &cluster)
            cluster.admit(node)
            let next = tasks.firstIndex { if case .join = $0.task { true } else { false } }
            guard let next, random.chance(0.3) else { return }
            cluster.count(.joinsAtOnce)
            begin(tasks.remove(at: next).task, &cluster)
        case .split, .splitAccounts:
            arm(CrashPoint.ofSplits, &cluster)
            // Prefers the newest groups, so that successors are split again.
            let groups =
                task == .split ? cluster.growth.messageGroups : cluster.growth.membershipGroups
            let group = random.choice(of: random.chance(0.5) ? groups : Array(groups.suffix(2)))
            give(.split(group), at: cluster.now)
        case .changeNode: changeNode(&cluster)
        }
    }

    private mutating func changeNode(_ cluster: inout SimulatedCluster) {
        let members = cluster.nodes.indices.filter {
            cluster.growth.state(of: $0) ?? .gone != .gone && cluster.nodes[$0].status != .outside
        }
        guard !members.isEmpty else { return }
        let node = random.choice(of: members)
        let leavingCount: Int =
            members.count { cluster.growth.state(of: $0) == .leaving }
            + orders.count { if case .node(_, .remove) = $0.order { true } else { false } }
        let mayShrink: Bool = members.count - leavingCount > 3
        switch random.below(6) {
        case 0: give(.node(node, .drain), at: cluster.now)
        case 1:
            let drained = members.first { cluster.growth.state(of: $0) != .active }
            give(.node(drained ?? node, .undrain), at: cluster.now)
        case 2:
            // With three replicas, the cluster itself refuses to shrink below the three nodes that
            // other faults need. With fewer replicas, the operator must hold back.
            guard mayShrink || !cluster.plan.mayHaveFewReplicas else { return }
            arm([.controller, .leavingNode], &cluster)
            give(.node(node, .remove), at: cluster.now)
        case 3:
            guard mayShrink, !cluster.forbidsFaults, cluster.canLoseDisk(node) else { return }
            arm([.controller], &cluster)
            cluster.transcript.record(cluster.now, "n\(node + 1) is lost")
            cluster.lose(node)
        default:
            let group = random.choice(of: Array(cluster.growth.groups.dropFirst()))
            guard
                let target = random.shuffled(members).map(NodeID.init(index:))
                    .first(where: { !group.voters.contains($0) })
            else { return }
            give(
                .move(group.id, from: random.choice(of: group.voters), to: target), at: cluster.now)
        }
    }

    /// Arms none, one or two of these crashes for the next change.
    private mutating func arm(_ points: [CrashPoint], _ cluster: inout SimulatedCluster) {
        for point in random.shuffled(points).prefix(random.below(3))
        where !cluster.aim.armed.contains(point) {
            cluster.aim.armed.append(point)
        }
    }

    private mutating func give(_ order: Order, at now: WorldTime) {
        orders.append((now.advanced(by: Self.orderTimeout), order))
    }

    private func isTaken(_ order: Order, _ ledger: GrowthLedger) -> Bool {
        switch order {
        case .split(let group): !ledger.servingGroups.contains(group)
        case .node(let node, .drain): ledger.state(of: node) != .active
        case .node(let node, .undrain): ledger.state(of: node) == .active
        case .node(let node, .remove): [.leaving, .gone].contains(ledger.state(of: node))
        case .move(let group, _, let to): ledger.assignments[group]?.voters.contains(to) == true
        }
    }

    private mutating func send(_ order: Order, _ cluster: inout SimulatedCluster) {
        let running = cluster.nodes.indices.filter { cluster.nodes[$0].status == .running }
        guard !running.isEmpty else { return }
        let asked = random.choice(of: running)
        cluster.transcript.record(
            cluster.now, "n\(asked + 1): operator orders \(Self.text(of: order))")
        switch order {
        case .split(let group): cluster.sendAdminRequest(AdminRoutes.splitGroup(group), to: asked)
        case .node(let node, let action):
            let call = AdminRoutes.changeNode(NodeID(index: node), NodeChange(action))
            cluster.sendAdminRequest(call, to: asked)
        case .move(let group, let from, let to):
            let call = AdminRoutes.moveReplica(group, ReplicaMove(from: from, to: to))
            cluster.sendAdminRequest(call, to: asked)
        }
    }

    private static func text(of order: Order) -> String {
        switch order {
        case .split(let group): "split \(group)"
        case .node(let node, let action): "\(action) n\(node + 1)"
        case .move(let group, let from, let to): "move \(group) from \(from) to \(to)"
        }
    }

    private mutating func bringBack(_ node: Int, _ cluster: inout SimulatedCluster) {
        guard !returned.contains(node) else { return }
        returned.append(node)
        cluster.admit(node)
        // The disk is wiped only if the node can then ask another node about the cluster. A sole
        // founder cannot, because its configuration names only itself.
        guard node > 0 || !cluster.plan.hasOneFounder, random.chance(0.3) else { return }
        // Nor can a node whose configuration names only removed nodes.
        let file = cluster.plans[node]
        let areAllGone = file.nodes.allSatisfy { cluster.growth.state(of: $0.id.index) == .gone }
        if areAllGone, file.seeds.isEmpty { return }
        cluster.wipe(node)
        cluster.count(.removedIDsEmpty)
    }

    // MARK: After the faults

    /// Ends all drains, and starts each node that is not being removed. Removals and splits must
    /// end by themselves. Each removed node comes back once.
    mutating func finish(_ cluster: inout SimulatedCluster) {
        guard cluster.plan.grows else { return }
        cluster.aim.armed = []
        if cluster.plan.disturbsPlacement { cluster.removeOrderedLearners() }
        for node in cluster.nodes.indices {
            let state = cluster.growth.state(of: node)
            if state == .draining { send(.node(node, .undrain), &cluster) }
            // A restored cluster has no record of the nodes that were removed before.
            guard cluster.nodes[node].status == .outside, state != .leaving, !cluster.isRestored
            else { continue }
            if state == .gone { bringBack(node, &cluster) } else { cluster.admit(node) }
        }
    }
}
