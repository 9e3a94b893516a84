import Base
import FaultTesting

/// The plan's `coordinationClients`.
final class CoordinationClients: RunPart {
    private unowned let run: PlanRun
    private var clients: [CoordinationClient] = []
    private var hasZnodes = false

    init(_ run: PlanRun) { self.run = run }

    func start() throws(ChaosFailure) {
        clients = (0..<run.plan.coordinationClients).map { CoordinationClient($0, run) }
        guard let first = clients.first else { return }
        let paths = [ZnodeStep.root, ZnodeStep.lock, ZnodeStep.counter] + ZnodeStep.registers
        first.agenda = paths.map(ZnodeStep.create)
        try run.turns.wait(for: "the znodes of the ZooKeeper clients exist") { unfinished == nil }
        hasZnodes = true
    }

    func advance() {
        for client in clients { client.advance(isLoading: hasZnodes && run.hasLoad) }
    }

    /// Lets each client in the lock's queue get the lock. Then one client reads all znodes.
    func finish() throws(ChaosFailure) {
        guard let first = clients.first else { return }
        if try complete() {
            first.agenda = ZnodeStep.registers.map(ZnodeStep.read) + [.readCounter(nil)]
            _ = try complete()
        }
        for client in clients { client.disconnect() }
        clients = []
    }

    private var unfinished: String? { clients.lazy.compactMap(\.unfinished).first }

    /// Waits until all clients are done. They get the lock one after the other, so each of them
    /// gets `healSeconds`.
    private func complete() throws(ChaosFailure) -> Bool {
        var waitingCount: Int { clients.count { $0.unfinished != nil } }
        while let what = unfinished {
            let (before, seconds) = (waitingCount, run.plan.healSeconds)
            if try run.turns.holds(within: .seconds(seconds), { waitingCount < before }) {
                continue
            }
            run.report(Violation("WorkCompletes", "\(seconds) s after the faults, \(what)"))
            return false
        }
        return true
    }
}
