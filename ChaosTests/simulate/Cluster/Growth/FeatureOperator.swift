import AdminWire
import Base
import ClusterNode
import FaultTesting
import MessageWire

/// Upgrades the cluster and turns on a bucket, in plans with `rollingUpgrade` and `addsBucket`.
///
/// Like `GrowthOperator` it waits for no answer, so it can work beside any scripted users.
struct FeatureOperator: Sendable {
    static let bucketAddress: String = "s3://simulated/added"
    private static let orderInterval: Int64 = Nanoseconds.second

    private var random: SeededRandom
    /// The nodes that still have the previous program, and when each gets the new one. Times are
    /// nanoseconds of the plan's clock.
    private var installations: [(node: Int, at: Int64)] = []
    private var isUpgrading: Bool
    /// When to turn the bucket on, by the plan's clock. Nil if no bucket is wanted, or when all
    /// groups have it.
    private var bucketDueAt: Int64?
    private var nextOrder: WorldTime = .start

    init(plan: FaultPlan, chance: Chance) {
        random = chance.stream(.nemesis, member: 70)
        isUpgrading = plan.hasRollingUpgrade
        let span: Int64 = plan.faultSeconds * Nanoseconds.second
        let times: ClosedRange<Int64> = (span / 4)...(span * 3 / 4)
        for node in 0..<plan.nodes where isUpgrading {
            installations.append((node, random.within(times)))
        }
        if plan.addsBucket { bucketDueAt = random.within(times) }
    }

    /// What is left to do; nil if nothing is.
    var unfinished: String? {
        isUpgrading
            ? " the upgrade is not finished;" : bucketDueAt.map { _ in " the bucket is off;" }
    }

    /// Restarts the nodes whose upgrade is due with the new program. Call it at short intervals.
    ///
    /// - Parameter isLastChance: the faults are over, so all remaining nodes are upgraded now.
    mutating func install(_ cluster: inout SimulatedCluster, isLastChance: Bool = false) {
        for (node, time) in installations
        where isLastChance || cluster.planHasReached(time) && !cluster.forbidsFaults {
            cluster.recordLine("n\(node + 1) gets the new program")
            cluster.install(ClusterFormat.supported, on: node)
            installations.removeAll { $0.node == node }
        }
    }

    /// Repeats each order until the groups show its effect. Call it at short intervals.
    mutating func giveOrders(_ cluster: inout SimulatedCluster) {
        guard unfinished != nil, nextOrder <= cluster.now else { return }
        nextOrder = cluster.now.advanced(by: Self.orderInterval)
        let node: Int = random.choice(of: cluster.members)
        if isUpgrading, installations.isEmpty { finishUpgrade(at: node, &cluster) }
        if let due = bucketDueAt, cluster.planHasReached(due) { turnOnBucket(at: node, &cluster) }
    }

    private mutating func finishUpgrade(at node: Int, _ cluster: inout SimulatedCluster) {
        guard cluster.nodes[node].process.first?.format == .newest,
            cluster.haveAllGroupsNewestRules()
        else {
            return cluster.sendAdminRequest(AdminRoutes.finishUpgrade(UpgradeOrder()), to: node)
        }
        isUpgrading = false
        cluster.count(.rollingUpgrades)
    }

    private mutating func turnOnBucket(at node: Int, _ cluster: inout SimulatedCluster) {
        let readyCount: Int = cluster.currentParts.count { $0.bucket != nil }
        guard readyCount > 0, readyCount == cluster.growth.messageGroups.count else {
            let order: BucketOrder = BucketOrder(address: Self.bucketAddress)
            return cluster.sendAdminRequest(AdminRoutes.bucketOn(order), to: node)
        }
        bucketDueAt = nil
        cluster.count(.bucketsAdded)
    }
}
