import Base
import SystemIO
import Testing

@Suite("Gzip")
struct GzipTests {
    @Test(arguments: [1, 100_000])
    func `writes a header, the deflated text and its checksum`(count: Int) throws {
        let text = Bytes((0..<count).map { String($0 * $0) }.joined(separator: " "))
        let (packed, inflater) = (try Gzip().compress(text), try Inflater())
        #expect(packed.slice(0..<4) == [0x1F, 0x8B, 8, 0])
        #expect(packed.count < 30 + text.count / 2)
        var rest = packed.suffix(from: 10)
        #expect(inflater.unpack(&rest, upTo: text.count + 1) == text)
        var trailer = ByteWriter()
        trailer.write(inflater.checksum(of: text, after: 0))
        trailer.write(UInt32(text.count))
        #expect(rest == trailer.take())
    }
}
