import AdminWire
import Base
import ChatTypes
import SystemIO
import Testing
import clusterctl

struct PushCommandTests {
    private static let request = "POST /admin/v1/push/test/anna"

    private func report(_ outcomes: [PushTestReport.Outcome]) -> PushTestReport {
        let devices = zip(1..., outcomes).map { number, outcome in
            PushTestReport.Device(DeviceID(number), provider: "apns", outcome, reason: "status 1")
        }
        return PushTestReport(user: UserID(7), node: NodeID(2), devices: devices)
    }

    private func cluster(answering report: PushTestReport) throws -> TestCluster {
        try TestCluster([[Self.request: [.init(body: report.encoded())]]])
    }

    @Test func `each device has a row, and a client's text cannot steer the terminal`() throws {
        var report = report([.delivered, .hooks])
        report.devices[1].provider = "\u{1B}[2J"
        let cluster = try cluster(answering: report)
        let (status, output, _) = cluster.run("push", "test", "anna")
        #expect(status == .good)
        #expect(
            output == """
                DEVICE  PROVIDER  OUTCOME    REASON
                d1      apns      delivered  status 1
                d2      ?[2J      hooks      status 1
                tested by n2

                """)
        let json = cluster.run("push", "test", "anna", "--json").output
        #expect(try PushTestReport.decode(Bytes(json)) == report)
    }

    @Test func `a row shows the options of its token`() throws {
        var report = report([.delivered, .delivered])
        report.devices[0].options = PushOptions(environment: .sandbox, bundleID: "org.beta")
        report.devices[1].provider = "fcm"
        report.devices[1].options = PushOptions(isDataOnly: true, channel: "chats")
        let cluster = try cluster(answering: report)
        let output = cluster.run("push", "test", "anna").output
        #expect(output.contains("apns (sandbox, org.beta)"))
        #expect(output.contains("fcm (data only, channel chats)"))
        let json = cluster.run("push", "test", "anna", "--json").output
        #expect(try PushTestReport.decode(Bytes(json)) == report)
    }

    @Test(arguments: [PushTestReport.Outcome.dead, .rejected, .failed, .unserved])
    func `one device that does not ring fails the test`(outcome: PushTestReport.Outcome) throws {
        let cluster = try cluster(answering: report([.delivered, outcome]))
        #expect(cluster.run("push", "test", "anna").status == .bad)
    }

    @Test func `a user without a token fails the test`() throws {
        let (status, output, _) = try cluster(answering: report([])).run("push", "test", "anna")
        #expect(status == .bad && output.hasPrefix("u7 has no device with a push token"))
    }

    @Test func `a node that lacks the route is passed over, or named as too old`() throws {
        let refusal = AdminError(code: "not_found", message: "unknown path").encoded()
        let cluster = try TestCluster([
            [Self.request: [.init(status: 404, body: refusal)]],
            [Self.request: [.init(body: report([.delivered]).encoded())]],
        ])
        #expect(cluster.run("push", "test", "anna").status == .good)
        let (status, _, errors) = cluster.run("push", "test", "anna", "--node", "1")
        #expect(status == .bad && errors.contains("the node runs an earlier version"))
    }

    @Test func `secrets create says which secrets the operator must supply`() throws {
        let cluster = try TestCluster([nil])
        try cluster.write(
            "cluster.json5",
            """
            { cluster: "test", stateDirectory: ".", push: { fcm: { url: "http://127.0.0.1:1" } },
              nodes: [{ id: 1, peerPort: 1, clientPort: 2, adminPort: 3 }] }
            """)
        let path = cluster.folder(named: "secrets").path(of: "push-fcm")
        let (status, output, errors) = cluster.run("secrets", "create")
        #expect(status == .good && output.isEmpty)
        #expect(errors.hasPrefix("you must supply a secret: \(path) does not exist: copy the JSON"))
        let json = try JSONValue.parse(Bytes(cluster.run("secrets", "create", "--json").output))
        #expect(json["to_supply"] == [.text(path)] && json["made"] == [])
    }
}
