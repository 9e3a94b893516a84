import Base

/// The sentence with which both suites end.
public struct VerdictSentence: Sendable {
    private static let checkersMaximum: Int = 3

    private let runs: String
    private let faults: String

    /// - Parameter runs: such as `a run` or `20 seeds`.
    public init(runs: String, faultsCount: Int) {
        self.runs = runs
        faults = faultsCount == 0 ? "no faults" : faultsCount.counting("fault")
    }

    /// - Parameter work: such as `275 acknowledged messages`.
    public func passed(with work: String) -> String {
        "Passed: no guarantee was broken in \(runs) with \(faults) and \(work)."
    }

    public func failed(with violations: [Violation]) -> String {
        var seen: Set<String> = []
        let checkers: [String] = violations.map(\.checker).filter { seen.insert($0).inserted }
        var names: [String] = checkers.prefix(Self.checkersMaximum).map { $0.printable(limit: 60) }
        if checkers.count > names.count { names.append("and \(checkers.count - names.count) more") }
        return "Failed: \(violations.count.counting("violation")) of"
            + " \(names.joined(separator: ", ")) in \(runs) with \(faults)."
    }
}

extension Int {
    /// Such as `1 fault` or `1,200 faults`.
    public func counting(_ noun: String) -> String {
        "\(groupedDigits) \(noun)\(self == 1 ? "" : "s")"
    }
}

extension FaultPlan {
    /// Such as `3 nodes, 2 message groups, 5 clients`.
    public var clusterInWords: String {
        [
            nodes.counting("node"), shards.counting("message group"),
            (clients + steadyClients).counting("client"),
        ].joined(separator: ", ")
    }
}
