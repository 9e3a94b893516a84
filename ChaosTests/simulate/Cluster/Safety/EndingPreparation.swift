import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Settings

/// Takes back the lasting faults and settings under which an ending would rightly lose service or
/// data. Afterwards all links work, no message expires, and each group has three voters.
struct EndingPreparation: Caller {
    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 71)
        self.world = world
    }

    mutating func run() throws(Violation) {
        let plan: FaultPlan = cluster.plan
        // The damaged files are repaired by now, and after a loss of data their names may be used
        // again.
        cluster.runs.harmed = []
        if plan.hasBrokenLink {
            cluster.hasBrokenLink = false
            cluster.network.changeLinks { _, _, link in link.isBlocked = false }
            try rest()
        }
        if plan.hasCorrespondents { try set(MachineLimits.retention.name, to: 0) }
        if cluster.growth.replicas ?? 3 != 3, cluster.members.count >= 3 {
            try set(SettingsStatus.replicasKey, to: 3)
        }
    }

    private mutating func set(_ key: String, to value: Int64) throws(Violation) {
        try insist(
            on: Request(AdminRoutes.changeSetting(SettingsStatus.Setting(key: key, value: value))))
        pass(seconds: 1)
        try rest()
    }
}

extension SimulatedCluster {
    /// Whether the run has left an ending enough nodes. If not, the ending counts as skipped.
    mutating func allowsEnding(needing nodesCount: Int) -> Bool {
        if members.count < nodesCount { count(.endingsSkipped) }
        return members.count >= nodesCount
    }

    /// Whether the coordination group outlives the loss of two nodes, which a `Rewind` needs.
    mutating func allowsRewind() -> Bool {
        if coordinators.count < 5 { count(.endingsSkipped) }
        return coordinators.count >= 5
    }

    /// After joins and removals, gives all members a configuration that names exactly the members,
    /// as an operator does for a restore or for new machines.
    mutating func listMembersInFiles() {
        guard plan.joinsFromSeeds else { return }
        let all: [NodeDescription] = members.map { plans[$0].own }
        for node in members {
            (plans[node].nodes, plans[node].seeds) = (all, [])
            plans[node].groups = ClusterBlueprint.groups(plan, all)
            plans[node].ring = Ring.balanced(over: all.map(\.id), epoch: RingEpoch(1))
        }
    }
}
