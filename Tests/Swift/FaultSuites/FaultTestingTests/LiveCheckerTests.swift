import Base
import FaultTesting
import Testing

@Suite("The checkers that judge a running cluster")
struct LiveCheckerTests {
    private static let node = NodeID(2)
    private static let later = WorldTime(nanoseconds: 9)
    private static let calm = "n2 is ready [node.became_ready]"
    private static let losses = [
        "wal-1 is damaged at offset 9 [storage.detected_damage]",
        "the disk was rolled back [storage.detected_rollback]",
    ]

    private func loss(after kinds: [NemesisKind], _ lines: [String]) -> Violation? {
        let faults = kinds.map {
            FaultLog.Fault(PlanStep($0, atMilliseconds: 0), isPlanned: true, began: .start)
        }
        return SyncedDataSurvives.violation(of: Self.node, after: faults, at: Self.later) { lines }
    }

    @Test(arguments: [NemesisKind.powerOffOne, .powerOffAll], losses)
    func `a node must not miss data after a power cut`(cut: NemesisKind, line: String) {
        #expect(loss(after: [cut], [Self.calm]) == nil)
        let violation = loss(after: [.killOne, cut, .diskStall], [Self.calm, line, Self.calm])
        #expect(
            violation?.description
                == "SyncedDataSurvives: n2 misses data after a power cut: \(line)")
        #expect(violation?.times == .start...Self.later)
    }

    @Test(arguments: [
        NemesisKind.wipe, .rollBack, .damage, .lyingSync, .addNode, .removeNode, .restore, .recover,
        .command,
    ])
    func `a fault that takes data explains the loss`(excuse: NemesisKind) {
        #expect(loss(after: [excuse, .powerOffOne], Self.losses) == nil)
        #expect(loss(after: [.powerOffOne, excuse], Self.losses) == nil)
    }

    @Test func `a node that has kept its power is not judged`() {
        #expect(loss(after: [.killOne], Self.losses) == nil)
    }

    private let damage = DamageIsRepaired(on: node, file: "history-1", intact: "intact")

    @Test(arguments: ["intacT", "inta", "", "intact and more"] as [Bytes])
    func `a harmed file must get its bytes again`(content: Bytes) {
        #expect(!damage.isOver(content: content, copiesCount: 1))
        #expect(
            damage.violation(content: content)?.description
                == "DamageIsRepaired: n2 has not repaired history-1 by a scrub")
    }

    @Test func `a repaired file passes, and so does one that is gone`() {
        #expect(damage.isOver(content: "intact", copiesCount: 3))
        #expect(damage.violation(content: "intact") == nil)
        #expect(!damage.isOver(content: nil, copiesCount: 2))
        #expect(damage.isOver(content: nil, copiesCount: 0))
        #expect(damage.violation(content: nil) == nil)
    }

    @Test func `an upgrade must end in the newest format`() {
        let (old, new) = (ClusterFormat(2), ClusterFormat(3))
        #expect(FormatIsInForce.violation(finishedIn: new, newest: new) == nil)
        #expect(
            FormatIsInForce.violation(finishedIn: old, newest: new)?.description
                == "FormatIsInForce: the upgrade has ended in format 2, not the newest")
    }

    @Test(arguments: [ClusterFormat(2), ClusterFormat(4)])
    func `each node must keep the format of the upgrade`(other: ClusterFormat) {
        let format = ClusterFormat(3)
        #expect(FormatIsInForce.violation(of: Self.node, in: format, finishedIn: format) == nil)
        #expect(
            FormatIsInForce.violation(of: Self.node, in: other, finishedIn: format)?.description
                == "FormatIsInForce: n2 has format \(other.digits) after the upgrade to 3")
    }

    @Test func `a limit must be shown, and must not come from a file`() {
        let details = [500, 499, nil].map {
            FilesSetNoLimits.violation(of: "limit", inForce: $0, valueInFile: 499)?.description
        }
        #expect(
            details == [
                nil, "FilesSetNoLimits: limit came from a node's file",
                "FilesSetNoLimits: limit is not among the cluster's settings",
            ])
    }

    @Test func `a node makes no group from another number of shards`() {
        let groups = [0, 1, 100, 101].map { ReplicaGroupID($0) }
        let details = [groups, [groups[0]], groups + [ReplicaGroupID(102)]].map {
            ShardsNeverChange.violation(of: Self.node, shardsCount: 3, holding: $0, among: groups)?
                .description
        }
        #expect(details == [nil, nil, "ShardsNeverChange: n2 made g102 from its shards: 3"])
    }
}
