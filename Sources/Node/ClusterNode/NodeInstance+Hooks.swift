import Base
import ClusterRequests
import Gateway
import Hooks
import MembershipWire
import NodeReplicas

/// What the readers of hooks want from the rest of the node.
extension NodeInstance {
    /// A leader comes here with each heartbeat. Format 1 has no positions for hooks.
    mutating func advanceHooks(to moment: Moment) {
        guard !hooks.isEmpty, tables.format >= .rules else { return }
        let led = stopping == nil ? replicas.servedGroups : []
        hooks.format = tables.format
        hooks.timeDidAdvance(to: agreed(moment), leading: led, accounts: tables.accounts)
    }

    mutating func carryOutHooks(at moment: Moment, into directives: inout [NodeDirective]) {
        observations += hooks.observations.map { .hook($0.destination, $0.group, $0.event) }
        hooks.observations = []
        for directive in hooks.takeDirectives() {
            switch directive {
            case .ask(let id, let request): submit(request, for: .hook(id), at: moment)
            case .work(let id, .post(let post)):
                startWork(.post(post), for: .hook(id), into: &directives)
            case .work(let id, .push(let notice)):
                startWork(.push(notice), for: .hook(id), into: &directives)
            case .findConnected(let users):
                let connected = users.filter(gateway.read { $0.connected }.isConnected)
                hooks.probe(connected, at: agreed(moment))
            case .ping(let users): gateway.call { $0.probe(users, at: moment, into: &$1) }
            case .removeToken(let command):
                guard tables.format >= .third else { continue }
                submit(.record(.account(command)), for: .unawaited, at: moment)
            }
        }
    }

    /// This moment with the wall time that the nodes agree on.
    func agreed(_ moment: Moment) -> Moment {
        Moment(monotonic: moment.monotonic, wall: clientTime(at: moment))
    }
}
