import AdminWire
import Base

extension [Problem] {
    /// The problems as text, with a paragraph for each.
    var text: String {
        map { problem in
            // A pending problem has not yet lasted long enough to count.
            let state = problem.isPending ? "pending" : problem.severity
            let since = problem.since.map { ", since \($0.iso8601)" } ?? ""
            let details = [
                "\(problem.code), \(state)\(since)", problem.means, problem.todo,
                problem.command.map { "$ \($0)" },
            ]
            let lines = [problem.what] + details.compactMap { $0.map { "  " + $0 } }
            return lines.map { Table.printable($0) + "\n" }.joined()
        }.joined(separator: "\n")
    }
}
