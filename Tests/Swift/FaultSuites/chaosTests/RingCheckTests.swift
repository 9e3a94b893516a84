import Base
import chaos
import Testing

@Suite struct RingCheckTests {
    private static let nodes = (1...5).map { NodeID(UInt16($0)) }
    private static let leaver = NodeID(3)
    private static var others: [NodeID] { nodes.filter { $0 != leaver } }

    private static func ring(
        _ epoch: UInt64, by node: NodeID = NodeID(1), _ owner: (Int) -> NodeID
    ) -> RingReading {
        RingReading(
            node: node, epoch: RingEpoch(epoch),
            owners: (0..<Int(Limits.arcsCount)).map(owner))
    }

    private static func five(_ epoch: UInt64) -> RingReading { ring(epoch) { nodes[$0 % 5] } }

    /// A ring in which the leaver's arcs below `bound` have already moved to the others.
    private static func without(_ epoch: UInt64, below bound: Int = .max) -> RingReading {
        ring(epoch) { arc in
            let owner = nodes[arc % 5]
            return owner == leaver && arc < bound ? others[(arc / 5 + 3) % 4] : owner
        }
    }

    /// Keeps the readings out of `#expect`, which would print all arcs.
    private func isSettled(_ readings: [RingReading], over members: [NodeID]) -> Bool {
        RingCheck.isSettled(readings, over: members)
    }

    @Test func `A ring is settled when all nodes return the same one with equal shares`() {
        var yes: [Bool] = []
        let readings = Self.nodes.map { node in Self.ring(4, by: node) { Self.nodes[$0 % 5] } }
        yes.append(isSettled(readings, over: Self.nodes))
        yes.append(isSettled([Self.without(5)], over: Self.others))
        #expect(yes.allSatisfy { $0 })
    }

    @Test func `A ring is not settled while a node returns another one`() {
        var no: [Bool] = []
        let other = Self.ring(4, by: NodeID(2)) { Self.nodes[($0 + 1) % 5] }
        no.append(isSettled([Self.five(4), other], over: Self.nodes))
        no.append(isSettled([Self.five(4), Self.five(5)], over: Self.nodes))
        no.append(isSettled([], over: Self.nodes))
        #expect(no.allSatisfy { !$0 })
    }

    @Test func `A ring is not settled while shares are unequal or a node that has left owns arcs`()
    {
        var no: [Bool] = []
        no.append(isSettled([Self.five(4)], over: Self.others))
        no.append(isSettled([Self.without(4)], over: Self.nodes))
        no.append(isSettled([Self.without(4, below: 9_000)], over: Self.others))
        let uneven = Self.ring(4) { Self.nodes[$0 == 0 ? 1 : $0 == 5 ? 1 : $0 % 5] }
        no.append(isSettled([uneven], over: Self.nodes))
        #expect(no.allSatisfy { !$0 })
    }

    @Test func `A leave moves the leaver's arcs, in steps`() {
        let rings = [Self.five(4), Self.without(5, below: 8_000), Self.without(6)]
        let violations = RingCheck.leave(of: Self.leaver, rings)
        #expect(violations.isEmpty)
        let (moved, share) = (rings[0].moved(to: rings[2]), rings[0].share(of: Self.leaver))
        #expect(moved == share)
    }

    @Test func `A leave that moves another node's arc is a violation, even if it moves back`() {
        let detour = Self.ring(5) { $0 == 0 ? Self.nodes[1] : Self.nodes[$0 % 5] }
        let violations = RingCheck.leave(
            of: Self.leaver, [Self.five(4), detour, Self.without(6)])
        #expect(violations.map(\.kind) == [.ring, .ring])
    }

    @Test func `A join moves the joining node's share to it, in steps`() {
        let rings = [Self.without(6), Self.without(7, below: 8_000), Self.five(8)]
        let violations = RingCheck.join(of: Self.leaver, rings)
        #expect(violations.isEmpty)
    }

    @Test func `A join that moves an arc between two other nodes is a violation`() {
        let wrong = Self.ring(7) { $0 == 0 ? Self.nodes[1] : Self.nodes[$0 % 5] }
        let violations = RingCheck.join(of: Self.leaver, [Self.without(6), wrong])
        #expect(violations.map(\.kind) == [.ring, .ring])
    }

    @Test func `A join of a node that already owned arcs is a violation`() {
        let rings = [Self.without(6, below: 16_000), Self.five(7)]
        let violations = RingCheck.join(of: Self.leaver, rings)
        #expect(violations.map(\.kind) == [.ring])
    }

    @Test func `A missing epoch is a violation`() {
        let rings = [Self.five(4), Self.without(6)]
        let violations = RingCheck.leave(of: Self.leaver, rings)
        #expect(violations.map(\.kind) == [.ring])
    }
}
