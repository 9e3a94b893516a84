import Base
import Testing

@Suite("An optional value on the heap")
struct OnHeapTests {
    @Test(arguments: [false, true])
    func `has the bytes of an optional`(isPresent: Bool) throws {
        let value: String? = isPresent ? "rook" : nil
        var plain = ByteWriter(reserving: 16)
        value.encode(into: &plain)
        var wrapped = ByteWriter(reserving: 16)
        OnHeap<String>(wrappedValue: value).encode(into: &wrapped)
        let (expected, written) = (plain.take(), wrapped.take())
        #expect(written == expected)
        var reader = ByteReader(expected)
        let decoded = try OnHeap<String>(from: &reader)
        try reader.expectEnd()
        #expect(decoded.wrappedValue == value)
    }
}
