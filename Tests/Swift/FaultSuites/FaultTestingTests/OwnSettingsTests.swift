import Base
import Configuration
import FaultTesting
import Testing

@Suite("The settings of single nodes")
struct OwnSettingsTests {
    private static func value(_ name: String, _ settings: [FaultPlan.Setting]) -> Int64? {
        settings.last { $0.key.name == name }?.value
    }

    @Test("each file is valid, and sessions get bounds on both sides of 6 s")
    func drawn() {
        var random = SeededRandom(seed: 1)
        var longest: [Int64] = []
        var shortest: [Int64] = []
        for _ in 0..<30 {
            var own = OwnSettings(plan: FaultPlan(name: "test"))
            for kind in random.shuffled([NemesisKind.otherSettings, .otherTimeouts, .otherTimeouts])
            {
                own.change(NodeID(1), by: kind, &random)
                var settings = ClusterSettings()
                #expect(own[NodeID(1)].allSatisfy { $0.key.range.contains($0.value) })
                #expect(settings.set(own[NodeID(1)].map { ($0.key, $0.value) }) == nil)
            }
            longest.append(Self.value("sessionTimeoutMillisecondsMaximum", own[NodeID(1)]) ?? 6_000)
            shortest.append(
                Self.value("sessionTimeoutMillisecondsMinimum", own[NodeID(1)]) ?? 6_000)
            #expect(own[NodeID(2)].isEmpty)
        }
        #expect(longest.contains { $0 < 6_000 })
        #expect(shortest.contains { $0 > 6_000 })
    }

    @Test("otherTimeouts multiplies the plan's timeouts, and takes that back the next time")
    func timeouts() throws {
        let name = "quorumTimeoutMilliseconds"
        var plan = FaultPlan(name: "test")
        plan.settings = [.init(try #require(SettingTable.keys.first { $0.name == name }), 1_000)]
        var own = OwnSettings(plan: plan)
        var random = SeededRandom(seed: 1)
        own.change(NodeID(1), by: .otherTimeouts, &random)
        #expect(Self.value(name, own[NodeID(1)]) == 8_000)
        own.change(NodeID(1), by: .otherTimeouts, &random)
        #expect(Self.value(name, own[NodeID(1)]) == 1_000)
    }
}
