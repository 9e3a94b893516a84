import Testing
import Base

@Suite("A hash index")
struct HashIndexTests {
    /// Few hashes, so that most numbers share one and probing wraps around.
    @Test("agrees with a set", arguments: [1, 7, .max] as [UInt32])
    func model(hashes: UInt32) {
        var random = SeededRandom(seed: UInt64(hashes))
        let hash: [UInt32] = (0..<300).map { _ in .max - UInt32(random.below(UInt64(hashes))) }
        var index = HashIndex()
        var model: Set<UInt32> = []
        for _ in 0..<5_000 {
            let number = UInt32(random.below(300))
            if model.remove(number) != nil {
                index.remove(number, hash: hash[Int(number)])
            } else {
                model.insert(number)
                index.insert(number, hash: hash[Int(number)])
            }
            let sought = UInt32(random.below(300))
            let found = index.find(hash[Int(sought)]) { $0 == sought }
            #expect(found == (model.contains(sought) ? sought : nil))
            #expect(index.count == model.count)
        }
    }

    @Test("asks only about numbers with the same hash")
    func candidates() {
        var index = HashIndex()
        for number in 0..<100 as Range<UInt32> { index.insert(number, hash: number % 10) }
        var asked: [UInt32] = []
        let found = index.find(3) { number in
            asked.append(number)
            return false
        }
        #expect(found == nil)
        #expect(asked.sorted() == (0..<10).map { $0 * 10 + 3 })
    }
}
