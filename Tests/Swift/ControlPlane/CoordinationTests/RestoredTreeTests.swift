import Base
import Coordination
import Testing
import ZooKeeperWire

@Suite("The tree of a restored cluster")
struct RestoredTreeTests {
    private static let first: UInt64 = 1 << 48

    private func restore(_ old: TestTree) throws -> TestTree {
        var tree: TestTree = old
        tree.machine.beginCluster(
            at: LogIndex(Self.first), tables: [(path: "/rookery", data: "new")])
        tree.machine.checkInvariants()
        tree.index = Self.first
        return try tree.restored()
    }

    @Test("persistent znodes keep their stats and ACLs, and sequential names go on")
    func kept() throws {
        var old: TestTree = TestTree(sessions: 1)
        old.create("/settings")
        old.set("/settings", "blue")
        old.create("/secret", access: [AccessEntry.of("digest", AccessIdentity.bob.id)])
        old.create("/queue")
        old.create("/queue/job-", mode: .persistentSequential)
        old.create("/queue/lock-", mode: .ephemeralSequential)
        var tree: TestTree = try restore(old)
        #expect(try tree.stat("/settings") == old.stat("/settings"))
        #expect(tree.error { _ = try tree.machine.data(at: "/secret", for: []) } == .noAuth)
        #expect(try tree.stat("/queue").pzxid == Zxid(Int64(Self.first)))
        tree.open(2)
        tree.create("/queue/job-", mode: .persistentSequential, session: 2)
        #expect(try tree.children("/queue") == ["job-0000000000", "job-0000000002"])
        #expect(try tree.stat("/queue/job-0000000002").czxid > Zxid(Int64(Self.first)))
    }

    @Test("after a return to a copy, zxids are higher, and the lost ones count as skipped")
    func copied() throws {
        var copy: TestTree = TestTree(sessions: 1)
        copy.now = 1_800_000_000_000
        copy.create("/kept")
        var zxids: [Zxid] = [copy.machine.zxid]
        for seconds in [Int64(5), 6] {
            var tree: TestTree = copy
            // The leader's empty entry.
            tree.index += 1
            tree.now += seconds * 1_000
            tree.machine.skipNumbers(
                before: AppliedPosition(
                    index: LogIndex(tree.index + 1), time: WallTime(milliseconds: tree.now)))
            tree.create("/lock")
            let machine: CoordinationMachine = try tree.restored().machine
            #expect(try tree.stat("/lock").czxid == machine.zxid)
            #expect(zxids.allSatisfy { $0 < machine.zxid })
            #expect(zxids.dropFirst().allSatisfy { machine.jumps.hasSkipped($0) })
            #expect(!machine.jumps.hasSkipped(zxids[0]) && !machine.jumps.hasSkipped(machine.zxid))
            zxids.append(machine.zxid)
        }
    }

    @Test("the sessions, their znodes, the old tables and the term of the last expiry are gone")
    func removed() throws {
        var old: TestTree = TestTree(sessions: 1)
        old.create("/lock", mode: .ephemeral)
        old.create("/rookery", as: [.cluster])
        old.create("/rookery/ring", as: [.cluster])
        old.apply(.expireSessions([], term: Term(9)))
        try #require(old.exists("/lock") && old.exists("/rookery/ring"))
        let tree: TestTree = try restore(old)
        #expect(!tree.exists("/lock") && !tree.exists("/rookery/ring") && tree.exists("/rookery"))
        #expect(tree.machine.allSessions.isEmpty)
        #expect(tree.machine.expiryTerm == Term.zero)
    }
}
