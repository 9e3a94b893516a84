import Admin
import AdminWire
import Base
import ClusterNode
import HTTPWire
import PushWire
import Settings
import TestSupport
import Testing

@Suite("What an operator sees of push services")
struct PushOperatorTests {
    private var cluster: Cluster
    private let ben: Person

    /// Ben's device is number 1. The nodes send to APNs, and have no hook.
    init() throws {
        cluster = try Cluster(3, shards: 1) { settings in
            settings.push.apns = PushSettings.APNs(keyID: "K", team: "T", topic: "org.example.chat")
        }
        ben = try cluster.register("ben")
        cluster.pass(.seconds(1))
    }

    private mutating func setToken(of provider: String = "apns") throws {
        let body = #"{"provider":"\#(provider)","token":"740f"}"#
        try cluster.perform("PUT /v1/devices/1/push", body, by: ben)
    }

    private mutating func test(at node: Int = 1) throws -> [String] {
        let response = try cluster.ask(AdminRoutes.testPush(.name("ben")), at: node)
        #expect(response.body.text?.contains("740f") == false)
        let report = try PushTestReport.decode(response.body)
        #expect(report.user == ben.user && report.node == NodeID(UInt16(node + 1)))
        return report.devices.map { "\($0.device) \($0.provider) \($0.outcome): \($0.reason)" }
    }

    /// The node starts again with other settings.
    private mutating func change(_ node: Int, _ change: (inout NodeSettings) -> Void) throws {
        cluster.kill(node)
        change(&cluster.nodes[node].plan.settings)
        try cluster.start(node)
        cluster.pass(.seconds(10))
    }

    @Test(
        .needsOptimizer,
        arguments: [
            (PushAnswer.Outcome.delivered, "delivered"), (.rejected, "rejected"),
            (.deviceFailed(retryAfter: .zero), "failed"),
            (.serviceFailed(retryAfter: .zero), "failed"),
        ])
    mutating func `a test is sent once, and the token stays`(
        outcome: PushAnswer.Outcome, word: String
    ) throws {
        try setToken()
        cluster.hook.outcome = { _ in outcome }
        for _ in 0..<2 { #expect(try test() == ["d1 apns \(word): the reason"]) }
        cluster.pass(.seconds(10))
        let notice = PushNotice(.test, for: ben.user, provider: .apns, token: "740f")
        #expect(cluster.hook.notices == [notice, notice])
    }

    @Test mutating func `a dead token is removed`() throws {
        try setToken()
        cluster.hook.outcome = { _ in .dead }
        #expect(try test() == ["d1 apns dead: the reason"])
        cluster.pass(.seconds(1))
        #expect(try test().isEmpty)
    }

    @Test mutating func `a token that the node does not send to is explained`() throws {
        try setToken(of: "fcm")
        let cause = "the configuration has no push.fcm"
        #expect(try test() == ["d1 fcm unserved: \(cause), and no hook takes \"notify\""])
        let address = try #require(HookAddress("http://app"))
        try change(1) {
            $0.hooks = [HookSettings(name: "app", address: address, events: ["notify"])]
        }
        #expect(try test() == ["d1 fcm hooks: \(cause), so its notifications go to: app"])
        #expect(cluster.hook.notices.isEmpty && cluster.hook.posts.isEmpty)
    }

    @Test mutating func `a test needs the admin token and an account, and is audited`() throws {
        #expect(
            try cluster.ask(AdminRoutes.testPush(.id(ben.user)), at: 1, token: nil).status == 401)
        #expect(try cluster.ask(AdminRoutes.testPush(.name("nobody")), at: 1).status == 404)
        #expect(try test().isEmpty)
        let changes = cluster.nodes[1].observations.compactMap { observation -> AuditedChange? in
            if case .audit(let change) = observation { change } else { nil }
        }
        #expect(changes == [AuditedChange(.pushTest(ben.user), .done)])
    }

    @Test mutating func `tests that hang are bounded, also when their operators leave`() throws {
        try setToken()
        cluster.hook.outcome = { _ in nil }
        let call = AdminRoutes.testPush(.name("ben"))
        let request = HTTPRequest(
            method: .post, target: try HTTPTarget(call.request.target), host: "node",
            headers: ["Authorization": "Bearer operators-token"], body: Bytes())
        for _ in 0..<4 {
            let socket = cluster.connect(1, .admin)
            cluster.send(request.encoded(), on: socket)
            cluster.pass(.seconds(1))
            cluster.tell(1, .clientClosed(socket.connection))
        }
        #expect(try cluster.ask(call, at: 1).status == 503)
        #expect(cluster.hook.notices.count == 4)
    }

    @Test(.needsOptimizer)
    mutating func `a service that fails is a problem, and the metrics count it`() throws {
        try setToken()
        for node in 0..<3 {
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        cluster.hook.outcome = { _ in .serviceFailed(retryAfter: .seconds(30)) }
        let anna = try cluster.register("anna")
        let chat = try cluster.createDirect(anna, ben, at: 0)
        _ = try cluster.post(1, "Tea?", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(10))
        let found = try failures()
        #expect(found.map { $0.hasSuffix("the reason") } == [true], "\(found)")
        #expect(try total(#"notifications_total{provider="apns",outcome="failed"}"#) == 1)
        #expect(try total(#"notifications_waiting{provider="apns"}"#) > 0)

        cluster.hook.outcome = { _ in .delivered }
        cluster.pass(.seconds(40))
        #expect(try failures().isEmpty)
        #expect(try total(#"notifications_total{provider="apns",outcome="delivered"}"#) == 1)
        #expect(try total(#"notifications_waiting{provider="apns"}"#) == 0)
    }

    @Test(.needsOptimizer, arguments: [2, 3])
    func `refused tokens are a problem from the third device on`(count: Int) throws {
        var push = PushSettings()
        push.apns = PushSettings.APNs(keyID: "K", team: "T", topic: "org.example")
        var scene = try HookScene(push: push, "notify")
        scene.cluster.nodes[0].instance?.beginMonitoring(pages: [], replicasCount: 1)
        let group = try scene.group(tokens: (1...count).map { "0\($0)" })
        scene.cluster.hook.outcome = { _ in .tokenRefused }
        try scene.write("hello", to: group)
        scene.cluster.pass(.seconds(10))
        let body = try scene.cluster.ask(AdminRoutes.problems(), at: 0).body
        let codes: [String] = try Problem.decodeList(body).map(\.code)
        #expect(codes.contains("push_failing") == (count == 3))
    }

    private mutating func failures() throws -> [String] {
        try Problem.decodeList(try cluster.ask(AdminRoutes.problems(), at: 1).body)
            .filter { $0.code == "push_failing" }.map(\.what)
    }

    /// The sum over all nodes.
    private mutating func total(_ series: String) throws -> Double {
        var sum = 0.0
        for node in 0..<3 {
            let text = try #require(try cluster.ask(AdminRoutes.metrics(), at: node).body.text)
            let line = text.split(separator: "\n").first { $0.hasPrefix("rookery_\(series) ") }
            sum += try #require(line?.split(separator: " ").last.flatMap { Double($0) })
        }
        return sum
    }
}
