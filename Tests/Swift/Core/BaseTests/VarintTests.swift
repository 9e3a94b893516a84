import Base
import Testing

@Suite("Varints")
struct VarintTests {
    /// The examples of DWARF 5, table 7.7, and the largest number.
    @Test(arguments: [
        (2, "02"), (127, "7f"), (128, "8001"), (129, "8101"), (12_857, "b964"),
        (UInt64.max, "ffffffffffffffffff01"),
    ])
    func `have the bytes of LEB128`(value: UInt64, hex: String) throws {
        var writer = ByteWriter()
        writer.writeVarint(value)
        let bytes = writer.take()
        var reader = ByteReader(bytes)
        #expect(HexDigits.encode(bytes) == hex)
        #expect(try reader.readVarint() == value)
    }

    @Test(arguments: [(0, 1), (-1, 1), (63, 1), (-64, 1), (64, 2), (Int64.min, 10), (.max, 10)])
    func `with a sign are short near zero`(value: Int64, count: Int) throws {
        var writer = ByteWriter()
        writer.writeVarint(signed: value)
        #expect(writer.count == count)
        var reader = ByteReader(writer.take())
        #expect(try reader.readSignedVarint() == value)
    }

    @Test(arguments: [[], [0x80], [UInt8](repeating: 0x80, count: 11), [0x05, 1, 2]])
    func `that are cut, endless or too large for a count are refused`(bytes: [UInt8]) {
        var reader = ByteReader(Bytes(bytes))
        #expect(throws: DecodeFailure.self) { try reader.readVarintCount() }
    }
}
