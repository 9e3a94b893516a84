import AdminWire
import Base
import ChatWire
import HTTPWire
import Settings
import Testing

@Suite("Requests for which a leader has no room")
struct ShedRequestTests {
    @Test("get overloaded, and count as shed")
    func counted() throws {
        var cluster = try Cluster(1, shards: 1) { $0.router.waitingRequestsMaximum = 8 }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        cluster.pass(.seconds(1))
        // All arrive in one turn, so none has its answer before the last one.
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
