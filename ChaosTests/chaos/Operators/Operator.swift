import AdminWire
import Base
import FaultTesting

/// The procedures of the manual, as one step performs them with `clusterctl`.
///
/// Each procedure blocks, and runs the event loop meanwhile. It returns false if it did not reach
/// its end, and the step's `detail` then says why.
struct Operator {
    let run: PlanRun
    let step: Fault

    /// How long the operator waits for other faults to let a procedure go on.
    static let timeout = Duration.seconds(120)
    static let retryDelay = Duration.milliseconds(300)
    /// After this time a service manager kills a node that stops.
    private static let stopTimeout = Duration.seconds(60)

    /// The step itself harms no node. Each of its restarts is recorded as a fault of its own, see
    /// `Fault.isInner`.
    init(_ run: PlanRun, _ step: Fault) {
        self.run = run
        self.step = step
        step.harmed = []
    }

    /// The nodes that should run.
    var present: [NodeID] { run.machines.filter(\.isWanted).map(\.id) }

    /// The node's status report, if the node is ready.
    func readyStatus(of node: NodeID) -> StatusReport? {
        guard let status = run.watch.reports[node]?.status, status.node.state == .ready,
            status.node.pid == run[node].processID, !run[node].isStopping
        else { return nil }
        return status
    }

    /// Retries a command of `clusterctl` until it succeeds. Returns nil if it has not within
    /// `timeout`.
    func insist(_ arguments: [String], when isPossible: () -> Bool = { true })
        throws(ChaosFailure) -> Command.Result?
    {
        var result: Command.Result?
        let hasSucceeded = try run.turns.holds(within: Self.timeout) { () throws(ChaosFailure) in
            if result != nil { try run.turns.pause(Self.retryDelay) }
            guard isPossible() else { return false }
            result = try run.clusterctl(arguments)
            return result?.isSuccess == true && isPossible()
        }
        if hasSucceeded { return result }
        let command = "clusterctl \(arguments.joined(separator: " "))"
        step.detail = "\(command): \(result?.summary ?? "the node is not ready")"
        return nil
    }

    // MARK: Stops

    /// Restarts one node after the other.
    func restart(_ nodes: [NodeID]) throws(ChaosFailure) -> Bool {
        for node in nodes { guard try restart(node) else { return false } }
        return true
    }

    /// Source: upgrade.md, "On each machine in turn".
    func restart(_ node: NodeID) throws(ChaosFailure) -> Bool {
        guard let asked = try askWhetherItMayStop(node) else { return false }
        let call = run.history.begin(StopsAreSafe.call(node, at: run.now))
        var stop = StopsAreSafe.Stop()
        try run.schedule.harm([node], during: step) { inner throws(ChaosFailure) in
            inner.detail = "the restart of this node"
            stop.endedWell = try end(node, for: inner)
            try run[node].release(from: inner)
            stop.cameBack = try comesBack(node, asked: asked)
        }
        complete(call, stop, asked: asked)
        guard stop.cameBack == true else { return step.refuse("\(node) did not come back") }
        run.say("restarted \(node)")
        return try waitForStatus(undisturbedSince: asked)
    }

    func stopForGood(_ node: NodeID) throws(ChaosFailure) -> Bool {
        guard let asked = try askWhetherItMayStop(node) else { return false }
        let call = run.history.begin(StopsAreSafe.call(node, at: run.now))
        var stop = StopsAreSafe.Stop()
        try run.schedule.harm([node], during: step) { inner throws(ChaosFailure) in
            inner.detail = "the stop of this node"
            stop.endedWell = try end(node, for: inner)
            run[node].isWanted = false
        }
        complete(call, stop, asked: asked)
        return true
    }

    /// Runs `clusterctl status --wait`. During other faults that may never succeed. The operator
    /// then goes on, and relies on the next `--may-stop`.
    func waitForStatus(undisturbedSince time: WorldTime) throws(ChaosFailure) -> Bool {
        guard run.members == present, !run.plan.hasBrokenLink else { return true }
        let command = try run.startClusterctl(["status", "--wait", "\(run.plan.healSeconds)"])
        let timeout = Duration.seconds(run.plan.healSeconds) + Self.timeout
        _ = try run.turns.holds(within: timeout) { () throws(ChaosFailure) in
            try command.result() != nil || isDisturbed(since: time)
        }
        let result = try command.wait(within: .zero, run.turns)
        return result.isSuccess || isDisturbed(since: time)
            || step.refuse("clusterctl status --wait: \(result.summary)")
    }

    /// Asks `--may-stop` until it says yes.
    ///
    /// - Returns: when the successful call began; nil if there was none.
    private func askWhetherItMayStop(_ node: NodeID) throws(ChaosFailure) -> WorldTime? {
        var times = (asked: run.now, answered: run.now)
        let result = try insist(["status", "--may-stop", node.digits]) {
            times = (times.answered, run.now)
            return readyStatus(of: node) != nil
        }
        return result == nil ? nil : times.asked
    }

    /// - Returns: whether the process has ended in time, with status 0.
    private func end(_ node: NodeID, for inner: Fault) throws(ChaosFailure) -> Bool {
        try run[node].stop(for: inner)
        let hasEnded = try run.turns.holds(within: Self.stopTimeout) { !run[node].isUp }
        if !hasEnded { try run[node].kill(for: inner) }
        return run.log.ends.last { $0.node == node }?.exitCode == 0
    }

    private func comesBack(_ node: NodeID, asked: WorldTime) throws(ChaosFailure) -> Bool {
        let limit = run.now.advanced(by: run.plan.healSeconds * Nanoseconds.second)
        _ = try run.turns.holds(within: .seconds(run.plan.healSeconds) + Self.timeout) {
            readyStatus(of: node) != nil || run.now > limit && !isDisturbed(since: asked)
        }
        return readyStatus(of: node) != nil
    }

    private func complete(_ call: Int, _ stop: StopsAreSafe.Stop, asked: WorldTime) {
        var stop = stop
        stop.wasDisturbed = isDisturbed(since: asked)
        let now = run.now
        run.history.calls[call].complete(.ok, stop.output, at: now)
    }

    private func isDisturbed(since time: WorldTime) -> Bool {
        run.schedule.faults.contains { $0 !== step && !$0.isInner && ($0.ended ?? time) >= time }
    }
}
