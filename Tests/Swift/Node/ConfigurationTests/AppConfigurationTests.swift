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

    @Test func `registration is open and no app has a key, unless the file says so`() throws {
        #expect(try settings("").gateway.isRegistrationOpen && settings("").appKeys.isEmpty)
        let given = try settings(#"openRegistration: false, appKeys: ["app", "app-2"]"#)
        #expect(!given.gateway.isRegistrationOpen && given.appKeys == ["app", "app-2"])
    }

    @Test(arguments: [
        "openRegistration: 0", #"appKeys: "app""#, #"appKeys: ["../admin"]"#, #"appKeys: [""]"#,
        #"appKeys: ["a", "a"]"#, #"appKeys: ["1", "2", "3", "4", "5", "6", "7", "8", "9"]"#,
    ])
    func `a wrong value is refused with its key`(accounts: String) {
        let failure = #expect(throws: ConfigurationFailure.self) { try settings(accounts) }
        #expect(failure?.description.contains(accounts.prefix { $0 != ":" }) == true)
    }
}
