import FaultTesting
import Testing

@Suite("Plans that a seed draws")
struct MixedPlanTests {
    private static func read(_ text: String) throws -> FaultPlan {
        try FaultPlan(name: "mixed", Array(text.utf8), file: "mixed")
    }

    @Test("the simulator accepts the printed plan, and the seed draws it again", arguments: 1...10)
    func printed(seed: Int) throws {
        let plan = try Self.read(MixedPlan.plan(seed: UInt64(seed)).text)
        #expect(plan.problemsInSimulator.isEmpty)
        #expect(plan.text == MixedPlan.plan(seed: UInt64(seed)).text)
        #expect(plan.text != MixedPlan.plan(seed: UInt64(seed + 1)).text)
    }

    @Test("a pair counts once, and only if both keys are optional and in one plan")
    func pairs() throws {
        var pairs = KeyPairs()
        pairs.add(try Self.read("{ nodes: 5, live: true, splits: 1, filePercent: 10 }"))
        #expect(pairs.count == 3)
        pairs.add(try Self.read("{ live: true, splits: 2, keyPercent: 10 }"))
        #expect(pairs.count == 5)
    }

    @Test(
        "a combination that the simulator cannot follow is refused with its reason",
        arguments: [
            ("nodes: 5, goesBack: true, nemeses: ['wipeGroup']", "only one of them"),
            ("bucket: true, splits: 1, nemeses: ['otherLife']", "its own endings"),
            ("addsBucket: true, nodes: 5, goesBack: true", "lost data"),
            ("rollingUpgrade: true, live: true, phones: true, nemeses: []", "themselves"),
            ("lateNodes: 1, brokenLink: true", "three nodes"),
        ])
    func refused(keys: String, reason: String) throws {
        let problems = try Self.read("{ \(keys) }").problemsInSimulator
        #expect(problems.map { $0.message.contains(reason) } == [true])
    }
}
