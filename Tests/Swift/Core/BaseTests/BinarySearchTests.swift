import Testing
import Base

@Suite("A binary search")
struct BinarySearchTests {
    @Test("finds the first position that is not before the target")
    func model() {
        var random = SeededRandom(seed: 1)
        for count in 0..<40 {
            let values = (0..<count).map { _ in random.below(20) }.sorted()
            for target in 0...20 as ClosedRange<UInt64> {
                let found = values.indices.lowerBound { values[$0] < target }
                #expect(found == values.firstIndex { $0 >= target } ?? count)
            }
        }
    }

    @Test("stays within its range")
    func part() {
        let values = [9, 9, 1, 3, 5, 0]
        let found = [0, 1, 4, 5, 6].map { target in (2..<5).lowerBound { values[$0] < target } }
        #expect(found == [2, 2, 4, 4, 5])
        #expect((3..<3).lowerBound { _ in true } == 3)
    }
}
