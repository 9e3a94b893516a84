import AdminWire
import Base
import clusterctl
import HTTPWire
import SystemIO
import Testing

struct AccountCommandTests {
    static let hash = "$y$j9T$abcdefghijklmnop$ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopq"

    private static func imported(_ user: UInt64) -> AdminResponder.Reply {
        .init(status: 201, body: UserImported(user: UserID(user)).encoded())
    }

    private static func importing(
        _ replies: [AdminResponder.Reply], in format: ClusterFormat = .oldestServed
    ) throws -> TestCluster {
        let status = UpgradeStatus(node: NodeID(1), isFenced: false, format: format, nodes: [])
        return try TestCluster([
            [
                "POST /admin/v1/users": replies,
                "GET /admin/v1/upgrade": [.init(body: status.encoded())],
            ]
        ])
    }

    private static func posts(to cluster: TestCluster) -> [HTTPRequest] {
        cluster.responders.first??.requests.filter { $0.method == .post } ?? []
    }

    private static let anna = UserStatus(
        user: UserID(1), name: "anna", displayName: "Anna", devices: [DeviceID(5)], chats: 2,
        home: NodeID(3))

    @Test("an account is shown, by name or by number")
    func showsUser() throws {
        let reply = AdminResponder.Reply(body: Self.anna.encoded())
        let cluster = try TestCluster([
            ["GET /admin/v1/users?name=anna": [reply], "GET /admin/v1/users/1": [reply]]
        ])
        let (status, output, _) = cluster.run("user", "show", "anna")
        #expect(status == .good)
        #expect(
            output == """
                user          u1
                name          anna
                display name  Anna
                chats         2
                home          n3
                devices       d5

                """)
        #expect(cluster.run("user", "show", "u1", "--id").output == output)
    }

    @Test("an account is disabled, and shown as it is then")
    func disables() throws {
        var disabled = Self.anna
        disabled.isDisabled = true
        disabled.devices = []
        let path = "POST /admin/v1/users/anna/change"
        let cluster = try TestCluster([[path: [.init(body: disabled.encoded())]]])
        let (status, output, _) = cluster.run("user", "disable", "anna")
        #expect(status == .good)
        #expect(output.hasSuffix("devices       -\nstate         disabled\n"))
        let body = try #require(cluster.responders.first??.requests.first?.body)
        #expect(try AccountChange.decode(body) == AccountChange(.disable))
    }

    @Test("one device is removed, or all")
    func revokes() throws {
        let path = "POST /admin/v1/users/1/change"
        let reply = AdminResponder.Reply(body: Self.anna.encoded())
        for (words, device) in [(["--device", "d4"], DeviceID(4)), ([], nil)] {
            let cluster = try TestCluster([[path: [reply]]])
            #expect(cluster.run(["user", "revoke", "1", "--id"] + words).status == .good)
            let body = try #require(cluster.responders.first??.requests.first?.body)
            #expect(try AccountChange.decode(body) == AccountChange(.revoke, device: device))
        }
        #expect(
            try TestCluster([nil]).run("user", "revoke", "anna", "--device", "x").status == .usage)
    }

    @Test("a new password is printed once, and only its hash is sent")
    func resetsPassword() throws {
        let path = "POST /admin/v1/users/anna/change"
        let cluster = try TestCluster([[path: [.init(body: Self.anna.encoded())]]])
        let (status, output, _) = cluster.run("user", "reset-password", "anna")
        #expect(status == .good)
        let password = String(output.dropLast())
        #expect(password.count == 16)
        let body = try #require(cluster.responders.first??.requests.first?.body)
        let hash = try #require(try AccountChange.decode(body).hash)
        #expect(try PasswordHasher.verify(Bytes(password), against: hash))
    }

    @Test("devices are listed with their apps")
    func listsDevices() throws {
        let list = DeviceList(devices: [
            DeviceStatus(
                device: DeviceID(4), client: "Harbor 2.4",
                lastSeen: WallTime(milliseconds: 1_797_465_600_000), hasPush: true),
            DeviceStatus(
                device: DeviceID(5), client: "", lastSeen: WallTime(milliseconds: 0),
                hasPush: false),
        ])
        let cluster = try TestCluster([
            ["GET /admin/v1/users/anna/devices": [.init(body: list.encoded())]]
        ])
        let (status, output, _) = cluster.run("user", "devices", "anna")
        #expect(status == .good)
        #expect(
            output == """
                DEVICE  APP         LAST USE    PUSH
                d4      Harbor 2.4  2026-12-17  on
                d5      -           -           off

                """)
    }

    @Test("a request goes on to the next node if one is down or has no quorum")
    func triesNextNode() throws {
        let request = "GET /admin/v1/users?name=anna"
        let cluster = try TestCluster([
            nil, [request: [Scripts.rejection(503, "no_quorum", "no leader")]],
            [request: [.init(body: Self.anna.encoded())]],
        ])
        #expect(cluster.run("user", "show", "anna", "--json").status == .good)
    }

    @Test("of several nodes' failures the most informative one is printed")
    func printsMostInformativeFailure() throws {
        let cluster = try TestCluster([
            ["GET /admin/v1/users?name=anna": [Scripts.rejection(503, "no_quorum", "no leader")]],
            nil,
        ])
        let (status, _, errors) = cluster.run("user", "show", "anna")
        #expect(status == .bad)
        #expect(errors == "no leader (no_quorum)\n")
    }

    @Test("a missing account exits with 1, a cluster that is down with 3")
    func isMissing() throws {
        let cluster = try TestCluster([
            ["GET /admin/v1/users?name=bob": [Scripts.rejection(404, "not_found", "no such user")]]
        ])
        let (status, _, errors) = cluster.run("user", "show", "bob")
        #expect(status == .bad)
        #expect(errors == "no such user (not_found)\n")
        #expect(try TestCluster([nil, nil]).run("user", "show", "bob").status == .unreachable)
    }

    @Test("a token is printed alone")
    func issuesToken() throws {
        let issued = IssuedToken(
            token: "abc", user: UserID(1), device: DeviceID(2),
            expires: WallTime(milliseconds: 9))
        let cluster = try TestCluster([
            ["POST /admin/v1/tokens": [.init(status: 201, body: issued.encoded())]]
        ])
        let (status, output, _) = cluster.run("token", "issue", "anna", "--device", "shell")
        #expect(status == .good)
        #expect(output == "abc\n")
        let body = try #require(cluster.responders.first??.requests.first?.body)
        #expect(try TokenRequest.decode(body) == TokenRequest(name: "anna", device: "shell"))
    }

    @Test("an import reports every line, continues after errors, and exits with 1 if any failed")
    func imports() throws {
        let cluster = try Self.importing([
            Self.imported(11), Scripts.rejection(409, "name_taken", "the name is taken"),
            Self.imported(12),
        ])
        try cluster.write(
            "accounts",
            """
            # name, display name, hash
            anna\tAnna: A.\t\(Self.hash)

            bob:Bob:\(Self.hash)
            cleo:Cleo:letmein
            not an account
            {"name":"dora","hash":"\(Self.hash)"}
            {"name":
            """)
        let (status, output, _) = cluster.run("user", "import", cluster.folder.path(of: "accounts"))
        #expect(status == .bad)
        #expect(
            output == """
                line 2: anna imported as u11
                line 4: bob failed: the name is taken (name_taken)
                line 5: failed: expected a crypt(3) hash such as $y$j9T$...: hash passwords first
                line 6: failed: expected three fields separated by tabs: name, display name, hash
                line 7: dora imported as u12
                line 8: failed: not valid JSON
                2 imported, 4 failed

                """)
        let bodies = try Self.posts(to: cluster).map {
            try UserImport.decode($0.body)
        }
        #expect(
            bodies == [
                UserImport(name: "anna", displayName: "Anna: A.", hash: Self.hash),
                UserImport(name: "bob", displayName: "Bob", hash: Self.hash),
                UserImport(name: "dora", displayName: "dora", hash: Self.hash),
            ])
    }

    @Test("an import leaves out an address with a control character, and says where")
    func importsWithoutAddress() throws {
        let cluster = try Self.importing([Self.imported(11)])
        try cluster.write(
            "accounts",
            #"{"name":"anna","email":"a@mail.example\r\nBcc: b","hash":"\#(Self.hash)"}"#)
        let (status, output, errors) = cluster.run(
            "user", "import", cluster.folder.path(of: "accounts"))
        #expect(status == .good && output == "line 1: anna imported as u11\n1 imported, 0 failed\n")
        #expect(errors.contains("line 1: the e-mail address has a control character"))
        let body = try #require(Self.posts(to: cluster).first?.body)
        #expect(try UserImport.decode(body).email == nil)
    }

    @Test("an import of a history leaves out such an address, too")
    func importsHistoryWithoutAddress() throws {
        let cluster = try TestCluster([[:]])
        try cluster.write(
            "history.jsonl",
            #"""
            {"kind":"user","external":"U1","email":"ida@mail.example"}
            {"kind":"user","external":"U2","email":"ole@mail.example\nBcc: b"}
            """#)
        let file = cluster.folder.path(of: "history.jsonl")
        let (status, output, errors) = cluster.run("import", file, "--lines")
        #expect(status == .good && output.contains("ida@mail.example"))
        #expect(output.contains("U2") && !output.contains("ole@mail.example"))
        #expect(errors.contains("line 2: the e-mail address of U2 has a control character"))
    }

    @Test("imports and exports refuse a cluster in an older format, and change nothing")
    func refusesOlderFormat() throws {
        let cluster = try Self.importing([Self.imported(11)], in: .fifth)
        try cluster.write("accounts", "anna:Anna:\(Self.hash)\n")
        try cluster.write("history.jsonl", #"{"kind":"user","external":"U1"}"#)
        for words: [String] in [
            ["user", "import", cluster.folder.path(of: "accounts")],
            ["import", cluster.folder.path(of: "history.jsonl")], ["user", "export", "anna"],
        ] {
            let (status, _, errors) = cluster.run(words)
            #expect(status == .bad && errors.contains("the cluster writes format 5"), "\(errors)")
        }
        #expect(Self.posts(to: cluster).isEmpty)
    }

    @Test("an import prints JSON for each line")
    func importsAsJSON() throws {
        let cluster = try Self.importing([Self.imported(11)])
        try cluster.write("accounts", "anna:Anna:\(Self.hash)\n")
        let file = cluster.folder.path(of: "accounts")
        let (status, output, _) = cluster.run("user", "import", file, "--json")
        #expect(status == .good)
        #expect(output == "{\"line\":1,\"name\":\"anna\",\"user\":\"11\"}\n")
    }

    @Test("an import reads a file that an editor on Windows has written")
    func importsFromWindows() throws {
        let cluster = try Self.importing([Self.imported(11)])
        try cluster.write("accounts", "\u{FEFF}anna\tAnna\t\(Self.hash)\r\n")
        let file = cluster.folder.path(of: "accounts")
        let (status, output, _) = cluster.run("user", "import", file)
        #expect(status == .good)
        #expect(output == "line 1: anna imported as u11\n1 imported, 0 failed\n")
        let body = try #require(Self.posts(to: cluster).first?.body)
        #expect(try UserImport.decode(body).name == "anna")
    }

    @Test("an import says where it stopped if no node answers")
    func stops() throws {
        let cluster = try TestCluster([nil, nil])
        try cluster.write("accounts", "\nanna:Anna:\(Self.hash)\nbob:Bob:\(Self.hash)\n")
        let file = cluster.folder.path(of: "accounts")
        let (status, _, errors) = cluster.run("user", "import", file)
        #expect(status == .unreachable)
        #expect(errors.hasPrefix("stopped at line 2 (anna)"))
    }

    @Test("an import stops without a quorum, instead of failing line by line")
    func stopsWithoutQuorum() throws {
        let rejection = Scripts.rejection(503, "no_quorum", "no leader")
        let cluster = try Self.importing([rejection])
        try cluster.write("accounts", "anna:Anna:\(Self.hash)\nbob:Bob:\(Self.hash)\n")
        let file = cluster.folder.path(of: "accounts")
        let (status, _, errors) = cluster.run("user", "import", file)
        #expect(status == .bad)
        #expect(errors.hasPrefix("stopped at line 1 (anna)"))
        #expect(Self.posts(to: cluster).count == 1)
    }

    @Test(
        "a password in clear is never sent or printed",
        arguments: [
            "hunter2hunter2hunter2hunter2", "$hunter2$", "$1$hunter2", "$y$hunter2 with spaces$abc",
            "*", "$zz$hunter2hunter2$hunter2hunter2",
        ])
    func keepsPasswords(_ password: String) throws {
        let cluster = try Self.importing([Self.imported(11)])
        try cluster.write("accounts", "anna\tAnna\t\(password)\n")
        let file = cluster.folder.path(of: "accounts")
        let (status, output, errors) = cluster.run("user", "import", file)
        #expect(status == .bad)
        #expect(!(output + errors).contains("hunter2"))
        #expect(cluster.responders.first??.requests.isEmpty == true)
    }
}
