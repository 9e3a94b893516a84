import Admin
public import AdminWire
public import Base
public import Gateway
import Monitoring
import NodeReplicas
import Peering
import Replication
import Settings

/// What the monitor reads of the other components, and what it wants from peers and operators.
extension NodeInstance {
    /// - Parameters:
    ///   - pages: the operator's page.
    ///   - replicasCount: `replicas` of the configuration file.
    public mutating func beginMonitoring(pages: [StaticPage], replicasCount: Int) {
        monitor.call { $0.begin(pages: pages, replicasCount: replicasCount) }
    }

    /// The group's leader may have proposed a batch.
    ///
    /// Here and in `endTiming`, the monitor gets only numbers. A closure that used `replicas` would
    /// copy them for each batch.
    mutating func beginTiming(_ group: ReplicaGroupID, at now: Instant) {
        guard monitor.read({ $0.isOn && !$0.commits.isTiming(group) }) else { return }
        let last = replicas.lastIndex(of: group)
        guard replicas.applied(of: group) < last else { return }
        monitor.call { $0.commits.begin(group, through: last, at: now) }
    }

    /// The replica may have applied entries.
    mutating func endTiming(_ group: ReplicaGroupID, at now: Instant) {
        guard monitor.read({ $0.commits.isTiming(group) }) else { return }
        let applied = replicas.isLeader(of: group) ? replicas.applied(of: group) : nil
        monitor.call { $0.commits.end(group, applied: applied, at: now) }
    }

    mutating func sample(logged: [(time: WallTime, line: LogLine)], at moment: Moment) {
        let readings = readings(at: moment)
        monitor.call { $0.sample(readings, logged: logged, registrations: \.registrations) }
    }

    var state: NodeStatus.State { NodeStatus.State(of: self) }

    public mutating func report(at moment: Moment) -> StatusReport {
        let readings = readings(at: moment)
        var report = StatusReport(
            cluster: plan.cluster, node: readings.status,
            groups: GroupStatus.list(replicas, plan: plan, tables: tables, at: moment.monotonic))
        report.health = monitor.call { $0.health(readings) }
        report.holdings = NodeHoldings(of: self)
        return report
    }

    // MARK: Gatherings

    /// - Parameter request: nil for `/metrics`.
    mutating func gather(
        _ request: MonitorRequest?, for connection: ConnectionID, at moment: Moment
    ) {
        let (own, nodes, now) = (plan.node, tables.nodes.map(\.id), agreed(moment))
        let planned = tables.plannedGroups ?? monitor.read { $0.planned(inFile: plan.groups) }
        let gathering = Gathering(
            request, for: connection, planned: planned,
            longestRoundTrip: peers.delays.table.longestRoundTrip, at: now)
        let silent: [NodeID] = nodes.filter { peers.silence(of: $0, at: now.monotonic) != nil }
        let directives = monitor.call {
            $0.gatherings.begin(gathering, on: own, nodes: nodes, silent: silent, at: now.monotonic)
        }
        carryOutGatherings(directives, at: moment)
    }

    mutating func gathered(
        _ partial: RequestResult, for request: RequestID, from node: NodeID, at moment: Moment
    ) {
        let directives = monitor.call { $0.gatherings.receive(partial, for: request, from: node) }
        carryOutGatherings(directives, at: moment)
    }

    mutating func endLateGatherings(at moment: Moment) {
        let directives = monitor.call { $0.gatherings.timeDidAdvance(to: moment.monotonic) }
        carryOutGatherings(directives, at: moment)
    }

    mutating func sendPartialAnswer(for question: RoutedRequest, to node: NodeID, at moment: Moment)
    {
        let body = partialAnswer(for: question, at: moment).encoded(for: question.request)
        peers.send(
            PeerSection(kind: .reply, group: Gathering.group, body: body), to: node, over: .bulk)
    }

    private mutating func partialAnswer(for question: RoutedRequest, at moment: Moment)
        -> RequestResult
    {
        let (node, time) = (plan.node, agreed(moment).wall)
        return monitor.read { $0.partialAnswer(for: question, of: node, at: time) }
            ?? .done(report(at: moment).encoded())
    }

    private mutating func carryOutGatherings(
        _ directives: [Gatherings.Directive], at moment: Moment
    ) {
        for directive in directives {
            switch directive {
            case .send(let section, let node): peers.send(section, to: node, over: .bulk)
            case .addOwnAnswer(let question):
                let own = partialAnswer(for: question, at: moment)
                gathered(own, for: question.request, from: plan.node, at: moment)
            case .answer(let gathering):
                let reports = gathering.survey.reports
                if admin.call({ $0.resume(gathering.connection, with: .reports(reports)) }) {
                    continue
                }
                let answer = gathering.answer(on: self, at: moment)
                respond(answer, toOperator: gathering.connection)
            case .refuse(let connection):
                respond(.refusal(503, "overloaded", "\(Gatherings.limit)"), toOperator: connection)
            case .malformed(let node, let failure):
                observations.append(.nonsense(from: node, what: "report: \(failure)"))
            }
        }
    }
}
