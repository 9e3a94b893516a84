import Configuration
import Settings
import Testing

@Suite struct AppConfigurationTests {
    private func settings(_ accounts: String) throws(ConfigurationFailure) -> NodeSettings {
        let text = """
            { cluster: "tea", stateDirectory: "state", accounts: { \(accounts) },
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }] }
            """
        return try ClusterConfiguration.read(Array(text.utf8), file: "a.json5", folder: "/etc")
            .settings.node
    }

    @Test func `registration is closed and no app has a key, unless the file says so`() throws {
        #expect(try !settings("").gateway.isRegistrationOpen && settings("").appKeys.isEmpty)
        let given = try settings(#"openRegistration: true, appKeys: ["app", "app-2"]"#)
        #expect(given.gateway.isRegistrationOpen && given.appKeys == ["app", "app-2"])
    }

    @Test(
        arguments: [
            ("", .everybody), ("appKeys: []", .everybody), ("strict: true", .everybody),
            (#"appKeys: ["shop"]"#, .sharedChat), (#"reach: "shared_chat""#, .sharedChat),
            (#"appKeys: ["shop"], reach: "everybody""#, .everybody),
        ] as [(String, AccountReach)])
    func `the users of an app are confined to their chats`(accounts: String, reach: AccountReach)
        throws
    {
        #expect(try settings(accounts).gateway.reach == reach)
    }

    @Test(
        arguments: [
            (
                "http://10.0.0.1:8082/#r=a/b",
                "ssh -L 8082:10.0.0.1:8082 10.0.0.1 http://localhost:8082/#r=a/b"
            ),
            (
                "http://[fd00::1]:8081/#r",
                "ssh -L 8081:[fd00::1]:8081 fd00::1 http://localhost:8081/#r"
            ),
            (
                "http://a.example/chat/#r",
                "ssh -L 8081:a.example:80 a.example http://localhost:8081/chat/#r"
            ),
            ("https://a.example/#r", nil), ("http://127.0.0.1:8081/#r", nil),
            ("http://[::1]:8081/#r", nil),
        ] as [(String, String?)])
    func `only a plain link to another machine needs a tunnel`(link: String, expected: String?) {
        #expect(Tunnel(to: link).map { "\($0.command) \($0.link)" } == expected)
    }

    @Test(arguments: [
        "openRegistration: 0", "strict: false", #"appKeys: "app""#, #"appKeys: ["../admin"]"#,
        #"appKeys: [""]"#,
        #"appKeys: ["a", "a"]"#, #"appKeys: ["1", "2", "3", "4", "5", "6", "7", "8", "9"]"#,
    ])
    func `a wrong value is refused with its key`(accounts: String) {
        let failure = #expect(throws: ConfigurationFailure.self) { try settings(accounts) }
        #expect(failure?.description.contains(accounts.prefix { $0 != ":" }) == true)
    }
}
