/// Why an admin request or response cannot be decoded.
public enum AdminFailure: Error, Hashable, Sendable, CustomStringConvertible {
    case notJSON
    /// The field is missing or has a wrong value.
    case invalidField(String, expected: String)

    public var description: String {
        switch self {
        case .notJSON: "not valid JSON"
        case .invalidField(let name, let expected): "field \"\(name)\" must be \(expected)"
        }
    }
}
