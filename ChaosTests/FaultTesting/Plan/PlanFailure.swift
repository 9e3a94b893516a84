/// Why a plan cannot run: all its mistakes at once.
public struct PlanFailure: Error, Sendable, CustomStringConvertible {
    public struct Problem: Hashable, Sendable {
        public let line: Int?
        public let message: String

        public init(line: Int?, _ message: String) {
            self.line = line
            self.message = message
        }
    }

    public let file: String
    public let problems: [Problem]
    /// A last line that says how to go on.
    public var advice: String?

    public init(file: String, _ problems: [Problem]) {
        self.file = file
        self.problems = problems.sorted { $0.line ?? 0 < $1.line ?? 0 }
    }

    public var description: String {
        let lines = problems.map { "\(file)\($0.line.map { ":\($0)" } ?? ""): \($0.message)" }
        return (lines + [advice].compactMap(\.self)).joined(separator: "\n")
    }
}

extension FaultPlan {
    /// A problem at the line of `key`.
    public func problem(with key: String, _ message: String) -> PlanFailure.Problem {
        PlanFailure.Problem(line: lines[key], message)
    }

    /// Names each nemesis and step that `program` does not have.
    public func problems(for program: String, having kinds: [NemesisKind]) -> [PlanFailure.Problem]
    {
        let drawn = (nemeses ?? []).map { (kind: $0, line: lines[$0.rawValue]) }
        return (drawn + steps.map { ($0.kind, $0.line) }).filter { !kinds.contains($0.kind) }.map {
            PlanFailure.Problem(
                line: $0.line, "\(program) does not have \"\($0.kind)\"")
        }
    }
}
