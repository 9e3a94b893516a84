import Base
import chatbench
import Testing

@Suite("The command line")
struct InvocationTests {
    struct Good: CustomTestStringConvertible, Sendable {
        let line: String
        var settings = LoadSettings()
        var config = Invocation.configDefault
        var isJSON = false

        var testDescription: String { line }

        init(_ line: String, _ change: (inout Good) -> Void = { _ in }) {
            self.line = line
            change(&self)
        }
    }

    static let good: [Good] = [
        Good("send"),
        Good("send --connections 256 --in-flight 1") { $0.settings.connections = 256 },
        Good("send --connections 8 --in-flight 32") {
            $0.settings.connections = 8
            $0.settings.inFlight = 32
        },
        Good("--config other.json5 send --seconds 3 --warm-up 0") {
            $0.config = "other.json5"
            $0.settings.seconds = 3
            $0.settings.warmUpSeconds = 0
        },
        Good("send --json --chats 5 --text-bytes 4000 --receivers online") {
            $0.isJSON = true
            $0.settings.chats = 5
            $0.settings.textBytes = 4_000
            $0.settings.receivers = .online
        },
        Good("send --at leaders") { $0.settings.place = .leaders },
        Good("send --log-ins 10") { $0.settings.logInsPerSecond = 10 },
        Good("send --at any") { $0.settings.place = .any },
        Good("send --transport http") { $0.settings.transport = .http },
        Good("send --at 3") { $0.settings.place = .node(NodeID(3)) },
        Good("--seconds 1 send --at home") { $0.settings.seconds = 1 },
    ]

    @Test("takes only the options that mean something for members and accounts")
    func accounts() throws {
        var settings = LoadSettings()
        settings.connections = 9
        #expect(try Invocation(["members", "--connections", "9"]).command == .members(settings))
        #expect(try Invocation(["log-ins", "--connections", "9"]).command == .logIns(settings))
        settings.accounts = 5
        let accounts = try Invocation(["accounts", "--connections", "9", "--count", "5"])
        #expect(accounts.command == .accounts(settings))
        for words in [["members", "--chats"], ["accounts", "--seconds"], ["send", "--count"]] {
            #expect(throws: BenchFailure.self) { try Invocation(words + ["1"]) }
        }
    }

    @Test("is parsed", arguments: good)
    func reads(_ good: Good) throws {
        let invocation = try Invocation(good.line.split(separator: " ").map(String.init))
        #expect(invocation.command == .send(good.settings))
        #expect(invocation.config == good.config)
        #expect(invocation.isJSON == good.isJSON)
    }

    @Test("of latency has one connection and one message in flight")
    func latency() throws {
        var settings = LoadSettings()
        settings.connections = 1
        settings.seconds = 4
        #expect(try Invocation(["latency", "--seconds", "4"]).command == .latency(settings))
        #expect(settings.inFlight == 1)
    }

    @Test("of deliver has one sender for each group chat, and its audience online")
    func deliver() throws {
        var settings = LoadSettings()
        settings.audience = 300
        settings.chats = 4
        settings.connections = 4
        settings.inFlight = 8
        settings.receivers = .online
        let words = "deliver --audience 300 --chats 4 --in-flight 8".split(separator: " ")
        #expect(try Invocation(words.map(String.init)).command == .deliver(settings))
        #expect(settings.caseName == "fanout300x32")
        settings = LoadSettings()
        settings.audience = 100
        settings.chats = 1
        settings.connections = 1
        settings.receivers = .online
        #expect(try Invocation(["deliver"]).command == .deliver(settings))
    }

    @Test("of ceiling and compare is parsed")
    func measures() throws {
        var ceiling = CeilingSettings()
        ceiling.connections = 50
        ceiling.framesPerSend = 4
        ceiling.bytes = 90
        ceiling.seconds = 2
        let fanOut = "ceiling fan-out --connections 50 --frames-per-send 4 --bytes 90 --seconds 2"
        let words = fanOut.split(separator: " ").map(String.init)
        #expect(try Invocation(words).command == .ceiling(ceiling))
        ceiling = CeilingSettings()
        ceiling.kind = .sync
        ceiling.directory = "there"
        #expect(
            try Invocation(["ceiling", "sync", "--directory", "there"]).command
                == .ceiling(ceiling))
        var compare = CompareSettings()
        compare.files = ["a", "b"]
        compare.isChecked = true
        #expect(try Invocation(["compare", "a", "--check", "b"]).command == .compare(compare))
        compare = CompareSettings()
        compare.listsPeers = true
        #expect(try Invocation(["compare", "--peers"]).command == .compare(compare))
    }

    @Test(
        "with a mistake is rejected with an explanation",
        arguments: [
            ("", "no command given"), ("sendd", "unknown command \"sendd\""),
            ("send twice", "unexpected argument \"twice\""),
            ("send --fast 1", "unknown option \"--fast\""),
            ("send --connections", "--connections needs a value"),
            ("send --connections --json", "--connections needs a value"),
            ("send --connections 0", "a number from 1 to 10000, not \"0\""),
            ("send --connections 10001", "not \"10001\""), ("send --in-flight x", "not \"x\""),
            ("send --text-bytes 100001", "not \"100001\""), ("send --seconds -1", "not \"-1\""),
            ("send --receivers asleep", "online or offline"),
            ("send --transport air", "socket or http"), ("send --at n3", "a node's number"),
            ("send --at 70000", "a node's number"),
            ("latency --connections 2", "unknown option \"--connections\""),
            ("deliver --connections 2", "unknown option \"--connections\""),
            ("deliver --receivers online", "unknown option \"--receivers\""),
            ("deliver --audience 0", "a number from 1 to 9999"),
            ("send --audience 5", "unknown option \"--audience\""),
            ("retry-storm --at 4,", "a node's number"), ("retry-storm --chats 2", "unknown option"),
            ("reconnect --connections 2", "a number from 32 to 60000"),
            ("messenger", "needs a case"), ("messenger chess", "no case is called \"chess\""),
            ("messenger direct --rate nan", "not \"nan\""),
            ("messenger direct --receipts some", "off, each or summary"),
            ("messenger direct --marks some", "library, frames or calls"),
            ("messenger group1000 --connections 1500", "do not fill chats of 1000"),
            ("messenger group10000 --rate 100000", "more than 200000 messages"),
            ("compare", "compare needs files"), ("compare --fast a", "unknown option \"--fast\""),
            ("ceiling dome", "unknown ceiling \"dome\""), ("ceiling --bytes", "needs a value"),
            ("ceiling sync --connections 5", "unknown option \"--connections\""),
            ("ceiling fan-out --directory x", "unknown option \"--directory\""),
        ])
    func refuses(_ line: String, _ what: String) {
        let error = #expect(throws: BenchFailure.self) {
            try Invocation(line.split(separator: " ").map(String.init))
        }
        #expect(error?.message.contains(what) == true, "\(error?.message ?? "")")
        #expect(error?.exitStatus == 2)
    }

    @Test(
        "asks for help on every level",
        arguments: [
            (["--help"], HelpTopic.program), (["-h"], .program), (["send", "--help"], .send),
            (["--help", "latency"], .latency), (["deliver", "--help"], .deliver),
            (["ceiling", "-h"], .ceiling), (["compare", "--help"], .compare),
            (["retry-storm", "--help"], .retryStorm), (["reconnect", "--help"], .reconnect),
            (["history", "--help"], .history), (["messenger", "--help"], .messenger),
        ])
    func help(_ arguments: [String], _ topic: HelpTopic) throws {
        #expect(try Invocation(arguments).command == .help(topic))
        #expect(topic.text.hasPrefix("usage: chatbench"))
        #expect(topic.text.hasSuffix("\n"))
        #expect(topic.text.split(separator: "\n").allSatisfy { $0.count <= 100 })
    }
}
