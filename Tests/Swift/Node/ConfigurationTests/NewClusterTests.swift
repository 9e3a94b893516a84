import Configuration
import Settings
import Testing

@Suite("The file of a new cluster")
struct NewClusterTests {
    private func create(_ hosts: [String]) throws(ConfigurationFailure) -> ClusterConfiguration {
        try NewCluster(name: "tea", hosts: hosts, shardsCount: 1, folder: "/etc").configuration
    }

    @Test("has the zones of its hosts")
    func zones() throws {
        let nodes = try create(["a@one", "::1@\"two\"", "a@one"]).nodes
        #expect(nodes.map(\.zone) == ["one", "\"two\"", "one"])
        #expect(nodes.map(\.peerAddress) == ["a:7081", "[::1]:7081", "a:7082"])
    }

    @Test(
        "refuses zones that cannot be meant",
        arguments: [
            (["a@one", "b"], "\"b\" has no zone"), (["a@"], "\"a\" has no zone"),
            (["a@one", "a@two"], "two zones"), (["@one"], "\"host\""),
        ])
    func refused(hosts: [String], words: String) throws {
        let failure = try #require(throws: ConfigurationFailure.self) { try create(hosts) }
        #expect(failure.problems[0].message.contains(words))
    }

    @Test("expects backups only once it has an age for them")
    func backups() throws {
        #expect(try !create(["a"]).settings.node.expectsBackups)
        let text = """
            { cluster: "tea", stateDirectory: ".", backup: { ageSecondsMaximum: 691200 },
              nodes: [{ id: 1, peerPort: 1, clientPort: 2, adminPort: 3 }] }
            """
        let file = try ClusterConfiguration.read(Array(text.utf8), file: "", folder: "/etc")
        #expect(file.settings.node.expectsBackups)
    }
}
