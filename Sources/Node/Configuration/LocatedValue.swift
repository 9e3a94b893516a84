/// A value of a JSON5 document with its line.
public struct LocatedValue: Hashable, Sendable {
    public enum Content: Hashable, Sendable {
        case null
        case flag(Bool)
        /// A whole number that fits into 64 bits.
        case integer(Int64)
        case number(Double)
        case text(String)
        case list([LocatedValue])
        case object([LocatedMember])

        /// The type of the value in words.
        var kind: String {
            switch self {
            case .null: "null"
            case .flag: "true or false"
            case .integer, .number: "a number"
            case .text: "a string"
            case .list: "a list"
            case .object: "an object"
            }
        }
    }

    public let content: Content
    /// The line that the value starts on, counted from 1.
    public let line: Int
}

public struct LocatedMember: Hashable, Sendable {
    public let key: String
    /// The line of the key.
    public let line: Int
    public let value: LocatedValue
}
