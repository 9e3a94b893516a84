import Controller
import Placement
import Testing
import Base
import ZooKeeperWire

@Suite("The format in force")
struct FormatTests {
    private static func register(
        _ id: UInt16, _ formats: ClosedRange<ClusterFormat>, in world: inout World
    ) {
        var registration = World.registration(id)
        registration.formats = formats
        world.tree.register(id, registration)
    }

    private static func format(_ world: World) throws -> ClusterFormat? {
        guard let data = world.tree.facts.znodes[RookeryPaths.format]?.data else { return nil }
        return try FormatTable(decoding: data).format
    }

    @Test("a new cluster begins with the newest one")
    func newCluster() throws {
        var world = World()
        for id in 1...3 as ClosedRange<UInt16> { world.start(id) }
        world.run(for: .seconds(10))
        #expect(try Self.format(world) == .newest)
    }

    @Test("a new cluster begins with the newest one that all its nodes read")
    func newMixedCluster() throws {
        var world = World()
        Self.register(1, ClusterFormat.supported, in: &world)
        Self.register(2, .first ... .oldestServed, in: &world)
        // The controller began before any node had registered.
        for path in [RookeryPaths.format, RookeryPaths.deltas, RookeryPaths.ring] {
            #expect(world.tree.apply([.delete(DeleteRequest(path: path))]) == nil)
        }
        world.tell()
        world.run(for: .seconds(10))
        #expect(try Self.format(world) == .oldestServed)
    }

    @Test(
        "a tree that has lost the table gets the format in use, and no newer one",
        arguments: [ClusterFormat.first, .fifth, .oldestServed])
    func lostTable(inUse: ClusterFormat) throws {
        var world = World.running(1...3, shards: 1)
        world.tree.offer(ClusterID(origin: 0, nonce: 7), isInUse: inUse > .first, format: inUse)
        #expect(world.tree.apply([.delete(DeleteRequest(path: RookeryPaths.format))]) == nil)
        world.tell()
        world.run(for: .seconds(10))
        #expect(try Self.format(world) == (inUse == .first ? nil : inUse))
    }

    @Test(
        "the tree gets the id in format 4, or if the nodes have it already",
        arguments: [
            (FormatTable(.third), false, false), (FormatTable(.third), true, true),
            (FormatTable(.fourth), false, true),
            (FormatTable(.fourth, clusterID: ClusterID(origin: 0, nonce: 6)), true, true),
        ])
    func identification(found: FormatTable, isInUse: Bool, isWritten: Bool) {
        let id = ClusterID(origin: 0, nonce: 7)
        var world = World.running(1...3, shards: 1)
        world.tree.offer(id, isInUse: isInUse)
        world.set(RookeryPaths.format, found.encoded())
        world.run(for: .seconds(5))
        let expected = isWritten ? FormatTable(.fourth, clusterID: id) : found
        #expect(world.tree.facts.znodes[RookeryPaths.format]?.data == expected.encoded())
        #expect(world.reasons.count { $0 == .clusterID(id) } == (isWritten ? 1 : 0))
    }

    @Test(
        "a tree that has lost an upgrade gets the format that the groups follow, and no newer one",
        arguments: [ClusterFormat.fourth, .fifth])
    func lostUpgrade(inUse: ClusterFormat) throws {
        let id = ClusterID(origin: 0, nonce: 7)
        var world = World.running(1...3, shards: 1)
        world.tree.offer(id, isInUse: true, format: inUse)
        world.set(RookeryPaths.format, FormatTable(.fourth, clusterID: id).encoded())
        world.run(for: .seconds(5))
        #expect(try Self.format(world) == inUse)
    }
}
