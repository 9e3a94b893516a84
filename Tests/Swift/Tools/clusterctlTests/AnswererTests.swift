import AdminWire
import Base
import Testing
import clusterctl

@Suite("Addresses that lead to other nodes")
struct AnswererTests {
    private static let id = ClusterID(origin: 0, nonce: 7)
    private static let otherID = ClusterID(origin: 5, nonce: 8)

    /// Three nodes that take a cancellation. The node at one address says that it is `stranger`.
    private func cluster(_ stranger: Answerer, at place: UInt16) throws -> TestCluster {
        let cancelled = MoveCancelled(group: Scripts.messages, voters: [], outcome: .done)
        return try TestCluster(
            (1...3).map { (node: UInt16) in
                var script = Scripts.answering(node)
                let roster = RosterStatus(node: NodeID(node), isFenced: false, format: .second)
                script["GET /admin/v1/roster"] = [.init(body: roster.encoded())]
                script["GET \(AdminRoutes.health().request.target)"] = [.init(body: "")]
                script["POST /admin/v1/groups/100/cancel"] = [.init(body: cancelled.encoded())]
                let answerer = node == place ? stranger : Answerer(NodeID(node), of: Self.id)
                return script.mapValues { $0.map { .init(body: $0.body, answerer: answerer) } }
            })
    }

    private func changesCounts(_ cluster: TestCluster) -> [Int?] {
        cluster.responders.map { $0?.requests.count }
    }

    @Test(
        "a wrong answerer counts as silent",
        arguments: [Answerer(NodeID(2), of: id), Answerer(NodeID(3), of: otherID)])
    func silent(stranger: Answerer) throws {
        let (status, output, errors) = try cluster(stranger, at: 3).run("status")
        #expect(status == .bad && output.contains("n3 does not answer"))
        #expect(
            errors.contains("answers as \(stranger.node) with the cluster id \(stranger.clusterID)")
        )
    }

    @Test("a node that knows only a part of the id is no stranger")
    func partial() throws {
        let cluster = try self.cluster(Answerer(NodeID(3), of: .unknown), at: 3)
        let (status, output, _) = cluster.run("status")
        #expect(status == .good && output.contains("\nThe cluster is healthy. "))
        #expect(
            cluster.run("status", "--node", "1", "--json").output.contains(#""must_not_fail":null"#)
        )
    }

    @Test("nothing is changed while the addresses lead to two clusters", arguments: [1, 3])
    func twoClusters(place: UInt16) throws {
        let cluster = try self.cluster(Answerer(NodeID(place), of: Self.otherID), at: place)
        let (status, _, errors) = cluster.run("group", "cancel", "100")
        #expect(status == .bad && errors.contains("the addresses lead to two clusters"))
        #expect(changesCounts(cluster) == [0, 0, 0])
    }

    @Test("a change passes over an address at which another node of the cluster answers")
    func crossed() throws {
        let cluster = try self.cluster(Answerer(NodeID(3), of: Self.id), at: 1)
        #expect(cluster.run("group", "cancel", "100").status == .good)
        #expect(changesCounts(cluster) == [0, 1, 0])
    }
}
