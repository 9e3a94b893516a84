import Base
import Raft

/// Some commands depend on old entries, such as an edit of a message that has been flushed to a
/// history file. `apply` cannot wait for the disk. So the leader first has a worker read what the
/// command needs (a lookup), and proposes the command together with the result.
///
/// Meanwhile the command is held, and so are later commands of its chat, which keeps their order. A
/// flush makes the result outdated, so the leader repeats the lookup if it has applied one since.
/// It also proposes nothing while a flush is uncommitted. So a command is applied after exactly the
/// flushes that its lookup saw.
extension ReplicaInstance {
    /// Further commands are rejected while this many are held.
    private static var heldCommandsMaximum: Int { 8_192 }
    /// Each flush makes a lookup's result outdated. A command that needs more lookups than this is
    /// rejected.
    private static var lookupsMaximum: Int { 4 }

    /// Starts the lookups that the commands need. Afterwards `queued` has only the commands that
    /// may be proposed now. Commands that were held come before new ones.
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
        // Once a command is rejected, so are the later ones of its chat in this batch, which would
        // otherwise overtake it.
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

    /// The bytes to propose; nil while the command's lookup runs.
    private func payload(of command: HeldCommands.Command) -> Bytes? {
        switch command.lookup {
        case .unneeded: command.request.payload
        case .running: nil
        case .done(let bytes, _): bytes
        }
    }

    /// Begins the lookup that the command needs now. Returns false if the command has had too many
    /// lookups.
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

    /// A worker has finished a lookup. `bytes` are the command with the result added or, if
    /// `isRefusal`, the reply that refuses the command.
    mutating func lookupEnded(
        _ lookup: RequestID, with bytes: Bytes, isRefusal: Bool,
        into directives: inout [ReplicaDirective]
    ) {
        guard let failed = held.finish(lookup, with: isRefusal ? nil : bytes) else { return }
        directives.append(.reply(failed.request.requester, .done(bytes)))
    }

    /// Refuses all held commands, because this replica no longer leads.
    mutating func refuseHeld(into directives: inout [ReplicaDirective]) {
        for command in held.takeAll() {
            directives.append(.reply(command.request.requester, .notLeader(leader: leader)))
        }
    }
}
