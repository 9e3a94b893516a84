import Base
import Controller
import Placement
import Settings
import Testing

@Suite("Changes of the number of voters")
struct VoterCountTests {
    enum Trouble: CaseIterable { case low, full, stalled }

    private func cause(_ trouble: Trouble, on id: UInt16, in world: inout World) {
        let node = NodeID(id)
        if trouble == .stalled {
            world.tree.stall(node)
        } else {
            let space = NodeSpace(freeBytes: 0, roomBytes: 0, isFull: trouble == .full)
            world.tree.put(RookeryPaths.lowDisk(of: node), Bytes())
            world.tree.put(RookeryPaths.space(of: node), space.encoded())
        }
        world.tell()
    }

    private func setReplicas(_ count: Int, in world: inout World) throws {
        var settings = try #require(world.tree.settings)
        settings.replicas = count
        world.set(RookeryPaths.settings, settings.encoded())
    }

    // MARK: Disks

    @Test("a group gives up the voter with a bad disk", arguments: Trouble.allCases, [1, 2])
    func reduction(trouble: Trouble, node: UInt16) throws {
        var world = World.running(1...3, shards: 2)
        cause(trouble, on: node, in: &world)
        try setReplicas(2, in: &world)
        world.follow(seconds: 10)
        for id: UInt32 in [1, 100, 101] { #expect(world.voters(id) == [3 - node, 3]) }
    }

    @Test("an only voter with a full disk gets two others at once")
    func additionBesideFullDisk() throws {
        var world = World.running(1...3, shards: 2)
        try setReplicas(1, in: &world)
        world.follow(seconds: 20)
        cause(.full, on: try #require(world.voters(100).first), in: &world)
        try setReplicas(3, in: &world)
        var counts: Set<Int> = []
        for _ in 0..<9 {
            world.follow(seconds: 1)
            counts.insert(world.voters(100).count)
        }
        #expect(counts.contains(3) && !counts.contains(2))
    }

    @Test("a full disk is given up before a low one")
    func fullBeforeLow() throws {
        var world = World.running(1...3, shards: 2)
        cause(.full, on: 1, in: &world)
        cause(.low, on: 3, in: &world)
        try setReplicas(2, in: &world)
        world.follow(seconds: 10)
        for id: UInt32 in [1, 100, 101] { #expect(world.voters(id) == [2, 3]) }
    }

    @Test(
        "a leaving voter stays while its groups would need a bad disk", arguments: Trouble.allCases)
    func evacuation(trouble: Trouble) throws {
        var world = World.running(1...3, shards: 2)
        cause(trouble, on: 2, in: &world)
        try setReplicas(2, in: &world)
        try world.order(.leaving, for: 3)
        world.follow(seconds: 15)
        #expect(world.tree.groups.allSatisfy { world.voters($0) == [1, 3] })
    }

    @Test("a voter that restarts is not dropped while its groups would need a full disk")
    func restartBesideFullDisk() throws {
        var world = World.running(1...3, shards: 2)
        cause(.full, on: 2, in: &world)
        world.stop(3)
        try setReplicas(2, in: &world)
        world.follow(seconds: 10)
        #expect(world.tree.groups.allSatisfy { world.voters($0) == [1, 2, 3] })
        world.start(3)
        world.follow(seconds: 10)
        for id: UInt32 in [1, 100, 101] { #expect(world.voters(id) == [1, 3]) }
    }

    @Test(
        "a reduction chooses again if a staying voter turns out unable to store",
        arguments: [Trouble.full, .stalled])
    func secondChoice(trouble: Trouble) throws {
        var world = World.running(1...3, shards: 1)
        try setReplicas(2, in: &world)
        world.run(for: .seconds(5))
        let staying = world.voters(100)
        try #require(staying.count == 2)
        cause(trouble, on: staying[0], in: &world)
        world.run(for: .seconds(10))
        #expect(world.voters(100) == [1, 2, 3].filter { $0 != staying[0] })
    }

    // MARK: Operators' orders

    @Test("an operator's voters stay until replicas changes, also if it changes back")
    func order() throws {
        var world = World.running(1...3, shards: 1)
        try world.edit(100) {
            $0 = $0.next(voters: [NodeID(1), NodeID(2)], leader: $0.preferredLeader)
            $0.orderedEpoch = $0.epoch
        }
        world.follow(seconds: 10)
        #expect(world.voters(100) == [1, 2])
        try setReplicas(1, in: &world)
        world.follow(seconds: 10)
        #expect(world.voters(100).count == 1)
        try setReplicas(3, in: &world)
        world.follow(seconds: 10)
        #expect(world.voters(100) == [1, 2, 3])
    }

    // MARK: The coordination group

    /// The first three nodes vote, and the fourth is drained. Each letter is the zone of a node.
    private func world(zones: String) throws -> World {
        var world = World.running(1...3, shards: 1)
        for (id, zone) in zip(UInt16(1)..., zones) {
            var registration = World.registration(id)
            registration.zone = "\(zone)"
            world.tree.register(id, registration)
            world.tell()
            world.follow(seconds: 1)
            if id == 4 { try world.order(.draining, for: 4) }
        }
        return world
    }

    @Test("g0 keeps three voters until it can have five safe ones", arguments: ["abcba", "abcbaa"])
    func drainedNode(zones: String) throws {
        var world = try world(zones: zones)
        world.follow(seconds: 15)
        #expect(world.voters(0) == [1, 2, 3])
        try world.order(.active, for: 4)
        world.follow(seconds: 15)
        #expect(world.voters(0).count == 5)
    }

    @Test("g0 returns to three voters if the fifth does not come")
    func fourVoters() throws {
        var world = try world(zones: "abcba")
        try world.edit(0) {
            $0 = $0.next(voters: [1, 2, 3, 5].map { NodeID($0) }, leader: $0.preferredLeader)
        }
        world.follow(seconds: 15)
        #expect([[1, 2, 3], [2, 3, 5]].contains(world.voters(0)))
    }
}
