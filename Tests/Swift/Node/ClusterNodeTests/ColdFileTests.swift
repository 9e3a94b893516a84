import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import Testing

@Suite("A cold file")
struct ColdFileTests {
    @Test("is read by the client's own node, also by one without a replica")
    func throughEachNode() throws {
        let plans = Cluster.plans(4, shards: 1, replicas: 3) {
            $0.bucket.after = .zero
            $0.bucket.coolingInterval = .seconds(1)
            $0.bucket.cacheBytesMaximum = 0
        }
        var cluster = try Cluster(plans: plans)
        let anna = try cluster.register("anna")
        let twoParts = Bytes((0..<500_000).map { UInt8($0 % 251) })
        let id = try cluster.upload(twoParts, by: anna)
        cluster.runMaintenance(seconds: 3)
        let order = AdminRoutes.bucketOn(BucketOrder(address: "s3://files/chat"))
        #expect(try cluster.ask(order, at: 0).status == 200)
        cluster.runMaintenance(seconds: 15)
        for node in 0..<4 {
            #expect(cluster.partFiles(at: node).isEmpty)
            cluster.bucket.nodesWithoutKey = [node]
            #expect(try cluster.call(.attachment(id), by: anna, at: node).status == 503)
            cluster.bucket.nodesWithoutKey = Set(0..<4).subtracting([node])
            let isRight = try cluster.call(.attachment(id), by: anna, at: node).body == twoParts
            #expect(isRight)
        }
    }
}
