import AdminWire
import Base
import clusterctl
import HTTPWire
import Testing

struct ClusterInitTests {
    @Test func `a lost answer to the order does not make the new cluster an old one`() throws {
        var node: NodeStatus = Scripts.node(1)
        node.isEmpty = true
        let empty = StatusReport(cluster: "test", node: node, groups: [])
        let order: String = "POST \(AdminRoutes.foundCluster().request.target)"
        let script: Scripts.Script = [
            "GET /admin/v1/status": [.init(body: empty.encoded()), Scripts.status(1, leader: nil)],
            order: [.init(body: Bytes(), isLost: true)],
        ]
        let cluster = try TestCluster([script])
        let errors: String = cluster.run("cluster", "init", "--wait", "1").errors
        #expect(errors.contains("the new cluster is not complete yet"))
    }
}
