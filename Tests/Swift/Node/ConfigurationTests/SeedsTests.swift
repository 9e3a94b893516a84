import Configuration
import Settings
import Testing

@Suite("Seeds")
struct SeedsTests {
    private static let node = "{ id: 4, peerPort: 7084, clientPort: 8084, adminPort: 9084"

    private func read(_ members: String) throws(ConfigurationFailure) -> ClusterConfiguration {
        let text = #"{ cluster: "tea", stateDirectory: "state", \#(members) }"#
        return try .read(Array(text.utf8), file: "config.json5", folder: "/etc/rookery")
    }

    @Test("are names or addresses with ports, and their node needs only one role")
    func valid() throws {
        let seeds = ["10.0.0.1:7081", "[::1]:7082", "n3.example:7083"]
        let configuration = try read(
            #"seeds: \#(seeds), nodes: [\#(Self.node), roles: ["gateway"] }]"#)
        #expect(configuration.seeds.map(\.description) == seeds)
        #expect(configuration.groups.first?.kind == .coordination)
    }

    @Test(
        "are refused with the reason",
        arguments: [
            (#"seeds: [], nodes: [\#(node) }]"#, "must have 1 to 512"),
            (#"seeds: ["a"], nodes: [\#(node) }]"#, "must be a list like"),
            (#"seeds: ["::1:7"], nodes: [\#(node) }]"#, "must be a list like"),
            (#"seeds: ["a:1"], shards: 4, nodes: [\#(node) }]"#, #"must not have "shards""#),
            (#"seeds: ["a:1"], nodes: [\#(node) }, \#(node) }]"#, "only its own node"),
        ])
    func invalid(members: String, sentence: String) {
        let failure = #expect(throws: ConfigurationFailure.self) { try read(members) }
        #expect(failure?.problems.contains { $0.description.contains(sentence) } == true)
    }
}
