import AdminWire
import Base
import HTTPWire
import Testing
import clusterctl

struct AccessCommandTests {
    private static let change = "POST /admin/v1/users/anna/change"

    private static var anna: AdminResponder.Reply {
        var anna = UserStatus(
            user: UserID(1), name: "anna", displayName: "Anna", devices: [], chats: 2,
            home: NodeID(3))
        var access = AccessSummary(hasPassword: true)
        (access.recoveryEmail, access.standing) = ("anna@example.org", .confirmed)
        access.recoveryCodesCount = 9
        anna.access = access
        return .init(body: anna.encoded())
    }

    @Test("an account shows its recovery address, its password and its second factor")
    func showsAccess() throws {
        let cluster = try TestCluster([["GET /admin/v1/users?name=anna": [Self.anna]]])
        let expected = """
            recovery      anna@example.org (confirmed)
            password      yes
            totp          on, recovery codes left: 9

            """
        #expect(cluster.run("user", "show", "anna").output.hasSuffix(expected))
    }

    @Test("log-ins are listed as a table or as JSON")
    func logIns() throws {
        var logIn = LogInStatus(id: "5-1", device: DeviceID(5), client: "web")
        (logIn.began, logIn.ip) = (WallTime(milliseconds: 1_500), "::1")
        let list = LogInStatusList(logIns: [logIn])
        let path = "GET /admin/v1/users/anna/logins"
        let cluster = try TestCluster([[path: [.init(body: list.encoded())]]])
        let expected = """
            LOG-IN  DEVICE  APP  BEGAN                 REFRESHED  IP
            5-1     d5      web  1970-01-01T00:00:01Z  -          ::1

            """
        #expect(cluster.run("user", "logins", "anna").output == expected)
        let json = cluster.run("user", "logins", "anna", "--json").output
        #expect(try LogInStatusList.decode(Bytes(json)) == list)
    }

    @Test("an identity cannot send control characters to the terminal")
    func identities() throws {
        let list = IdentityList(identities: [IdentityStatus(id: "0a", external: "eva\u{1B}[2J")])
        let path = "GET /admin/v1/users/anna/identities"
        let cluster = try TestCluster([[path: [.init(body: list.encoded())]]])
        let output = cluster.run("user", "identities", "anna").output
        #expect(output.contains("eva") && !output.contains("\u{1B}"))
    }

    @Test(
        "each change sends its action",
        arguments: [
            ("revoke anna --login 5-1", AccountChange(.revokeLogIn, id: "5-1")),
            ("reset-totp anna", AccountChange(.resetFactor)),
            ("remove-password anna", AccountChange(.removePassword)),
            ("unlink anna 0a", AccountChange(.unlink, id: "0a")),
        ])
    func changes(line: String, expected: AccountChange) throws {
        let cluster = try TestCluster([[Self.change: [Self.anna]]])
        #expect(cluster.run(["user"] + line.split(separator: " ").map(String.init)).status == .good)
        let body = try #require(cluster.responders.first??.requests.first?.body)
        #expect(try AccountChange.decode(body) == expected)
    }

    @Test("a device and a log-in cannot be revoked in one command")
    func deviceOrLogIn() throws {
        let words = ["user", "revoke", "anna", "--device", "5", "--login", "5-1"]
        #expect(try TestCluster([nil]).run(words).status == .usage)
    }
}
