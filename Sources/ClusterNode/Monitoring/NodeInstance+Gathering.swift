import AdminWire
import Base
import Gateway
import HTTPWire
import Peering
import Replication
import Settings

/// One admin port answers for the whole cluster. Peers are asked only when an operator asks.
extension NodeInstance {
    /// - Parameter request: nil for `/metrics`.
    mutating func gather(
        _ request: MonitorRequest?, for connection: ConnectionID, at moment: Moment
    ) {
        guard admin.gatherings.count < Gathering.countMaximum else {
            return admin.respond(AdminAnswer(failing: .failed(.overloaded)), to: connection)
        }
        let planned = plan.groups.map { PlannedGroup($0, replicasCount: monitor.replicasCount) }
        var gathering = Gathering(
            connection: connection, request: request,
            deadline: moment.monotonic + Gathering.timeout,
            survey: ClusterSurvey(time: agreed(moment).wall, planned: planned))
        admin.lastGathering += 1
        let question = RoutedRequest(
            request: RequestID(admin.lastGathering), group: Gathering.group, stream: 0,
            kind: .query, payload: Bytes(gathering.question.target))
        let section = PeerSection(kind: .request, group: Gathering.group, body: question.encoded())
        gathering.awaited = [plan.node]
        for node in plan.nodes.map(\.id) where node != plan.node {
            let mayBeIdle = peers.isOpen(node, .bulk) && peers.format(of: node) == .first
            if mayBeIdle || peers.silence(of: node, at: moment.monotonic) == nil {
                gathering.awaited.append(node)
                peers.send(section, to: node, over: .bulk)
            } else {
                gathering.survey.silent.append(node)
            }
        }
        admin.gatherings[question.request] = gathering
        let own = part(for: question, at: moment)
        gathered(own, for: question.request, from: plan.node, at: moment)
    }

    mutating func sendPart(for question: RoutedRequest, to node: NodeID, at moment: Moment) {
        let body = part(for: question, at: moment).encoded(for: question.request)
        peers.send(
            PeerSection(kind: .reply, group: Gathering.group, body: body), to: node, over: .bulk)
    }

    private mutating func part(for question: RoutedRequest, at moment: Moment) -> RequestResult {
        let asked: AdminRequest
        do throws(AdminRequest.Refusal) {
            asked = try AdminRequest(
                method: "GET", target: question.payload.text ?? "", body: Bytes())
        } catch {
            // A question of a later version. That node lists this one as unreported.
            return .notLeader(leader: nil)
        }
        return switch asked {
        case .status: .done(report(at: moment).encoded())
        case .monitor(.history(let span)):
            .done(monitor.history.points(spanSeconds: span, at: agreed(moment).wall).encoded())
        case .monitor(.events(let filter)): .done(monitor.events(filter, of: plan.node))
        default: .notLeader(leader: nil)
        }
    }

    mutating func gathered(
        _ result: RequestResult, for request: RequestID, from node: NodeID, at moment: Moment
    ) {
        guard var gathering = admin.gatherings[request], gathering.awaited.contains(node) else {
            return
        }
        gathering.awaited.removeAll { $0 == node }
        do throws(AdminFailure) {
            if case .done(let part) = result {
                try gathering.add(part)
            } else {
                gathering.survey.unreported.append(node)
            }
        } catch {
            gathering.survey.unreported.append(node)
            observations.append(.nonsense(from: node, what: "report: \(error)"))
        }
        admin.gatherings[request] = gathering
        if gathering.awaited.isEmpty { endGathering(request, at: moment) }
    }

    mutating func endLateGatherings(at moment: Moment) {
        while let first = admin.gatherings.first, first.value.deadline <= moment.monotonic {
            endGathering(first.key, at: moment)
        }
    }

    private mutating func endGathering(_ request: RequestID, at moment: Moment) {
        guard var gathering = admin.gatherings.removeValue(forKey: request) else { return }
        gathering.close()
        let overview = Overview(survey: gathering.survey, ring: ringStatus(runs: false))
        let body: Bytes? =
            switch gathering.request {
            case .problems: Problem.encodeList(overview.problems)
            case .overview: overview.encoded()
            case .history: gathering.history?.encoded()
            case .events: gathering.events.encoded()
            case nil: metrics(problems: overview.problems, at: moment)
            }
        var answer = AdminAnswer(failing: .failed(.notReady))
        if let body { answer = AdminAnswer(status: 200, body: body) }
        if gathering.request == nil { answer.headers = ["Content-Type": MetricsText.contentType] }
        admin.respond(answer, to: gathering.connection)
    }
}
