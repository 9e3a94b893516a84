// Additions: optional fields that the cluster formats 3 to 7 have added to stored values. A new
// field is an `AddedField` instead.
//
// A value that does not use the new field must keep the bytes of its older format. So the field is
// written only if it is set, after a tag, and just before an existing boolean. A boolean is 0 or 1,
// so a reader can tell the tag from it. The byte that says whether an optional has a value also
// counts as a boolean.

extension ByteWriter {
    /// The byte that precedes an added field. It must differ from 0 and 1.
    public static let additionTag: UInt8 = 96

    /// Writes the tag and the field, or nothing for nil. The caller must write a boolean next.
    @inlinable
    public mutating func write(addition: (some ByteField)?) {
        if let addition { write(tag: Self.additionTag, addition) }
    }
}

extension ByteReader {
    /// Reads an added field, or returns nil if the value was written without it.
    @inlinable
    public mutating func readAddition<Value: ByteField>() throws(DecodeFailure) -> Value? {
        try skipAdditionTag() ? try Value(from: &self) : nil
    }

    /// Skips the tag and returns true if an added field follows. Otherwise it reads nothing.
    public mutating func skipAdditionTag() throws(DecodeFailure) -> Bool {
        var ahead = self
        guard try ahead.read(UInt8.self) == ByteWriter.additionTag else { return false }
        self = ahead
        return true
    }
}
