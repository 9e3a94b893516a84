import Base
import Controller
import Placement
import Settings
import TestSupport
import Testing
import ZooKeeperWire

extension World {
    /// The first three nodes have all groups, and no balance moves them to the others. The zone of
    /// a node is its number modulo three.
    fileprivate static func still(spares: [UInt16] = [4], movingMaximum: Int = 2) -> World {
        var world = running(1...3, shards: 2) {
            ($0.balanceDelay, $0.groupsMovingMaximum) = (.seconds(9_000), movingMaximum)
        }
        for id in spares { world.start(id) }
        world.follow(seconds: 10)
        return world
    }

    /// The first three nodes have all groups. Each letter is the zone of a node.
    fileprivate static func zoned(_ zones: String) -> World {
        var world = running(1...3, shards: 2)
        for (id, zone) in zip(UInt16(1)..., zones) {
            var registration = registration(id)
            registration.zone = "\(zone)"
            world.tree.register(id, registration)
        }
        world.tell()
        return world
    }

    fileprivate mutating func assign(_ voters: [UInt16], to id: UInt32) throws {
        try edit(id) { $0 = $0.next(voters: voters.map { NodeID($0) }, leader: $0.preferredLeader) }
    }

    /// The fourth node says that nothing arrives.
    fileprivate mutating func stall(_ id: UInt32, epochsAgo: UInt64 = 0) throws {
        let mark = StalledMove(to: NodeID(4), epoch: try #require(tree.group(id)).epoch - epochsAgo)
        tree.put(RookeryPaths.stalled(ReplicaGroupID(id)), mark.encoded())
        tell()
    }

    fileprivate mutating func report(_ space: NodeSpace, on node: UInt16) {
        tree.put(RookeryPaths.space(of: NodeID(node)), space.encoded())
        tell()
    }

    fileprivate mutating func markLowDisk(on node: UInt16) {
        tree.put(RookeryPaths.lowDisk(of: NodeID(node)), Bytes())
        tell()
    }

    func groups(on node: UInt16) -> [UInt32] {
        tree.groups.filter { voters($0).contains(node) }
    }
}

@Suite("Changes of voters that end")
struct WayBackTests {
    private let group = ReplicaGroupID(100)

    @Test(
        "a move goes back if its target cannot take it",
        arguments: [.away, .leaving, .diskLow, .stalled] as [ControllerChange.Obstacle])
    func wayBack(obstacle: ControllerChange.Obstacle) throws {
        var world = World.still()
        try world.assign([2, 3, 4], to: 100)
        switch obstacle {
        case .away: world.stop(4)
        case .leaving: try world.order(.leaving, for: 4)
        case .diskLow: world.markLowDisk(on: 4)
        case .stalled: try world.stall(100)
        }
        world.run(for: .seconds(12))
        #expect(world.reasons.contains(.wayBack(group, because: NodeID(4), obstacle)))
        #expect(world.voters(100) == [1, 2, 3] && world.tree.group(100)?.avoided == [NodeID(4)])
        #expect(world.tree.facts.znodes[RookeryPaths.stalled(group)] == nil)
    }

    @Test("a move has no time limit, and the mark of an earlier one does not end it")
    func slowMove() throws {
        var world = World.still()
        try world.assign([2, 3, 4], to: 100)
        try world.stall(100, epochsAgo: 1)
        world.run(for: .seconds(3_600))
        #expect(world.voters(100) == [2, 3, 4])
    }

    @Test("a reduction goes back if the staying voters lose their majority")
    func reduction() throws {
        var world = World.still(spares: [])
        try world.assign([1, 2], to: 100)
        world.stop(2)
        world.run(for: .seconds(12))
        #expect(world.reasons.contains(.wayBack(group, because: NodeID(2), .away)))
        #expect(world.voters(100) == [1, 2, 3] && world.tree.group(100)?.avoided == [])
    }

    /// A group that is recovered soon after an operator's move has a single voter. If that counted
    /// as the operator's choice, the controller would add no other voters.
    @Test(
        "an operator's order ends when a change goes back to another number of voters",
        arguments: [[2, 3, 4], [1, 2, 3, 4]] as [[UInt16]])
    func orderAndWayBack(ordered: [UInt16]) throws {
        var world = World.still()
        try world.edit(100) {
            $0 = $0.next(voters: ordered.map { NodeID($0) }, leader: $0.preferredLeader)
            $0.orderedEpoch = $0.epoch
        }
        world.stop(4)
        world.run(for: .seconds(12))
        #expect(world.voters(100) == [1, 2, 3])
        #expect((world.tree.group(100)?.orderedEpoch != nil) == (ordered.count == 3))
    }

    @Test("balance avoids the target of a failed move for ten minutes")
    func avoidance() throws {
        var world = World.running(1...3, shards: 2)
        world.join(4)
        for _ in 0..<2 {
            world.run(for: .seconds(20))
            try world.stall(try #require(world.groups(on: 4).first))
        }
        world.run(for: .seconds(550))
        #expect(world.held(4) == 0)
        world.follow(seconds: 80)
        #expect(world.held(4) == 1)
        #expect(world.tree.groups.allSatisfy { world.tree.group($0)?.avoided == [] })
    }

    @Test("a repair takes an avoided node only if there is no other", arguments: [[4], [4, 7]])
    func avoidedRepair(spares: [UInt16]) throws {
        var world = World.still(spares: spares, movingMaximum: 9)
        for id: UInt32 in [1, 100, 101] { try world.edit(id) { $0.avoided = [NodeID(4)] } }
        world.stop(1)
        world.run(for: .seconds(320))
        for id: UInt32 in [1, 100, 101] { #expect(world.voters(id) == [2, 3] + spares.suffix(1)) }
    }

    @Test("the source of a move stays if another voter is lost")
    func sourceStays() throws {
        var world = World.still(spares: [4, 5])
        try world.assign([2, 3, 4], to: 100)
        world.stop(2)
        world.run(for: .seconds(320))
        #expect(world.voters(100) == [1, 3, 4])
    }

    /// A voter may create a group and die before the first election. Its substitute would create
    /// the group again, with another first entry.
    @Test("a lost voter stays until its group has had a leader")
    func uncreatedGroup() {
        var world = World(nodes: 1...3, groups: [0, 1, 100])
        for id in 1...4 as ClosedRange<UInt16> { world.start(id) }
        world.stop(1)
        world.run(for: .seconds(900))
        #expect(world.voters(100) == [1, 2, 3])
        world.follow(seconds: 10)
        #expect(world.voters(100) == [2, 3, 4])
    }

    @Test(
        "a leaving voter stays until its group has had a leader, even if it is away",
        arguments: [false, true])
    func leavingUncreatedGroup(isAway: Bool) throws {
        var world = World(nodes: 1...3, groups: [0, 1, 100])
        for id in 1...4 as ClosedRange<UInt16> { world.start(id) }
        world.run(for: .seconds(1))
        if isAway { world.stop(1) }
        try world.order(.leaving, for: 1)
        world.run(for: .seconds(900))
        #expect(world.voters(100) == [1, 2, 3])
        world.follow(seconds: 60)
        #expect(world.voters(100) == [2, 3, 4])
    }

    @Test("an absent voter without the storage role stays until its group has had a leader")
    func roleInUncreatedGroup() throws {
        var world = World(nodes: 1...3, groups: [0, 1, 100])
        for id in 1...4 as ClosedRange<UInt16> { world.start(id) }
        world.run(for: .seconds(1))
        world.stop(1)
        var record = try #require(world.tree.record(1))
        record.roles = [.gateway]
        world.set(RookeryPaths.record(of: NodeID(1)), record.encoded())
        world.run(for: .seconds(60))
        #expect(world.voters(100) == [1, 2, 3])
        world.follow(seconds: 15)
        #expect(world.voters(100) == [2, 3, 4])
    }

    /// The preferred leader creates the group, so another one would be a second creator.
    @Test("a group keeps its preferred leader until it has had a leader")
    func leaderOfUncreatedGroup() throws {
        var world = World(nodes: 1...3, groups: [0, 1, 100])
        for id in 1...3 as ClosedRange<UInt16> { world.start(id) }
        world.run(for: .seconds(1))
        let creator: NodeID = try #require(world.tree.group(100)).preferredLeader
        world.stop(creator.rawValue)
        world.run(for: .seconds(60))
        #expect(world.tree.group(100)?.preferredLeader == creator)
        world.follow(seconds: 10)
        #expect(world.tree.group(100)?.preferredLeader != creator)
    }

    /// The node may have space again and create the group, while its substitute does the same.
    @Test(
        "a voter with a low disk stays until its group has had a leader",
        arguments: [false, true])
    func lowDiskInUncreatedGroup(isFull: Bool) {
        var world = World(nodes: 1...3, groups: [0, 1, 100])
        for id in 1...4 as ClosedRange<UInt16> { world.start(id) }
        world.run(for: .seconds(1))
        world.report(NodeSpace(freeBytes: 0, roomBytes: 0, isFull: isFull), on: 1)
        world.markLowDisk(on: 1)
        world.run(for: .seconds(60))
        for id: UInt32 in [1, 100] { #expect(world.voters(id) == [1, 2, 3]) }
        world.follow(seconds: 15)
        for id: UInt32 in [1, 100] { #expect(world.voters(id) == [2, 3, 4]) }
    }

    @Test("only repairs make a repair wait")
    func repairFirst() throws {
        var world = World.still(movingMaximum: 1)
        try world.assign([2, 3, 4], to: 100)
        world.tree.reportVoters(of: 100, [NodeID(2), NodeID(3)])
        world.stop(1)
        world.run(for: .seconds(320))
        #expect(world.groups(on: 1) == [1, 101])
    }

    @Test(
        "a receiver needs a group's size and a quarter, beside what is on its way", .needsOptimizer,
        arguments: [(120, 0), (130, 1), (240, 1), (260, 2)])
    func room(mebibytes: Int, taken: Int) throws {
        var world = World.still(movingMaximum: 9)
        for id: UInt32 in [100, 101] { world.report(GroupSize(historyBytes: 100 << 20), of: id) }
        world.report(NodeSpace(freeBytes: 1 << 30, roomBytes: mebibytes << 20), on: 4)
        try world.order(.leaving, for: 1)
        world.run(for: .seconds(20))
        #expect(world.held(4) == taken)
    }

    @Test(
        "the nodes of one host do not offer the same room twice", .needsOptimizer,
        arguments: [("h4", 1), ("h7", 2)])
    func sharedRoom(host: String, taken: Int) throws {
        var world = World.still(movingMaximum: 9)
        world.tree.register(
            7, NodeRegistration(host: host, zone: "z1", incarnation: Incarnation(1)))
        world.tell()
        world.follow(seconds: 10)
        for id: UInt32 in [100, 101] { world.report(GroupSize(historyBytes: 100 << 20), of: id) }
        for node: UInt16 in [4, 7] {
            world.report(NodeSpace(freeBytes: 1 << 30, roomBytes: 130 << 20), on: node)
        }
        try world.order(.leaving, for: 1)
        world.run(for: .seconds(20))
        #expect(world.held(4) + world.held(7) == taken)
    }

    @Test("space is written after a change of a tenth, and other bytes are refused")
    func space() {
        func space(_ room: Int, isFull: Bool = false) -> NodeSpace {
            NodeSpace(freeBytes: 1 << 30, roomBytes: room << 20, isFull: isFull)
        }
        #expect(
            [90, 91, 109, 110].map { space($0).supersedes(space(100)) } == [
                true, false, false, true,
            ])
        #expect(space(0, isFull: true).supersedes(space(0)) && !space(0).supersedes(space(0)))
        #expect(NodeSpace.bytesNeeded(for: GroupSize(stateBytes: .max, historyBytes: .max)) > 0)
        #expect(throws: DecodeFailure.self) {
            try NodeSpace(decoding: #"{"free":1,"room":-1,"full":false}"#)
        }
        #expect(throws: DecodeFailure.self) {
            try StalledMove(decoding: #"{"node":70000,"epoch":1}"#)
        }
    }
}

@Suite("Placement that mends itself")
struct MendingTests {
    @Test("voters leave a crowded zone")
    func colocatedVoters() throws {
        var world = World.zoned("aabc")
        world.tree.put(RookeryPaths.sharedRuns(of: ReplicaGroupID(100)), Bytes())
        try world.edit(101) { $0.orderedEpoch = $0.epoch }
        world.follow(seconds: 3)
        #expect(world.groups(on: 4) == [])
        world.follow(seconds: 30)
        #expect(world.groups(on: 4) == [0, 1, 100])
        #expect(world.groups(on: 3) == [0, 1, 100, 101])
    }

    @Test(
        "the coordination group gets the voters that outlive any zone, and then rests",
        .needsOptimizer,
        arguments: [("aaabc", 3), ("aabbc", 5), ("aaabbc", 5)])
    func coordination(zones: String, count: Int) {
        var world = World.zoned(zones)
        world.follow(seconds: 70)
        let used = world.voters(0).map { Array(zones)[Int($0) - 1] }
        #expect(
            used.count == count && used.allSatisfy { zone in 2 * used.count { $0 == zone } < count }
        )
        let changesCount = world.reasons.count
        world.run(for: .seconds(3_600))
        #expect(world.reasons.count == changesCount)
    }

    @Test("a voter without its role leaves")
    func role() {
        var world = World.still()
        var registration = World.registration(1)
        registration.roles = [.gateway, .coordination]
        world.tree.register(1, registration)
        world.tell()
        world.follow(seconds: 15)
        #expect(world.groups(on: 1) == [0])
    }

    @Test(
        "one replica at a time leaves a low disk, and only a full one for a crowded zone",
        arguments: [(1, false, [101]), (2, false, []), (2, true, [101])]
            as [(UInt16, Bool, [UInt32])])
    func lowDisk(node: UInt16, isFull: Bool, moved: [UInt32]) {
        var world = World.still()
        world.report(GroupSize(historyBytes: 100 << 20), of: 101)
        world.report(NodeSpace(freeBytes: 0, roomBytes: 0, isFull: isFull), on: node)
        world.markLowDisk(on: node)
        world.run(for: .seconds(9))
        #expect(world.groups(on: 4) == [])
        world.run(for: .seconds(30))
        #expect(world.groups(on: 4) == moved)
    }
}
