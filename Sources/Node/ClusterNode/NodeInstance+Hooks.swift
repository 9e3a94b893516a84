import Base
import ClusterRequests
import Gateway
import Hooks
import MembershipWire
import MessageWire
import Messages
import NodeReplicas
import Placement
import Replication

/// Connects `HookDispatcher`, which sends events to hooks and push services, to the rest of the
/// node. A *hook* is an HTTP endpoint of the operator. Each message group keeps a hook's position
/// in its chats under a name, called a *reader*.
extension NodeInstance {
    /// Tells the hooks the time, and which groups this node leads. A leader calls this with each
    /// heartbeat.
    mutating func advanceHooks(to moment: Moment) {
        guard !hooks.isEmpty, tables.isFormatServed else { return }
        let led = stopping == nil ? replicas.servedGroups : []
        if !led.isEmpty, hooks.needsComparison(at: moment.monotonic) {
            let isEqual = haveAllNodesSameHooks()
            hooks.recordComparison(isEqual: isEqual, at: moment.monotonic)
        }
        hooks.timeDidAdvance(to: agreed(moment), leading: led, accounts: tables.accounts)
    }

    /// Moves the hooks that no node has any more past deleted chats, so that a purge can free
    /// those. Call it about once a second.
    mutating func moveRemovedHooks(at moment: Moment) {
        let round: Int = Int(truncatingIfNeeded: moment.wall.milliseconds)
        for group in replicas.servedGroups where GroupNumbers.storesMessages(group) {
            let readers: [Bytes] = hooks.allReaders(of: group)
            let found: MessageCommand?? = replicas.withMachine(of: group) {
                $0.moveOfRemovedHook(besides: readers, round: round)
            }
            guard let move: MessageCommand = found ?? nil, haveAllNodesSameHooks() else { continue }
            submit(.groupCommand(move, group), for: .unawaited, at: moment)
        }
    }

    /// Whether no registered node reports other hooks than this node has.
    private func haveAllNodesSameHooks() -> Bool {
        guard let registrations = replicas.registrations else { return false }
        let own: UInt64 = FileHashes(of: plan).hooks
        return registrations.values.allSatisfy { ($0.files?.hooks ?? own) == own }
    }

    /// Registers new hooks in the group's log. Call it before the leader proposes a command.
    ///
    /// A new hook begins at the current end of all chats. Without this call, its reader would be
    /// registered only after the commands that have waited for this leader, and the hook would miss
    /// them.
    mutating func proposeNewHooks(in group: ReplicaGroupID) {
        guard hooks.preparedGroups[group] == nil, GroupNumbers.storesMessages(group) else { return }
        let unknown = hooks.entryReaders(of: group).filter {
            let query = MessageQuery.backlog(reader: $0, after: ChatID(0), except: [])
            return replicas.answer(query, of: group) == .refused(.notFound)
        }
        if unknown.isEmpty { hooks.preparedGroups[group] = true }
        // The router gives no request this id, so it ignores the replies.
        let requester = Requester(node: plan.node, request: RequestID(0))
        for reader in unknown {
            // With no entries in `past`, the command only registers the reader.
            let move = MessageCommand.moveHook(reader: reader, past: [], postponed: [])
            replicas.propose(move.encoded(), for: requester, in: group)
        }
    }

    /// Carries out the dispatcher's directives. With `findConnected` and `ping`, it finds out
    /// whether the recipients of a notification are at a device.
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
                submit(.record(.account(command)), for: .unawaited, at: moment)
            }
        }
    }

    /// Takes a hook's answer to events. A hook has one pause on each node, so a `Retry-After` also
    /// holds for the codes and notices that the gateway sends.
    mutating func hookAnswered(_ request: RequestID, with answer: HookAnswer, at moment: Moment) {
        if answer.requestedPause > .zero, let name = hooks.destinationName(of: request) {
            let time: Instant = moment.monotonic + answer.requestedPause
            gateway.call { instance, _ in instance.postponeNotices(to: name, until: time) }
        }
        hooks.handle(.posted(answer), for: request, at: agreed(moment))
    }

    /// The other direction: call it after the gateway has taken a hook's answer.
    mutating func postponeEvents(after answer: HookAnswer, at moment: Moment) {
        guard answer.requestedPause > .zero else { return }
        let (pauses, now) = (gateway.read { $0.hookPauses }, agreed(moment))
        for pause in pauses { hooks.postpone(hook: pause.hook, until: pause.until, at: now) }
    }

    /// This moment with the wall time that the nodes agree on.
    func agreed(_ moment: Moment) -> Moment {
        Moment(monotonic: moment.monotonic, wall: clientTime(at: moment))
    }
}
