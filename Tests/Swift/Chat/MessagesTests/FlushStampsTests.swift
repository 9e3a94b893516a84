import Base
import ChatTypes
import Messages
import Testing

@Suite("The stamps of flushes")
struct FlushStampsTests {
    @Test func `are kept from format 7 on, also through snapshots and a split`() throws {
        var group = try TestGroup(users: [1, 2])
        group.rules.version = MachineRules.newestVersion(in: .sixth)
        group.flush()
        #expect(group.machine.stamps.isEmpty)
        group.rules.version = MachineRules.newestVersion(in: Feature.recordedStamps.format)
        var expected: [UInt64?] = [nil]
        for _ in 2...3 {
            group.flush()
            expected.append(group.machine.lastFlush.stamp)
        }
        let restored = try MessageMachine(
            group: group.machine.group, restoring: group.machine.snapshot.encode())
        for _ in 1...2 { group.writeRun() }
        #expect(group.machine.pendingFlush?.changes.stamps == group.machine.stamps)
        group.writeRun()
        let successor = group.machine.successor(
            GroupShare(ReplicaGroupID(2000), partitions: 0..<512))
        for machine in [group.machine, restored, successor] {
            #expect((1...4).map { machine.flushedContents.stamps[$0] } == expected + [nil])
        }
    }
}
