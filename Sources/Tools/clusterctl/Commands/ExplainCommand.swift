import AdminWire
import Base
import ChatWire
import Configuration

/// `clusterctl explain`
struct ExplainCommand: Command {
    static let description = CommandDescription(
        path: ["explain"], summary: "Explains a problem code or an error code.",
        operands: [.init("CODE", isOptional: true, help: "such as node_silent; without it, all")],
        details: "Needs no cluster. JSON: {code, kind, means, todo, ...}, or a list of them.")

    /// Names and values, the code first.
    private typealias Facts = [(String, String)]

    private static var all: [Facts] {
        let problems: [Facts] = ProblemCode.allCases.map {
            [
                ("code", $0.rawValue), ("kind", "problem"), ("severity", $0.severity.rawValue),
                ("when", $0.when), ("means", $0.means), ("todo", $0.todo),
            ]
        }
        let errors: [Facts] = ErrorCode.allCases.map {
            let (means, todo) = ErrorAdvice.of($0)
            return [
                ("code", $0.rawValue), ("kind", "error"), ("status", "\($0.status)"),
                ("retry", $0.retry.rawValue), ("means", means), ("todo", todo),
            ]
        }
        let refusals: [Facts] = ErrorAdvice.ofAdminPort.map {
            [("code", $0.code), ("kind", "admin error"), ("means", $0.means), ("todo", $0.todo)]
        }
        return problems + errors + refusals
    }

    private let code: String?

    init(_ arguments: CommandArguments) { code = arguments.operands.first }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let found = Self.all.filter { code == nil || $0[0].1 == code }
        if let code, found.isEmpty {
            let guess = NearestWord.guess(code, among: Self.all.map { $0[0].1 })
            let hint = guess.map { "did you mean \"\($0)\"?" } ?? "\"clusterctl explain\" lists all"
            throw .usage("unknown code \"\(code)\": \(hint)")
        }
        let objects = found.map { facts in
            JSONValue.object(facts.reduce(into: JSONObject()) { $0.set($1.0, to: .text($1.1)) })
        }
        let json = code == nil ? JSONValue.array(objects) : objects[0]
        let text = found.map { Table.facts($0).text }.joined(separator: "\n")
        console.write(options.printsJSON ? json.encoded().line : text)
        return .good
    }
}
