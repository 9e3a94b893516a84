import Placement
import TestSupport
import Testing
import Base

/// Sequences of rings in random histories.
@Suite struct RingHistoryTests {
    private func nodes(_ ids: Set<UInt16>) -> [RingNode] {
        ids.sorted().map { RingNode(id: NodeID($0), zone: "z\($0 % 3)") }
    }

    /// Old and new owner of each arc that moved.
    private func moves(from old: Ring, to new: Ring) -> [(from: NodeID, to: NodeID)] {
        zip(old.owners, new.owners).filter { $0.0 != $0.1 }.map { ($0.0, $0.1) }
    }

    @Test(
        "when nodes join and leave, only their shares move, and the ring stays balanced",
        arguments: Workload.seeds(1...30))
    func joinsAndLeaves(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var ids = Set((1...UInt16(1 + random.below(12))))
        var ring = Ring.balanced(over: ids.map { NodeID($0) }, epoch: RingEpoch(1))
        for _ in 0..<40 {
            let id = UInt16(1 + random.below(60))
            let hasLeft = ids.contains(id)
            guard !hasLeft || ids.count > 1 else { continue }
            if hasLeft { ids.remove(id) } else { ids.insert(id) }
            let next = try #require(RingPlan(from: ring, nodes: nodes(ids))).next
            let moved = moves(from: ring, to: next)
            if hasLeft {
                #expect(moved.allSatisfy { $0.from == NodeID(id) })
                #expect(moved.count == ring.shares[NodeID(id)])
            } else {
                let (floor, rest) = 16_384.quotientAndRemainder(dividingBy: ids.count)
                #expect(moved.allSatisfy { $0.to == NodeID(id) })
                #expect((floor...floor + min(rest, 1)).contains(moved.count))
            }
            let shares = next.shares.values
            #expect(next.nodes == ids.sorted().map { NodeID($0) })
            #expect((shares.max() ?? 0) - (shares.min() ?? 0) <= 1)
            ring = next
        }
    }

    @Test(
        "when weights and nodes change, shares differ from the weights by less than one arc",
        .needsOptimizer,
        arguments: 1...30)
    func weights(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var weights: [UInt16: UInt16] = [1: 100, 2: 100, 3: 100]
        var ring = Ring.balanced(over: [1, 2, 3].map { NodeID($0) }, epoch: RingEpoch(1))
        for _ in 0..<30 {
            let id = UInt16(1 + random.below(20))
            weights[id] =
                random.chance(0.3) && weights.count > 1 ? nil : UInt16(1 + random.below(500))
            let nodes = weights.keys.sorted().map {
                RingNode(id: NodeID($0), weight: weights[$0] ?? 0)
            }
            ring = RingPlan(from: ring, nodes: nodes)?.next ?? ring
            let sum = weights.values.reduce(0) { $0 + Int($1) }
            for node in nodes {
                // |share - arcs * weight / sum| < 1, without fractions.
                let distance = (ring.shares[node.id] ?? 0) * sum - 16_384 * Int(node.weight)
                #expect(abs(distance) < sum)
            }
        }
    }

    @Test(
        "when nodes change between steps, no arc goes to a node that has its share", .needsOptimizer
    )
    func interrupted() throws {
        for seed in 1...30 as ClosedRange<UInt64> {
            var random = SeededRandom(seed: seed)
            var ids: Set<UInt16> = [1, 2, 3, 4]
            var ring = Ring.balanced(over: ids.map { NodeID($0) }, epoch: RingEpoch(1))
            for _ in 0..<60 {
                let id = UInt16(1 + random.below(12))
                if random.chance(0.3), ids.count > 1 || !ids.contains(id) {
                    if ids.contains(id) { ids.remove(id) } else { ids.insert(id) }
                }
                let step = RingPlan(from: ring, nodes: nodes(ids), voluntaryArcsMaximum: 820)
                guard let step else { continue }
                let lost = ring.shares.filter { !ids.contains($0.key.rawValue) }
                #expect(step.forcedArcsCount == lost.reduce(0) { $0 + $1.value })
                #expect(step.voluntaryArcsCount <= 820)
                let ceiling = (16_384 + ids.count - 1) / ids.count
                for receiver in step.receivers {
                    #expect((ring.shares[receiver] ?? 0) < (step.next.shares[receiver] ?? 0))
                    #expect((step.next.shares[receiver] ?? 0) <= ceiling)
                }
                ring = step.next
            }
            while let step = RingPlan(from: ring, nodes: nodes(ids), voluntaryArcsMaximum: 820) {
                ring = step.next
            }
            #expect(ring.nodes == ids.sorted().map { NodeID($0) })
        }
    }

    @Test("all nodes share the arcs of a lost zone, and a lost node's arcs stay in its zone")
    func zones() throws {
        let all: Set<UInt16> = [1, 2, 3, 4, 5, 6]
        let ring = Ring.balanced(over: all.map { NodeID($0) }, epoch: RingEpoch(1))
        let left = all.filter { $0 % 3 != 1 }
        let next = try #require(RingPlan(from: ring, nodes: nodes(left))).next
        #expect(next.shares.values.allSatisfy { $0 == 4_096 })
        // Node 4 leaves and node 7 joins in the same zone: it gets node 4's arcs, except perhaps
        // for one that another node lacks.
        let swapped = all.subtracting([4]).union([7])
        let after = try #require(RingPlan(from: ring, nodes: nodes(swapped))).next
        let moved = moves(from: ring, to: after)
        #expect(moved.allSatisfy { $0.from == NodeID(4) })
        #expect(moved.count { $0.to != NodeID(7) } <= 1)
        #expect(moved.count == ring.shares[NodeID(4)])
    }

    @Test("an unsteady node keeps its arcs and gets no more, and no move waits for it")
    func unsteady() throws {
        let ring = Ring.balanced(over: [1, 2, 3].map { NodeID($0) }, epoch: RingEpoch(1))
        let half = try #require(
            RingPlan(from: ring, nodes: nodes([1, 2, 3, 4]), voluntaryArcsMaximum: 820)
        ).next
        var present = nodes([1, 2, 3, 4, 5])
        present[3] = RingNode(id: NodeID(4), state: .unsteady)
        let next = try #require(RingPlan(from: half, nodes: present)).next
        #expect(next.shares[NodeID(4)] == 820)
        #expect(next.shares[NodeID(5)] == (16_384 - 820) / 4)
        // With more than its share it gives up the surplus, like any node.
        let full = try #require(RingPlan(from: ring, nodes: nodes([1, 2, 3, 4]))).next
        let less = try #require(RingPlan(from: full, nodes: present)).next
        #expect(less.shares[NodeID(4)] == 3_277)
        // If it is the only node, it owns all arcs.
        let alone = try #require(RingPlan(from: half, nodes: [present[3]])).next
        #expect(alone.shares[NodeID(4)] == 16_384)
    }
}
