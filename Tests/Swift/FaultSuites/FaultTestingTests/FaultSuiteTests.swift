import Base
import FaultTesting
import SystemIO
import TestSupport
import Testing

@Suite("What both suites make of a plan")
struct FaultSuiteTests {
    private let library = PlanLibrary(folder: Folder(Repository.path("ChaosTests/Plans")))

    private func read(_ keys: String) throws(PlanFailure) -> FaultPlan {
        try FaultPlan(name: "test", Array("{ \(keys) }".utf8), file: "test.json5")
    }

    @Test(arguments: [
        ("kill", NemesisKind.killOne), ("power_cut", .powerOffOne), ("Kill-Leader", .killLeader),
        ("disk full", .diskFull), ("backUp", .backUp), ("Backup", .backup),
    ])
    func `a nemesis may be spelled naturally`(name: String, kind: NemesisKind) throws {
        let plan = try read("steps: [{ at: 1, do: '\(name)' }], nemeses: ['\(name)']")
        #expect(plan.steps.map(\.kind) == [kind] && plan.nemeses == [kind])
        #expect(plan.text.contains("do: \"\(kind)\""))
    }

    @Test(arguments: [
        ("power_cuts", "did you mean \"powerOffOne\"?"), ("isolateNext", "\"isolateNextLeader\"?"),
        ("disk", "\"diskStall\" or \"slowDisk\""), ("earthquake", "see chaos --list"),
    ])
    func `an unknown nemesis gets the right spelling`(name: String, words: String) {
        let failure = #expect(throws: PlanFailure.self) { try read("nemeses: ['\(name)']") }
        #expect(failure?.description.contains(words) == true, "\(failure as Any)")
    }

    @Test(arguments: [
        ("'n2'", "n2"), ("'2'", "n2"), ("['n1', 3]", "n1 n3"), ("'leader'", "leader of g100"),
        ("'follower'", "follower of g100"), ("'Leader of g1'", "leader of g1"),
    ])
    func `nodes may be named as the tools print them`(text: String, target: String) throws {
        let plan = try read("steps: [{ at: 1, do: 'pause', on: \(text) }]")
        #expect(plan.steps[0].on?.description == target)
    }

    @Test(arguments: ["'n0'", "'n4'", "'n'", "['n1', 1]", "'n99999999999999999999'"])
    func `a node that the plan lacks is refused`(text: String) {
        #expect(throws: PlanFailure.self) {
            try read("steps: [{ at: 1, do: 'pause', on: \(text) }]")
        }
    }

    @Test(
        arguments: [
            ("steps: [{ at: 1, do: 'flap' }]", "chaos 'my plan.json5'"),
            ("steps: [{ at: 1, do: 'slowDisk', files: 'wal-' }]", "chaos 'my plan.json5'"),
            ("steps: [{ at: 1, do: 'diskFull', value: 1 }]", "chaos 'my plan.json5'"),
            (
                "nemeses: ['overload'], healSeconds: 60, operationIntervalMilliseconds: 400",
                "chaos 'my plan.json5'"
            ),
            ("nemeses: ['flap', 'weekPasses']", "chaos does not have \"weekPasses\""),
            ("steps: [{ at: 1, do: 'pause', value: 1 }]", nil),
            ("steps: [{ at: 1, do: 'noise', value: 51 }]", nil),
            ("steps: [{ at: 1, do: 'transferLeader', on: 2 }]", nil),
        ] as [(String, String?)])
    func `the simulator names chaos only for a plan that chaos can run`(keys: String, end: String?)
        throws
    {
        let plan = try read(keys)
        let problems = plan.problemsInSimulator
        let advice = FaultSuite.simulate.refusal(of: plan, file: "my plan.json5", problems).advice
        #expect(problems.count == 1)
        #expect(end.map { advice?.hasSuffix($0) == true } ?? (advice == nil), "\(advice as Any)")
    }

    @Test func `each plan that chaos lacks something for runs in the simulator`() throws {
        for name in try library.names() {
            let plan = try library.plan(name)
            let gaps = FaultSuite.chaos.gaps(in: plan)
            guard !gaps.isEmpty else { continue }
            let advice = FaultSuite.chaos.refusal(of: plan, file: name, gaps).advice
            #expect(advice?.hasSuffix("scripts/simulate \(name)") == true, "\(name)")
        }
    }

    @Test func `each value that the simulator takes has a bound`() {
        for kind in NemesisKind.simulated where kind.simulatedKeys.contains(.value) {
            #expect(kind.values != nil, "\(kind)")
        }
    }

    @Test func `a misspelt plan gets the right name`() {
        let failure = #expect(throws: PlanFailure.self) { try library.plan("power-cut") }
        #expect(failure?.description.hasSuffix("(did you mean \"power_cuts\"?)") == true)
    }

    @Test func `the introduction names faults that exist`() throws {
        let words = try library.introduction().split { !$0.isLetter }.map(String.init)
        #expect(words.compactMap(NemesisKind.init(rawValue:)).count >= 11)
    }

    @Test func `the introduction has a dozen plans, each with its suite`() throws {
        let rows = try library.introduction().split(separator: "\n").map {
            $0.split(separator: " ").prefix(2).joined(separator: " ")
        }
        let suites = [" both", " chaos", " simulate"]
        #expect(rows.count { row in suites.contains(where: row.hasSuffix) } == 12)
        #expect(Set(rows).isSuperset(of: ["power_cuts both", "backups chaos", "splits simulate"]))
    }
}
