import AdminWire
import Base
import ClusterNode
import HTTPWire
import Testing

@Suite("An operator's change leaves a line in the log")
struct AuditTests {
    private func lines(_ cluster: Cluster, at node: Int) -> [String] {
        cluster.nodes[node].observations.compactMap {
            if case .audit(let change) = $0 { change.description } else { nil }
        }
    }

    @Test("when accounts are imported and tokens issued, also if that fails")
    func accounts() throws {
        var cluster = try Cluster()
        let account = UserImport(name: "carl", displayName: "Carl", hash: "secret of Carl's")
        for _ in 0..<2 { _ = try cluster.ask(AdminRoutes.importUser(account), at: 1) }
        for name in ["carl", "nobody"] {
            _ = try cluster.ask(
                AdminRoutes.issueToken(TokenRequest(name: name, device: "a test")), at: 1)
        }
        _ = try cluster.ask(AdminRoutes.user(.name("carl")), at: 1)
        let user = try UserStatus.decode(
            try cluster.ask(AdminRoutes.user(.name("carl")), at: 0).body
        ).user
        #expect(
            lines(cluster, at: 1) == [
                "audit: admin token: import user carl: done",
                "audit: admin token: import user carl: failed: the name is taken",
                "audit: admin token: issue token for \(user): done",
                "audit: admin token: issue token for nobody: failed: no such user",
            ])
        #expect(lines(cluster, at: 0) == [])
    }

    @Test("when a replica group is changed, also if that fails or changes nothing")
    func groups() throws {
        var cluster = try Cluster()
        let group = ReplicaGroupID(100)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(1))
        let leader = try #require(cluster.leader(of: group))
        let other = UInt16((leader + 1) % 3 + 1)
        #expect(try cluster.change(group, .promote, other, at: leader) == "unchanged")
        #expect(try cluster.change(group, .addLearner, other, at: leader) == "is_voter")
        #expect(try cluster.change(group, .demote, other, at: leader) == "done")
        #expect(
            lines(cluster, at: leader) == [
                "audit: admin token: promote n\(other) in g100: unchanged",
                "audit: admin token: add-learner n\(other) in g100: failed: n\(other) votes in g100:"
                    + " demote it to make it a learner",
                "audit: admin token: demote n\(other) in g100: done",
            ])
    }
}
