import Base
import Controller
import Placement
import Settings
import Testing

@Suite("Several moves at a time")
struct MoveBudgetTests {
    /// The nodes that take part in each move. No move ends while a world only runs.
    private func moves(in world: World, since before: World) -> [Set<UInt16>] {
        world.tree.groups.filter { world.voters($0) != before.voters($0) }
            .map { Set(world.voters($0) + before.voters($0)) }
    }

    /// Nine nodes, whose budget is that of a cluster of 72.
    private func balancedWorld() -> World {
        var world = World.running(1...9, shards: 18) {
            ($0.nodesPerMove, $0.replicaGrace) = (1, .seconds(3))
        }
        world.follow(seconds: 30)
        return world
    }

    @Test func `a dead node's groups are repaired side by side, two on each node`() {
        var world = balancedWorld()
        let before = world
        for node: UInt16 in [1, 4] { world.stop(node) }
        for node: UInt16 in [10, 13] { world.start(node) }
        world.run(for: .seconds(30))
        let repairs = moves(in: world, since: before).filter { !$0.isDisjoint(with: [1, 4]) }
        #expect(repairs.count > 2)
        for node in world.tree.registered {
            #expect(repairs.count { $0.contains(node.rawValue) } <= 2)
        }
        world.follow(seconds: 30)
        #expect(world.held(1) + world.held(4) == 0)
        for group in world.tree.groups {
            #expect(Set(world.voters(group).map { $0 % 3 }).count == 3)
        }
    }

    @Test func `new nodes are filled side by side, with two moves on each node`() {
        var world = balancedWorld()
        let before = world
        for node: UInt16 in 10...12 { world.start(node) }
        world.run(for: .seconds(30))
        let running = moves(in: world, since: before)
        #expect(running.count > 2)
        for node: UInt16 in 1...12 { #expect(running.count { $0.contains(node) } <= 2) }
        world.follow(seconds: 40)
        for node: UInt16 in 1...12 { #expect((4...5).contains(world.held(node))) }
    }
}
