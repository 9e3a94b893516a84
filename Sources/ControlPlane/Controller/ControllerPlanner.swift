import Placement
import Base
import Settings
import ZooKeeperWire

/// From what is to what should be, one change at a time: looks, decides, remembers nothing.
struct ControllerPlanner: Sendable {
    let foundation: ControllerFoundation
    let settings: ControllerSettings

    // MARK: The ring

    /// The ring's next epoch and the delta that leads to it. Who is given arcs must be registered
    /// as it was when this was planned.
    func ring(
        _ picture: DecodedTables, nodes: [RingNode], voluntaryArcsMaximum: Int
    ) -> ControllerChange? {
        guard let ring = picture.ring, ring.epoch.rawValue < UInt64(Int64.max),
            let version = picture.version(of: RookeryPaths.ring),
            let plan = RingPlan(
                from: ring, nodes: nodes, voluntaryArcsMaximum: voluntaryArcsMaximum)
        else { return nil }
        var operations: [MultiOperation] = []
        for id in plan.receivers {
            guard let member = picture.members[id] else { return nil }
            operations.append(
                .check(CheckRequest(path: RookeryPaths.node(id), version: member.version)))
        }
        operations.append(
            .setData(
                SetDataRequest(
                    path: RookeryPaths.ring, data: plan.next.encoded(), version: version)))
        operations += deltas(picture, RingDelta(from: ring, to: plan.next))
        return ControllerChange(
            reason: .ring(
                plan.next.epoch, forcedArcsCount: plan.forcedArcsCount,
                voluntaryArcsCount: plan.voluntaryArcsCount,
                remainingArcsCount: plan.remainingArcsCount),
            operations: operations)
    }

    private func deltas(_ picture: DecodedTables, _ delta: RingDelta) -> [MultiOperation] {
        let path = RookeryPaths.delta(delta.epoch)
        var operations: [MultiOperation] = []
        // A delta that is longer than its ring is of no use.
        if delta.encodedBytes < Ring.encodedBytesMaximum {
            operations.append(picture.writing(delta.encoded(), to: path))
        }
        let old = picture.deltas.filter { $0 != delta.epoch }
        for epoch in old.prefix(max(0, old.count + 1 - settings.deltasMaximum)) {
            operations.append(.delete(DeleteRequest(path: RookeryPaths.delta(epoch))))
        }
        return operations
    }
}
