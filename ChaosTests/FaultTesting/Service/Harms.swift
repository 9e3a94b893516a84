public import Base

extension RunRecord {
    /// When each node need not serve: during a fault that harms it, and while it does not run.
    ///
    /// The harm lasts until the node was seen ready and caught up, but at most `healSeconds`
    /// longer. Otherwise a node that never recovers would excuse itself.
    public var harms: Spans<NodeID> {
        Spans(
            plan.nodeIDs.flatMap { node in
                let states = log.states(of: node)
                let causes =
                    log.faults.filter { $0.harmed.contains(node) }.map(\.times)
                    + log.ends.filter { $0.node == node }.map { $0.at...$0.at }
                    + states.all.filter { !$0.value.isRunning }.map(\.times)
                return causes.map { ($0.lowerBound...recovery(after: $0.upperBound, states), node) }
            })
    }

    private func recovery(after end: WorldTime, _ states: Spans<FaultLog.NodeSighting.State>)
        -> WorldTime
    {
        // Skip the first second: a sighting may be based on answers from before the end.
        let earliest = end.advanced(by: Nanoseconds.second)
        let latest = end.advanced(by: plan.healSeconds * Nanoseconds.second)
        let ready = states.overlapping(earliest...latest).first { $0.value == .ready }
        return ready.map { max(earliest, $0.times.lowerBound) } ?? latest
    }
}

extension FaultLog.NodeSighting.State {
    /// Whether the node has a process that is neither paused nor stopping.
    var isRunning: Bool {
        switch self {
        case .absent, .down, .paused, .stopping: false
        case .unready, .behind, .ready: true
        }
    }
}
