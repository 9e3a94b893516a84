import Configuration
import SystemIO
import Testing

@Suite struct TrustedNetworksTests {
    private func read(_ list: String?) throws(ConfigurationFailure) -> TrustedNetworks {
        let text = """
            { cluster: "tea", stateDirectory: "state",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],
              \(list.map { "trustedNetworks: \($0)" } ?? "") }
            """
        return try ClusterConfiguration.read(Array(text.utf8), file: "a.json5", folder: "/")
            .trustedNetworks
    }

    /// The node's own address is 192.0.2.1.
    @Test(arguments: [
        ("", "127.0.0.1", true), ("", "127.8.9.10", true), ("", "::1", true),
        ("", "::ffff:127.0.0.1", true), ("", "192.0.2.1", true), ("", "192.0.2.2", false),
        ("", "128.0.0.1", false), ("", "::2", false), ("", "7f00::1", false),
        ("10.0.0.0/24", "10.0.0.255", true), ("10.0.0.0/24", "10.0.1.0", false),
        ("10.0.0.0/24", "::ffff:10.0.0.7", true), ("10.0.0.0/24", "a00::7", false),
        ("172.16.0.0/12", "172.31.255.255", true), ("172.16.0.0/12", "172.32.0.0", false),
        ("10.0.0.5", "10.0.0.5", true), ("10.0.0.5", "10.0.0.4", false),
        ("::ffff:10.0.0.0/120", "10.0.0.7", true), ("::ffff:10.0.0.5", "10.0.0.5", true),
        ("2001:db8::/33", "2001:db8:7fff::1", true), ("2001:db8::/33", "2001:db8:8000::1", false),
        ("0.0.0.0/0", "203.0.113.7", true), ("0.0.0.0/0", "2001:db8::1", false),
        ("::/0", "2001:db8::1", true), ("::/0", "::ffff:203.0.113.7", false),
    ])
    func `a source is trusted if it is this machine or in a listed network`(
        network: String, source: String, isTrusted: Bool
    ) throws {
        let networks = try read(network.isEmpty ? nil : "[\"\(network)\"]")
        let from = try #require(SocketAddress(host: source, port: 40_000))
        let own = try #require(SocketAddress(host: "192.0.2.1", port: 8_081))
        #expect(networks.include(from, connectedTo: own) == isTrusted)
    }

    @Test(arguments: [
        #""""#, #""/""#, #""10.0.0""#, #""10.0.0.0/""#, #""10.0.0.0/33""#, #""10.0.0.0/-1""#,
        #""10.0.0.5/24""#, #""10.0.0.0/8/8""#, #""::/129""#, #""::ffff:0.0.0.0/95""#,
        #""proxy.example""#, #""*""#, #""10.0.0.1\u0000x""#, "10", "null",
    ])
    func `anything but an address or a network is refused with its line`(element: String) {
        let failure = #expect(throws: ConfigurationFailure.self) { try read("[\(element)]") }
        #expect(failure?.problems.map(\.line) == [3])
    }

    @Test(arguments: [
        ("http://203.0.113.7/", "", true, 1), ("https://203.0.113.7/", "", false, 0),
        ("http://127.0.0.1/", "", false, 0), ("http://localhost/", "", false, 0),
        ("http://203.0.113.7/", "trustedNetworks: []", false, 1),
        ("http://203.0.113.7/", "trustedNetworks: ['203.0.113.0/24']", false, 0),
        ("http://app.test/", "proxy: { url: 'http://127.0.0.1:3128' }", true, 1),
    ])
    func `a hook without TLS on another machine needs the list`(
        url: String, members: String, lacksList: Bool, warningsCount: Int
    ) throws {
        let text = """
            { cluster: "tea", stateDirectory: "state",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],
              hooks: [{ name: "app", url: "\(url)", events: ["message"] }], \(members) }
            """
        let file = try ClusterConfiguration.read(Array(text.utf8), file: "a.json5", folder: "/")
        #expect(file.lacksTrustedNetworks(for: file.nodes[0].id) == lacksList)
        #expect(file.plainTextWarnings().count == warningsCount)
    }

    @Test func `the list is bounded`() throws {
        let list = { "[\(String(repeating: #""10.0.0.1","#, count: $0))]" }
        #expect(try read(list(256)).isGiven)
        #expect(throws: ConfigurationFailure.self) { try read(list(257)) }
    }

    @Test func `an empty list is an answer, and a missing one is not`() throws {
        #expect(try read("[]").isGiven && !read(nil).isGiven)
    }
}
