import Base
import Testing

@Suite("A drain")
struct DrainTests {
    @Test("returns the elements in order and leaves a shared array unchanged", arguments: 0...5)
    func order(count: Int) {
        let elements = Array(0..<count)
        var drain = Drain(elements)
        var moved: [Int] = []
        while !drain.isEmpty { moved.append(drain.removeFirst()) }
        #expect(moved == Array(0..<count))
        #expect(elements == moved)
    }

    @Test("drops the elements that are left and keeps the capacity")
    func finishing() {
        var drain = Drain(Array(0..<1_000))
        _ = drain.removeFirst()
        let emptied = drain.finish()
        #expect(emptied.isEmpty)
        #expect(emptied.capacity >= 1_000)
    }
}
