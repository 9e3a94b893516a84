import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import Testing

@Suite("Requests for which a leader has no room")
struct ShedRequestTests {
    /// A leader without a majority refuses the requests of its own node too. If the node sent them
    /// again at once, its event loop would spin until the leader steps down.
    @Test("let the leader's own node rest")
    func ownNodeRests() throws {
        var cluster = try Cluster(3, shards: 1) { $0.replica.raft.uncommittedEntriesMaximum = 2 }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        cluster.pass(.seconds(2))
        let leader = try #require(cluster.leader(of: cluster.group(of: chat)))
        cluster.heldGroups = [cluster.group(of: chat)]
        // The messages of another node take all room in the log.
        for number: UInt64 in 1...2 {
            let draft = cluster.draft(number, "a")
            _ = try cluster.begin(.postMessage(chat), draft, by: anna, at: (leader + 1) % 3)
            cluster.pass(.milliseconds(20))
        }
        _ = try cluster.begin(.postMessage(chat), cluster.draft(3, "a"), by: anna, at: leader)
        // No time passes in these loop iterations.
        for _ in 0..<10 { cluster.turn(leader) }
        let node = try #require(cluster.nodes[leader].instance)
        let deadline: Instant = try #require(node.nextDeadline)
        #expect(deadline.nanoseconds > cluster.now, "\(node.deadlines)")
        #expect(node.commandsQueuedSince != nil)
    }

    @Test("get overloaded, and count as shed")
    func counted() throws {
        var cluster = try Cluster(1, shards: 1) { $0.router.waitingRequestsMaximum = 8 }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        cluster.pass(.seconds(1))
        // All arrive in one loop iteration, so none has its answer before the last one.
        var sockets: [Socket] = []
        for number in 1...10 as ClosedRange<UInt64> {
            let draft = cluster.draft(number, "\(number)")
            sockets.append(try cluster.begin(.postMessage(chat), draft, by: anna, at: 0))
        }
        sockets.append(try cluster.begin(.messages(chat, .after(.zero), limit: 1), by: anna, at: 0))
        cluster.pass(.seconds(1))
        let statuses = try sockets.map { try cluster.answer(on: $0)?.status }
        #expect(statuses == Array(repeating: 201, count: 8) + [503, 503, 503])
        #expect(try cluster.texts(of: chat, by: anna, at: 0) == (1...8).map { "\($0)" })

        let lines = try #require(try cluster.ask(AdminRoutes.metrics(), at: 0).body.text)
            .split(separator: "\n")
        for sample in [#"{kind="message"} 2"#, #"{kind="request"} 1"#] {
            #expect(lines.contains { $0.hasPrefix("rookery_shed_total" + sample) })
        }
    }
}
