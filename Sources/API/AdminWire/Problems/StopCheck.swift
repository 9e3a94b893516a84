public import Base
public import Settings

/// Decides whether the cluster would still serve everybody if some nodes stopped.
///
/// `clusterctl status --may-stop` asks this about the nodes that it names, and `clusterctl status`
/// about each node, host and zone. Both use this type, so they cannot disagree.
public struct StopCheck {
    private let survey: ClusterSurvey
    private let groups: [GroupSummary]
    /// The hosts, zones and roles of the nodes.
    private let places: [NodeDescription]
    /// All problems, including those that have not yet lasted long enough to be reported.
    private let problems: [Problem]
    private let brokenLinks: [BrokenLink]

    /// - Parameter places: the hosts, zones and roles of the nodes, without those that were
    ///   removed.
    public init(_ survey: ClusterSurvey, places: [NodeDescription] = []) {
        (self.survey, self.places, groups) = (survey, places, survey.groups)
        problems = Diagnosis.problems(in: survey)
        brokenLinks = BrokenLink.all(in: survey)
    }

    /// A sentence for each reason against stopping the nodes together. One such reason is that a
    /// node could not start again.
    public func obstacles(toStopping nodes: [NodeID]) -> [String] {
        // A remaining node that answers without a readable report is an obstacle too.
        let unreported = found(.nodeUnreported).filter { $0.node.map(nodes.contains) != true }
        return groups.compactMap { obstacle(in: $0, without: nodes) }
            + otherObstacles(without: nodes) + restartObstacles(for: nodes) + unreported.map(\.what)
    }

    /// The failure domains (nodes, hosts and zones) without which some users would not be served,
    /// ascending. Zones count only if at least one node is configured with a zone. A domain in
    /// which no node answers has failed already, and is left out.
    public var mustNotFail: [NeededDomain] {
        let hasZones = places.contains { !$0.zone.isEmpty }
        var domains = SortedMap<FailureDomain, [NodeID]>()
        for place in places {
            for domain in FailureDomain.around(place.id, host: place.host, zone: place.zone)
            where domain.kind != .zone || hasZones {
                domains[domain, default: []].append(place.id)
            }
        }
        return domains.compactMap { domain, nodes in
            guard !nodes.allSatisfy(survey.silent.contains) else { return nil }
            let needing = groups.filter { group in
                group.members.contains { $0.standing != .learner && nodes.contains($0.node) }
                    && obstacle(in: group, without: nodes) != nil
            }
            guard !needing.isEmpty || !otherObstacles(without: nodes).isEmpty else { return nil }
            return NeededDomain(domain, by: needing.map(\.group))
        }
    }

    // MARK: Service without the nodes

    /// Why the group could not serve without the nodes `lost`; nil if it could. It needs a majority
    /// of voters that are *in step*: they answer the leader and have the whole log. It also needs a
    /// voter that has all history files.
    private func obstacle(in group: GroupSummary, without lost: [NodeID]) -> String? {
        guard let leader = group.leader else { return "\(group.group) has no leader" }
        // While the configuration is joint, the old and the new voters each need a majority.
        for voters in group.electorates {
            let inStep = voters.filter { $0.node == leader || $0.isInStep == true }
                .map(\.node).filter { !lost.contains($0) && !survey.silent.contains($0) }
            let able = inStep.filter { trouble(of: $0) == nil }
            guard able.count <= voters.count / 2 else { continue }
            let reasons = inStep.compactMap(trouble).map { "; \($0)" }.joined()
            return "\(group.group) would have \(able.count) of \(voters.count) voters in step"
                + (able.isEmpty ? "" : ": \(Diagnosis.names(able))") + reasons
        }
        let whole = group.voters.filter { hasAllHistory($0, of: group.group) }
        guard !whole.isEmpty, whole.allSatisfy(lost.contains) else { return nil }
        return "only \(Diagnosis.names(whole)) has all history of \(group.group)"
    }

    /// Why a voter must not be counted, or nil. A voter that answers heartbeats counts as in step,
    /// even if its disk or link would keep it from storing or sending a vote in time.
    private func trouble(of voter: NodeID) -> String? {
        let symptoms = survey.reports.first { $0.node.node == voter }?.health?.symptoms ?? []
        // A disk that is too full for uploads, but still has space for the log, is no trouble here.
        let stopsOnlyUploads: Bool = symptoms.contains { $0.stopsUploads && !$0.isCritical }
        return
            (found(.diskFull, .diskStalled)
            + problems.filter { $0.isNearlyFullDisk && !stopsOnlyUploads || $0.isTooSlowToElect })
            .first { $0.node == voter }?.what
    }

    private func hasAllHistory(_ voter: NodeID, of group: ReplicaGroupID) -> Bool {
        survey.reports.contains {
            $0.node.node == voter && $0.health?.groupsLackingHistory.contains(group) != true
        }
    }

    private func otherObstacles(without lost: [NodeID]) -> [String] {
        lostRoutes(without: lost) + lostClients(without: lost)
    }

    /// A sentence for each pair of nodes that would lose contact. Two nodes without a link of their
    /// own need a third one that reaches both.
    private func lostRoutes(without lost: [NodeID]) -> [String] {
        let answering = survey.reports.map(\.node.node)
        return brokenLinks.filter { !lost.contains(where: $0.touches) }.compactMap { link in
            let relays = answering.filter { third in
                !link.touches(third)
                    && !brokenLinks.contains { $0.touches(third) && $0.sharesNode(with: link) }
            }
            guard !relays.isEmpty, relays.allSatisfy(lost.contains) else { return nil }
            return "\(link.first) and \(link.second) reach each other only through "
                + Diagnosis.names(relays)
        }
    }

    /// A sentence if no remaining node could serve clients.
    private func lostClients(without lost: [NodeID]) -> [String] {
        let closed =
            found(.nodeDraining).compactMap(\.node)
            + places.filter { !$0.roles.contains(.gateway) }.map(\.id)
        let ready = survey.reports.map(\.node).filter { $0.state == .ready }.map(\.node)
            .filter { !closed.contains($0) }
        return !ready.isEmpty && ready.allSatisfy(lost.contains)
            ? ["no other node is ready for clients"] : []
    }

    // MARK: Starting again

    /// Why these nodes could not join again after a stop. An expired certificate is one reason
    /// while nodes of format 7 connect with certificates: open connections outlive it, but a node
    /// that starts needs new ones.
    private func restartObstacles(for nodes: [NodeID]) -> [String] {
        let blocked = found(.restartBlocked).filter { $0.node.map(nodes.contains) == true }
        return (blocked + problems.filter(\.isEndedCertificate)).map(\.what)
    }

    private func found(_ codes: ProblemCode...) -> [Problem] {
        problems.filter { problem in codes.contains { $0.rawValue == problem.code } }
    }
}
