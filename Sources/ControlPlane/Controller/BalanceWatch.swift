import Base
import Placement
import Settings

/// Measures the times for which `GroupPlanner` waits and which the tree does not record:
///
/// - when the cluster's nodes or groups last changed,
/// - when an operator's choice of voters (an order) expires,
/// - since when a group has avoided a node, because a move of a replica there was cancelled,
/// - since when a node's disk has been low on space, and
/// - since when a group has been ready to split (`GroupSize.isRipe`).
struct BalanceWatch: Sendable {
    private let settings: ControllerSettings
    private var changedAt: Instant
    /// For each operator's choice of voters: the version of the group's assignment that has made
    /// it, and when it expires.
    private var orders = SortedMap<ReplicaGroupID, (epoch: UInt64, end: Instant)>()
    private var avoided = SortedMap<ReplicaGroupID, (nodes: [NodeID], since: Instant)>()
    private var lowSince = SortedMap<NodeID, Instant>()
    /// Since when each group has been ready to split.
    private var ripeSince = SortedMap<ReplicaGroupID, Instant>()

    init(settings: ControllerSettings, startedAt: Instant) {
        self.settings = settings
        changedAt = startedAt
    }

    mutating func update(_ tables: DecodedTables, after earlier: DecodedTables?, at now: Instant) {
        if tables.roster != earlier?.roster || tables.groups.keys != earlier?.groups.keys
            || tables.members.keys != earlier?.members.keys
        {
            changedAt = now
        }
        let wasRipe = ripeSince
        ripeSince = SortedMap()
        for (id, size) in tables.sizes where size.isRipe && size.callsForSplit(of: id, settings) {
            ripeSince[id] = wasRipe[id] ?? now
        }
        for node in tables.roster.keys {
            lowSince[node] = tables.isDiskLow(on: node) ? lowSince[node] ?? now : nil
        }
        let (known, wasAvoided) = (orders, avoided)
        (orders, avoided) = (SortedMap(), SortedMap())
        for (id, assignment) in tables.groups {
            if !assignment.avoided.isEmpty {
                let isSame = wasAvoided[id]?.nodes == assignment.avoided
                avoided[id] = isSame ? wasAvoided[id] : (assignment.avoided, now)
            }
            guard let epoch = assignment.orderedEpoch else { continue }
            if let order = known[id], order.epoch == epoch {
                // A change of `replicas` ends all orders. `set replicas` does that itself, but a
                // ZooKeeper client with the permission can also write the settings directly.
                let isCountNew = tables.settings?.replicas != earlier?.settings?.replicas
                orders[id] = isCountNew ? (epoch, now) : order
            } else {
                orders[id] = (epoch, now + settings.orderedVotersInterval)
            }
        }
    }

    /// Whether the cluster's nodes and groups have stayed the same for `balanceDelay`.
    func isCalm(at now: Instant) -> Bool { now >= changedAt + settings.balanceDelay }

    /// The groups that have been ready to split for `balanceDelay`, the longest waiting first. The
    /// delay gives their followers time to report that they lack history files, and gives a new
    /// leader time to correct the size that the previous leader wrote.
    func ripeGroups(at now: Instant) -> [ReplicaGroupID] {
        ripeSince.filter { now >= $0.value + settings.balanceDelay }
            .sorted { ($0.value, $0.key) < ($1.value, $1.key) }.map(\.key)
    }

    func expiredOrders(at now: Instant) -> [ReplicaGroupID] {
        orders.filter { now >= $0.value.end }.map(\.key)
    }

    /// The groups whose list of avoided nodes has expired.
    func expiredAvoidances(at now: Instant) -> [ReplicaGroupID] {
        avoided.filter { now >= $0.value.since + settings.orderedVotersInterval }.map(\.key)
    }

    /// The nodes whose disks have been low on space for at least `leaderGrace`. A shorter shortage
    /// is ignored.
    func lowDisks(at now: Instant) -> [NodeID] {
        lowSince.filter { now >= $0.value + settings.leaderGrace }.map(\.key)
    }

    func nextDeadline(after now: Instant) -> Instant? {
        let ends =
            orders.values.map(\.end)
            + avoided.values.map { $0.since + settings.orderedVotersInterval }
        let delays = (ripeSince.values + [changedAt]).map { $0 + settings.balanceDelay }
        let shortages = lowSince.values.map { $0 + settings.leaderGrace }
        return (ends + delays + shortages).filter { $0 > now }.min()
    }
}
