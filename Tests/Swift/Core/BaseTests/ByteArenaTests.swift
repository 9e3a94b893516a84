import Base
import Testing

@Suite struct ByteArenaTests {
    @Test("Values keep their bytes while the arena and a copy of it make more")
    func valuesStay() {
        var arena = ByteArena(blockBytes: 128)
        var (made, wanted) = ([Bytes](), [Bytes]())
        for count in 0..<200 {
            var copy = arena
            let first = Bytes([UInt8](repeating: UInt8(count), count: count))
            let second = Bytes([UInt8](repeating: ~UInt8(count), count: count % 9))
            made.append(arena.make { $0.writeRaw(first) })
            made.append(copy.make { $0.writeRaw(second) })
            wanted += [first, second]
        }
        #expect(made == wanted)
    }
}
