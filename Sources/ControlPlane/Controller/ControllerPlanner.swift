import Placement
import Base
import Settings
import ZooKeeperWire

/// Compares the tree with the desired state, and returns the next change to the ring or to the
/// cluster's other tables. It has no state of its own. `GroupPlanner` moves replicas and leaders.
struct ControllerPlanner: Sendable {
    /// The initial tables, from the configuration file.
    let foundation: ControllerFoundation
    let settings: ControllerSettings

    // MARK: The ring

    /// Returns the change that writes the ring's next epoch and its delta, which lists the arcs
    /// that have moved. The change fails if the registration of a node that receives arcs has
    /// changed since the planning.
    ///
    /// - Parameter voluntaryArcsMaximum: how many arcs may move although their owners have not
    ///   left.
    func ring(
        _ tables: DecodedTables, nodes: [RingNode], voluntaryArcsMaximum: Int
    ) -> ControllerChange? {
        guard let ring = tables.ring, ring.epoch.rawValue < UInt64(Int64.max),
            let version = tables.version(of: RookeryPaths.ring),
            let plan = RingPlan(
                from: ring, nodes: nodes, voluntaryArcsMaximum: voluntaryArcsMaximum)
        else { return nil }
        var operations: [MultiOperation] = []
        for id in plan.receivers {
            guard let member = tables.members[id] else { return nil }
            operations.append(
                .check(CheckRequest(path: RookeryPaths.node(id), version: member.version)))
        }
        operations.append(
            .setData(
                SetDataRequest(
                    path: RookeryPaths.ring, data: plan.next.encoded(), version: version)))
        operations += deltas(tables, RingDelta(from: ring, to: plan.next))
        return ControllerChange(
            reason: .ring(
                plan.next.epoch, forcedArcsCount: plan.forcedArcsCount,
                voluntaryArcsCount: plan.voluntaryArcsCount,
                remainingArcsCount: plan.remainingArcsCount),
            operations: operations)
    }

    /// The operations that store the new delta, and delete the oldest ones beyond `deltasMaximum`.
    private func deltas(_ tables: DecodedTables, _ delta: RingDelta) -> [MultiOperation] {
        let path = RookeryPaths.delta(delta.epoch)
        var operations: [MultiOperation] = []
        // A delta spares clients from reading the whole ring, so it is useless unless it is shorter
        // than the largest possible ring.
        if delta.encodedBytes < Ring.encodedBytesMaximum {
            operations.append(tables.writing(delta.encoded(), to: path))
        }
        let old = tables.deltas.filter { $0 != delta.epoch }
        for epoch in old.prefix(max(0, old.count + 1 - settings.deltasMaximum)) {
            operations.append(.delete(DeleteRequest(path: RookeryPaths.delta(epoch))))
        }
        return operations
    }
}
