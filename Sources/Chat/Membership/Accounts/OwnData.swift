internal import Base
internal import MembershipWire

/// A small key-value store of one user, which only that user's devices can read.
struct OwnData: Sendable {
    struct Value: Sendable {
        var version: UInt64
        /// A JSON value.
        var bytes: Bytes
    }

    private(set) var values: SortedMap<String, Value> = SortedMap()
    /// The version of the latest change. Versions are never used again, also not for another key.
    private(set) var version: UInt64 = 0

    /// 1 to 64 characters `A-Z a-z 0-9 . _ -`.
    static func isValid(key: String) -> Bool {
        (1...MembershipBounds.valueKeyBytesMaximum).contains(key.utf8.count)
            && key.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "_"),
                    UInt8(ascii: "-"):
                    true
                default: false
                }
            }
    }

    /// Returns the new version.
    mutating func set(_ key: String, _ bytes: Bytes) -> UInt64 {
        version += 1
        values[key] = Value(version: version, bytes: bytes.detached())
        return version
    }

    mutating func remove(_ key: String) { values.removeValue(forKey: key) }
}

extension OwnData: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(version, UInt32(values.count))
        for (key, value) in values { writer.write(key, value.version, value.bytes) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        version = try reader.read()
        let count = try reader.read(UInt32.self)
        try reader.expect(count <= MembershipBounds.valuesMaximum, "values of a user")
        for _ in 0..<count {
            let key = try reader.readCountedText()
            let value = Value(
                version: try reader.read(), bytes: try reader.readCounted().detached())
            try reader.expect(
                Self.isValid(key: key) && values.last.map { $0.key < key } ?? true
                    && value.version <= version, "value of a user")
            values[key] = value
        }
    }
}
