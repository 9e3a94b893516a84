import clusterctl
import Testing

struct ChatCommandTests {
    private func cluster(_ replies: [[AdminResponder.Reply]?]) throws -> TestCluster {
        try TestCluster(replies.map { $0.map { ["GET /admin/v1/chats/4": $0] } })
    }

    @Test("replicas at the same head with the same digest agree")
    func areTheSame() throws {
        let cluster = try cluster([
            [Scripts.chat(on: 1, head: 7, digest: 0xAB)],
            [Scripts.chat(on: 2, head: 7, digest: 0xAB)], nil,
        ])
        let (status, output, errors) = cluster.run("chat", "c4")
        #expect(status == .good)
        #expect(
            output == """
                chat           c4
                kind           group
                title          Team ?[2J
                message group  g100
                members        u1 (owner), u2

                NODE  HEAD  MESSAGES  MEMBERS VERSION  DIGEST
                n1       7         7                1  00000000000000ab
                n2       7         7                1  00000000000000ab

                2 of 3 replicas answered, and agree

                """)
        #expect(errors.contains("node 3:"))
    }

    @Test("replicas at the same head with different digests differ")
    func differ() throws {
        let cluster = try cluster([
            [Scripts.chat(on: 1, head: 7, digest: 1)], [Scripts.chat(on: 2, head: 7, digest: 2)],
            [Scripts.chat(on: 3, head: 8, digest: 3)],
        ])
        let (status, output, _) = cluster.run("chat", "4")
        #expect(status == .bad)
        #expect(output.hasSuffix("the replicas on n1, n2 differ\n"))
        let json = cluster.run("chat", "4", "--json")
        #expect(json.status == .bad)
        #expect(json.output.hasPrefix("{\"same\":false,\"at_one_head\":false,\"copies\":["))
    }

    @Test("a replica that lags is queried again")
    func catchesUp() throws {
        let cluster = try cluster([
            [Scripts.chat(on: 1, head: 7, digest: 1)],
            [
                Scripts.chat(on: 2, head: 5, digest: 9), Scripts.chat(on: 2, head: 6, digest: 8),
                Scripts.chat(on: 2, head: 7, digest: 1),
            ],
        ])
        let (status, output, _) = cluster.run("chat", "4")
        #expect(status == .good)
        #expect(output.hasSuffix("all 2 replicas agree\n"))
    }

    @Test("a replica that keeps lagging does not count as different")
    func staysBehind() throws {
        let cluster = try cluster([
            [Scripts.chat(on: 1, head: 7, digest: 1)], [Scripts.chat(on: 2, head: 5, digest: 9)],
        ])
        let (status, output, _) = cluster.run("chat", "4")
        #expect(status == .good)
        #expect(output.hasSuffix("\nn2 is behind, and replicas at the same head agree\n"))
    }

    @Test("the verdict counts the replicas that are silent or lack the chat")
    func countsMissingReplicas() throws {
        let (one, two) = (
            Scripts.chat(on: 1, head: 7, digest: 1), Scripts.chat(on: 2, head: 7, digest: 1)
        )
        let lacking = try cluster([[one], [two], [Scripts.rejection(404, "not_found", "no chat")]])
        #expect(
            lacking.run("chat", "4").output.hasSuffix("\n2 of 3 replicas had the chat, and agree\n")
        )
        let alone = try cluster([[one], nil, nil]).run("chat", "4").output
        #expect(alone.hasSuffix("\n1 of 3 replicas answered: there is nothing to compare\n"))
    }

    @Test("a missing chat exits with 1, a cluster that is down with 3")
    func isMissing() throws {
        let none = try cluster([[Scripts.rejection(404, "not_found", "no replica")]])
        let (status, _, errors) = none.run("chat", "4")
        #expect(status == .bad)
        #expect(errors == "no node that answers has chat 4\n")
        #expect(try cluster([nil]).run("chat", "4").status == .unreachable)
    }

    @Test("an invalid chat number is wrong usage", arguments: ["x", "c", "04", "-1", "u4"])
    func isNoNumber(_ text: String) throws {
        #expect(try cluster([nil]).run("chat", "--", text).status == .usage)
    }
}
