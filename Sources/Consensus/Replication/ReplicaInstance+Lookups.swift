import Base
import Raft

/// `apply` reads no sealed entries. The leader looks up what a command needs of them before it
/// proposes the command.
///
///     queued ──▶ lookup? no ──▶ an earlier command of the chat held? no ──▶ proposed
///                   └─ held ◀──────────────┘ yes
///
/// No seal is in flight then, so the command is applied with the seals that the leader has seen.
extension ReplicaInstance {
    /// Further commands are rejected while this many are held.
    private static var heldCommandsMaximum: Int { 8_192 }
    /// A command is rejected if so many seals came between its lookups and its proposal.
    private static var lookupsMaximum: Int { 4 }

    /// Leaves in `queued` what may go into the log now, held commands first.
    mutating func passLookups(
        _ queued: inout [QueuedRequest], at time: WallTime,
        into directives: inout [ReplicaDirective]
    ) {
        guard Machine.keepsHistory, isLeader, machine.lastFlush.number > 0 else { return }
        if held.isEmpty, !Self.needsLookup(queued, in: &machine, at: time) { return }
        let arrived = queued.map {
            HeldCommands.Command(
                number: held.nextNumber(), request: $0,
                chat: machine.chat(keepingOrderOf: $0.payload))
        }
        queued.removeAll(keepingCapacity: true)
        // Once a command is rejected, so are the later ones of its chat.
        var rejected: [ChatID] = []
        for var command in held.takeFreed() + arrived {
            if command.chat.map(rejected.contains) != true,
                lookUp(for: &command, at: time, into: &directives)
            {
                if let payload = payload(of: command), !held.holds(command.chat) {
                    queued.append(command.request)
                    queued[queued.count - 1].payload = payload
                    continue
                }
                if held.count < Self.heldCommandsMaximum {
                    held.append(command)
                    continue
                }
            }
            if let chat = command.chat, !rejected.contains(chat) { rejected.append(chat) }
            directives.append(.reply(command.request.requester, .overloaded))
        }
    }

    /// The state machine is `inout` only so that the compiler does not copy it for each command.
    @inline(never) private static func needsLookup(
        _ commands: [QueuedRequest], in machine: inout Machine, at time: WallTime
    ) -> Bool {
        for command in commands {
            if case .some = machine.lookUp(before: command.payload, at: time) { return true }
        }
        return false
    }

    /// Nil while its lookup runs.
    private func payload(of command: HeldCommands.Command) -> Bytes? {
        switch command.lookup {
        case .unneeded: command.request.payload
        case .running: nil
        case .done(let bytes, _): bytes
        }
    }

    /// Begins the lookup that the command needs now. Returns false if it has had too many.
    private mutating func lookUp(
        for command: inout HeldCommands.Command, at time: WallTime,
        into directives: inout [ReplicaDirective]
    ) -> Bool {
        let flush = machine.lastFlush.number
        switch command.lookup {
        case .running, .done(_, flush): return true
        case .unneeded, .done: break
        }
        switch machine.lookUp(before: command.request.payload, at: time) {
        case nil: command.lookup = .unneeded
        case .now(let bytes): command.lookup = .done(bytes, flush: flush)
        case .reading(let reading):
            guard command.lookupsCount < Self.lookupsMaximum else { return false }
            command.lookup = .running(flush: flush)
            command.lookupsCount += 1
            directives.append(.lookUp(command.number, reading))
        }
        return true
    }

    /// - Parameter isRefusal: `bytes` are the reply instead of the command.
    mutating func lookupEnded(
        _ lookup: RequestID, with bytes: Bytes, isRefusal: Bool,
        into directives: inout [ReplicaDirective]
    ) {
        guard let failed = held.finish(lookup, with: isRefusal ? nil : bytes) else { return }
        directives.append(.reply(failed.request.requester, .done(bytes)))
    }

    /// This replica no longer leads.
    mutating func refuseHeld(into directives: inout [ReplicaDirective]) {
        for command in held.takeAll() {
            directives.append(.reply(command.request.requester, .notLeader(leader: leader)))
        }
    }
}
