import AdminWire
import Base
import ClientCore
import FaultTesting
import HTTPWire
import SystemIO

/// Lets a `Caller` run on real processes. Each request has a connection of its own.
extension Witness: CallerWorld {
    /// How long `proceed` waits if nothing happens.
    private static let moment = Duration.milliseconds(5)
    /// Even a request whose answer nobody wants gets this long, so that its connection does not
    /// close before it is sent.
    private static let timeoutMinimum = Duration.milliseconds(100)

    var now: WorldTime { run.now }
    /// The nodes have the same clock, unless a fault moves theirs.
    var wall: WallTime { SystemClock.now().wall }
    var faultsEnded: WorldTime? { run.log.faultsEnded }
    var nodesCount: Int { run.machines.count }
    var unfinished: String { " " + (run.log.healing?.complaints.first ?? "see the nodes' logs") }

    func isUp(_ node: Int) -> Bool { run.machines[node].isUp }

    func serves(_ node: Int) -> Bool {
        isUp(node) && run.watch.reports[run.machines[node].id]?.status.node.state == .ready
    }

    func attempt(_ requests: [(request: Request, node: Int)], within timeout: Int64)
        -> [HTTPResponse?]
    {
        let aimed = requests.map { aim($0.request, at: $0.node) }
        let responses = unlessStopped { () throws(ChaosFailure) in
            try run.turns.askOnce(aimed, within: max(.nanoseconds(timeout), Self.timeoutMinimum))
        }
        return responses ?? requests.map { _ in nil }
    }

    func proceed() -> Bool {
        unlessStopped { () throws(ChaosFailure) in
            try run.turns.turn(until: SystemClock.instant() + Self.moment)
        } != nil
    }

    /// A real run keeps no transcript.
    func recordLine(_ text: @autoclosure () -> String) {}

    private func aim(_ request: Request, at index: Int) -> NodeRequest {
        let node = run.files.nodes[index]
        let token = request.isAdmin ? Bytes(run.files.adminToken) : request.token
        var call = HTTPCall(request.route, body: request.body, token: token)
        call.idempotencyKey = request.idempotencyKey
        return NodeRequest(call, to: request.isAdmin ? node.admins : node.clients)
    }

    /// Returns nil if the run has had to stop. A `Caller` can throw only violations, so the failure
    /// is recorded as a reason why the run proves nothing.
    private func unlessStopped<Value>(_ body: () throws(ChaosFailure) -> Value) -> Value? {
        do throws(ChaosFailure) {
            return try body()
        } catch {
            let doubt = "the scripted users did not finish: \(error)"
            if !run.log.doubts.contains(doubt) { run.log.doubts.append(doubt) }
            return nil
        }
    }
}

extension Witness: RecordingWorld {
    var nodesLosingReplies: [Int] {
        run.schedule.active.filter { $0.kind == .loseReplies }.flatMap(\.nodes)
            .map { run.files[$0].index }
    }

    func open(_ request: Request, at node: Int, within timeout: Int64) -> Exchange {
        Exchange(aim(request, at: node), within: .nanoseconds(timeout), run.turns.sockets)
    }

    func response(to exchange: Exchange) -> HTTPResponse? {
        while !exchange.isOver, proceed() {}
        return exchange.response
    }

    func record(_ call: Call) { _ = run.history.begin(call) }
}

extension Witness: CorrespondentsWorld {
    var faultsBegan: WorldTime? { run.log.faultsBegan }
    /// Whether the run has stopped waiting for the cluster to recover. If the cluster has not
    /// recovered, `ReplicasCatchUp` reports that.
    var isSettled: Bool { run.log.healing != nil }

    func readFiles(where isWanted: (String) -> Bool, _ body: (Int, String, Bytes) -> Void) {
        _ = unlessStopped { () throws(ChaosFailure) in
            try run.readDataFiles { node, name, content in
                guard isWanted(name), content.has(ContentMarker.beginning) else { return }
                body(node.index, name, content)
            }
        }
    }
}
