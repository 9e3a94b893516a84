import Base
import Placement
import Settings

/// Since when the cluster has had its present nodes and groups, operators' choices of voters,
/// avoided nodes, low disks, and groups that should split.
struct BalanceWatch: Sendable {
    private let settings: ControllerSettings
    private var changedAt: Instant
    private var orders = SortedMap<ReplicaGroupID, (epoch: UInt64, end: Instant)>()
    private var avoided = SortedMap<ReplicaGroupID, (nodes: [NodeID], since: Instant)>()
    private var lowSince = SortedMap<NodeID, Instant>()
    private var ripeSince = SortedMap<ReplicaGroupID, Instant>()

    init(settings: ControllerSettings, startedAt: Instant) {
        self.settings = settings
        changedAt = startedAt
    }

    mutating func update(_ picture: DecodedTables, after earlier: DecodedTables?, at now: Instant) {
        if picture.roster != earlier?.roster || picture.groups.keys != earlier?.groups.keys
            || picture.members.keys != earlier?.members.keys
        {
            changedAt = now
        }
        let wasRipe = ripeSince
        ripeSince = SortedMap()
        for (id, size) in picture.sizes where size.isRipe && size.callsForSplit(of: id, settings) {
            ripeSince[id] = wasRipe[id] ?? now
        }
        for node in picture.roster.keys {
            lowSince[node] = picture.isDiskLow(on: node) ? lowSince[node] ?? now : nil
        }
        let (known, wasAvoided) = (orders, avoided)
        (orders, avoided) = (SortedMap(), SortedMap())
        for (id, assignment) in picture.groups {
            if !assignment.avoided.isEmpty {
                let isSame = wasAvoided[id]?.nodes == assignment.avoided
                avoided[id] = isSame ? wasAvoided[id] : (assignment.avoided, now)
            }
            guard let epoch = assignment.orderedEpoch else { continue }
            if let order = known[id], order.epoch == epoch {
                // `set replicas` ends orders itself, but any client of the tree with the right to
                // do so can write the settings.
                let isCountNew = picture.settings?.replicas != earlier?.settings?.replicas
                orders[id] = isCountNew ? (epoch, now) : order
            } else {
                orders[id] = (epoch, now + settings.orderedVotersInterval)
            }
        }
    }

    func isCalm(at now: Instant) -> Bool { now >= changedAt + settings.balanceDelay }

    /// The groups that should split, the longest waiting first. The delay lets their followers say
    /// that they lack history, and a new leader correct what the last one has written.
    func ripeGroups(at now: Instant) -> [ReplicaGroupID] {
        ripeSince.filter { now >= $0.value + settings.balanceDelay }
            .sorted { ($0.value, $0.key) < ($1.value, $1.key) }.map(\.key)
    }

    func expiredOrders(at now: Instant) -> [ReplicaGroupID] {
        orders.filter { now >= $0.value.end }.map(\.key)
    }

    /// The groups that have avoided their nodes for long enough.
    func expiredAvoidances(at now: Instant) -> [ReplicaGroupID] {
        avoided.filter { now >= $0.value.since + settings.orderedVotersInterval }.map(\.key)
    }

    /// The nodes whose disks have been low for longer than a passing shortage lasts.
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
