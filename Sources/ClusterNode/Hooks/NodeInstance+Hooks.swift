import Base
import Gateway
import Messages
import Placement
import Replication

/// What the readers of hooks want from the rest of the node.
extension NodeInstance {
    /// A leader comes here with each heartbeat. Format 1 has no positions for hooks.
    mutating func advanceHooks(to moment: Moment) {
        guard !hooks.isEmpty, tables.format >= .rules else { return }
        let led = ([GroupNumbers.membership] + tables.partitions.messageGroups).filter {
            stopping == nil && replicas.isLeader(of: $0)
        }
        hooks.timeDidAdvance(to: agreed(moment), leading: led)
    }

    mutating func carryOutHooks(at moment: Moment, into directives: inout [NodeDirective]) {
        observations += hooks.observations
        hooks.observations = []
        for directive in hooks.takeDirectives() {
            switch directive.step {
            case .ask(let wanted, _): submit(wanted, for: .hook(directive.request), at: moment)
            case .propose(let command):
                submit(
                    .groupCommand(command, directive.group), for: .hook(directive.request),
                    at: moment)
            case .post(let post):
                startWork(.post(post), for: .hook(directive.request), into: &directives)
            case .probe(let users, _):
                let connected = users.filter(gateway.read { $0.connected }.isConnected)
                hooks.expectPongs(of: connected, for: directive.request)
                gateway.call { $0.probe(connected, at: moment, into: &$1) }
            case .wait: break
            }
        }
    }

    /// This moment with the wall time that the nodes agree on.
    func agreed(_ moment: Moment) -> Moment {
        Moment(monotonic: moment.monotonic, wall: clientTime(at: moment))
    }
}
