public import Base
import Settings

/// Whether a node may be stopped now: the others serve everybody without it, and it comes back.
public struct StopCheck {
    private let node: NodeID
    private let survey: ClusterSurvey
    /// Including pending ones.
    private let problems: [Problem]
    private let brokenLinks: [BrokenLink]

    public init(_ node: NodeID, in survey: ClusterSurvey) {
        self.node = node
        self.survey = survey
        problems = Diagnosis.problems(in: survey)
        brokenLinks = BrokenLink.all(in: survey)
    }

    /// A sentence for each reason against the stop.
    public var obstacles: [String] {
        survey.groups.compactMap(obstacle) + lostRoutes + lostClients + noWayBack
            + found(.nodeUnreported).filter { $0.node != node }.map(\.what)
    }

    // MARK: Service without the node

    private func obstacle(in group: GroupSummary) -> String? {
        guard let leader = group.leader else { return "\(group.group) has no leader" }
        for voters in group.electorates {
            let inStep = voters.filter { $0.node == leader || Self.isInStep($0, in: group) }
                .map(\.node).filter { $0 != node }
            let able = inStep.filter { diskTrouble(of: $0) == nil }
            guard able.count <= voters.count / 2 else { continue }
            let reasons = inStep.compactMap(diskTrouble).map { "; \($0)" }.joined()
            return "\(group.group) would have \(able.count) of \(voters.count) voters in step"
                + (able.isEmpty ? "" : ": \(Diagnosis.names(able))") + reasons
        }
        let others = group.voters.filter { $0 != node }
        guard group.voters.contains(node), hasAllHistory(node, of: group.group),
            !others.contains(where: { hasAllHistory($0, of: group.group) })
        else { return nil }
        return "only \(node) has all history of \(group.group)"
    }

    /// Leaders of an earlier version report only how far a voter has come.
    private static func isInStep(_ voter: GroupMember, in group: GroupSummary) -> Bool {
        voter.isInStep ?? voter.match.map { $0 >= group.commit } ?? false
    }

    /// While nobody writes, a voter is in step even if its disk takes nothing.
    private func diskTrouble(of voter: NodeID) -> String? {
        found(.diskFull, .diskStalled).first { $0.node == voter }?.what
    }

    private func hasAllHistory(_ voter: NodeID, of group: ReplicaGroupID) -> Bool {
        survey.reports.contains {
            $0.node.node == voter && $0.health?.groupsLackingHistory.contains(group) != true
        }
    }

    /// Two nodes without a link of their own need a third one that reaches both.
    private var lostRoutes: [String] {
        if isPlanted(.bridgeMayStop) { return [] }
        let answering = survey.reports.map(\.node.node)
        return brokenLinks.compactMap { link in
            let bridges = answering.filter { third in
                !link.touches(third)
                    && !brokenLinks.contains { $0.touches(third) && $0.sharesNode(with: link) }
            }
            guard bridges == [node] else { return nil }
            return "\(link.first) and \(link.second) reach each other only through \(node)"
        }
    }

    private var lostClients: [String] {
        let drained = found(.nodeDraining).map(\.node)
        let ready = survey.reports.map(\.node).filter { $0.state == .ready }.map(\.node)
            .filter { !drained.contains($0) }
        return ready == [node] ? ["no other node is ready for clients"] : []
    }

    // MARK: The way back

    /// Open connections outlive a certificate, but a node that starts needs new ones.
    private var noWayBack: [String] {
        let blocked = found(.restartBlocked).filter { $0.node == node }
        return (blocked + problems.filter(\.isEndedCertificate)).map(\.what)
    }

    private func found(_ codes: ProblemCode...) -> [Problem] {
        problems.filter { problem in codes.contains { $0.rawValue == problem.code } }
    }
}
