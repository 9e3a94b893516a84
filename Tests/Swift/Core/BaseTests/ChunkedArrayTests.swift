import Base
import Testing

@Suite("An array in chunks")
struct ChunkedArrayTests {
    @Test("behaves like an array", arguments: 1...20)
    func likeArray(seed: Int) {
        var random = SeededRandom(seed: UInt64(seed))
        var chunked = ChunkedArray<Int>()
        var model: [Int] = []
        for step in 0..<400 {
            switch random.below(4) {
            case 0, 1:
                for number in 0..<random.below(200) {
                    chunked.append(step * 1_000 + number)
                    model.append(step * 1_000 + number)
                }
            case 2:
                let number = random.below(min(150, model.count) + 1)
                chunked.removeLast(number)
                model.removeLast(number)
            default:
                let removed = chunked.removeChunks(before: random.below(model.count + 1))
                #expect(removed.isMultiple(of: 128))
                model.removeFirst(removed)
            }
            #expect(chunked.count == model.count)
            #expect(chunked.last == model.last)
            let start = random.below(model.count + 1)
            let end = start + random.below(model.count - start + 1)
            #expect(chunked[start..<end] == Array(model[start..<end]))
        }
    }

    @Test("a change leaves copies as they are")
    func copies() {
        var changed = ChunkedArray<Int>()
        for number in 0..<300 { changed.append(number) }
        let copy = changed
        changed[5] = -1
        changed.removeLast(200)
        #expect(copy[0..<300] == Array(0..<300))
    }
}
