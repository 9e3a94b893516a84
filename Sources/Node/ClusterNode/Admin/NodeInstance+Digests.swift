import Admin
import AdminWire
import Base
import Monitoring
import NodeReplicas

/// Serves `clusterctl groups --digests`. Hashing a large state takes seconds, so the event loop
/// only takes a copy-on-write view of each state, and the worker that encodes snapshots hashes it.
extension NodeInstance {
    mutating func startDigests(at moment: Moment, into directives: inout [NodeDirective]) {
        guard admin.call({ $0.digests.beginJob() }) else { return }
        // Each status has the applied index of its state, because both are taken in one step.
        let groups = GroupStatus.list(replicas, plan: plan, tables: tables, at: moment.monotonic)
        var states: [(any MachineSnapshot)?] = []
        for status in groups { states.append(replicas.snapshot(of: status.group)) }
        let job = DigestWork(groups: groups, states: states)
        startWork(.restore(job), for: .digests, into: &directives)
    }

    mutating func digestsEnded(with result: WorkResult) {
        guard case .restored(let groups as [GroupStatus]) = result else {
            unreachable("a worker answered a request for digests with \(result)")
        }
        monitor.call { $0.rememberDigests(of: groups) }
        let answer = AdminAnswer(status: 200, body: GroupStatus.encodeList(groups))
        for connection in admin.call({ $0.digests.endJob() }) {
            respond(answer, toOperator: connection)
        }
    }
}

/// It is a `MachineRestoration` although it restores nothing, because workers run any job of that
/// type and return its result.
private struct DigestWork: MachineRestoration {
    let groups: [GroupStatus]
    /// In the order of `groups`.
    let states: [(any MachineSnapshot)?]

    /// Returns `groups` with their digests.
    func restore() -> any Sendable {
        var digested = groups
        for index in digested.indices { digested[index].digest = states[index]?.digest }
        return digested
    }
}
