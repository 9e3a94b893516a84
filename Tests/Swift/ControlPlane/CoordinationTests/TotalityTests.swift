import Coordination
import Base
import TestSupport
import Testing
import ZooKeeperWire

@Suite("Invalid input")
struct TotalityTests {
    @Test("any bytes lead to a reply", arguments: Array<UInt64>(1...20))
    func commands(seed: UInt64) throws {
        var commands = RandomCommands(seed: seed)
        var tree = TestTree(sessions: 5)
        for _ in 0..<300 {
            if commands.random.chance(0.05) { tree.now = commands.pick([0, .max, .min]) }
            let command = commands.command(at: tree.index + 1).encoded()
            let noise = Bytes(
                (0..<commands.random.below(60)).map { _ in
                    UInt8(commands.random.below(256))
                })
            for bytes in [command, commands.damaged(command), noise] {
                let reply = tree.apply(bytes: bytes)
                #expect(try CoordinationReply(decoding: reply.encoded()) == reply)
                // Decoding may fail, but it must not trap.
                _ = Result { try CoordinationReply(decoding: commands.damaged(reply.encoded())) }
            }
        }
        #expect(try tree.restored().machine.digest == tree.machine.digest)
    }

    @Test("bytes that are no command are refused as malformed and take a zxid")
    func undecodable() {
        var tree = TestTree(sessions: 1)
        for bytes: Bytes in [[], [99], [1, 99], [1, 0], [1, 4, 0xFF, 0xFF, 0xFF, 0xFF]] {
            let reply = tree.apply(bytes: bytes)
            #expect(reply.outcome == .refused(.marshallingError))
            #expect(reply.requester == nil)
            #expect(reply.zxid.rawValue == Int64(tree.index))
        }
        #expect(tree.effects.isEmpty)
    }

    static func full() throws -> TestTree {
        var run = ModelRun(seed: 3)
        let found = try run.disagreement(steps: 120)
        #expect(found == nil)
        return run.tree
    }

    static func restore(_ bytes: Bytes) -> CoordinationMachine? {
        do {
            return try CoordinationMachine(
                group: ReplicaGroupID(0), restoring: bytes)
        } catch {
            return nil
        }
    }

    @Test(
        "a damaged snapshot is refused, or restored to a working machine", .needsOptimizer,
        arguments: Array<UInt64>(1...20))
    func snapshots(seed: UInt64) throws {
        var commands = RandomCommands(seed: seed)
        let tree = try Self.full()
        let bytes = tree.machine.snapshot.encode()
        for _ in 0..<150 {
            let damaged = commands.damaged(bytes)
            guard let machine = Self.restore(damaged) else { continue }
            #expect(machine.snapshot.encode() == damaged)
            var copy = tree
            copy.machine = machine
            for _ in 0..<40 { copy.apply(commands.command(at: copy.index + 1)) }
        }
    }

    @Test("a truncated snapshot is refused")
    func cutSnapshots() throws {
        let bytes = try Self.full().machine.snapshot.encode()
        #expect(Self.restore(bytes) != nil)
        for count in 0..<bytes.count {
            #expect(Self.restore(bytes.slice(0..<count)) == nil)
        }
        #expect(Self.restore(Bytes(bytes.array + [0])) == nil)
    }

    @Test("deep paths and parents with many children work", .needsOptimizer)
    func extremes() throws {
        var tree = TestTree(sessions: 1)
        var path = ZnodePath("/d")
        for _ in 0..<2_000 {
            #expect(tree.create(path) == .created(path))
            path = path.child(named: "d")
        }
        for number in 0..<20_000 { tree.create(ZnodePath(Bytes("/zookeeper/\(number)"))) }
        #expect(try tree.stat("/zookeeper").numChildren == 20_002)
        #expect(try tree.machine.descendantsCount(at: "/d", for: []) == 1_999)
        let copy = try tree.restored()
        #expect(copy.machine.digest == tree.machine.digest)
        #expect(try copy.children("/zookeeper") == tree.children("/zookeeper"))
    }
}
