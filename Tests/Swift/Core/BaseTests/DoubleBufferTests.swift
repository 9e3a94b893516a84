import Testing
import Base

@Suite("A double buffer")
struct DoubleBufferTests {
    @Test("returns all elements in order and leaves the source empty")
    func takesAll() {
        var buffer = DoubleBuffer<Int>()
        var source = [1, 2, 3]
        let taken = buffer.take(&source)
        source.append(4)
        #expect(taken == [1, 2, 3])
        #expect(source == [4])
    }

    @Test("reuses the capacity of a returned array")
    func keepsRoom() {
        var buffer = DoubleBuffer<Int>()
        var source = Array(0..<1_000)
        buffer.giveBack(buffer.take(&source))
        _ = buffer.take(&source)
        #expect(source.isEmpty)
        #expect(source.capacity >= 1_000)
    }

    @Test("allows another take before an array is returned")
    func nests() {
        var buffer = DoubleBuffer<Int>()
        var source = [1]
        let outer = buffer.take(&source)
        source.append(2)
        let inner = buffer.take(&source)
        #expect(outer == [1])
        #expect(inner == [2])
        #expect(source.isEmpty)
    }
}
