import Base
import Controller
import Placement
import Settings
import TestSupport
import Testing
import ZooKeeperWire

@Suite struct GrowthTests {
    @Test("the third format gets a roster, replicas and ranges in one change")
    func upgrade() throws {
        var world = World()
        world.foundation.formats = .first ... .second
        world.tree = TreeModel()
        world.begin()
        for id in 1...2 as ClosedRange<UInt16> { world.start(id) }
        world.run(for: .seconds(1))
        #expect(world.tree.record(1) == nil)
        #expect(world.tree.settings?.replicas == nil)
        #expect(world.tree.group(101)?.partitions == nil)
        let before = world.reasons.count
        world.set(RookeryPaths.format, FormatTable(.third).encoded())
        world.run(for: .seconds(1))
        #expect(world.reasons.count == before + 1)
        #expect(world.tree.record(3)?.host == "h3")
        #expect(world.tree.settings?.replicas == 3)
        #expect(world.tree.settings?.revision == 2)
        #expect(world.tree.group(101)?.partitions == 512..<1_024)
    }

    @Test("a new node gets its share of the replicas with the fewest moves")
    func balance() {
        var world = World.running(1...3, shards: 8)
        world.join(4)
        world.follow(seconds: 4)
        #expect(world.held(4) == 0)
        world.follow(seconds: 25)
        #expect((1...4).map(world.held) == [6, 6, 6, 6])
        #expect(world.reasons.count { if case .move = $0 { true } else { false } } == 6)
        #expect(world.voters(0) == [1, 2, 3])
    }

    @Test("balance never puts two voters into one zone, and five nodes coordinate")
    func zones() {
        var world = World.running(1...3, shards: 4)
        world.start(4)
        world.start(5)
        world.follow(seconds: 30)
        #expect((1...5).map(world.held) == [2, 2, 4, 2, 2])
        #expect(world.voters(0) == [1, 2, 3, 4, 5])
    }

    enum Obstacle: CaseIterable { case absentNode, lowDisk, noRoom, sharedRuns, order, drain }

    @Test("balance waits", .needsOptimizer, arguments: Obstacle.allCases)
    func waiting(for obstacle: Obstacle) throws {
        var world = World.running(1...3, shards: 2)
        world.join(4)
        world.follow(seconds: 1)
        switch obstacle {
        case .absentNode:
            world.tree.put(RookeryPaths.record(of: NodeID(9)), NodeRecord().encoded())
            world.begin()
        case .lowDisk: world.tree.put(RookeryPaths.lowDisk(of: NodeID(4)), Bytes())
        case .noRoom:
            let space = NodeSpace(freeBytes: 1 << 30, roomBytes: 1 << 20)
            world.tree.put(RookeryPaths.space(of: NodeID(4)), space.encoded())
        case .sharedRuns:
            for id in 100...101 as ClosedRange<UInt32> {
                world.tree.put(RookeryPaths.sharedRuns(of: ReplicaGroupID(id)), Bytes())
            }
        case .order:
            for id in 100...101 as ClosedRange<UInt32> {
                try world.edit(id) { $0.orderedEpoch = 1 }
            }
        case .drain: try world.order(.draining, for: 4)
        }
        world.tell()
        world.follow(seconds: 200)
        #expect(world.held(4) == 0)
        world.follow(seconds: 500)
        #expect(world.held(4) == ([.absentNode, .order].contains(obstacle) ? 1 : 0))
    }

    @Test("a drained node keeps its replicas and nothing else")
    func drain() throws {
        var world = World.running(1...3, shards: 4)
        try world.order(.draining, for: 2)
        world.follow(seconds: 5)
        #expect(world.isSettled(over: [1, 3]))
        #expect(world.tree.groups.allSatisfy { world.tree.group($0)?.preferredLeader != NodeID(2) })
        world.stop(2)
        world.start(2)
        world.follow(seconds: 20)
        #expect(world.held(2) == 4)
        #expect(world.tree.record(2)?.state == .draining)
    }

    @Test("a living and a lost node leave, and the last three stay")
    func removal() throws {
        var world = World.running(1...5, shards: 4)
        try world.order(.leaving, for: 5)
        world.run(for: .seconds(20))
        #expect(world.tree.record(5)?.state == .leaving, "no group has let it go yet")
        world.follow(seconds: 15)
        #expect(world.tree.record(5)?.state == .gone)
        world.stop(4)
        try world.order(.leaving, for: 4)
        world.follow(seconds: 15)
        #expect(world.tree.record(4)?.state == .gone)
        #expect(world.tree.groups.allSatisfy { world.voters($0) == [1, 2, 3] })
        try world.order(.leaving, for: 3)
        world.follow(seconds: 15)
        #expect(world.tree.record(3)?.state == .leaving)
        #expect(world.held(3) == 4)
    }

    @Test(
        "the target of a move fails, and is gone when the group's leader has confirmed the voters")
    func redirection() throws {
        var world = World.running(1...3, shards: 2)
        world.join(4)
        world.run(for: .seconds(20))
        #expect(world.held(4) == 1)
        world.stop(4)
        try world.order(.leaving, for: 4)
        // The wait outlasts the time for which the group avoids the target.
        world.run(for: .seconds(700))
        #expect(world.tree.record(4)?.state == .leaving)
        world.follow(seconds: 2)
        #expect(world.tree.record(4)?.state == .gone)
    }

    /// The group cannot be split during a move, so the move must not wait five minutes until its
    /// new node counts as lost.
    @Test(
        "a move to a node that stays away is called off, also if ordered", arguments: [false, true])
    func callingOff(isOrdered: Bool) throws {
        var world = World.running(1...3, shards: 2)
        world.join(4)
        world.run(for: .seconds(20))
        let group = try #require(world.tree.groups.first { world.voters($0).contains(4) })
        if isOrdered { try world.edit(group) { $0.orderedEpoch = $0.epoch } }
        world.stop(4)
        world.run(for: .seconds(9))
        #expect(world.held(4) == 1)
        world.run(for: .seconds(3))
        #expect(world.voters(group) == [1, 2, 3])
        world.join(4)
        world.follow(seconds: 20)
        #expect(world.held(4) == 1)
    }

    @Test("groups follow the number of replicas", arguments: [1, 4])
    func count(replicas: Int) throws {
        var world = World.running(1...4, shards: 2)
        var settings = try #require(world.tree.settings)
        settings.replicas = replicas
        world.set(RookeryPaths.settings, settings.encoded())
        world.follow(seconds: 20)
        #expect(
            world.tree.groups.map { world.voters($0).count } == [3, replicas, replicas, replicas])
    }

    @Test("a split group is not retired while the cluster waits for its upgrade")
    func waitingSplit() throws {
        var world = World.running(1...3, shards: 2)
        try world.planSplit()
        world.set(RookeryPaths.format, FormatTable(.sixth).encoded())
        for successor: UInt32 in [2_000, 2_001] { try world.edit(successor) { $0.parent = nil } }
        world.follow(seconds: 4)
        #expect(world.tree.partitions?.epoch == 2 && world.tree.group(100) != nil)
        world.set(RookeryPaths.format, FormatTable(.oldestServed).encoded())
        world.follow(seconds: 2)
        #expect(world.tree.group(100) == nil)
    }

    @Test("a split is published when both successors lead, and its parent never returns")
    func split() throws {
        var world = World.running(1...3, shards: 2)
        try world.planSplit()
        world.tree.reportVoters(of: 2_000)
        world.tell()
        world.run(for: .seconds(5))
        #expect(world.tree.partitions?.epoch == 1)
        try world.edit(2_000) { $0.parent = nil }
        world.follow(seconds: 2)
        let map = world.tree.partitions
        #expect(map?.messageGroups.map(\.rawValue) == [2_000, 2_001, 101])
        #expect(world.tree.group(100) != nil)
        try world.edit(2_001) { $0.parent = nil }
        world.follow(seconds: 2)
        world.begin()
        world.set(RookeryPaths.partitions, "")
        world.follow(seconds: 2)
        #expect(world.tree.partitions == map)
        #expect(world.tree.groups == [0, 1, 101, 2_000, 2_001])
    }

    @Test("accounts split by size, get a map of their own, and g1 never returns")
    func accounts() throws {
        var world = World.running(1...3, shards: 2)
        let partitions = world.tree.partitions
        #expect(world.tree.accounts == nil)
        world.report(GroupSize(stateBytes: 257 << 20, isRipe: true), of: 1)
        world.follow(seconds: 8)
        let map = try #require(world.tree.accounts)
        #expect(map.shares.map(\.group.rawValue) == [100_000, 100_001])
        #expect(map.shares.map(\.partitions) == [0..<512, 512..<1_024])
        #expect(world.tree.group(1)?.successors == map.membershipGroups)

        for id: UInt32 in [100_000, 100_001] { try world.edit(id) { $0.parent = nil } }
        world.follow(seconds: 2)
        for path in [RookeryPaths.accounts, RookeryPaths.partitions] {
            world.begin()
            world.set(path, "")
            world.follow(seconds: 2)
        }
        #expect(world.tree.accounts == map)
        #expect(world.tree.partitions == partitions)
        #expect(world.tree.groups == [0, 100, 101, 100_000, 100_001])
    }

    enum SplitObstacle: CaseIterable {
        case nothing, lagging, small, large, absentVoter, lowDisk, lackingHistory, otherSplit, move
        case formerVoter
    }

    @Test("a split by size waits", arguments: SplitObstacle.allCases)
    func splitting(despite obstacle: SplitObstacle) throws {
        var world = World.running(1...3, shards: 2)
        var size = GroupSize(historyBytes: 65 << 30, isRipe: true)
        switch obstacle {
        case .nothing: break
        case .lagging: size.isRipe = false
        case .small: size.historyBytes = 64 << 30
        case .large: size.stateBytes = 65 << 20
        case .absentVoter: world.stop(3)
        case .lowDisk: world.tree.put(RookeryPaths.lowDisk(of: NodeID(2)), Bytes())
        case .lackingHistory: world.tree.put(RookeryPaths.lacksHistory(of: NodeID(2)), Bytes())
        case .formerVoter: try world.edit(101) { $0.formerVoters = [NodeID(4)] }
        case .otherSplit: try world.planSplit()
        case .move: world.tree.reportVoters(of: 101, [NodeID(1), NodeID(2)])
        }
        world.report(size, of: 101)
        world.run(for: .seconds(4))
        #expect(world.tree.group(101)?.successors == [])
        world.run(for: .seconds(20))
        let successors = world.tree.group(101)?.successors.map(\.rawValue)
        #expect(successors == (obstacle == .nothing ? [2_000, 2_001] : []))
    }

    @Test("sizes are written after a change of a tenth, and 0 turns a limit off")
    func sizes() throws {
        let size = GroupSize(stateBytes: 40 << 20, historyBytes: 100 << 30)
        #expect(try GroupSize(decoding: size.encoded()) == size)
        #expect(throws: DecodeFailure.self) { try GroupSize(decoding: "{\"state\":-1}") }
        #expect(!GroupSize(stateBytes: 1_000).supersedes(GroupSize()))
        #expect(!GroupSize(stateBytes: 43 << 20, historyBytes: 100 << 30).supersedes(size))
        #expect(GroupSize(stateBytes: 44 << 20, historyBytes: 100 << 30).supersedes(size))
        var settings = ControllerSettings()
        settings.splitHistoryBytes = 0
        #expect(size.callsForSplit(of: ReplicaGroupID(100), settings))
        #expect(!size.callsForSplit(of: GroupNumbers.membership, settings))
        settings.splitStateBytes = 0
        #expect(!size.callsForSplit(of: ReplicaGroupID(100), settings))
        #expect(!size.needsOperator(for: ReplicaGroupID(100), settings))
    }

    @Test("a leaving voter stays in a parent, and is replaced in its successors")
    func parent() throws {
        var world = World.running(1...3, shards: 2)
        try world.planSplit()
        world.join(4)
        try world.order(.leaving, for: 3)
        world.follow(seconds: 20)
        #expect(world.voters(100) == [1, 2, 3])
        #expect(world.voters(2_000) == [1, 2, 4])
        #expect(world.tree.record(3)?.state == .leaving)
    }

    @Test("a controller whose file names only itself places no group by that file")
    func joinedController() {
        var world = World.running(1...3, shards: 2)
        world.foundation = World(nodes: 4...4, groups: [0, 1, 100, 101, 102]).foundation
        world.begin()
        world.tree.set(RookeryPaths.group(ReplicaGroupID(100)), "")
        #expect(
            world.tree.apply([.delete(DeleteRequest(path: RookeryPaths.group(ReplicaGroupID(101))))]
            ) == nil)
        world.tree.reportVoters(of: 101)
        world.tell()
        world.run(for: .seconds(2))
        #expect(world.voters(100) == [1, 2, 3])
        #expect(world.tree.groups == [0, 1, 100])
    }

    @Test("a node that may have a last copy is gone only once the loss is accepted")
    func lastCopy() throws {
        var world = World.running(1...4, shards: 2)
        world.tree.put(RookeryPaths.hasHistory(of: NodeID(4)), Bytes())
        try world.order(.leaving, for: 4)
        world.follow(seconds: 35)
        #expect(world.held(4) == 0)
        #expect(world.tree.record(4)?.state == .leaving)
        world.tree.put(RookeryPaths.lossAccepted(of: NodeID(4)), Bytes())
        world.tell()
        world.follow(seconds: 5)
        #expect(world.tree.record(4)?.state == .gone)
    }
}
