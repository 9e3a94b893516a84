import AdminWire
import Base
import FaultTesting

/// Records the changes of nodes and groups that `ClusterWatch` sees, and the run's own stalls.
final class Sightings: RunPart {
    /// `advance` is called every 20 ms. A gap of this length means that `chaos` itself was held up.
    private static let stallMinimum = 200 * Nanoseconds.millisecond
    private static let interval = 50 * Nanoseconds.millisecond

    private unowned let run: PlanRun
    private var states: [NodeID: FaultLog.NodeSighting.State] = [:]
    private var groups: [ReplicaGroupID: FaultLog.GroupSighting] = [:]
    private var lastTurn: WorldTime?
    private var nextLook = WorldTime.start

    init(_ run: PlanRun) { self.run = run }

    func advance() {
        let now = run.now
        if let lastTurn, (lastTurn...now).nanoseconds >= Self.stallMinimum {
            run.log.stalls.append(lastTurn...now)
        }
        lastTurn = now
        guard now >= nextLook else { return }
        nextLook = now.advanced(by: Self.interval)
        let leaderships = run.groups.map(run.watch.leadership)
        for (group, leadership) in zip(run.groups, leaderships) {
            record(group, leadership, at: now)
        }
        let ended = groups.values.filter { !run.groups.contains($0.group) }.map(\.group)
        for group in ended.sorted() {
            groups[group] = nil
            run.log.groupSightings.append(
                FaultLog.GroupSighting(group, at: now, leader: nil, voters: []))
        }
        for machine in run.machines {
            let state = state(of: machine, leaderships.compactMap(\.self))
            guard states.updateValue(state, forKey: machine.id) != state else { continue }
            run.log.nodeSightings.append(FaultLog.NodeSighting(machine.id, at: now, state))
        }
    }

    private func record(_ group: ReplicaGroupID, _ leadership: GroupStatus?, at now: WorldTime) {
        let last = groups[group]
        let voters = leadership?.isJoint == true ? [] : run.watch.voters(of: group) ?? last?.voters
        guard let voters, last?.voters != voters || last?.leader != leadership?.node else { return }
        let sighting = FaultLog.GroupSighting(
            group, at: now, leader: leadership?.node, voters: voters)
        groups[group] = sighting
        run.log.groupSightings.append(sighting)
    }

    private func state(of machine: Machine, _ leaderships: [GroupStatus])
        -> FaultLog.NodeSighting.State
    {
        guard machine.isUp else { return machine.isWanted ? .down : .absent }
        if machine.isPaused { return .paused }
        if machine.isStopping { return .stopping }
        guard let status = run.watch.reports[machine.id]?.status, status.node.state == .ready else {
            return .unready
        }
        let lags = leaderships.flatMap(\.members).contains {
            $0.node == machine.id && $0.standing != .learner && $0.isInStep == false
        }
        return lags || status.groups.contains { $0.leader == nil } ? .behind : .ready
    }
}
