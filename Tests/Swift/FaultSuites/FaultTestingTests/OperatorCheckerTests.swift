import Base
import FaultTesting
import Testing

@Suite("What an operator did and saw")
struct OperatorCheckerTests {
    struct Scenario: CustomTestStringConvertible, Sendable {
        var testDescription: String
        var call: Call
        /// The violation; nil if there must be none.
        var expected: String?
        var fault: NemesisKind?
    }

    /// Nodes 1 to 3 are the members of the chat's group.
    private static func chat(_ rows: (node: UInt16, head: UInt64, state: String)...) -> Call {
        let replicas = rows.map {
            ReplicasAgree.Replica(
                on: NodeID($0.node), head: SequenceNumber($0.head), state: $0.state)
        }
        let members = [NodeID(1), NodeID(2), NodeID(3)]
        return ReplicasAgree.call(ChatID(4), members: members, replicas, at: .start)
    }

    private static func stop(_ change: (inout StopsAreSafe.Stop) -> Void) -> Call {
        var stop = StopsAreSafe.Stop()
        (stop.endedWell, stop.cameBack) = (true, true)
        change(&stop)
        var call = StopsAreSafe.call(NodeID(2), at: .start)
        call.complete(.ok, stop.output, at: WorldTime(nanoseconds: 5))
        return call
    }

    private static func token(_ key: RotationLogsNobodyOut.Key, _ status: Int) -> Call {
        RotationLogsNobodyOut.call(to: NodeID(2), signedBy: key, status: status, at: .start)
    }

    static let replicas = [
        Scenario(testDescription: "all agree", call: chat((1, 7, "a"), (2, 7, "a"), (3, 7, "a"))),
        Scenario(
            testDescription: "a former member may be behind",
            call: chat((1, 7, "a"), (2, 7, "a"), (3, 7, "a"), (4, 5, "b"))),
        Scenario(
            testDescription: "a digest differs", call: chat((1, 7, "a"), (2, 7, "a"), (3, 7, "b")),
            expected: "ReplicasAgree: c4: n1 and n3 differ"),
        Scenario(
            testDescription: "a member is behind",
            call: chat((1, 7, "a"), (2, 6, "b"), (3, 7, "a")),
            expected: "ReplicasAgree: c4: n2 stays behind"),
        Scenario(
            testDescription: "all members have lost what a former one has",
            call: chat((1, 7, "a"), (2, 7, "a"), (3, 7, "a"), (4, 8, "b")),
            expected: "ReplicasAgree: c4: n1 stays behind"),
        Scenario(
            testDescription: "a member lacks the chat", call: chat((1, 7, "a"), (2, 7, "a")),
            expected: "ReplicasAgree: c4: n3 belongs to its group"),
        Scenario(
            testDescription: "no node has the chat", call: chat(),
            expected: "ReplicasAgree: c4: n1 belongs to its group"),
    ]

    static let stops = [
        Scenario(testDescription: "a node stops and comes back", call: stop { _ in }),
        Scenario(testDescription: "a node leaves for good", call: stop { $0.cameBack = nil }),
        Scenario(
            testDescription: "another fault keeps the node away",
            call: stop { ($0.cameBack, $0.wasDisturbed) = (false, true) }),
        Scenario(
            testDescription: "a node fails to stop", call: stop { $0.endedWell = false },
            expected: "StopsAreSafe: n2 might be stopped, but did not end with status 0"),
        Scenario(
            testDescription: "a node stays away", call: stop { $0.cameBack = false },
            expected: "StopsAreSafe: n2 might be stopped, but did not come back"),
    ]

    static let tokens = [
        Scenario(testDescription: "the old key counts", call: token(.old, 200)),
        Scenario(testDescription: "the retired key does not", call: token(.retired, 401)),
        Scenario(
            testDescription: "a clock that is ahead ends tokens", call: token(.old, 401),
            fault: .clocksAhead),
        Scenario(
            testDescription: "a user is logged out", call: token(.old, 401),
            expected: "RotationLogsNobodyOut: n2 rejects a token of the old key"),
        Scenario(
            testDescription: "a node does not know the new key", call: token(.new, 401),
            expected: "RotationLogsNobodyOut: n2 rejects a token of the new key"),
        Scenario(
            testDescription: "the retired key still counts", call: token(.retired, 200),
            expected: "RotationLogsNobodyOut: n2 accepts a token of the retired key"),
    ]

    @Test func `doubts a rotation in which no node has judged a key`() {
        var record = RunRecord(plan: FaultPlan(name: "test"), history: History(), log: FaultLog())
        record.history.calls = [
            Self.token(.old, 503), Self.token(.old, 200), Self.token(.retired, 503),
        ]
        #expect(
            RotationLogsNobodyOut.finding(in: record)?.doubts
                == ["no node accepted or rejected a token of the retired key"])
    }

    @Test(arguments: replicas + stops + tokens)
    func judges(_ scenario: Scenario) throws {
        var record = RunRecord(plan: FaultPlan(name: "test"), history: History(), log: FaultLog())
        _ = record.history.begin(scenario.call)
        if let kind = scenario.fault {
            let step = PlanStep(kind, atMilliseconds: 0)
            record.log.faults = [FaultLog.Fault(step, isPlanned: true, began: .start)]
        }
        let names = ["ReplicasAgree", "StopsAreSafe", "RotationLogsNobodyOut"]
        let findings = Verdict(record).findings.filter { names.contains($0.checker) }
        try #require(findings.count == 1)
        let violations = findings[0].violations.map(\.description)
        #expect(violations.count == (scenario.expected == nil ? 0 : 1))
        #expect(violations.allSatisfy { $0.hasPrefix(scenario.expected ?? "") })
    }

    @Test("a group without a leader leaves a doubt")
    func doubts() {
        var history = History()
        _ = history.begin(ReplicasAgree.call(ChatID(4), members: [], [], at: .start))
        #expect(ReplicasAgree.finding(in: history)?.doubts == ["the group of c4 has no leader"])
    }
}
