import LogStorage
import Raft
public import Base
import Settings

/// Connects Raft to the state machine: handles Raft's directives, applies committed entries, and
/// answers the commands and queries that wait for them.
extension ReplicaInstance {
    /// Carries out Raft's directives, or translates them into directives of this module.
    mutating func translate(at now: Instant, into directives: inout [ReplicaDirective]) {
        // Carrying one out may add more. A replica that has stopped drops the rest.
        while !raftDirectives.isEmpty {
            var taken = Drain(raftBuffers.take(&raftDirectives))
            while !taken.isEmpty, !isStopped {
                translate(taken.removeFirst(), at: now, into: &directives)
            }
            raftBuffers.giveBack(taken.finish())
        }
        guard !isStopped else { return }
        answerReads(into: &directives)
        reportEndIfDue(into: &directives)
        keepSnapshotIfDue(into: &directives)
        proposeRulesIfDue(at: now, into: &directives)
        proposeFlushIfDue(at: now, into: &directives)
    }

    private mutating func translate(
        _ directive: RaftDirective, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        switch directive {
        case .persist(let write): record(write, into: &directives)
        case .send(let message, let member):
            let envelope = ReplicaEnvelope.encode(
                message, from: raft.identity.replica, to: member.replica, in: &arena)
            directives.append(.send(envelope, to: member))
        case .apply(let entries): apply(entries, at: now, into: &directives)
        case .readReady(let batches, let index): reads.confirm(batches, at: index)
        case .readRefused(let batches): refuse(batches, into: &directives)
        case .sendSnapshot(let member):
            prepareTransfer(to: member, at: now, into: &directives)
        case .observe(let observation): recordObservation(observation, into: &directives)
        }
    }

    private func record(_ write: RaftWrite, into directives: inout [ReplicaDirective]) {
        if let state = write.hardState {
            directives.append(.record(.hardState(group, term: state.term, vote: state.vote)))
        }
        if !write.entries.isEmpty { directives.append(.record(.entries(group, write.entries))) }
        directives.append(.awaitDurability(.write(write.token)))
    }

    /// Whether further entries must wait for the next turn. A short entry can be much work: a reply
    /// in a thread visits all members of its chat. The limit holds for all batches together, since
    /// several appends may arrive in one turn. The getter is `mutating` only so that the compiler
    /// does not copy the replica.
    private var hasAppliedEnough: Bool {
        mutating get {
            appliedWorkCount / RaftSettings.visitsPerEntry >= settings.raft.applyEntriesMaximum
        }
    }

    private mutating func apply(
        _ entries: [LogEntry], at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        var (position, afterEnd) = (presentPosition(), resultOfEnd())
        let era: Era = raft.era
        defer { CrashNote.clear() }
        for entry in entries {
            guard !hasAppliedEnough else { return raft.postponeApplying(after: applied, at: now) }
            let index = entry.index
            CrashNote.applying(index, of: group, in: era)
            invariant(index == applied.next, "\(group) applies \(index) after \(applied)")
            if entry.kind == .rules {
                guard adoptRules(of: entry, into: &directives) else { return }
                (position, afterEnd) = (presentPosition(), resultOfEnd())
            } else if entry.mayFollowLoss {
                recordElection(at: index)
                position = presentPosition()
            }
            let lastFlush = machine.lastFlush.number
            let effectsCount = effects.count
            let visitsCount: Int = machine.visitsCount
            let reply: Machine.Reply? =
                if entry.kind == .command, case nil = afterEnd {
                    apply(command: entry.payload, at: index, &position)
                } else {
                    nil
                }
            applied = index
            if machine.lastFlush.number != lastFlush { recordFlush(of: entry, into: &directives) }
            snapshots.bytesSince += entry.payload.count
            // Count an entry once for each effect, because a short entry can be much work to
            // replay. For example, a new chat changes the account of each member.
            let weight: Int = max(1, effects.count - effectsCount)
            snapshots.entriesSince += weight
            appliedWorkCount += machine.visitsCount - visitsCount + weight - 1
            while let waiting = pending.removeFirst(decidedAt: index, entry.term) {
                let isOurs = waiting.index == index && waiting.term == entry.term
                if isOurs, !waiting.needsReply { continue }
                // Encoded only here, because most replicas have no waiting request.
                let answer: RequestResult =
                    isOurs ? afterEnd ?? .done(reply?.encoded(in: &arena) ?? Bytes()) : .lost
                directives.append(.reply(waiting.requester, answer))
            }
        }
    }

    /// The index, time and rules that the state machine gets with a command. Making this value
    /// copies the rules, so the entries of a batch share one value until the rules change.
    private mutating func presentPosition() -> AppliedPosition {
        // The getter of `rules` copies the whole replica.
        var inForce = loggedRules ?? rules
        if isPlanted(.limitsTakenFromFile) { inForce = rules }
        return AppliedPosition(index: applied, time: logTime, rules: inForce)
    }

    /// The result that every command gets once the group has ended in a split; nil before that. The
    /// method is `mutating` only so that the compiler does not copy the replica.
    private mutating func resultOfEnd() -> RequestResult? {
        loggedRules?.end.map { .ended(successors: $0.successors) }
    }

    private mutating func apply(
        command envelope: Bytes, at index: LogIndex, _ position: inout AppliedPosition
    ) -> Machine.Reply {
        let time: WallTime
        let command: Bytes
        do throws(DecodeFailure) {
            (time, command) = try CommandEnvelope.unwrap(envelope)
        } catch {
            unreachable("\(group) \(index) holds a command that no leader wrote: \(error)")
        }
        logTime = max(logTime, time)
        // Until the log has rules, commands follow the limits in the node's configuration file.
        // Record that, because the file may change before a restart replays these commands.
        if case nil = loggedRules { hasFollowedFile = true }
        (position.index, position.time) = (index, logTime)
        if position.rules.timelines.awaitsCommand {
            recordFirstCommand(at: position)
            position = presentPosition()
            position.index = index
        }
        if isPlanted(.appliedTwiceAfterRestart), !hasRepeatedCommand {
            hasRepeatedCommand = true
            _ = machine.apply(command, at: position, into: &effects)
        }
        let reply = machine.apply(command, at: position, into: &effects)
        while effectIndexes.count < effects.count { effectIndexes.append(index) }
        return reply
    }

    private mutating func refuse(
        _ batches: [RequestID], into directives: inout [ReplicaDirective]
    ) {
        for query in reads.refuse(batches) {
            directives.append(.reply(query.requester, .notLeader(leader: raft.leader)))
        }
    }

    /// Lets `take` remove local results that the state machine has collected while it served
    /// queries, such as unread counts for app icons. `take` must not change replicated state.
    public mutating func takeFromMachine<Taken>(_ take: (inout Machine) -> Taken) -> Taken {
        take(&machine)
    }

    /// Passes the state machine an answer that a worker thread has read from the history files (the
    /// directive `read`), so that the state machine can cache the answer.
    public mutating func keep(_ answer: Bytes, of reading: any HistoryReading) {
        machine.keep(answer, of: reading)
    }

    mutating func answer(_ query: QueuedRequest) -> ReplicaDirective {
        var refusal = resultAfterEnd
        if isPlanted(.endedGroupAnswersRead) { refusal = nil }
        if let refusal { return .reply(query.requester, refusal) }
        return switch machine.serve(query.payload) {
        case .now(let answer): .reply(query.requester, .done(answer))
        case .reading(let reading): .read(reading, for: query.requester)
        }
    }

    mutating func answerReads(into directives: inout [ReplicaDirective]) {
        guard reads.hasConfirmed else { return }
        for query in reads.takeAnswerable(at: applied) {
            directives.append(answer(query))
        }
    }

    private mutating func recordObservation(
        _ observation: RaftObservation, into directives: inout [ReplicaDirective]
    ) {
        switch observation {
        case .becameLeader:
            // Continue log time from the newest entry. Hold commands back until the present log is
            // applied, because it may contain an earlier leader's flush. That flush would outdate
            // what is read from history files for a command (a lookup).
            stamped = lastTimeInLog()
            (flushes.barrier, flushes.proposedEnd, hasWantedRules) = (raft.lastIndex, .zero, false)
        case .becameFollower:
            forgetTransfers(into: &directives)
            refuseHeld(into: &directives)
        case .configurationChanged(let configuration, _):
            forgetTransfers(outside: configuration)
        case .diverged:
            isStopped = true
            directives.append(.observe(observation))
            return abandon(into: &directives)
        case .becamePreCandidate, .becameCandidate, .truncated, .nonsense,
            .configurationCommitted, .removedFromGroup, .transferBegan, .transferEnded, .founded:
            break
        }
        directives.append(.observe(observation))
    }
}
