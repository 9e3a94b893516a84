/// The output of `help` and `--help` at every level.
struct HelpText {
    let commands: [CommandDescription]
    let globalOptions: [CommandDescription.Option]

    private static let footer = """
        Without --config, ROOKERY_ADDRESS and ROOKERY_TOKEN (the token itself) stand for their
        options. SECONDS may also be a time such as 5m.

        exit status: 0 no problem found; 1 problem found or request rejected; 2 wrong arguments,
        configuration or secrets; 3 no node answered.

        """

    /// The help for the command with these words, such as `user`, `import`. An empty path gives the
    /// list of all commands.
    func text(for path: [String]) -> String {
        let family = commands.filter { $0.path.starts(with: path) }
        let parts =
            if path.isEmpty {
                overview(of: family)
            } else if let command = family.first(where: { $0.path == path }) {
                page(of: command, beside: family.filter { $0.path != path })
            } else {
                ["usage:\n" + listed(family)]
            }
        return (parts + [Self.optionList("options everywhere:", globalOptions), Self.footer])
            .filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private func overview(of shown: [CommandDescription]) -> [String] {
        let head = """
            usage: clusterctl COMMAND [OPTIONS]

            Queries and changes a cluster through the admin ports of its nodes.
            "clusterctl help COMMAND" describes a command, with examples.

            """
        // One width for all topics, so that the summaries line up under all headings.
        let width = shown.map(\.nameAndOperands.count).max() ?? 0
        return [head]
            + HelpTopics.arrange(shown).map { "\($0.heading):\n" + listed($0.commands, width) }
    }

    /// Moves the last option to a second line if the first would have over 100 columns.
    private static func usage(of command: CommandDescription) -> String {
        let line = "usage: clusterctl \(command.synopsis)"
        guard line.count > 100, let last = line.lastIndex(of: "[") else { return line + "\n" }
        return "\(line[..<last].dropLast())\n         \(line[last...])\n"
    }

    private func page(
        of command: CommandDescription, beside others: [CommandDescription]
    ) -> [String] {
        var parts = [Self.usage(of: command), "\(command.summary)\n"]
        if !command.details.isEmpty { parts.append("\(command.details)\n") }
        if !command.columns.isEmpty { parts.append(Self.columnList(command.columns)) }
        if !others.isEmpty { parts.append("see also:\n\(listed(others))") }
        let operands = command.operands.map { ($0.name, $0.help) }
        if !operands.isEmpty { parts.append("arguments:\n" + Self.aligned(operands)) }
        parts.append(Self.optionList("options:", command.options))
        let examples = HelpTopics.examples(of: command).map { "  clusterctl \($0)\n" }
        if !examples.isEmpty { parts.append("examples:\n" + examples.joined()) }
        return parts
    }

    private func listed(_ commands: [CommandDescription], _ width: Int = 0) -> String {
        Self.aligned(
            commands.map { command in
                let words = command.nameAndOperands
                let padding = String(repeating: " ", count: max(0, width - words.count))
                return (words + padding, command.summary)
            })
    }

    /// A column that several tables have is explained once.
    private static func columnList(_ columns: [Table.Column]) -> String {
        var seen: Set<Table.Column> = []
        let rows = columns.filter { seen.insert($0).inserted }.map { ($0.title, $0.meaning) }
        return "columns:\n" + aligned(rows)
    }

    private static func optionList(
        _ title: String, _ options: [CommandDescription.Option]
    ) -> String {
        options.isEmpty ? "" : title + "\n" + aligned(options.map { ($0.synopsis, $0.help) })
    }

    private static func aligned(_ rows: [(String, String)]) -> String {
        Table.facts(rows.map { ("  " + $0, $1) }).text
    }
}

extension CommandDescription {
    fileprivate var nameAndOperands: String {
        (path + operands.map(\.synopsis)).joined(separator: " ")
    }
}
