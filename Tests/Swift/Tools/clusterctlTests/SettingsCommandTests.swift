import AdminWire
import Base
import Testing
import clusterctl
import HTTPWire

struct SettingsCommandTests {
    private static func settings(members: Int64, revision: UInt64 = 3) -> AdminResponder.Reply {
        var limits = MachineLimits()
        limits.chatMembersMaximum = Int(members)
        return .init(
            body: SettingsStatus(
                node: NodeID(1), isFenced: false, revision: revision, limits: limits
            ).encoded())
    }

    @Test("the newest limits are shown")
    func shows() throws {
        let request = "GET /admin/v1/settings"
        let cluster = try TestCluster([
            [request: [Self.settings(members: 100, revision: 2)]],
            [request: [Self.settings(members: 500)]],
        ])
        let (status, output, errors) = cluster.run("settings")
        #expect(status == .good)
        #expect(output.split(separator: "\n").contains("chats.membersMaximum                 500"))
        #expect(errors == "node 1 has older tables\n")
        #expect(cluster.run("settings", "--json").output.contains("\"revision\":3"))
    }

    @Test("a limit is set at the first node that can change the tables")
    func sets() throws {
        let request = "POST /admin/v1/settings"
        let cluster = try TestCluster([
            nil, [request: [Scripts.rejection(503, "not_ready", "not registered")]],
            [request: [Self.settings(members: 500)]],
        ])
        let (status, output, _) = cluster.run("set", "chats.membersMaximum", "500")
        #expect(status == .good)
        #expect(output.contains("500"))
        let body = try #require(cluster.responders.last??.requests.first?.body)
        #expect(
            try SettingsStatus.Setting.decode(body)
                == SettingsStatus.Setting(key: "chats.membersMaximum", value: 500))
    }

    @Test(
        "what cannot be set is refused before a node is asked",
        arguments: [
            (
                "chats.memberMaximum", "500",
                "unknown setting \"chats.memberMaximum\", did you mean \"chats.membersMaximum\"?"
            ),
            (
                "chats.membersMaximum", "1",
                "chats.membersMaximum must be 2 to 10000 members, not \"1\""
            ),
            (
                "chats.membersMaximum", "many",
                "chats.membersMaximum must be 2 to 10000 members, not \"many\""
            ),
            (
                "log.spareSegments", "2",
                "log.spareSegments is a setting of each node: change the configuration file and"
                    + " restart"
            ),
        ])
    func refuses(row: (key: String, value: String, message: String)) throws {
        let cluster = try TestCluster([[:]])
        let (status, _, errors) = cluster.run("set", row.key, row.value)
        #expect(status == .usage)
        #expect(errors == row.message + "\n")
        #expect(cluster.responders.first??.requests.isEmpty == true)
    }
}
