/// A command's name, operands and options: the parser follows it and `--help` prints it.
public struct CommandDescription: Hashable, Sendable {
    public struct Option: Hashable, Sendable {
        /// The option's name, including the dashes.
        public let name: String
        /// Name of the value in the help text; nil for a flag.
        public let value: String?
        /// Another option or the end of the line may follow in place of the value.
        public let isValueOptional: Bool
        public let help: String

        public init(
            _ name: String, _ value: String? = nil, isValueOptional: Bool = false, help: String
        ) {
            self.name = name
            self.value = value
            self.isValueOptional = isValueOptional
            self.help = help
        }

        var synopsis: String { value.map { "\(name) \($0)" } ?? name }
    }

    public struct Operand: Hashable, Sendable {
        public let name: String
        public let help: String
        public let isOptional: Bool
        /// The last operand may be given several times.
        public let isRepeated: Bool

        public init(
            _ name: String, isOptional: Bool = false, isRepeated: Bool = false, help: String
        ) {
            self.name = name
            self.help = help
            self.isOptional = isOptional
            self.isRepeated = isRepeated
        }

        var synopsis: String {
            let word = isRepeated ? "\(name)..." : name
            return isOptional ? "[\(word)]" : word
        }
    }

    /// The words of the command, such as `user import`.
    public let path: [String]
    /// One line of help.
    public let summary: String
    public let operands: [Operand]
    public let options: [Option]
    /// The command only reads, so `--watch` may run it again and again.
    public let isWatchable: Bool
    /// Further help, after the summary.
    public let details: String
    /// The columns of all tables that the command prints.
    public let columns: [Table.Column]

    public init(
        path: [String], summary: String, operands: [Operand] = [], options: [Option] = [],
        isWatchable: Bool = false, columns: [Table.Column] = [], details: String = ""
    ) {
        self.path = path
        self.summary = summary
        self.operands = operands
        self.options = options
        self.isWatchable = isWatchable
        self.columns = columns
        self.details = details
    }

    public var name: String { path.joined(separator: " ") }

    var synopsis: String {
        let options = options.count > 5 ? ["[OPTIONS]"] : options.map { "[\($0.synopsis)]" }
        return (path + operands.map(\.synopsis) + options).joined(separator: " ")
    }
}
