/// A JSON value (RFC 8259), parsed or to be written.
///
/// Strings are stored as UTF-8. They share the document's storage if they have no escapes, so a
/// flat object takes one allocation. Integers that fit 64 bits keep their exact value.
public enum JSONValue: Hashable, Sendable {
    case null
    case bool(Bool)
    /// A number without a fraction and an exponent that fits 64 bits.
    case integer(Int64)
    /// Any other number; always finite.
    case number(Double)
    /// Valid UTF-8, escapes resolved.
    case string(Bytes)
    case array([JSONValue])
    case object(JSONObject)

    /// The largest nesting depth of arrays and objects.
    public static let depthMaximum = 32
    /// The largest number of keys in an object.
    public static let keysMaximum = 256
    /// The largest number of values in a document, so that small text cannot take much memory.
    public static let valuesMaximum = 1 << 17

    public static func text(_ text: String) -> JSONValue { .string(Bytes(text)) }

    /// Parses `bytes` as one document and accepts nothing that RFC 8259 does not allow.
    ///
    /// Deviates: RFC 8259 §4 — duplicate keys are refused, since parsers differ on which one
    /// counts.
    public static func parse(_ bytes: Bytes) throws(JSONFailure) -> JSONValue {
        let result: Result<JSONValue, JSONFailure> = bytes.withUnsafeBytes { buffer in
            var parser = JSONParser(bytes: bytes, buffer: buffer)
            do throws(JSONFailure) {
                return .success(try parser.document())
            } catch {
                return .failure(error)
            }
        }
        return try result.get()
    }
}

extension JSONValue {
    public var isNull: Bool { self == .null }

    public var bool: Bool? {
        guard case .bool(let flag) = self else { return nil }
        return flag
    }

    public var integer: Int64? {
        guard case .integer(let integer) = self else { return nil }
        return integer
    }

    /// The number as a double, also if it is an integer.
    public var double: Double? {
        switch self {
        case .integer(let integer): Double(integer)
        case .number(let number): number
        case .null, .bool, .string, .array, .object: nil
        }
    }

    /// The UTF-8 of a string.
    public var bytes: Bytes? {
        guard case .string(let bytes) = self else { return nil }
        return bytes
    }

    public var string: String? { bytes?.text }

    public var array: [JSONValue]? {
        guard case .array(let array) = self else { return nil }
        return array
    }

    public var object: JSONObject? {
        guard case .object(let object) = self else { return nil }
        return object
    }

    /// The value of `key` if this is an object that has the key.
    public subscript(key: StaticString) -> JSONValue? { object?[key] }
}

extension JSONValue: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral,
    ExpressibleByBooleanLiteral, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
    public init(stringLiteral text: String) { self = .text(text) }
    public init(integerLiteral integer: Int64) { self = .integer(integer) }
    public init(booleanLiteral flag: Bool) { self = .bool(flag) }
    public init(arrayLiteral elements: JSONValue...) { self = .array(elements) }

    public init(dictionaryLiteral elements: (String, JSONValue)...) {
        var object = JSONObject()
        for (key, value) in elements { object.set(key, to: value) }
        self = .object(object)
    }
}
