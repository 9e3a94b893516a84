public import Base
public import MembershipWire
internal import Settings

// Sends and applies cross-partition commands. A group that has all partitions applies each at once,
// and queues none.
//
// A command's `consequences` are the work that it has started and that its caller waits for: queued
// cross-partition commands, and changes in the outbox.
extension MembershipMachine {
    /// Whether other groups have some of the partitions.
    var isDivided: Bool { partitions.count < Limits.partitionsCount }

    /// Whether the user's account belongs in this group.
    public func holds(_ user: UserID) -> Bool {
        !isDivided || partitions.contains(.inAccounts(user))
    }

    /// Whether the chat belongs in this group. `inAccounts` is the hash that divides users and
    /// chats among the membership groups.
    public func holds(_ chat: ChatID) -> Bool {
        !isDivided || partitions.contains(.inAccounts(chat))
    }

    /// The number of commands that wait for other groups.
    public var queuedCommandsCount: Int { crossPartitionQueue.count }

    /// The partitions for which commands wait, ascending.
    public var crossPartitionReceivers: [PartitionID] { crossPartitionQueue.queues.keys }

    /// The oldest commands for the group that has exactly these partitions; nil if none waits.
    public func crossPartitionBatch(for receivers: PartitionRange) -> CrossPartitionBatch? {
        crossPartitionQueue.batch(for: receivers)
    }

    /// Which commands this group has sent and applied so far, for the check of a backup.
    public var crossPartitionCut: CrossPartitionCut {
        CrossPartitionCut(partitions: partitions, queue: crossPartitionQueue)
    }

    /// Applies the command at once and returns its reply if the receiver is in this group.
    /// Otherwise it queues the command and returns `recorded`.
    @discardableResult
    mutating func send(_ command: CrossPartitionCommand, into effects: inout [MembershipEffect])
        -> MembershipReply
    {
        enqueue(command) ? .recorded : take(command, into: &effects)
    }

    /// Queues the command if its receiver is in another group, and returns whether it did.
    /// Otherwise it does nothing.
    @discardableResult
    mutating func enqueue(_ command: CrossPartitionCommand) -> Bool {
        guard isDivided else { return false }
        let (origin, receiver) = command.ends
        guard !partitions.contains(receiver) else { return false }
        // If the command names no sender in this group, the group's first partition sends it.
        let own = origin.flatMap { partitions.contains($0) ? $0 : nil }
        let sender = own ?? PartitionID(partitions.lowerBound)
        let number = crossPartitionQueue.append(command, from: sender, to: receiver)
        consequences.append(
            .crossPartitionCommands(from: sender, to: receiver, first: number, last: number))
        return true
    }

    mutating func carryOut(
        _ command: PartitionCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch command {
        case .receive(let batch): return receive(batch, into: &effects)
        case .remove(let receivers, let last):
            crossPartitionQueue.remove(for: receivers, through: last)
            return .recorded
        case .resynchronise(let receivers, let position):
            return .resynchronised(next: resynchronise(towards: receivers, from: position))
        case .informed(let command, let context):
            self.context = context
            defer { self.context = CallContext() }
            return call(command, into: &effects)
        case .countErasure:
            erasuresCount += 1
            knowsOfErasure = isDivided
            return .recorded
        case .makeRoom(let list, let deleted):
            return makeRoom(in: list, deleted: Set(deleted), into: &effects)
        case .freeChats(let freed): return freeChats(freed)
        // All changes of a freed chat were applied, but their `seq` is forgotten.
        case .awaitChange(let change) where hasFreed(change.chat):
            return .settled(
                chat: change.chat, version: change.version, seq: SequenceNumber(1),
                isNew: change.isNew)
        case .awaitChange(let change):
            guard let index = index(of: change.chat) else { return .refused(.notFound) }
            return chats[index].reply(version: change.version, isNew: change.isNew)
        }
    }

    /// Carries out a caller's command, and adds what the caller must wait for to its reply.
    mutating func call(
        _ command: MembershipCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        var reply = carryOut(command, into: &effects)
        guard isDivided, command.partition != nil else { return reply }
        reply = checkingFacts(of: command, reply)
        if crossPartitionQueue.count > 0 { awaitEarlierCommands(of: command, reply) }
        if case .pending(let chat, let version, _) = reply {
            // The leader itself holds the reply until the message group has applied this change, so
            // the call need not poll for it.
            consequences.removeAll { $0 == .change(chat, version: version) }
        }
        let begun = takeConsequences(into: &effects)
        return begun.isEmpty ? reply : .partition(.after(begun, reply))
    }

    /// A state machine cannot ask other groups, so a command carries what its node has read about
    /// their users (`UserFacts`). A user about whom it carries nothing seems not to exist, which
    /// can cause a wrong refusal. So if one of the command's `questions` about users has no answer,
    /// this turns a refusal into `again`, which restarts the call.
    func checkingFacts(of command: MembershipCommand, _ reply: MembershipReply) -> MembershipReply {
        guard case .refused = reply else { return reply }
        let isInformed = command.questions.allSatisfy {
            holds($0.user) || context.facts(of: $0.user) != nil
        }
        return isInformed ? reply : .partition(.again)
    }

    /// A retry finds its work done and queues no commands. So it waits for those that the first
    /// attempt may have left in the queue.
    private mutating func awaitEarlierCommands(
        of command: MembershipCommand, _ reply: MembershipReply
    ) {
        if case .partition = reply { return }
        var senders = command.partition.map { [$0] } ?? []
        if case .pending(let chat, _, _) = reply { senders.append(.inAccounts(chat)) }
        if case .settled(let chat, _, _, _) = reply { senders.append(.inAccounts(chat)) }
        var receivers = command.questions.map { PartitionID.inAccounts($0.user) }
        if command.isErasure || command.deletesChat { receivers = crossPartitionReceivers }
        for receiver in receivers {
            let queue = crossPartitionQueue.queues[receiver] ?? []
            for sender in senders {
                guard let first = queue.first(where: { $0.sender == sender }),
                    let last = queue.last(where: { $0.sender == sender })
                else { continue }
                consequences.append(
                    .crossPartitionCommands(
                        from: sender, to: receiver, first: first.number, last: last.number))
            }
        }
    }

    /// Returns the consequences, with one item for all commands between the same two partitions. It
    /// also adds the effects that tell the leader to send these commands.
    mutating func takeConsequences(into effects: inout [MembershipEffect]) -> [Consequence] {
        var merged: [Consequence] = []
        var places: [UInt32: Int] = [:]
        for consequence in consequences {
            guard
                case .crossPartitionCommands(let sender, let receiver, let first, let last) =
                    consequence
            else {
                merged.append(consequence)
                continue
            }
            let ends = UInt32(sender.rawValue) << 16 | UInt32(receiver.rawValue)
            if let place = places[ends],
                case .crossPartitionCommands(_, _, let low, let high) = merged[place]
            {
                merged[place] = .crossPartitionCommands(
                    from: sender, to: receiver, first: min(first, low), last: max(last, high))
            } else {
                places[ends] = merged.count
                merged.append(consequence)
                effects.append(.commandQueued(receiver))
            }
        }
        consequences.removeAll()
        return merged
    }

    /// Applies the commands of a batch that are new. For each, it records a trail: the further work
    /// that the command has caused, so that a caller can wait for that too.
    private mutating func receive(
        _ batch: CrossPartitionBatch, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard isDivided else { return .refused(.undecodable) }
        trails.forget(at: accountsAge)
        for sent in batch.commands {
            let isNew = sent.number > crossPartitionQueue.applied[sent.sender] ?? 0
            var applies = isNew
            if isPlanted(.noteAppliedTwice) { applies = true }
            guard applies else { continue }
            let command: CrossPartitionCommand
            do throws(DecodeFailure) {
                command = try CrossPartitionCommand(decoding: sent.body)
            } catch {
                return .refused(.undecodable)
            }
            // The command may carry the creation of a direct chat. If it counted as applied
            // already, `mayMissBlock` would restart that call each time.
            defer { if isNew { crossPartitionQueue.applied[sent.sender] = sent.number } }
            if isNew, !format.has(.commandsCountAfterwards) {
                crossPartitionQueue.applied[sent.sender] = sent.number
            }
            let receiver = command.ends.receiver
            guard partitions.contains(receiver) else { continue }
            let reply = take(command, into: &effects)
            if case .pending(let chat, let version, _) = reply {
                consequences.append(.change(chat, version: version))
            }
            let begun = takeConsequences(into: &effects)
            // `claimed` forwards a caller's command whose unique key, such as an external id, is
            // reserved. The trail keeps the reply for that caller, unless the command was
            // forwarded again.
            let isCarrier =
                if case .claimed = command { reply != .partition(.claimed) } else { false }
            guard isNew, isCarrier || !begun.isEmpty else { continue }
            let trail = Trails.Trail(
                receiver: receiver, number: sent.number, age: accountsAge, consequences: begun,
                reply: isCarrier ? reply : nil)
            trails.add(trail, from: sent.sender)
        }
        return .recorded
    }

    /// Applies a cross-partition command whose receiver is in this group.
    private mutating func take(
        _ command: CrossPartitionCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch command {
        case .list(let chat, let user, let peer, let sender):
            list(chat, for: user, peer: peer, sender: sender, into: &effects)
        case .unlist(let chat, let user): unlist(chat, for: user, into: &effects)
        case .left(let chat, let user):
            if let index = living(user) { tell(index, .left(chat), into: &effects) }
        case .answered(let chat, let user): accept(answered: chat, by: user, into: &effects)
        case .askAgain(let chat, let user, let sender):
            return takeRequest(again: chat, to: user, from: sender, into: &effects)
        case .leave(let chat, let user): return leave(chat, as: user, into: &effects)
        case .listed(let chat, let user, let marks): mark(user, in: chat, as: marks)
        case .devices(let chat, let user, let change):
            announce(change, of: user, in: chat, into: &effects)
        case .right(let right): return passOn(right, into: &effects)
        case .endRelation(let user, let other, let change):
            endRelation(of: user, with: other, as: change, into: &effects)
        case .checkRelation(let user, let other): enqueue(statement(to: user, about: other))
        case .mayWrite(let chat, let right): return enforce(right, in: chat, into: &effects)
        case .relation(let user, let other, let relation, let change):
            store(relation, of: user, with: other, as: change, into: &effects)
        case .declined(let user, let sender):
            if let index = living(user) { users[index].privacy.decline(sender, at: applied.time) }
        case .point(let key, let pointer): point(key, to: pointer)
        case .take(let key, let pointer): handOver(key, to: pointer)
        case .release(let key, let id): release(key, by: id)
        case .move(let key, let old, let new): move(key, from: old, to: new)
        case .dropClaim(let key): if pointers[key] == .claim { pointers[key] = nil }
        case .identityEnded(let key, _):
            apps.isUsed = true
            apps.endedIdentities.add(key, at: applied.time)
        case .claimed(let command, let context):
            return carryOut(claimed: command, in: context, into: &effects)
        case .dropPush(let key, let pointer): dropPush(key, of: pointer)
        case .checkKey(let key, let id, let rival): check(key, of: id, against: rival)
        case .created(let user, let key, let chat): remember(chat, under: key, for: user)
        case .erased(let user):
            apps.reports.removeMessages(of: user)
        case .peerDeleted(let peer, let user): exemptDirectChat(of: user, with: peer)
        }
        return .recorded
    }
}
