import Base

/// Two nodes that both run, and do not reach each other directly.
struct BrokenLink {
    /// The node with the lower id.
    let first: NodeID
    let second: NodeID
    /// What each of them says about the other.
    private(set) var details: [String] = []
    /// How long the link has been broken, by the longer of the two reports.
    private(set) var seconds: UInt32 = 0

    /// All broken links. If n1 reports that n2 does not answer, but n2 has sent a report itself,
    /// then n2 runs, and the link between the two counts as broken too.
    static func all(in survey: ClusterSurvey) -> [BrokenLink] {
        let answering = survey.reports.map(\.node.node)
        let codes = [ProblemCode.linkBroken.rawValue, ProblemCode.nodeSilent.rawValue]
        var links: [BrokenLink] = []
        for report in survey.reports {
            let own = report.node.node
            for symptom in report.health?.symptoms ?? [] where codes.contains(symptom.code) {
                guard let peer = symptom.node, answering.contains(peer) else { continue }
                let known = links.firstIndex { $0.touches(own) && $0.touches(peer) }
                if known == nil {
                    links.append(BrokenLink(first: min(own, peer), second: max(own, peer)))
                }
                links[known ?? links.count - 1].add(symptom, of: own)
            }
        }
        return links.sorted { ($0.first, $0.second) < ($1.first, $1.second) }
    }

    private mutating func add(_ symptom: Symptom, of node: NodeID) {
        seconds = max(seconds, symptom.seconds)
        if !symptom.detail.isEmpty { details.append("\(node): \(symptom.detail)") }
    }

    /// Whether the node is one of the link's two ends.
    func touches(_ node: NodeID) -> Bool { node == first || node == second }

    func sharesNode(with other: BrokenLink) -> Bool {
        touches(other.first) || touches(other.second)
    }
}
