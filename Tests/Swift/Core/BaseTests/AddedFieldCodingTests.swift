import Base
import Testing

@Suite("The encoding of added fields")
struct AddedFieldCodingTests {
    /// A value as the previous release stores it.
    private struct Old<Anchor: FieldAnchor & Equatable & Sendable>: ByteCodable, Equatable {
        var anchor: Anchor
        var id: UInt32

        init(_ new: New<Anchor>) { (anchor, id) = (new.anchor, new.id) }
        func encode(into writer: inout ByteWriter) { writer.write(anchor, id) }
        init(from reader: inout ByteReader) throws(DecodeFailure) {
            (anchor, id) = try reader.readFields()
        }
    }

    /// The same value with an added field.
    private struct New<Anchor: FieldAnchor & Equatable & Sendable>: ByteCodable, Equatable {
        var added: UInt32?
        var anchor: Anchor
        var id: UInt32

        init(added: UInt32?, anchor: Anchor, id: UInt32) {
            (self.added, self.anchor, self.id) = (added, anchor, id)
        }

        func encode(into writer: inout ByteWriter) {
            writer.write(added: .example, added, before: anchor)
            writer.write(id)
        }

        init(from reader: inout ByteReader) throws(DecodeFailure) {
            (added, anchor) = try reader.read(added: .example)
            id = try reader.read()
        }
    }

    /// The marker of `AddedField.example`.
    private static let marker: UInt32 = 0xFF00_00FF

    /// Numbers that look like a marker, or complete one, are the likeliest to mislead a reader.
    private static func number(_ random: inout SeededRandom) -> UInt32 {
        [0, 1, marker, marker >> 8, UInt32(truncatingIfNeeded: random.next())][random.below(5)]
    }

    private static func encoded(_ field: some ByteField) -> Bytes {
        var writer = ByteWriter()
        field.encode(into: &writer)
        return writer.take()
    }

    private static func decoded<Field: ByteField>(_ bytes: Bytes) throws -> Field {
        var reader = ByteReader(bytes)
        let field = try Field(from: &reader)
        try reader.expectEnd()
        return field
    }

    private func checkLists<Anchor: FieldAnchor & Equatable & Sendable>(before anchors: [Anchor])
        throws
    {
        var random = SeededRandom(seed: 1)
        for _ in 0..<200 {
            let list = (0..<1 + random.below(3)).map { _ in
                New(
                    added: random.chance(0.3) ? Self.number(&random) : nil,
                    anchor: anchors[random.below(anchors.count)], id: Self.number(&random))
            }
            let bytes = Self.encoded(list)
            #expect(try Self.decoded(bytes) == list)
            if list.allSatisfy({ $0.added == nil }) {
                #expect(bytes == Self.encoded(list.map(Old.init)))
            } else {
                #expect(throws: DecodeFailure.self) { try Self.decoded(bytes) as [Old<Anchor>] }
            }
        }
    }

    @Test("lists are read back; without the field they keep their bytes, and with it are refused")
    func lists() throws {
        try checkLists(before: [false, true])
        try checkLists(before: [nil, 0, Self.marker] as [UInt32?])
        // A length of 255 begins with the marker's first three bytes.
        try checkLists(before: ["", "a", String(repeating: "a", count: 255)])
        try checkLists(before: [Bytes(), Self.encoded(Self.marker)])
        try checkLists(before: [[], [Self.marker]] as [[UInt32]])
    }

    @Test("an anchor that is shorter than a marker can be the last field")
    func shortAnchor() throws {
        var reader = ByteReader(Self.encoded(true))
        let (added, anchor): (UInt32?, Bool) = try reader.read(added: .example)
        #expect(added == nil && anchor && reader.isAtEnd)
    }

    @Test("a value that is cut off, or has the marker of an unknown field, is refused")
    func refusals() {
        let bytes = New(added: 7, anchor: "a", id: 9).encoded().array
        let unknown = [bytes[0], bytes[1] + 1] + bytes.dropFirst(2)
        for wrong in bytes.indices.map({ Array(bytes[..<$0]) }) + [unknown] {
            #expect(throws: DecodeFailure.self) { try New<String>(decoding: Bytes(wrong)) }
        }
    }
}
