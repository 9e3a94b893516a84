import Configuration

/// What is wrong with a command line. `path` names the command whose help the message points to.
public struct ArgumentFailure: Error, Hashable, Sendable {
    public let message: String
    public let path: [String]

    public init(message: String, path: [String]) {
        self.message = message
        self.path = path
    }
}

/// Matches a command line against the descriptions of the commands.
///
/// Options may follow the command's words in any place, as `--name VALUE` or `--name=VALUE`.
/// Everything after `--` is an operand.
public struct ArgumentParser: Sendable {
    public enum Outcome: Hashable, Sendable {
        case run(CommandArguments)
        /// Help for the command, or for the group of commands, with this path.
        case help(path: [String])
    }

    private let commands: [CommandDescription]
    private let globalOptions: [CommandDescription.Option]
    /// The words of the command that were read so far, such as `user`, `import`.
    private var path: [String] = []
    private var operands: [String] = []
    private var options: [String: String] = [:]
    private var wantsHelp = false

    /// - Parameter words: the arguments without the program's name.
    public static func parse(
        _ words: [String], commands: [CommandDescription],
        globalOptions: [CommandDescription.Option]
    ) throws(ArgumentFailure) -> Outcome {
        var parser = ArgumentParser(commands: commands, globalOptions: globalOptions)
        try parser.read(words)
        return try parser.outcome()
    }

    private init(commands: [CommandDescription], globalOptions: [CommandDescription.Option]) {
        self.commands = commands
        self.globalOptions = globalOptions
    }

    private mutating func read(_ words: [String]) throws(ArgumentFailure) {
        var rest = words[...]
        while let word = rest.popFirst() {
            if word == "--" {
                operands += rest
                return
            }
            if word == "--help" || word == "-h" || word == "help" && path.isEmpty {
                wantsHelp = true
            } else if word == "--version", path.isEmpty {
                try readWord("version")
            } else if word.hasPrefix("-"), word != "-" {
                try readOption(word, &rest)
            } else {
                try readWord(word)
            }
        }
    }

    private mutating func readWord(_ word: String) throws(ArgumentFailure) {
        if operands.isEmpty, commands.contains(where: { $0.path.starts(with: path + [word]) }) {
            path.append(word)
            return
        }
        guard command != nil else { throw unknownCommand(word) }
        operands.append(word)
    }

    private mutating func readOption(
        _ word: String, _ rest: inout ArraySlice<String>
    ) throws(ArgumentFailure) {
        let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        let name = String(parts[0])
        guard let option = knownOptions.first(where: { $0.name == name }) else {
            throw failure("unknown option \"\(name)\"", name, among: knownOptions.map(\.name))
        }
        guard options[name] == nil else { throw failure("\(name) is given twice") }
        guard let value = option.value else {
            guard parts.count == 1 else { throw failure("\(name) takes no value") }
            options[name] = ""
            return
        }
        if option.isValueOptional, parts.count == 1, rest.first?.hasPrefix("--") != false {
            options[name] = ""
            return
        }
        guard let given = parts.count == 2 ? String(parts[1]) : rest.popFirst(), !given.isEmpty
        else { throw failure("\(name) needs a value: \(name) \(value)") }
        options[name] = given
    }

    private func outcome() throws(ArgumentFailure) -> Outcome {
        if wantsHelp { return .help(path: path) }
        guard let command else {
            let next = nextWords.joined(separator: ", ")
            throw failure(
                path.isEmpty ? "a command is missing" : "a subcommand is missing: \(next)")
        }
        let needed = command.operands.filter { !$0.isOptional }
        if operands.count < needed.count {
            throw failure("\(needed[operands.count].name) is missing")
        }
        if operands.count > command.operands.count, command.operands.last?.isRepeated != true {
            let hint = CommandHints.hint(forOperands: operands, after: path)
            throw failure("unexpected argument \"\(operands[command.operands.count])\"" + hint)
        }
        return .run(CommandArguments(path: path, operands: operands, options: options))
    }

    // MARK: Lookups

    private var command: CommandDescription? { commands.first { $0.path == path } }

    private var knownOptions: [CommandDescription.Option] {
        (command?.options ?? []) + globalOptions
    }

    /// The subcommands that may follow `path`.
    private var nextWords: [String] {
        var words: [String] = []
        for command in commands where command.path.starts(with: path) {
            if let word = command.path.dropFirst(path.count).first, !words.contains(word) {
                words.append(word)
            }
        }
        return words
    }

    private func unknownCommand(_ word: String) -> ArgumentFailure {
        let full = (path + [word]).joined(separator: " ")
        let hint = CommandHints.hint(for: word, after: path, expected: nextWords, among: commands)
        return failure("unknown command \"\(full)\"" + hint)
    }

    private func failure(_ message: String) -> ArgumentFailure {
        ArgumentFailure(message: message, path: path)
    }

    private func failure(
        _ message: String, _ word: String, among known: [String]
    ) -> ArgumentFailure {
        let guess = NearestWord.guess(word, among: known).map { ", did you mean \"\($0)\"?" }
        return failure(message + (guess ?? ""))
    }
}

/// A command line that matches the description of its command.
public struct CommandArguments: Hashable, Sendable {
    public let path: [String]
    public let operands: [String]
    /// The value of each option that was given; empty for flags, and for a value left out.
    public let options: [String: String]

    public init(path: [String], operands: [String], options: [String: String]) {
        self.path = path
        self.operands = operands
        self.options = options
    }

    /// Whether the option was given.
    public func has(_ option: String) -> Bool { options[option] != nil }
}
