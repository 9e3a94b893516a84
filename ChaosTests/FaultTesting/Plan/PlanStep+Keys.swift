public import Base

extension PlanStep {
    /// A key of a step, beyond `at` and `do`.
    public enum Key: String, CaseIterable, Sendable { case on, to, seconds, files, value, run }

    /// The keys that the step has.
    public var keys: [Key] {
        Key.allCases.filter {
            switch $0 {
            case .on: on != nil
            case .to: to != nil
            case .seconds: milliseconds != nil
            case .files: files != nil
            case .value: value != nil
            case .run: run != nil
            }
        }
    }

    /// Whether the step is a `logStall` in other words.
    public var isLogStall: Bool { kind == .diskStall && files == "wal-" }

    /// Names each key that the step has and its nemesis does not take.
    public func problems(unlessKeysAre known: [Key]) -> [PlanFailure.Problem] {
        let list: String = known.map { "\"\($0)\"" }.joined(separator: ", ")
        return keys.filter { !known.contains($0) }.map {
            mistake("takes no \"\($0)\"" + (known.isEmpty ? "" : ", only \(list)"))
        }
    }

    /// A problem at the step's line. Its message is the name of the nemesis, followed by `text`.
    public func mistake(_ text: String) -> PlanFailure.Problem {
        PlanFailure.Problem(line: line, "\"\(kind)\" \(text)")
    }
}

extension PlanStep.Target {
    /// The nodes, if the plan lists them. Nil for a target such as `leader`, which depends on the
    /// run.
    public var namedNodes: [NodeID]? { if case .nodes(let nodes) = self { nodes } else { nil } }

    public var isOneNode: Bool { group != nil || namedNodes?.count == 1 }
}
