import Base
import Configuration
import Glibc
import Placement
import Settings
import TestSupport
import Testing

private let opening = """
    {
      cluster: "tea",
      stateDirectory: "state",
      nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }],

    """

private func read(_ text: String) throws(ConfigurationFailure) -> ClusterConfiguration {
    try .read(Array(text.utf8), file: "config.json5", folder: "/etc/rookery")
}

/// The errors of an invalid configuration.
private func problems(_ text: String) -> [String] {
    do throws(ConfigurationFailure) {
        _ = try read(text)
        return []
    } catch {
        return error.problems.map(\.description)
    }
}

@Suite struct HookConfigurationTests {
    private func hooks(_ urls: [String], events: String = #""notify""#) -> String {
        let list = urls.enumerated().map {
            #"{ name: "h\#($0)", url: "\#($1)", events: [\#(events)] },"#
        }
        return opening + "hooks: [\(list.joined())] }"
    }

    @Test(arguments: [
        ("https://app.example", "app.example 443 /"),
        ("http://[::1]:81/a/?b=%20", "::1 81 /a/?b=%20"), ("http://[::1]?b", "::1 80 /?b"),
    ])
    func `an address has a host, a port and a target`(url: String, parts: String) throws {
        let address = try #require(read(hooks([url])).settings.node.hooks.first?.address)
        #expect("\(address.host) \(address.port) \(address.target)" == parts)
    }

    @Test(arguments: [
        "app.example", "ftp://a", "http://", "http://a:0", "http://a:b@c", "http://u@c",
        "http://a/b c", "http://a/%zz",
    ])
    func `a wrong address is named with its line`(url: String) {
        #expect(problems(hooks([url])).first?.contains(#"5: "url" in "hooks" must be"#) == true)
    }

    @Test func `a hook has badges unless it turns them off`() throws {
        let text = hooks(["http://a", "http://b"])
            .replacing(#""h1""#, with: #""h1", badges: false"#)
        #expect(try read(text).settings.node.hooks.map(\.hasBadges) == [true, false])
    }

    @Test func `one hook may check messages, and only it has a timeout`() throws {
        func check(_ keys: String) -> String {
            opening + #"hooks: [{ name: "a", url: "http://a", events: ["check"], \#(keys) }] }"#
        }
        let usual = try #require(read(check("")).settings.node.hooks.first?.check)
        #expect(usual.timeout == .milliseconds(1_500) && usual.onFailure == .wait)
        let keys = #"timeoutMilliseconds: 5000, onFailure: "accept""#
        let given = try #require(read(check(keys)).settings.node.hooks.first?.check)
        #expect(given.timeout == .seconds(5) && given.onFailure == .accept)
        for wrong in [
            check("timeoutMilliseconds: 5001"), check("timeoutMilliseconds: 0"),
            check(#"onFailure: "refuse""#), check("badges: false"),
            check("").replacing(#""check""#, with: #""check", "edit""#),
            check(#"onFailure: "wait""#).replacing("check", with: "edit"),
            hooks(["http://a", "http://b"], events: #""check""#),
        ] {
            #expect(problems(wrong).count == 1)
        }
    }

    @Test func `there are up to eight, with different names and known events`() {
        let urls = [String](repeating: "http://a", count: 8)
        #expect(problems(hooks(urls)).isEmpty)
        for wrong in [
            hooks(urls + ["http://a"]), hooks(urls).replacing("h1", with: "h0"),
            hooks(["http://a"], events: #""mesage""#), hooks(["http://a"], events: ""),
            hooks(["http://a"], events: #""added""#),
        ] {
            #expect(problems(wrong).count == 1)
        }
    }
}

@Suite struct ClusterConfigurationTests {
    @Test("apps are never sent to the address that stands for all")
    func allAddresses() throws {
        for (hosts, url) in [
            (#"host: "0.0.0.0""#, ""),
            (#"host: "10.0.0.1", bindHost: "0.0.0.0""#, "http://10.0.0.1:8081"),
        ] {
            let configuration = try read(opening.replacing("id: 1", with: "id: 1, " + hosts) + "}")
            #expect(configuration.descriptions.map(\.clientURL) == [url])
        }
    }

    @Test("a missing key has its default")
    func defaults() throws {
        let configuration = try read(opening + "}")
        #expect(configuration.cluster == "tea")
        #expect(configuration.stateDirectory == "/etc/rookery/state")
        #expect(configuration.secretDirectory == "/etc/rookery/state/secrets")
        #expect(configuration.shardsCount == 4)
        #expect(configuration.replicas == 3)
        let node = try #require(configuration.node(NodeID(1)))
        #expect(node.host == "127.0.0.1" && node.adminHost == "127.0.0.1")
        #expect(node.roles == [.coordination, .gateway, .storage])
        #expect(node.dataDirectory == "/etc/rookery/state/n1")
        #expect(node.coordinationPort == nil)
        #expect(node.clientURL == "http://127.0.0.1:8081")
        #expect(configuration.node(NodeID(2)) == nil)
    }

    @Test("a key changes its setting")
    func settings() throws {
        let configuration = try read(
            opening
                + """
                  raft: { electionTimeoutMillisecondsMinimum: 300, appendEntriesMaximum: 0x10 },
                  log: { segmentBytes: 1048576, batchBytesMaximum: 65536, },
                  accounts: { tokenLifetimeSeconds: 60, passwordHashCost: 2 },
                }
                """)
        let settings = configuration.settings
        #expect(settings.node.replica.raft.electionTimeoutMinimum == .milliseconds(300))
        #expect(settings.node.replica.raft.appendEntriesMaximum == 16)
        #expect(settings.node.log.segmentBytes == 1_048_576)
        #expect(settings.passwords.hashCost == 2)
    }

    @Test("clients get the address that the operator names")
    func clientURL() throws {
        func text(_ url: String) -> String {
            opening.replacing("id: 1,", with: "id: 1, clientURL: \"\(url)\",") + "}"
        }
        for (given, used) in [
            ("https://n1.chat.example", "https://n1.chat.example"),
            ("https://chat.example:8443/n1/", "https://chat.example:8443/n1"),
        ] {
            #expect(try read(text(given)).nodes.map(\.clientURL) == [used])
        }
        for bad in ["n1.chat.example", "ftp://a", "https://", "https://a b", "https://a?b=c"] {
            #expect(
                problems(text(bad)) == [
                    "config.json5:4: \"clientURL\" in \"nodes\" must be like"
                        + " \"https://n1.chat.example\", not \"\(bad)\""
                ])
        }
    }

    @Test("sites that may use the API are origins")
    func origins() throws {
        func text(_ list: String) -> String {
            opening + "  gateway: { originsAllowed: \(list) },\n}"
        }
        let read = try read(text(#"["https://app.example", "http://localhost:3000/"]"#))
        #expect(
            read.settings.node.gateway.originsAllowed == [
                "https://app.example", "http://localhost:3000",
            ])
        #expect(problems(text(#"["https://app.example/page"]"#)).count == 1)
        #expect(problems(text(#"["*", 3]"#)).count == 2)
        #expect(problems(text(#""https://app.example""#)).count == 1)
    }

    @Test("four-letter words are allowed by name, or all by a star")
    func words() throws {
        func text(_ list: String) -> String {
            opening + "  coordination: { wordsAllowed: \(list) },\n}"
        }
        #expect(try read(text(#"["dump"]"#)).settings.node.coordination.wordsAllowed == ["dump"])
        #expect(try read(text(#"["*"]"#)).settings.node.coordination.wordsAllowed == nil)
        #expect(problems(text(#"["dupm", 3]"#)).count == 2)
    }

    @Test("groups, ring and placement follow from the nodes")
    func derived() throws {
        let configuration = try read(
            """
            { cluster: "tea", stateDirectory: "/var/tea", shards: 2, nodes: [
              { id: 2, peerPort: 1, clientPort: 2, adminPort: 3, roles: ["gateway"] },
              { id: 1, peerPort: 4, clientPort: 5, adminPort: 6, roles: ["storage"] },
              { id: 3, peerPort: 7, clientPort: 8, adminPort: 9, coordinationPort: 10,
                roles: ["coordination"] },
            ] }
            """)
        #expect(configuration.nodes.map(\.id) == [NodeID(1), NodeID(2), NodeID(3)])
        #expect(configuration.ring.nodes == [NodeID(2)])
        #expect(configuration.groups.map(\.id.rawValue) == [0, 1, 100, 101])
        #expect(
            configuration.groups.map(\.kind) == [
                .coordination, .membership, .messages, .messages,
            ])
        #expect(configuration.groups.map(\.shard) == [nil, nil, ShardID(0), ShardID(1)])
        #expect(configuration.groups.first?.voters == [NodeID(3)])
        for group in configuration.groups.dropFirst() { #expect(group.voters == [NodeID(1)]) }
        #expect(configuration.node(NodeID(3))?.coordinationAddress == "127.0.0.1:10")
        #expect(configuration.node(NodeID(1))?.dataDirectory == "/var/tea/n1")
    }

    @Test(
        "coordination has five voters if there are five nodes, otherwise three or all nodes",
        arguments: [(1, 1), (2, 2), (3, 3), (4, 3), (5, 5), (6, 5), (9, 5)])
    func coordinationVoters(nodes: Int, voters: Int) throws {
        let list = (1...nodes).map { number in
            "{ id: \(number), peerPort: \(100 + number), clientPort: \(200 + number),"
                + " adminPort: \(300 + number) }"
        }
        let configuration = try read(
            "{ cluster: \"tea\", stateDirectory: \"s\", nodes: [\(list.joined(separator: ","))] }")
        let group = try #require(configuration.groups.first)
        #expect(group.kind == .coordination)
        #expect(group.id == GroupNumbers.coordination)
        #expect(Set(group.voters).count == voters)
        #expect(group.voters.contains(group.preferredLeader))
    }

    @Test("without a node for coordination there is no coordination group")
    func withoutCoordination() throws {
        let configuration = try read(
            """
            { cluster: "tea", stateDirectory: "/var/tea", shards: 1, nodes: [
              { id: 1, peerPort: 4, clientPort: 5, adminPort: 6, roles: ["gateway", "storage"] },
            ] }
            """)
        #expect(configuration.groups.map(\.kind) == [.membership, .messages])
    }

    struct InvalidText: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let text: String
        let problems: [String]
    }

    static let invalidTexts = [
        InvalidText(
            testDescription: "a misspelt key",
            text: opening + "  raft: {\n    electionTimeoutMilisecondsMinimum: 300,\n  },\n}",
            problems: [
                "config.json5:6: unknown key \"electionTimeoutMilisecondsMinimum\" in \"raft\""
                    + " (did you mean \"electionTimeoutMillisecondsMinimum\"?)"
            ]),
        InvalidText(
            testDescription: "a misspelt section", text: opening + "  raff: {},\n}",
            problems: ["config.json5:5: unknown key \"raff\" (did you mean \"raft\"?)"]),
        InvalidText(
            testDescription: "a key like none", text: opening + "  colour: 1,\n}",
            problems: ["config.json5:5: unknown key \"colour\""]),
        InvalidText(
            testDescription: "values of other types, all at once",
            text: opening + "  shards: \"four\",\n  raft: 5,\n  log: { segmentBytes: 1.5 },\n}",
            problems: [
                "config.json5:5: \"shards\" must be a whole number of 1 to 1024 groups, not a"
                    + " string",
                "config.json5:6: \"raft\" must be an object, not a number",
                "config.json5:7: \"segmentBytes\" in \"log\" must be a whole number of 4096 to"
                    + " 1073741824 bytes, not 1.5",
            ]),
        InvalidText(
            testDescription: "a value out of its range", text: opening + "  replicas: 8,\n}",
            problems: [
                "config.json5:5: \"replicas\" must be a whole number of 1 to 7 replicas, not 8"
            ]),
        InvalidText(
            testDescription: "a relation that does not hold",
            text: opening + "  raft: { heartbeatIntervalMilliseconds: 200 },\n}",
            problems: [
                "config.json5:5: \"raft\": electionTimeoutMillisecondsMinimum is 0.4 seconds, below"
                    + " three heartbeats of 0.2 seconds: one delayed packet would cause an election"
            ]),
        InvalidText(
            testDescription: "missing keys", text: "{}",
            problems: [
                "config.json5:1: \"cluster\" is missing",
                "config.json5:1: \"stateDirectory\" is missing",
                "config.json5:1: \"nodes\" is missing",
            ]),
        InvalidText(
            testDescription: "a name that is not plain",
            text: "{ cluster: \"Tea/..\", stateDirectory: \"s\",\n nodes: [] }",
            problems: [
                "config.json5:1: \"cluster\" must be 1 to 64 of a-z, 0-9 and \"-\", not \"Tea/..\"",
                "config.json5:2: \"nodes\" must have 1 to 512 elements",
            ]),
        InvalidText(
            testDescription: "two nodes with the same port",
            text: """
                { cluster: "tea", stateDirectory: "s", nodes: [
                  { id: 1, peerPort: 1, clientPort: 2, adminPort: 3 },
                  { id: 2, peerPort: 4, clientPort: 1, adminPort: 6 },
                  { id: 2, peerPort: 7, clientPort: 8, adminPort: 8 } ] }
                """,
            problems: [
                "config.json5:3: two nodes have the address 127.0.0.1:1",
                "config.json5:4: two nodes have the id 2",
                "config.json5:4: two nodes have the data directory /etc/rookery/s/n2",
                "config.json5:4: the node has the address 127.0.0.1:8 twice",
            ]),
        InvalidText(
            testDescription: "TLS without a key, for an unknown port",
            text: """
                { cluster: "tea", stateDirectory: "s", tls: { certificate: "c", required: ["web"] },
                  nodes: [{ id: 1, host: "n-1.tea", peerPort: 1, clientPort: 2, adminPort: 3 }] }
                """,
            problems: [
                #"config.json5:1: "key" in "tls" is missing"#,
                #"config.json5:1: "required" in "tls" must list some of"#
                    + #" ["client", "admin", "coordination", "peer"]"#,
            ]),
        InvalidText(
            testDescription: "an invalid node",
            text: """
                { cluster: "tea", stateDirectory: "s", nodes: [
                  { id: 0, host: "10.0.1", peerPort: 70000, clientPort: 2,
                    roles: ["storage", "cook"], port: 1 } ] }
                """,
            problems: [
                "config.json5:2: \"id\" in \"nodes\" must be a whole number of 1 to 65535, not 0",
                "config.json5:2: \"host\" in \"nodes\" must be a name or an IP address,"
                    + " not \"10.0.1\"",
                "config.json5:2: \"peerPort\" in \"nodes\" must be a whole number of 1 to 65535,"
                    + " not 70000",
                "config.json5:2: \"adminPort\" in \"nodes\" is missing",
                "config.json5:3: \"roles\" in \"nodes\" must be some of \"coordination\","
                    + " \"gateway\", \"storage\"",
                "config.json5:3: unknown key \"port\" in \"nodes\" (did you mean \"host\"?)",
            ]),
        InvalidText(
            testDescription: "no node for clients",
            text: """
                { cluster: "tea", stateDirectory: "s", nodes: [
                  { id: 1, peerPort: 1, clientPort: 2, adminPort: 3, roles: ["storage"] } ] }
                """,
            problems: ["config.json5:1: no node has the role \"gateway\""]),
        InvalidText(
            testDescription: "a word without quotes", text: "{\n  cluster: tea\n}",
            problems: ["config.json5:2: found \"tea\" where a value was expected"]),
        InvalidText(
            testDescription: "a duplicate key", text: "{\n  cluster: \"a\",\n  cluster: \"b\"\n}",
            problems: ["config.json5:3: duplicate key \"cluster\", first on line 2"]),
        InvalidText(
            testDescription: "an unclosed bracket", text: "{ nodes: [\n\n",
            problems: ["config.json5:3: the file ends where a value was expected"]),
        InvalidText(
            testDescription: "a list instead of an object", text: "[]",
            problems: ["config.json5:1: the file must hold an object, not a list"]),
        InvalidText(
            testDescription: "an empty file", text: "",
            problems: ["config.json5:1: the file ends where a value was expected"]),
    ]

    @Test("errors name the file, the line and the key", arguments: invalidTexts)
    func rejected(invalid: InvalidText) {
        #expect(problems(invalid.text) == invalid.problems)
    }

    @Test(
        "the default of a related key follows a key that is given alone",
        arguments: [
            ("progressIntervalMilliseconds: 200", 200, 600),
            ("progressIntervalMilliseconds: 50", 50, 300),
            ("silenceMillisecondsMaximum: 300", 100, 300),
            ("silenceMillisecondsMaximum: 9000", 1_000, 9_000),
        ])
    func relatedDefault(key: String, progress: Int, silence: Int) throws {
        let delivery = try read(opening + "  delivery: { \(key) },\n}").settings.node.delivery
        #expect(delivery.progressInterval == .milliseconds(progress))
        #expect(delivery.silenceMaximum == .milliseconds(silence))
    }

    @Test("a missing file is an error")
    func missing() {
        #expect(
            throws: ConfigurationFailure.self,
            performing: { try ClusterConfiguration.load("/nowhere/config.json5") })
    }

    @Test("relative paths start from the file itself, unless its data is beside the link to it")
    func link() throws {
        var template = Array("/tmp/rookery-link-XXXXXX".utf8CString)
        let folder = String(cString: try #require(mkdtemp(&template)))
        let (file, link) = (folder + "/right/config.json5", folder + "/left/config.json5")
        defer {
            unlink(file)
            unlink(link)
            for path in ["/left/state/n1", "/left/state", "/left", "/right", ""] {
                rmdir(folder + path)
            }
        }
        for path in ["/left", "/right"] { mkdir(folder + path, 0o700) }
        let stream = try #require(fopen(file, "w"))
        fputs(
            """
            {cluster: "c", stateDirectory: "state",
             nodes: [{id: 1, peerPort: 1, clientPort: 2, adminPort: 3}]}
            """, stream)
        fclose(stream)
        #expect(symlink(file, link) == 0)
        #expect(try ClusterConfiguration.load(link).stateDirectory == folder + "/right/state")
        #expect(try ClusterConfiguration.load(file).stateDirectory == folder + "/right/state")
        for path in ["/left/state", "/left/state/n1"] { mkdir(folder + path, 0o700) }
        #expect(try ClusterConfiguration.load(link).stateDirectory == folder + "/left/state")
    }

    @Test("no input makes the reader trap, and rejected input has an error", .needsOptimizer)
    func noise() {
        var random = SeededRandom(seed: 2)
        let reference = Array(ReferenceText.text().utf8)
        for _ in 0..<600 {
            var bytes = reference
            switch random.below(3) {
            case 0: bytes.removeSubrange(random.below(bytes.count)...)
            case 1: bytes[random.below(bytes.count)] ^= UInt8(1 << random.below(8))
            default: bytes.insert(UInt8(random.below(256)), at: random.below(bytes.count))
            }
            do throws(ConfigurationFailure) {
                _ = try ClusterConfiguration.read(bytes, file: "f", folder: "/")
            } catch {
                #expect(!error.problems.isEmpty)
            }
        }
    }

    @Test("deeply nested brackets are rejected")
    func depth() {
        let text = String(repeating: "[", count: 100_000)
        #expect(problems(text) == ["config.json5:1: too many nested brackets"])
    }
}

@Suite struct JSON5Tests {
    /// Each text is the value of `cluster`. The error for names that are not plain shows how it was
    /// read.
    @Test(
        "reads the strings of JSON5",
        arguments: [
            (#""a-b""#, "a-b"), (#"'a-b'"#, "a-b"), (#""\x61""#, "a"), (#""\u0061""#, "a"),
            ("'a\\\n b'", "a b"), (#"'\a'"#, "a"), ("/* a */ 'b' // c\n", "b"),
            ("\u{FEFF}\u{A0}'b'", "b"),
        ] as [(String, String)])
    func texts(text: String, value: String) {
        let messages = problems("{ cluster: \(text), stateDirectory: 's', nodes: [] }")
        let name = "\"cluster\" must be 1 to 64 of a-z, 0-9 and \"-\", not \"\(value)\""
        let isPlain = value.allSatisfy { $0 == "-" || $0.isLetter }
        #expect(messages.contains { $0.contains(name) } == !isPlain)
        #expect(!messages.contains { $0.contains("expected") || $0.contains("unterminated") })
    }

    @Test(
        "reads the numbers of JSON5",
        arguments: [
            ("4", 4), ("+4", 4), ("0x4", 4), ("0X0a", 10), ("4.", nil), ("4.0", nil), (".5", nil),
            ("-4", nil), ("4e0", nil), ("04", nil), ("0x", nil), ("0x+4", nil), ("4-", nil),
            ("Infinity", nil), ("-Infinity", nil), ("NaN", nil), ("1e999", nil), ("--4", nil),
            ("9223372036854775808", nil), ("4_0", nil), ("+", nil), (".", nil),
        ] as [(String, Int?)])
    func numbers(text: String, value: Int?) {
        do throws(ConfigurationFailure) {
            let configuration = try read(opening + "shards: \(text) }")
            #expect(configuration.shardsCount == value)
        } catch {
            #expect(value == nil, "\(error)")
        }
    }
}

@Suite struct ReferenceTests {
    static let configurations = Repository.path("cluster-configs/")

    @Test(
        "every configuration in cluster-configs is valid",
        arguments: [
            ("single-node", 1), ("three-nodes", 3), ("five-nodes", 5),
            ("six-nodes-three-zones", 6), ("bench", 3), ("chaos-small-limits", 3),
            ("reference", 1), ("three-regions", 3),
        ])
    func files(name: String, count: Int) throws {
        let configuration = try ClusterConfiguration.load(Self.configurations + name + ".json5")
        #expect(configuration.cluster == name)
        #expect(configuration.nodes.count == count)
        #expect(configuration.stateDirectory == Repository.path(".build/rookery/\(name)"))
        for (index, node) in configuration.nodes.enumerated() {
            #expect(Int(node.clientPort) == 8_081 + index)
            #expect(Int(node.adminPort) == 9_081 + index)
        }
    }

    @Test("the sample with seeds fits the cluster that it joins")
    func joiningNode() throws {
        let joining = try ClusterConfiguration.load(Self.configurations + "joining-node.json5")
        let running = try ClusterConfiguration.load(Self.configurations + "three-nodes.json5")
        #expect(joining.cluster == running.cluster)
        #expect(joining.secretDirectory == running.secretDirectory)
        #expect(joining.seeds.count == 2)
        #expect(joining.nodes.map(\.id.rawValue) == [4])
    }

    @Test("the reference is up to date; REWRITE=1 updates it")
    func reference() throws {
        let path = Self.configurations + "reference.json5"
        if getenv("REWRITE") != nil {
            let file = try #require(fopen(path, "w"))
            fputs(ReferenceText.text(), file)
            fclose(file)
        }
        let file = try #require(fopen(path, "r"))
        defer { fclose(file) }
        var bytes = [UInt8](repeating: 0, count: 1 << 20)
        let count = fread(&bytes, 1, bytes.count, file)
        #expect(String(decoding: bytes[..<count], as: UTF8.self) == ReferenceText.text())
    }

    @Test("the reference contains the defaults")
    func defaults() throws {
        let configuration = try ClusterConfiguration.read(
            Array(ReferenceText.text().utf8), file: "f", folder: "/")
        for key in SettingTable.keys {
            #expect(key.value(in: configuration.settings) == key.defaultValue)
        }
    }

    @Test("every key is unique, names its unit, and has a default in its range")
    func keys() {
        var names: Set<String> = []
        for key in SettingTable.keys {
            #expect(names.insert("\(key.section).\(key.name)").inserted)
            #expect(key.range.contains(key.defaultValue), "\(key.name)")
            #expect(key.effect.hasSuffix("."), "\(key.name)")
            switch key.target {
            case .milliseconds: #expect(key.name.contains("Milliseconds"), "\(key.name)")
            case .seconds: #expect(key.name.contains("Seconds"), "\(key.name)")
            case .bytes: #expect(key.name.contains("Bytes"), "\(key.name)")
            case .count: #expect(!key.name.contains("Bytes"), "\(key.name)")
            case .limit(let limit):
                #expect(key.name.contains("Bytes") == (limit.unit == "bytes"), "\(key.name)")
            }
        }
        #expect(SettingTable.sections.count == Set(SettingTable.sections).count)
    }
}

@Suite struct SecretsTests {
    /// Runs `body` with a temporary directory.
    private func withFolder(_ body: (String) throws -> Void) throws {
        var template = Array("/tmp/rookery-secrets-XXXXXX".utf8CString)
        let made = try #require(mkdtemp(&template))
        let folder = String(cString: made)
        defer {
            let files = [
                "cluster", "tokens", "tokens-rotation", "admin", "metrics", "coordination-super",
                "coordination-users", "push-webpush",
            ]
            for file in files { unlink(folder + "/s/" + file) }
            rmdir(folder + "/s")
            rmdir(folder)
        }
        try body(folder + "/s")
    }

    private func write(_ path: String, _ text: String) throws {
        unlink(path)
        let file = try #require(fopen(path, "w"))
        fputs(text, file)
        fclose(file)
        chmod(path, 0o600)
    }

    @Test("secrets are created once, and can be loaded")
    func create() throws {
        try withFolder { folder in
            #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
            let made = try Secrets.create(folder)
            #expect(made == ["cluster", "tokens", "admin", "metrics", "push-webpush"])
            let secrets = try Secrets.load(folder)
            #expect(secrets.cluster.count == 32)
            #expect(secrets.tokens.count == 32)
            #expect(secrets.cluster != secrets.tokens)
            #expect(secrets.admin.text == (try Secrets.adminToken(folder)))
            #expect(secrets.admin.count == 64)
            #expect(try Secrets.create(folder) == [])
            #expect(try Secrets.load(folder).cluster == secrets.cluster)
        }
    }

    @Test("the key of tokens is replaced in steps, and the old one stays as long as it is needed")
    func rotation() throws {
        try withFolder { folder in
            _ = try Secrets.create(folder)
            let old = try Secrets.load(folder)
            #expect(old.otherTokens.isEmpty)
            #expect(try Secrets.rotateTokens(folder, lifetime: 60) == .prepared)
            let prepared = try Secrets.load(folder)
            #expect(prepared.tokens == old.tokens)
            #expect(prepared.otherTokens.count == 1)
            #expect(try Secrets.rotateTokens(folder, lifetime: 60) == .switched)
            let switched = try Secrets.load(folder)
            #expect(switched.tokens == prepared.otherTokens[0])
            #expect(switched.otherTokens == [old.tokens])
            #expect(throws: SecretsFailure.self) {
                try Secrets.rotateTokens(folder, lifetime: 60)
            }
            #expect(try Secrets.rotateTokens(folder, lifetime: 0) == .finished)
            let finished = try Secrets.load(folder)
            #expect(finished.tokens == switched.tokens && finished.otherTokens.isEmpty)
        }
    }

    @Test("the users of the coordination service are optional")
    func coordination() throws {
        try withFolder { folder in
            _ = try Secrets.create(folder)
            let none = try Secrets.load(folder)
            #expect(none.coordinationSuper == nil && none.coordinationUsers.isEmpty)
            try write(folder + "/coordination-super", "super:D/InIHSb7yEEbrWz8b9l71RjZJU=\n")
            try write(folder + "/coordination-users", "anna:pass:word\nben:x\n")
            let secrets = try Secrets.load(folder)
            #expect(secrets.coordinationSuper == "super:D/InIHSb7yEEbrWz8b9l71RjZJU=")
            #expect(
                secrets.coordinationUsers == [
                    CoordinationUser(name: "anna", password: "pass:word"),
                    CoordinationUser(name: "ben", password: "x"),
                ])
        }
    }

    @Test(
        "invalid files with users of the coordination service are rejected",
        arguments: [
            ("coordination-super", "super", "one line user:digest"),
            ("coordination-super", "", "one line user:digest"),
            ("coordination-super", "a:b\nc:d\n", "one line user:digest"),
            ("coordination-users", "anna:x\nben\n", "user:password in line 2"),
            ("coordination-users", ":x\n", "user:password in line 1"),
        ])
    func wrongCoordination(file: String, text: String, message: String) throws {
        try withFolder { folder in
            _ = try Secrets.create(folder)
            try write(folder + "/" + file, text)
            let failure = #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
            #expect(failure?.path == folder + "/" + file)
            #expect(failure?.message.contains(message) == true)
        }
    }

    @Test(
        "files with users of the coordination service are rejected if others can read them",
        arguments: ["coordination-super", "coordination-users"])
    func openCoordination(file: String) throws {
        try withFolder { folder in
            _ = try Secrets.create(folder)
            try write(folder + "/" + file, "anna:x\n")
            _ = try Secrets.load(folder)
            chmod(folder + "/" + file, 0o644)
            let failure = #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
            #expect(failure?.description.contains("chmod go-rwx") == true)
        }
    }

    @Test("secrets are rejected if others can read them")
    func permissions() throws {
        try withFolder { folder in
            _ = try Secrets.create(folder)
            chmod(folder + "/admin", 0o604)
            let failure = #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
            #expect(failure?.description.contains("chmod go-rwx") == true)
            chmod(folder + "/admin", 0o600)
            // Others may list a folder of root.
            chmod(folder, geteuid() == 0 ? 0o775 : 0o755)
            #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
            chmod(folder, 0o700)
            _ = try Secrets.load(folder)
        }
    }

    @Test(
        "empty, short and simple secrets are rejected",
        arguments: [
            "", "\n", "secret", String(repeating: "0", count: 64),
            String(repeating: "0123456789abcdef", count: 4), String(repeating: "ab", count: 31),
            String(repeating: "x", count: 64),
        ])
    func examples(text: String) throws {
        try withFolder { folder in
            _ = try Secrets.create(folder)
            try write(folder + "/cluster", text)
            let failure = #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
            #expect(failure?.path == folder + "/cluster")
        }
    }
}
