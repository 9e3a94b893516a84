import AdminWire

/// `clusterctl problems`
struct ProblemsCommand: Command {
    static let description = CommandDescription(
        path: ["problems"], summary: "Says what is wrong, what it means and what to do.",
        isWatchable: true,
        details: """
            One node answers for the whole cluster. Exits with 1 for anything worse than a notice.
            JSON: a list of {code, severity, since, node, what, means, todo, command}.
            """)

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let problems = try options.endpoints().overview().problems
        let text = problems.isEmpty ? "no problems\n" : problems.text
        console.write(options.printsJSON ? Problem.encodeList(problems).line : text)
        let notice = ProblemCode.Severity.notice.rawValue
        return problems.allSatisfy { $0.severity == notice } ? .good : .bad
    }
}
