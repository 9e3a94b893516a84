import AdminWire
import Base
import FaultTesting
import HTTPWire
import SystemIO

/// Asks each node for its status twice a second, so that faults can aim at leaders.
final class ClusterWatch {
    private struct Question {
        let exchange: Exchange
        let at: WorldTime
    }

    private unowned let run: PlanRun
    private var questions: [NodeID: Question] = [:]
    /// The last answer of each node that still answers, and when the node was asked.
    private(set) var reports = SortedMap<NodeID, (status: StatusReport, at: WorldTime)>()
    private var nextRound = WorldTime.start

    init(_ run: PlanRun) { self.run = run }

    func advance() {
        for machine in run.machines {
            if !machine.isUp || machine.isPaused { reports[machine.id] = nil }
            guard let question = questions[machine.id], question.exchange.isOver else { continue }
            questions[machine.id] = nil
            let isCurrent = machine.isUp && question.at >= machine.startedAt
            reports[machine.id] = status(in: question.exchange.response).flatMap {
                isCurrent ? ($0, question.at) : nil
            }
        }
        guard run.now >= nextRound else { return }
        nextRound = run.now.advanced(by: 500 * Nanoseconds.millisecond)
        for machine in run.machines where machine.isUp && questions[machine.id] == nil {
            let request = run.request(AdminRoutes.status(), to: machine.id)
            let exchange = Exchange(request, within: .seconds(2), run.turns.sockets)
            questions[machine.id] = Question(exchange: exchange, at: run.now)
        }
    }

    private func status(in response: HTTPResponse?) -> StatusReport? {
        guard let response, response.status == 200 else { return nil }
        do throws(AdminFailure) {
            return try StatusReport.decode(response.body)
        } catch {
            run.report(Violation("AnswersAreWellFormed", "a node's status: \(error)"))
            return nil
        }
    }

    /// The replica that leads the group in the highest term.
    func leadership(of group: ReplicaGroupID) -> GroupStatus? {
        reports.values.flatMap(\.status.groups).filter { $0.group == group && $0.role == .leader }
            .max { $0.term < $1.term }
    }

    /// Nil while the group has no leader.
    func voters(of group: ReplicaGroupID) -> [NodeID]? {
        leadership(of: group)?.members.filter { $0.standing != .learner }.map(\.node)
    }

    func followers(of group: ReplicaGroupID) -> [NodeID] {
        reports.values.flatMap(\.status.groups)
            .filter { $0.group == group && $0.role == .follower }.map(\.node)
    }

    /// Whether all nodes that should run were ready after `time`, and all groups had leaders.
    func isReady(since time: WorldTime = .start) -> Bool {
        let areReady = run.machines.filter(\.isWanted).allSatisfy { machine in
            reports[machine.id].map { $0.status.node.state == .ready && $0.at >= time } ?? false
        }
        return areReady && run.groups.allSatisfy { leadership(of: $0) != nil }
    }

    /// Whether all nodes wait for the order to found a cluster.
    var areAllEmpty: Bool {
        run.machines.filter(\.isWanted).allSatisfy { reports[$0.id]?.status.node.isEmpty == true }
    }
}
