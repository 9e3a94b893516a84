import AdminWire
import Base
import ClusterNode
import Testing

@Suite("The gateway's format")
struct GatewayFormatTests {
    @Test func `it rises when the upgrade is finished, and is known again after a start`() throws {
        var plans = Cluster.plans(1, shards: 1)
        plans[0].formats = .first ... .oldestServed
        var cluster = try Cluster(plans: plans)
        cluster.waitForFormat(.oldestServed)
        try cluster.install(ClusterFormat.supported, at: 0)
        cluster.waitForFormat(.oldestServed)
        cluster.pass(.seconds(10))
        #expect(cluster.nodes[0].instance?.gatewayFormat == .oldestServed)

        _ = try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0)
        cluster.waitForFormat(.newest)
        #expect(cluster.nodes[0].instance?.gatewayFormat == .newest)

        try cluster.install(ClusterFormat.supported, at: 0)
        cluster.waitForFormat(.newest)
        #expect(cluster.nodes[0].instance?.gatewayFormat == .newest)
    }
}
