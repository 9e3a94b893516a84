/// The benchmark figures of several rounds, by measured system (peer) and case, and the remarks
/// between them.
public struct FigureTable: Sendable {
    private struct Key: Hashable {
        let peer: String
        let caseName: String
    }

    private var lines: [Key: [FigureLine]] = [:]
    /// The lines that began with `# `, each once. They describe the machine, and what was left out.
    public private(set) var remarks: [String] = []

    public init() {}

    /// Adds the text of a file of figures. Lines that are neither figures nor remarks are skipped.
    public mutating func add(_ text: String) {
        for line in text.split(separator: "\n") {
            if let figures = FigureLine(line) {
                let key = Key(peer: figures.peer, caseName: figures.caseName)
                if lines[key] == nil { measured.append((key.peer, key.caseName)) }
                lines[key, default: []].append(figures)
            } else if line.hasPrefix("# ") {
                let remark = String(line.dropFirst(2))
                if !remarks.contains(remark) { remarks.append(remark) }
            }
        }
    }

    public var isEmpty: Bool { lines.isEmpty }

    /// Every system and case, in the order in which they came.
    public private(set) var measured: [(peer: String, caseName: String)] = []

    /// The cases of one system, in the order in which they came.
    public func cases(of peer: String) -> [String] {
        measured.filter { $0.peer == peer }.map(\.caseName)
    }

    /// The names of all figures of a case, ascending.
    public func figures(_ peer: String, _ caseName: String) -> [String] {
        Set((lines[Key(peer: peer, caseName: caseName)] ?? []).flatMap { $0.values.keys }).sorted()
    }

    /// How often a case was measured.
    public func runsCount(_ peer: String, _ caseName: String) -> Int {
        lines[Key(peer: peer, caseName: caseName)]?.count ?? 0
    }

    /// The median of all runs that have the figure; nil if none has.
    public func median(_ figure: String, _ peer: String, _ caseName: String) -> Double? {
        Self.median(ofSorted: sorted(figure, peer, caseName))
    }

    static func median(ofSorted values: [Double]) -> Double? {
        guard !values.isEmpty else { return nil }
        let middle = values.count / 2
        return values.count % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2
    }

    /// Compares this checkout of Rookery with another one that was measured in the same rounds.
    /// Returns our figure divided by the other checkout's, for each pair of runs, in ascending
    /// order.
    ///
    /// The first runs of both are a pair, then the second ones, and so on. If one side has more
    /// runs, it is unknown which belong together, and there are no ratios.
    func pairRatios(of figure: String, _ caseName: String) -> [Double] {
        let ours = lines[Key(peer: Comparison.ourName, caseName: caseName)] ?? []
        let others = lines[Key(peer: Comparison.otherCheckoutName, caseName: caseName)] ?? []
        guard ours.count == others.count else { return [] }
        return zip(ours, others).compactMap { our, other in
            guard let our = our.values[figure], let other = other.values[figure], other > 0
            else { return nil }
            return our / other
        }.sorted()
    }

    /// The lowest and the highest value; nil if no run has the figure.
    public func range(
        of figure: String, _ peer: String, _ caseName: String
    ) -> ClosedRange<Double>? {
        let values = sorted(figure, peer, caseName)
        guard let least = values.first, let most = values.last else { return nil }
        return least...most
    }

    private func sorted(_ figure: String, _ peer: String, _ caseName: String) -> [Double] {
        (lines[Key(peer: peer, caseName: caseName)] ?? []).compactMap { $0.values[figure] }.sorted()
    }
}
