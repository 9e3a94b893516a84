/// All errors of a configuration, in the order of their lines. No node may start with such a
/// configuration.
public struct ConfigurationFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public struct Problem: Hashable, Sendable, CustomStringConvertible {
        /// The path as the operator wrote it.
        public let file: String
        /// Counted from 1; nil for the file as a whole.
        public let line: Int?
        public let message: String

        public var description: String {
            line.map { "\(file):\($0): \(message)" } ?? "\(file): \(message)"
        }
    }

    /// At least one.
    public let problems: [Problem]

    /// One line for each problem.
    public var description: String { problems.map(\.description).joined(separator: "\n") }
}

extension ConfigurationFailure {
    init(file: String, line: Int? = nil, _ message: String) {
        self.init(problems: [Problem(file: file, line: line, message: message)])
    }
}
