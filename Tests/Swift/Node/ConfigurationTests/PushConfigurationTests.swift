import Configuration
import Settings
import Testing

@Suite struct PushConfigurationTests {
    private static let apple =
        #"keyID: "ABC123DEFG", team: "DEF123GHIJ", topic: "org.example.chat""#

    /// `section` begins in line 3.
    private func settings(_ section: String) throws(ConfigurationFailure) -> PushSettings {
        let text = """
            { cluster: "tea", stateDirectory: "state",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],
              push: { \(section) } }
            """
        return try ClusterConfiguration.read(Array(text.utf8), file: "a", folder: "/etc")
            .settings.node.push
    }

    private func problems(_ section: String) -> [String] {
        #expect(throws: ConfigurationFailure.self) { try settings(section) }?
            .problems.map(\.description) ?? []
    }

    @Test func `a service is on only if its section is there`() throws {
        #expect(try settings("") == PushSettings())
        #expect(try settings("fcm: {}").providers == [.fcm])
        #expect(try settings("apns: { \(Self.apple) }").apns?.isSandbox == false)
    }

    @Test func `each key reaches its setting`() throws {
        let read = try settings(
            """
            texts: false, webpush: { contact: "https://example.org/us", url: "http://127.0.0.1:1" },
            fcm: { url: "https://localhost:2/" },
            apns: { \(Self.apple), environment: "sandbox", url: "http://[::1]:3" },
            """)
        #expect(!read.showsTexts && read.webPush?.contact == "https://example.org/us")
        #expect([read.webPush?.address, read.fcm?.address].map { $0?.port } == [1, 2])
        var apns = PushSettings.APNs(
            keyID: "ABC123DEFG", team: "DEF123GHIJ", topic: "org.example.chat")
        (apns.isSandbox, apns.address) = (true, HookAddress("http://[::1]:3"))
        #expect(read.apns == apns)
    }

    @Test func `a service has badges unless it turns them off`() throws {
        let read = try settings("fcm: { badges: false }, apns: { \(Self.apple), badges: true }")
        #expect(read.providersWithoutBadges == [.fcm])
    }

    @Test func `further apps at APNs are listed once`() throws {
        let more = #"otherTopics: ["b", "org.example.chat", "a", "b"], sandboxKeyID: "GHI123JKLM""#
        let apns = try settings("apns: { \(Self.apple), \(more) }").apns
        #expect(apns?.otherTopics == ["b", "a"] && apns?.sandboxKeyID == "GHI123JKLM")
    }

    @Test func `allowed hosts get the form that subscriptions are compared with`() throws {
        let list = #""Push.Example", "*.A.example:8443", "b.example:443", "127.0.0.1:081""#
        #expect(
            try settings("hostsAllowed: [\(list)]").hostsAllowed
                == ["push.example", "*.a.example:8443", "b.example", "127.0.0.1:81"])
    }

    @Test(arguments: [
        "", "*", "*.", "*a.example", "a.*.example", "https://a.example", "a.example/", "a..example",
        "a.example:", "a.example:0", "a.example:65536", "a.example:+1", "[::1]", "a_b.example",
        "bücher.example", " a.example",
    ])
    func `a wrong host is named with its line`(host: String) {
        let found = problems("hostsAllowed: [\"a.example\",\n\"\(host)\"]")
        #expect(found.count == 1)
        #expect(found.first?.hasPrefix(#"a:4: each of "hostsAllowed" in "push" must be"#) == true)
    }

    @Test func `the list of hosts has bounds`() throws {
        func list(_ count: Int) -> String {
            "hostsAllowed: [\((0..<count).map { "\"h\($0).example\"," }.joined())]"
        }
        #expect(try settings(list(32)).hostsAllowed.count == 32)
        let expected = [#"a:3: "hostsAllowed" in "push" must be a list of 1 to 32 hosts"#]
        #expect(problems(list(33)) == expected && problems(list(0)) == expected)
    }

    @Test(arguments: [
        ("ops@example.org", "an address like"), ("mailto: ops@example.org", "an address like"),
        ("mailto:<ops@example.org>", "an address like"), ("mailto:@example.org", "an address like"),
        ("http://example.org", "an address like"),
        ("https://example.org/" + String(repeating: "a", count: 237), "an address like"),
        ("mailto:ops@localhost", "Apple"), ("https://localhost:8081", "Apple"),
        ("mailto:ops@chat.Local", "Apple"), ("mailto:ops@chat.invalid", "Apple"),
    ])
    func `a contact that a service would refuse stops the start`(contact: String, cause: String) {
        let found = problems("webpush: {\ncontact: \"\(contact)\" }")
        #expect(found.count == 1)
        #expect(found.first?.hasPrefix(#"a:4: "contact" in "webpush" must be"#) == true)
        #expect(found.first?.contains(cause) == true)
    }

    @Test(arguments: [
        ("webPush: {}", #"unknown key "webPush" in "push" (did you mean "webpush"?)"#),
        ("webpush: {}", #""contact" in "webpush" is missing"#),
        ("fcm: true", #""fcm" in "push" must be an object"#),
        (#"fcm: { uri: "" }"#, #"unknown key "uri" in "fcm" (did you mean "url"?)"#),
        (#"fcm: { url: "http://127.0.0.1/v1" }"#, #""url" in "fcm" must be an address without"#),
        (#"fcm: { url: "127.0.0.1:80" }"#, #""url" in "fcm" must be an address without"#),
        (#"texts: "no""#, #""texts" in "push" must be true or false"#),
        (
            "apns: { \(apple), environment: \"sandbx\" }",
            #""environment" in "apns" must be "production" or "sandbox" (did you mean "sandbox"?)"#
        ),
        ("apns: { \(apple.replacing("ABC", with: "AuthKey_ABC")) }", #""keyID" in "apns" must"#),
        ("apns: { \(apple.replacing("GHIJ", with: "ghij")) }", #""team" in "apns" must be 10"#),
        ("apns: { \(apple.replacing("chat", with: #"a\r\nb"#)) }", #""topic" in "apns" must be"#),
        (#"apns: { \#(apple), otherTopics: ["a b"] }"#, #"each of "otherTopics" in "apns" must"#),
        (
            "apns: { \(apple), otherTopics: [\(String(repeating: #""a","#, count: 9))] }",
            #""otherTopics" in "apns" must be a list of up to 8"#
        ),
        (#"apns: { \#(apple), sandboxKeyID: "a" }"#, #""sandboxKeyID" in "apns" must be 10"#),
        (
            #"apns: { \#(apple), environment: "sandbox", sandboxKeyID: "GHI123JKLM" }"#,
            #""sandboxKeyID" in "apns" must be left out"#
        ),
    ])
    func `an error says what and where`(section: String, message: String) {
        let found = problems(section)
        #expect(found.count == 1 && found.first?.hasPrefix("a:3: \(message)") == true, "\(found)")
    }

    @Test func `all errors come at once`() {
        #expect(problems("apns: {}, webpush: {}, texts: 1").count == 5)
    }

    @Test(arguments: [
        "single-node", "three-nodes", "five-nodes", "six-nodes-three-zones", "three-regions",
    ])
    func `a sample has Web Push, like a new cluster`(name: String) throws {
        let sample = try ClusterConfiguration.load(ReferenceTests.configurations + name + ".json5")
        let new = try NewCluster(name: "tea", hosts: ["a"], shardsCount: 1, folder: "/etc")
        #expect(sample.settings.node.push.providers == [.webPush])
        #expect(sample.settings.node.push == new.configuration.settings.node.push)
    }

    @Test(arguments: [
        "single-node", "three-nodes", "five-nodes", "six-nodes-three-zones", "three-regions",
    ])
    func `a sample lets anybody register, unlike a new cluster`(name: String) throws {
        let sample = try ClusterConfiguration.load(ReferenceTests.configurations + name + ".json5")
        let new = try NewCluster(name: "tea", hosts: ["a"], shardsCount: 1, folder: "/etc")
        #expect(sample.settings.node.gateway.isRegistrationOpen)
        #expect(!new.configuration.settings.node.gateway.isRegistrationOpen)
    }

    @Test func `the reference has the defaults`() throws {
        let bytes = Array(ReferenceText.text().utf8)
        let reference = try ClusterConfiguration.read(bytes, file: "a", folder: "/")
        #expect(reference.settings.node.push == PushSettings())
    }
}
