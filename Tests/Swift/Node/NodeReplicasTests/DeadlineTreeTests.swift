import Base
import NodeReplicas
import Testing

@Suite("The deadlines of replicas")
struct DeadlineTreeTests {
    @Test("the tree finds what a walk over all places finds", arguments: [1, 2, 5, 64])
    func agreesWithWalk(count: Int) {
        var random = SeededRandom(seed: UInt64(count))
        var deadlines = [Instant?](repeating: nil, count: count)
        var tree = DeadlineTree(deadlines)
        for _ in 0..<300 {
            let (place, time) = (Int(random.below(UInt64(count))), Int64(random.below(25)))
            deadlines[place] = time < 20 ? Instant(nanoseconds: time) : nil
            tree.set(deadlines[place], at: place)
            let now = Instant(nanoseconds: Int64(random.below(20)))
            let due = deadlines.indices.filter { deadlines[$0].map { $0 <= now } ?? false }
            #expect(tree.places(dueAt: now) == due)
            #expect(tree.earliest == deadlines.compactMap { $0 }.min())
        }
        #expect(DeadlineTree(deadlines).earliest == tree.earliest)
    }
}
