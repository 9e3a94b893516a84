/// Why a document was refused. Offsets count bytes from its start.
public enum JSONFailure: Error, Hashable, Sendable {
    /// The document ends inside a value.
    case unexpectedEnd
    /// A byte that is invalid at `offset`.
    case unexpectedByte(UInt8, offset: Int)
    /// A number that is not valid JSON, is not a finite double, or has over 1,024 characters.
    case invalidNumber(offset: Int)
    /// Text that is not UTF-8, a control character, an unknown escape, or a lone surrogate.
    case invalidText(offset: Int)
    /// A key that its object already has.
    case duplicateKey(offset: Int)
    /// More than `JSONValue.depthMaximum` arrays and objects inside each other.
    case tooDeep(offset: Int)
    /// More than `JSONValue.keysMaximum` keys in an object.
    case tooManyKeys(offset: Int)
    /// More than `JSONValue.valuesMaximum` values in the document.
    case tooManyValues(offset: Int)
    /// There is something after the document's value.
    case trailing(offset: Int)
}

extension JSONFailure: CustomStringConvertible {
    /// Nil for the end of the document.
    public var offset: Int? {
        switch self {
        case .unexpectedEnd: nil
        case .unexpectedByte(_, let offset), .invalidNumber(let offset), .invalidText(let offset),
            .duplicateKey(let offset), .tooDeep(let offset), .tooManyKeys(let offset),
            .tooManyValues(let offset), .trailing(let offset):
            offset
        }
    }

    /// What is wrong, in words for people and without the place.
    public var cause: String {
        switch self {
        case .unexpectedEnd: "it ends too early, so it may be cut off"
        case .unexpectedByte, .trailing: "a comma, a quote or a bracket is missing or too many"
        case .invalidNumber: "a number is malformed"
        case .invalidText:
            "a text has a line break, a control character or a wrong escape, or is not UTF-8"
        case .duplicateKey: "an object has the same key twice"
        case .tooDeep: "it has more than \(JSONValue.depthMaximum) levels"
        case .tooManyKeys: "an object has more than \(JSONValue.keysMaximum) keys"
        case .tooManyValues: "it has more than \(JSONValue.valuesMaximum.groupedDigits) values"
        }
    }

    public var description: String { offset.map { "\(cause), at byte \($0 + 1)" } ?? cause }
}
