import Base
import ChatTypes
import Messages
import Testing

@Suite("The stamps of seals")
struct SealStampsTests {
    @Test func `are kept from format 7 on, also through snapshots and a split`() throws {
        var group = try TestGroup(users: [1, 2])
        group.rules.version = MachineRules.fifthVersion
        group.seal()
        #expect(group.machine.stamps.isEmpty)
        group.rules.version = MachineRules.newestVersion(in: Feature.recordedStamps.format)
        var expected: [UInt64?] = [nil]
        for _ in 2...3 {
            group.seal()
            expected.append(group.machine.lastSeal.stamp)
        }
        let restored = try MessageMachine(
            group: group.machine.group, restoring: group.machine.snapshot.encode())
        for _ in 1...2 { group.writeRun() }
        #expect(group.machine.sealing?.changes.stamps == group.machine.stamps)
        group.writeRun()
        let successor = group.machine.successor(
            GroupShare(ReplicaGroupID(2000), partitions: 0..<512))
        for machine in [group.machine, restored, successor] {
            #expect((1...4).map { machine.sealedContents.stamps[$0] } == expected + [nil])
        }
    }
}
