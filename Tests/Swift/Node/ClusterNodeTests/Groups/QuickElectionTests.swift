import Base
import ClusterNode
import Placement
import Raft
import Settings
import Testing

/// The followers run the newest program, and the leader one that offers `format` at most.
@Suite("The quick election after a leader's process has ended")
struct QuickElectionTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))

    enum End: CaseIterable {
        case portRefuses
        /// A process of the newest program greets in its place.
        case replaced
    }

    @Test(
        "begins whichever program that process ran",
        arguments: [ClusterFormat.oldestServed, .newest], End.allCases)
    func begins(format: ClusterFormat, end: End) throws {
        var cluster = try mixedCluster()
        try lead(with: format, in: &cluster)
        cluster.kill(0)
        if end == .replaced { try cluster.install(ClusterFormat.supported, at: 0) }
        #expect(electsQuickly(&cluster))
    }

    /// A cluster that writes the previous format, in which n2 and n3 run the newest program.
    private func mixedCluster() throws -> Cluster {
        var plans = Cluster.plans(3, shards: 1)
        for node in plans.indices { plans[node].formats = .first ... .oldestServed }
        var cluster = try Cluster(plans: plans)
        cluster.waitForFormat(.oldestServed)
        for node in 1...2 { try cluster.install(ClusterFormat.supported, at: node) }
        return cluster
    }

    /// Restarts n1, and waits until it has taken over the group as its preferred leader.
    private func lead(with format: ClusterFormat, in cluster: inout Cluster) throws {
        try cluster.install(.first...format, at: 0)
        let leads = cluster.run(atMost: .seconds(30)) { $0.leader(of: Self.group) == 0 }
        try #require(leads)
        cluster.pass(.seconds(1))
    }

    /// Whether the group has a new leader before the vote leases can have ended.
    private func electsQuickly(_ cluster: inout Cluster) -> Bool {
        let raft = cluster.nodes[1].plan.settings.replica.raft
        let lease = raft.electionTimeoutMinimum - raft.heartbeatInterval
        let isQuick = cluster.run(atMost: lease) { $0.leader(of: Self.group) != nil }
        let isLed = cluster.run(atMost: .seconds(3)) { $0.leader(of: Self.group) != nil }
        #expect(isLed)
        return isQuick
    }
}
