import Base
import FaultTesting
import SystemIO

/// Pauses during which the preloaded library stops the node's monotonic clock.
final class Suspensions: RunPart {
    static let nemeses: [Nemesis] = [
        Nemesis(
            .suspend, .lasting(700...3_000), on: .leader,
            """
            freezes a node, by default a leader, and stops its monotonic clock, as when a \
            hypervisor pauses a machine
            """)
    ]

    private unowned let run: PlanRun
    /// The rules in force. A rule outlasts its fault, because it takes effect only when the node
    /// reads its clock again.
    private var orders: [(fault: Fault, node: NodeID, slot: NodeDisk.Slot)] = []

    init(_ run: PlanRun) { self.run = run }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let machines: [Machine] = fault.nodes.map { run[$0] }
        guard machines.allSatisfy({ $0.isUp && !$0.isPaused && !$0.isStopping }) else {
            return fault.refuse("the node is down, paused or stopping")
        }
        guard fault.nodes.allSatisfy({ run.disk(of: $0).hasRoom }) else {
            return fault.refuse("the node has too many faults at once")
        }
        // Use half the length: the signal takes a moment, so the node's gap may be shorter than the
        // fault.
        let rule: DiskRule = DiskRule(.stand, value: (fault.step.milliseconds ?? 0) / 2)
        for machine in machines {
            try machine.pause(for: fault)
            try system { () throws(SystemCallFailure) in
                orders.append((fault, machine.id, try run.disk(of: machine.id).place(rule)))
            }
        }
        return true
    }

    func advance() throws(ChaosFailure) { try withdrawOrders(ended: nil) }

    func processEnded(_ end: FaultLog.ProcessEnd) throws(ChaosFailure) {
        try withdrawOrders(ended: end.node)
    }

    /// Withdraws the rules that have stopped a clock, and those of a process that has ended.
    private func withdrawOrders(ended: NodeID?) throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in
            for (fault, node, slot) in orders {
                let disk: NodeDisk = run.disk(of: node)
                guard try disk.count(of: slot) > 0 || node == ended else { continue }
                if try disk.withdraw(slot) > 0 { fault.tookEffect = true }
                orders.removeAll { $0.node == node && $0.slot == slot }
            }
        }
    }
}
