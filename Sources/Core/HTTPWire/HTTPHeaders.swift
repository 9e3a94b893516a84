import Base

/// The fields of a message's head, in order. Names are case-insensitive.
public struct HTTPHeaders: Hashable, Sendable, ExpressibleByDictionaryLiteral {
    public struct Field: Hashable, Sendable {
        public let name: String
        public let value: String

        public init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    public private(set) var fields: [Field] = []

    public init() {}

    public init(dictionaryLiteral elements: (String, String)...) {
        for (name, value) in elements { append(name, value) }
    }

    /// The value of the first field `name`.
    public subscript(name: String) -> String? {
        fields.first { HTTPGrammar.areEqualIgnoringCase($0.name, name) }?.value
    }

    /// The value of the field `name`; nil if it is missing or repeated.
    public func onlyValue(of name: String) -> String? {
        var found: Int?
        for index in fields.indices where fields[index].isNamed(name) {
            guard found == nil else { return nil }
            found = index
        }
        return found.map { fields[$0].value }
    }

    /// The values of all fields `name`, in order.
    public func values(of name: String) -> [String] {
        fields.compactMap { $0.isNamed(name) ? $0.value : nil }
    }

    public mutating func append(_ name: String, _ value: String) {
        if fields.isEmpty { fields.reserveCapacity(8) }
        fields.append(Field(name: name, value: value))
    }

    /// Replaces all fields `name` with one.
    public mutating func replace(_ name: String, with value: String) {
        fields.removeAll { HTTPGrammar.areEqualIgnoringCase($0.name, name) }
        append(name, value)
    }

    /// Whether the comma-separated lists in the fields `name` contain `token` (RFC 9110 §5.6.1).
    public func list(_ name: String, contains token: String) -> Bool {
        values(of: name).contains { value in
            value.utf8.split(separator: UInt8(ascii: ",")).contains { element in
                let word = HTTPGrammar.trimmed(Bytes(Array(element)))
                return HTTPGrammar.areEqualIgnoringCase(word.text ?? "", token)
            }
        }
    }

    /// Writes all fields except those that frame the message, which the encoder adds itself.
    ///
    /// Control characters in a value become spaces (RFC 9110 §5.5), so that no value can start a
    /// new line. Names must be tokens.
    func encode(into writer: inout ByteWriter) {
        for field in fields where !Self.framingNames.contains(where: { field.isNamed($0) }) {
            Self.encode(field.name, field.value, into: &writer)
        }
    }

    static func encode(_ name: String, _ value: String, into writer: inout ByteWriter) {
        invariant(
            !name.isEmpty && name.utf8.allSatisfy(HTTPGrammar.isTokenByte), "field name \(name)")
        var (name, value) = (name, value)
        writer.write(atMost: name.utf8.count + value.utf8.count + 4) { out in
            name.withUTF8 { out.write(UnsafeRawBufferPointer($0)) }
            out.write(": ")
            value.withUTF8 { bytes in
                for byte in bytes {
                    out.write(HTTPGrammar.isValueByte(byte) ? byte : UInt8(ascii: " "))
                }
            }
            out.write("\r\n")
        }
    }

    private static let framingNames = ["content-length", "transfer-encoding"]
}

extension HTTPHeaders.Field {
    func isNamed(_ other: String) -> Bool { HTTPGrammar.areEqualIgnoringCase(name, other) }
}
