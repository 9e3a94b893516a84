/// A syntax error in JSON5.
public struct JSON5Failure: Error, Hashable, Sendable {
    /// Counted from 1.
    public let line: Int
    public let message: String
}
