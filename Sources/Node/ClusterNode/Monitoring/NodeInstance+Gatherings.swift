import Admin
import AdminWire
import Base
import Monitoring
import NodeReplicas
import Peering
import Placement
import Raft
import Replication
import Settings

/// Connects the monitor's *gatherings*, which collect an answer from every node, to peers, workers
/// and operators.
///
/// A *scrape* is a request for the metrics, and needs a gathering for the metrics of the whole
/// cluster. In a large cluster, a node that does not vote in the coordination group asks a voter
/// for the result instead. It gathers by itself only if all voters are *silent*: not connected, or
/// not heard from lately.
extension NodeInstance {
    // MARK: Gatherings

    mutating func gather(for purpose: Gathering.Purpose, at moment: Moment) {
        let (own, nodes, now) = (plan.node, tables.nodes.map(\.id), agreed(moment))
        let planned = tables.plannedGroups ?? monitor.read { $0.planned(inFile: plan.groups) }
        let applied: LogIndex = replicas.applied(of: GroupNumbers.coordination)
        let gathering = Gathering(
            for: purpose, planned: planned, tablesIndex: isLargeCluster ? applied : nil,
            longestRoundTrip: peers.delays.table.longestRoundTrip, at: now)
        let silent: [NodeID] = nodes.filter { peers.silence(of: $0, at: now.monotonic) != nil }
        let directives = monitor.call {
            $0.gatherings.begin(gathering, on: own, nodes: nodes, silent: silent, at: now.monotonic)
        }
        for directive in directives {
            switch directive {
            case .send(let section, let node): peers.send(section, to: node, over: .bulk)
            case .addOwnAnswer(let question):
                let answer: RequestResult = partialAnswer(for: question, to: own, at: moment)
                gathered(answer, for: question.request, from: own, at: moment)
            case .refuse(let connection): refuseGathering(for: connection)
            }
        }
    }

    /// Takes one node's answer, for a gathering or for a scrape.
    mutating func gathered(
        _ result: RequestResult, for request: RequestID, from node: NodeID, at moment: Moment
    ) {
        guard monitor.read({ $0.scrapes.awaits(request) }) else {
            return monitor.call { $0.gatherings.receive(result, for: request, from: node) }
        }
        let (voters, now) = (metricsSources(at: moment), moment.monotonic)
        let directives = monitor.call {
            $0.scrapes.receive(result, for: request, from: node, voters: voters, at: now)
        }
        carryOutScrapes(directives, at: moment)
    }

    mutating func endLateGatherings(at moment: Moment) {
        let now: Instant = moment.monotonic
        monitor.call { $0.gatherings.timeDidAdvance(to: now) }
        guard let due = monitor.read({ $0.scrapes.nextDeadline }), due <= now else { return }
        let voters: [NodeID] = metricsSources(at: moment)
        let directives = monitor.call { $0.scrapes.timeDidAdvance(to: now, voters: voters) }
        carryOutScrapes(directives, at: moment)
    }

    mutating func decodeGathering(into directives: inout [NodeDirective]) {
        guard let gathering = monitor.call({ $0.gatherings.takeEnded() }) else { return }
        startWork(.diagnose(GatheringWork(gathering, on: self)), for: .gathering, into: &directives)
    }

    mutating func gatheringDecoded(_ outcome: GatheringWork.Outcome, at moment: Moment) {
        monitor.call { $0.gatherings.decodingEnded() }
        for (node, failure) in outcome.malformed { observeMalformed(failure, from: node) }
        switch outcome.answer {
        case .response(let answer, let connection): respond(answer, toOperator: connection)
        case .reports(let reports, let connection):
            _ = admin.call { $0.resume(connection, with: .reports(reports)) }
        case .metrics(let samples):
            let end: Instant = moment.monotonic + (isLargeCluster ? Scrapes.sharingTime : .zero)
            let directives = monitor.call { $0.scrapes.gathered(samples, keepingUntil: end) }
            carryOutScrapes(directives, at: moment)
        }
    }

    private mutating func refuseGathering(for connection: ConnectionID) {
        respond(.refusal(503, "overloaded", "\(Gatherings.limit)"), toOperator: connection)
    }

    private mutating func observeMalformed(_ failure: AdminFailure, from node: NodeID) {
        observations.append(.nonsense(from: node, what: "report: \(failure)"))
    }

    // MARK: Questions of peers

    mutating func sendPartialAnswer(for question: RoutedRequest, to node: NodeID, at moment: Moment)
    {
        let now: Instant = moment.monotonic
        if let directives = monitor.call({ $0.scrapes.receive(question, from: node, at: now) }) {
            return carryOutScrapes(directives, at: moment)
        }
        let body = partialAnswer(for: question, to: node, at: moment).encoded(for: question.request)
        peers.send(
            PeerSection(kind: .reply, group: Gathering.group, body: body), to: node, over: .bulk)
    }

    /// This node's own answer to the question of a gathering.
    private mutating func partialAnswer(
        for question: RoutedRequest, to asker: NodeID, at moment: Moment
    ) -> RequestResult {
        let (node, time) = (plan.node, agreed(moment).wall)
        if let answer = monitor.read({ $0.partialAnswer(for: question, of: node, at: time) }) {
            return answer
        }
        var report: StatusReport = report(at: moment)
        let applied: LogIndex = replicas.applied(of: GroupNumbers.coordination)
        // The list of the replica groups that should exist (`planned`) is most of a report. So send
        // it only if the asker's own list may be older.
        if asker != node, !Gathering.needsPlannedGroups(question, from: applied) {
            report.health?.planned = []
        }
        return .done(report.encoded())
    }

    // MARK: Scrapes

    mutating func scrape(for connection: ConnectionID, at moment: Moment) {
        let (voters, now) = (metricsSources(at: moment), moment.monotonic)
        let directives = monitor.call {
            $0.scrapes.scraped(by: connection, voters: voters, at: now)
        }
        carryOutScrapes(directives, at: moment)
    }

    private var isLargeCluster: Bool {
        tables.nodes.count > plan.settings.peering.smallClusterNodesMaximum
    }

    /// The nodes to ask for the cluster's metrics: the voters of the coordination group that are
    /// not silent. Empty if this node gathers by itself.
    private func metricsSources(at moment: Moment) -> [NodeID] {
        let voters = replicas.raft(of: GroupNumbers.coordination)?.configuration.voterNodes ?? []
        guard isLargeCluster, !voters.contains(plan.node) else { return [] }
        return voters.filter { peers.silence(of: $0, at: moment.monotonic) == nil }
    }

    private mutating func carryOutScrapes(_ directives: [Scrapes.Directive], at moment: Moment) {
        for directive in directives {
            switch directive {
            case .send(let section, let node): peers.send(section, to: node, over: .bulk)
            case .gather: gather(for: .metrics, at: moment)
            case .respond(let connections, let cluster):
                let groups = GroupStatus.list(
                    replicas, plan: plan, tables: tables, at: moment.monotonic)
                let readings = readings(at: moment)
                let page = monitor.read { $0.metrics(readings, groups: groups, cluster: cluster) }
                for connection in connections { respond(page, toOperator: connection) }
            case .refuse(let connection): refuseGathering(for: connection)
            case .malformed(let node, let failure): observeMalformed(failure, from: node)
            }
        }
    }
}
