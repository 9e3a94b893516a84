import Base
import Configuration
import FaultTesting
import Testing

@Suite("Plans")
struct PlanTests {
    private static func read(_ text: String) throws(PlanFailure) -> FaultPlan {
        try FaultPlan(name: "test", Array(text.utf8), file: "test.json5")
    }

    private static let example = """
        // A comment.
        { story: "A leader's \\"disk\\" hangs.", nodes: 5, faultSeconds: 120, tls: true,
          settings: { history: { sealBytes: 16384 } },
          steps: [
            { at: 20, do: "command", on: [1, 3], run: ["sh", "-c", "echo \\"a\\""] },
            { at: 0.25, do: "diskStall", on: "leader of g100", seconds: 90, files: "wal-" },
            { at: 30, do: "slowLinks", on: "minority", to: 2, value: 40 },
          ],
          nemeses: ["killOne", "oneWay"], swarm: false }
        """

    @Test(arguments: [
        (#"opposites: true, nemeses: ["loseReplies"]"#, 0), ("opposites: true, nemeses: []", 1),
        (#"cursors: true, nemeses: ["slowLinks"]"#, 0),
        ("cursors: true, revocations: true, nemeses: []", 1),
        (#"cursors: true, correspondents: true, nemeses: ["wallJump"]"#, 2),
    ])
    func `opposites and cursors exclude other callers and wrong clocks`(keys: String, count: Int)
        throws
    {
        #expect(try Self.read("{ \(keys) }").problemsOfRecordingCallers.count == count)
    }

    @Test func `a file without an end is refused for its size`() {
        let failure = #expect(throws: PlanFailure.self) {
            try FaultPlan(name: "test", at: "/dev/zero", file: "zero")
        }
        #expect(failure?.description == "zero: is larger than 16777216 bytes")
    }

    @Test("missing keys keep their defaults, and steps come in the order of their times")
    func reading() throws {
        let plan = try Self.read(Self.example)
        #expect(plan.nodes == 5 && plan.usesTLS && !plan.isSwarm)
        #expect(plan.clients == FaultPlan(name: "other").clients)
        #expect(plan.nemeses == [.killOne, .oneWay])
        #expect(plan.settings.map(\.value) == [16_384])
        #expect(plan.steps.map(\.atMilliseconds) == [250, 20_000, 30_000])
        #expect(plan.steps.map(\.line) == [6, 5, 7])
        #expect(plan.steps[0].on == .leader(of: ReplicaGroupID(100)))
        #expect(plan.steps[1].on == .nodes([NodeID(1), NodeID(3)]))
    }

    @Test("a plan that is written and read again says the same")
    func writing() throws {
        let plan = try Self.read(Self.example)
        let again = try Self.read(plan.text)
        #expect(again.text == plan.text)
        #expect(again.story == "A leader's \"disk\" hangs.")
        #expect(again.steps[1].run == ["sh", "-c", "echo \"a\""])
        #expect(again.steps[0].milliseconds == 90_000 && again.steps[0].files == "wal-")
        #expect(again.steps[2].value == 40 && again.steps[2].to == .nodes([NodeID(2)]))
    }

    @Test("a byte order mark and other line ends are read")
    func savedByOtherEditors() throws {
        let text = "\u{FEFF}" + Self.example.split(separator: "\n").joined(separator: "\r\n")
        #expect(try Self.read(text).steps.map(\.line) == [6, 5, 7])
    }

    @Test(
        "a mistake is refused with its line",
        arguments: [
            ("nods: 3", "did you mean \"nodes\""), ("nodes: 0", "1 to 512"),
            ("nodes: '3'", "not a string"), ("nemeses: ['rain']", "unknown nemesis \"rain\""),
            ("nemeses: ['kilOne']", "did you mean \"killOne\""), ("nemeses: [3]", "a list like"),
            ("smallLimitsProbability: 2", "0 to 1"), ("lateNodes: 3", "less than"),
            ("badVoter: true, nodes: 2", "three nodes"), ("interruptedMove: true", "four nodes"),
            ("lastCopies: true, nodes: 4", "\"shards\": 1"),
            ("suppliedRuns: true", "\"shards\": 1"), ("busyBackups: true", "Probability\": 0"),
            ("busyBackups: true, smallLimitsProbability: 0, nodes: 4", "\"nodes\": 3"),
            ("returnsToCopies: true", "leave the clocks right"),
            ("returnsToCopies: true, nemeses: [], nodes: 5", "\"nodes\": 3"),
            ("bucket: true, nemeses: []", "needs three nodes and \"splits\""),
            ("bucket: true, splits: 1", "without jumps of clocks"),
            ("goesBack: true", "\"nodes\": 5"), ("scenes: 1, nemeses: []", "\"live\": true"),
            ("scenes: 1, live: true", "without \"weekPasses\""), ("nodes: 3 3", "expected"),
            ("push: true", "needs \"scenes\""), ("thefts: true", "without jumps of clocks"),
            ("thefts: true, nemeses: [], acquaintances: 2", "does not fit \"acquaintances\""),
            ("settings: { history: { sealBytes: 1 } }", "1024 to"),
            ("settings: { histroy: {} }", "did you mean \"history\""),
            ("settings: { raft: { heartbeatIntervalMilliseconds: 900 } }", "\"raft\""),
            ("steps: [3]", "must be an object"), ("steps: [{ do: 'pause' }]", "lacks \"at\""),
            ("steps: [{ at: 1 }]", "\"do\" in \"steps\" is missing"),
            ("steps: [{ at: NaN, do: 'pause' }]", "a number of 0"),
            ("steps: [{ at: 1, do: 'pause', on: 4 }]", "a node of 1 to 3"),
            ("steps: [{ at: 1, do: 'pause', on: [1, 1] }]", "different ones"),
            ("steps: [{ at: 1, do: 'pause', on: 'boss' }]", "leader of g100"),
            ("steps: [{ at: 1, do: 'pause', on: 'leader of g102' }]", "no group g102"),
            ("steps: [{ at: 1, do: 'pause', on: 'leader of g2000' }]", "no group g2000"),
            ("steps: [{ at: 15, do: 'pause', seconds: 6 }]", "raise \"faultSeconds\""),
            ("steps: [{ at: 1, do: 'pause', secs: 6 }]", "unknown key \"secs\""),
            ("steps: [{ at: 1, do: 'pause', duration: 6 }]", "a step takes at, do, on, to, sec"),
            ("steps: [{ at: 1, do: 'command', run: [] }]", "a list like"),
        ])
    func refusing(key: String, words: String) {
        let failure = #expect(throws: PlanFailure.self) { try Self.read("{\n\(key)\n}") }
        #expect(failure?.description.hasPrefix("test.json5:2: ") == true, "\(failure as Any)")
        #expect(failure?.description.contains(words) == true, "\(failure as Any)")
    }

    @Test("a step after a split may name a successor, as the saved plan of a run does")
    func successors() throws {
        let split = "{ at: 1, do: 'splitGroups', value: 3 }"
        let plan = try Self.read(
            "{ steps: [\(split), { at: 9, do: 'pause', on: 'leader of g2000' }] }")
        #expect(plan.steps.last?.on == .leader(of: ReplicaGroupID(2_000)))
    }

    @Test("a program names each nemesis that it does not have")
    func otherPrograms() throws {
        let problems = try Self.read(Self.example).problems(
            for: "simulate", having: NemesisKind.simulated)
        #expect(problems == [.init(line: 5, "simulate does not have \"command\"")])
    }
}
