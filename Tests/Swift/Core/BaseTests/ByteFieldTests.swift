import Base
import Testing

@Suite("Several fields in one call")
struct ByteFieldTests {
    private enum Query: Equatable {
        case page(user: UserID, title: String?, limit: UInt16)
    }

    @Test("have the bytes of the single calls, and are read in order")
    func fields() throws {
        var (single, several) = (ByteWriter(), ByteWriter())
        single.write(UInt16(1))
        single.write(true)
        single.writeCounted("text")
        single.writeCounted(Bytes([2]))
        single.write(list: [UserID(3)])
        single.write(optional: ChatID(4))
        several.write(UInt16(1), true, "text", Bytes([2]), [UserID(3)], ChatID(4) as ChatID?)
        let bytes = several.take()
        #expect(bytes == single.take())
        var reader = ByteReader(bytes)
        let read: (UInt16, Bool, String, Bytes, [UserID], ChatID?) = try reader.readFields()
        #expect(read == (1, true, "text", [2], [UserID(3)], ChatID(4)))
        #expect(reader.isAtEnd)
    }

    @Test("make a case after its tag", arguments: [nil, "title"])
    func cases(title: String?) throws {
        var writer = ByteWriter()
        writer.write(tag: 6, UserID(1), title, UInt16(2))
        var reader = ByteReader(writer.take())
        #expect(try reader.read(UInt8.self) == 6)
        #expect(try reader.readCase(Query.page) == .page(user: UserID(1), title: title, limit: 2))
        #expect(reader.isAtEnd)
    }

    @Test("refuse forged counts, wrong flags and texts that are not UTF-8")
    func refusals() {
        let forged = DecodeFailure.truncated(offset: 4, needed: Int(UInt32.max), left: 0)
        expect([String].self, refuses: [255, 255, 255, 255], with: forged)
        expect(Bytes.self, refuses: [255, 255, 255, 255], with: forged)
        expect(UInt8?.self, refuses: [2, 0], with: .invalid(what: "flag 2", offset: 0))
        expect(
            String.self, refuses: [1, 0, 0, 0, 255],
            with: .invalid(what: "text that is not UTF-8", offset: 0))
    }

    private func expect<Field: ByteField>(
        _ type: Field.Type, refuses bytes: Bytes, with failure: DecodeFailure
    ) {
        var reader = ByteReader(bytes)
        #expect(throws: failure) { try Field(from: &reader) }
    }
}
