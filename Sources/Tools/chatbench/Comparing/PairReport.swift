/// Compares the benchmark figures of this checkout of Rookery with those of another checkout. For
/// each case (a named workload) it takes the ratios of pairs of runs, one of each checkout, and
/// reports their median. The runs of a pair directly follow each other, so a drift in the machine's
/// speed cancels out.
struct PairReport {
    private struct RatioTarget {
        let figure: String
        let name: String
        /// Where the median of the ratios must lie.
        let range: ClosedRange<Double>
        let rangeText: String
    }

    private static let targets = [
        rate(atLeast: 0.95),
        RatioTarget(
            figure: "srv_cpu_s_100k", name: "servers' CPU per message", range: 0...1.05,
            rangeText: "at most 1.05"),
    ]

    private static func rate(atLeast least: Double) -> RatioTarget {
        RatioTarget(
            figure: "ops_s", name: "rate", range: least...Double.infinity,
            rangeText: "at least \(least)")
    }

    /// The single target that replaces `targets` in some cases; nil for the others. In a case with
    /// `split` or `shards` in its name, this checkout runs more replica groups than the other one,
    /// so it may be slower. The cases `members` and `logins` send no messages, so only their rate
    /// counts.
    private static func ownTarget(of caseName: String) -> RatioTarget? {
        let words = caseName.split(separator: "_")
        if words.contains(where: { $0.hasPrefix("split") }) { return rate(atLeast: 0.5) }
        if words.contains(where: { $0.hasPrefix("shards") }) { return rate(atLeast: 0.8) }
        return ["members", "logins"].contains(where: caseName.hasPrefix) ? targets.first : nil
    }

    private let table: FigureTable
    private let caseNames: [String]

    /// Nil if no other checkout was measured.
    init?(_ table: FigureTable) {
        self.table = table
        caseNames = table.cases(of: Comparison.otherCheckoutName)
        if caseNames.isEmpty { return nil }
    }

    /// The median ratio of each figure. Figures that were not measured are left out.
    func medians(of caseName: String) -> [(figure: String, ratio: Double)] {
        Self.targets.compactMap { target in
            median(target, caseName).map { (target.figure, $0) }
        }
    }

    /// A sentence for each case and target that is missed, or was not measured.
    var shortfalls: [String] {
        caseNames.flatMap { caseName in
            (Self.ownTarget(of: caseName).map { [$0] } ?? Self.targets).compactMap { target in
                let name = "\(caseName): \(target.figure) beside the other checkout"
                guard let median = median(target, caseName) else { return "\(name): not measured" }
                guard !target.range.contains(median) else { return nil }
                return "\(name) is \(Figure.thousandths(median)) times, not \(target.rangeText)"
            }
        }
    }

    var markdown: [String] {
        let names = Self.targets.map { "\($0.name), this / other (\($0.rangeText))" }
        let rows = caseNames.map { caseName in
            let pairsCount = table.pairRatios(of: "ops_s", caseName).count
            let own = Self.ownTarget(of: caseName).map { " (only \($0.name), \($0.rangeText))" }
            return [caseName + (own ?? ""), "\(pairsCount)"]
                + Self.targets.map { cell($0, caseName) }
        }
        let head = [["case", "pairs"] + names, ["---"] + [String](repeating: "---:", count: 3)]
        return (head + rows).map { "| \($0.joined(separator: " | ")) |" }
    }

    /// The median ratio, with the lowest and the highest in brackets.
    private func cell(_ target: RatioTarget, _ caseName: String) -> String {
        let ratios = table.pairRatios(of: target.figure, caseName)
        guard let median = median(target, caseName), let least = ratios.first,
            let most = ratios.last
        else { return "-" }
        let range = "\(Figure.thousandths(least)) to \(Figure.thousandths(most))"
        return "\(Figure.thousandths(median)) (\(range))"
    }

    private func median(_ target: RatioTarget, _ caseName: String) -> Double? {
        FigureTable.median(ofSorted: table.pairRatios(of: target.figure, caseName))
    }
}
