import Base
import Controller
import Placement
import Settings
import Testing
import ZooKeeperWire

extension World {
    /// All nodes run, and all groups have their voters. The ring moves in one step.
    static func running(
        _ nodes: ClosedRange<UInt16>, shards: UInt32,
        _ change: (inout ControllerSettings) -> Void = { _ in }
    ) -> World {
        var settings = ControllerSettings()
        change(&settings)
        settings.arcsPerStepMaximum = Int(Limits.arcsCount)
        var world = World(nodes: nodes, groups: [0, 1] + (100..<100 + shards), settings: settings)
        for id in nodes { world.start(id) }
        world.follow(seconds: 1)
        return world
    }

    /// The groups take on their assigned voters within a second.
    mutating func follow(seconds: Int) {
        for _ in 0..<seconds {
            run(for: .seconds(1))
            let before = tree.facts
            for id in tree.groups { tree.reportVoters(of: id) }
            if tree.facts != before { tell() }
        }
    }

    mutating func order(_ state: NodeRecord.State, for id: UInt16) throws {
        var record = try #require(tree.record(id))
        record.state = state
        set(RookeryPaths.record(of: NodeID(id)), record.encoded())
    }

    mutating func edit(_ id: UInt32, _ body: (inout GroupAssignment) -> Void) throws {
        var assignment = try #require(tree.group(id))
        body(&assignment)
        set(RookeryPaths.group(ReplicaGroupID(id)), assignment.encoded())
    }

    /// Plans that 2000 and 2001 take over from 100.
    mutating func planSplit() throws {
        let parent = try #require(tree.group(100))
        for (id, range) in [(2_000, 0..<256), (2_001, 256..<512)] as [(UInt32, PartitionRange)] {
            var successor = parent
            (successor.partitions, successor.parent) = (range, ReplicaGroupID(100))
            tree.put(RookeryPaths.group(ReplicaGroupID(id)), successor.encoded())
        }
        try edit(100) { $0.successors = [ReplicaGroupID(2_000), ReplicaGroupID(2_001)] }
    }

    /// As the group's leader does.
    mutating func report(_ size: GroupSize, of id: UInt32) {
        tree.put(RookeryPaths.size(of: ReplicaGroupID(id)), size.encoded())
        tell()
    }

    /// Starts a node in the zone of all others.
    mutating func join(_ id: UInt16) {
        for node in tree.registered.map(\.rawValue) + [id] {
            tree.register(
                node, NodeRegistration(host: "h\(node)", zone: "z", incarnation: Incarnation(1)))
        }
        tell()
    }

    func voters(_ id: UInt32) -> [UInt16] {
        tree.group(id)?.voters.map(\.rawValue) ?? []
    }

    /// The replicas of message groups on a node.
    func held(_ node: UInt16) -> Int {
        tree.groups.count { $0 >= 100 && voters($0).contains(node) }
    }
}
