import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Testing

@Suite("The events of an overloaded shell")
struct SheddingTests {
    @Test func `an overdue message is refused, and its repeat passes`() throws {
        var cluster = try Cluster(1)
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        var headers = HTTPHeaders()
        headers.append("Authorization", "Bearer \(anna.token.text ?? "")")
        let request = HTTPRequest(
            method: .post, target: try HTTPTarget("/v1/chats/\(chat.digits)/messages"),
            host: "node", headers: headers, body: cluster.draft(1, "late"))
        let socket = cluster.connect(0)
        cluster.tell(0, .overdueClientReceived(socket.connection, request.encoded()))
        _ = cluster.run { $0.sent[socket.connection] != nil }
        let refusal = try #require(try cluster.answer(on: socket))
        #expect(try ErrorReport(decoding: refusal.body).code == .overloaded)
        #expect(try cluster.texts(of: chat, by: anna, at: 0).isEmpty)
        _ = try cluster.post(1, "late", to: chat, by: anna, at: 0)
        #expect(try cluster.texts(of: chat, by: anna, at: 0) == ["late"])
    }

    @Test func `the metrics follow the shell's stage`() throws {
        var cluster = try Cluster(1)
        _ = cluster.run { $0.serves(0) }
        for (isOverloaded, value) in [(true, "1.0"), (false, "0.0")] {
            cluster.tell(0, .overloadChanged(to: isOverloaded))
            let metrics = try cluster.ask(AdminRoutes.metrics(), at: 0).body.text ?? ""
            #expect(metrics.contains("\nrookery_overloaded \(value)\n"))
        }
    }
}
