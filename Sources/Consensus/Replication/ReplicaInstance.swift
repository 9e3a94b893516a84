public import Raft
public import Base
public import Settings

/// One replica of one state machine: Raft, the state machine, waiting requests and snapshots.
///
/// An append and a sync for each single command would be slow. So the replica collects the requests
/// of one turn, which is one iteration of the node's event loop, and `endTurn` hands them to Raft
/// together. If 50 commands and 10 queries arrive in a turn, the commands share one write, and the
/// queries share one round of heartbeats that confirms the leadership. A request that is marked as
/// deferrable may also wait for a later turn, to join a larger batch.
public struct ReplicaInstance<Machine: ReplicatedMachine>: Sendable {
    public let group: ReplicaGroupID
    public internal(set) var raft: RaftInstance
    public internal(set) var machine: Machine
    /// The last entry that was applied to the state machine.
    public internal(set) var applied: LogIndex
    /// The log time at `applied`. The leader stamps each command with this time, so all replicas
    /// see the same one.
    public internal(set) var logTime: WallTime
    /// How often a received snapshot has replaced the state. A snapshot produces no effects, so
    /// callers that must notice it watch this count.
    public internal(set) var installationsCount = 0
    /// The effects of applied commands, until the node calls `takeEffects`.
    var effects: [Machine.Effect] = []
    /// For each of `effects`, the index of the entry that caused it.
    var effectIndexes: [LogIndex] = []
    /// The work of the entries that were applied since the last `timeDidAdvance`: the records that
    /// they have visited in bulk, and their effects beyond the first. The count may span many
    /// turns. A replica with little work then postpones entries needlessly, but seldom and briefly.
    var appliedWorkCount: Int = 0

    /// The version and limits that `apply` follows, from the last entry that changed them or from
    /// the snapshot; nil before the first such entry.
    public internal(set) var loggedRules: MachineRules?
    /// The replica does nothing any more: it met rules that this program does not know, or its log
    /// has committed entries that its leader does not have.
    public internal(set) var isStopped = false
    /// The rules that the cluster's tables ask for, as far as this node knows; nil while the node
    /// writes cluster format 1.
    var wantedRules: MachineRules?
    /// True if the leader has compared `wantedRules` with the rules in the log, and has nothing to
    /// propose. It only saves repeating that comparison, and is reset when either of them changes
    /// or this replica becomes the leader.
    var hasWantedRules = false
    /// The rules that this node has last proposed as a leader.
    var proposedRules: (term: Term, rules: MachineRules)?
    /// Whether a command was applied before the log had rules, and so under `limits`. The first
    /// rules then cause a snapshot, so that no restart replays that command with other limits.
    var hasFollowedFile = false
    /// Whether the replica has reported, since the node's start, that the group has ended in a
    /// split.
    var hasReportedEnd = false

    let settings: ReplicaSettings
    /// The limits from the configuration file. They apply until the log has rules.
    let limits: MachineLimits
    /// The directives that Raft has returned, until `translate` handles them.
    var raftDirectives: [RaftDirective] = []
    var raftBuffers = DoubleBuffer<RaftDirective>()
    /// The last log time that this node gave to a command as a leader.
    var stamped: WallTime
    var queuedCommands: [QueuedRequest] = []
    var queuedQueries: [QueuedRequest] = []
    /// Until this time, deferrable commands wait for an urgent command, whose append and sync they
    /// can share.
    private var deferralEnd = Instant(nanoseconds: .min)
    /// Whether `queuedCommands` wait in this way.
    private var isDeferring = false
    /// Until this time, deferrable queries wait for an urgent query, whose round of heartbeats they
    /// can share.
    private var readDeferralEnd = Instant(nanoseconds: .min)
    /// Whether `readDeferralEnd` is still to come, and all of `queuedQueries` are deferrable.
    private var isDeferringReads = false
    /// A reused buffer for the payloads of a proposal.
    private var payloads: [Bytes] = []
    /// Memory for replies and small messages, which are sent in the same turn.
    var arena = ByteArena()
    /// Commands that wait for a read of the history files, or for an earlier command of their chat.
    var held = HeldCommands()
    var flushes = FlushState()
    /// Proposed commands whose requesters wait for the result.
    var pending = PendingProposals()
    /// Queries that wait until a quorum has confirmed the leadership.
    var reads = PendingReads()
    var snapshots = SnapshotState<Machine>()
    /// Used only by a planted fault, a deliberate bug for tests of the simulator.
    var hasRepeatedCommand = false

    /// - Throws: when the snapshot's bytes are no state of this machine.
    public init(
        identity: RaftIdentity, initialVoters: [NodeID], limits: MachineLimits,
        recovery: ReplicaRecovery, settings: ReplicaSettings, random: SeededRandom, at now: Instant
    ) throws(DecodeFailure) {
        group = identity.group
        self.settings = settings
        self.limits = limits
        if let bytes = recovery.snapshotBody {
            let body = try SnapshotBody(bytes)
            if let restored = recovery.restored as? StoredRestoration<Machine>.Outcome {
                machine = try restored.get()
            } else {
                machine = try Machine(group: identity.group, restoring: body.machine)
            }
            logTime = body.time
            loggedRules = body.rules
        } else {
            machine = Machine(group: identity.group)
            logTime = WallTime(milliseconds: 0)
        }
        applied = recovery.raft.snapshot?.index ?? .zero
        stamped = logTime
        raft = RaftInstance(
            identity: identity, initialVoters: initialVoters, recovery: recovery.raft,
            settings: settings.raft, random: random, now: now)
        snapshots.lastBytes = recovery.snapshotBody?.count ?? 0
        snapshots.replayEnd = raft.lastIndex
        followRules()
    }

    public var nextDeadline: Instant? {
        guard !isStopped else { return nil }
        return Instant.earliest(raft.nextDeadline, snapshots.nextDeadline, deferralDeadline)
    }
    @inline(__always) private var deferralDeadline: Instant? {
        let hasWaitingReads = isDeferringReads && !queuedQueries.isEmpty
        return .earliest(isDeferring ? deferralEnd : nil, hasWaitingReads ? readDeferralEnd : nil)
    }
    /// Whether something was asked or proposed that waits for the end of the turn.
    public var hasQueued: Bool {
        // Mutating, so that the replica is not copied for each turn.
        mutating get {
            !queuedCommands.isEmpty && !(isDeferring && raft.role == .leader)
                || !queuedQueries.isEmpty && !(isDeferringReads && raft.role == .leader)
                || held.hasNews
        }
    }
    public var isLeader: Bool { raft.role == .leader && !isStopped }
    public var leader: NodeID? { isStopped ? nil : raft.leader }
    /// An estimate of the state's size: the last snapshot, plus the commands since.
    public var stateBytes: Int { snapshots.lastBytes + snapshots.bytesSince }
    /// The size of the last snapshot.
    public var snapshotBytes: Int { snapshots.lastBytes }
    public var term: Term { raft.term }
    /// The term of the last entry applied; nil before the first.
    public var appliedTerm: Term? { raft.term(at: applied) }
    /// Whether an entry of the current term is applied, and so all that earlier terms have
    /// committed.
    public var hasAppliedOwnTerm: Bool { appliedTerm == term }

    /// What the node reads from every replica in every turn. The getter changes nothing. It is
    /// mutating because the compiler might otherwise copy the replica, which would cost more than
    /// the rest of the turn.
    public var pulse: ReplicaPulse {
        mutating get {
            let deadline = Instant.earliest(
                raft.nextDeadlineInPlace(), snapshots.nextDeadline, deferralDeadline)
            return ReplicaPulse(
                isLeader: isLeader, leader: leader, isBackedUp: isBackedUp, hasQueued: hasQueued,
                endIndex: loggedRules?.end?.index, nextDeadline: isStopped ? nil : deadline)
        }
    }

    // MARK: Requests

    /// Takes a command for the log; a reply follows, now or after it is applied.
    ///
    /// - Parameter needsReply: false if the requester learns from the effects that the command was
    ///   applied. It then gets a reply only if the command fails.
    public mutating func propose(
        _ command: Bytes, for requester: Requester, needsReply: Bool = true
    ) {
        if !requester.isDeferrable { isDeferring = false }
        queuedCommands.append(
            QueuedRequest(requester: requester, payload: command, needsReply: needsReply))
    }

    /// Takes a query. Its answer reflects every command that was acknowledged before this call, or
    /// before `confirmation` was made if there is one.
    public mutating func ask(
        _ query: Bytes, for requester: Requester, confirmedBy confirmation: LeaderConfirmation?
    ) {
        if !requester.isDeferrable { isDeferringReads = false }
        queuedQueries.append(
            QueuedRequest(requester: requester, payload: query, confirmation: confirmation))
    }

    /// What this replica can confirm to the leader on `node`, for a query that is sent now.
    public mutating func confirmation(of node: NodeID) -> LeaderConfirmation? {
        guard !isStopped else { return nil }
        return raft.confirmation(of: node)
    }

    /// Hands the commands and queries of this turn to Raft.
    ///
    /// - Parameter clock: gives the log time for the commands.
    mutating func endTurn(
        clock: GroupClock, deferral: Duration, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        refuseCommandsIfEnded(into: &directives)
        machine.setQueryTime(max(clock.correction(of: stamped) ?? stamped, clock.time))
        // All requests stay queued while the leader waits for a new timeline, or for rules in a
        // format that it serves. A new group's first rules and a flush hold up only commands.
        if awaitsTimeline {
            proposeTimeline(clock: clock, at: now, into: &directives)
            return rejectExcess(into: &directives)
        }
        if awaitsServedRules { return rejectExcess(into: &directives) }
        if awaitsFirstRules || awaitsFlush {
            rejectExcess(into: &directives)
        } else if !queuedCommands.isEmpty || held.hasNews {
            isDeferring =
                now < deferralEnd && raft.role == .leader && !held.hasNews
                && queuedCommands.allSatisfy(\.requester.isDeferrable)
            if !isDeferring {
                proposeQueued(clock: clock, deferral: deferral, at: now, into: &directives)
            }
        }
        guard !queuedQueries.isEmpty else { return }
        if isDeferringReads, now < readDeferralEnd, raft.role == .leader { return }
        askQueued(at: now, into: &directives)
        guard deferral > .zero else {
            isDeferringReads = false
            return
        }
        // End the deferral at a multiple of the interval. All groups of the node do so, and their
        // heartbeats then share network frames.
        let interval = deferral.nanoseconds
        readDeferralEnd = now + .nanoseconds(interval - abs(now.nanoseconds % interval))
        // Deferring saves nothing if the queries needed no heartbeats, as at a sole voter.
        isDeferringReads = reads.hasUnconfirmed
    }

    /// Rejects the queued commands beyond Raft's limits for uncommitted entries, while none can be
    /// proposed.
    private mutating func rejectExcess(into directives: inout [ReplicaDirective]) {
        var (kept, bytes) = (0, 0)
        while kept < min(queuedCommands.count, settings.raft.uncommittedEntriesMaximum),
            bytes < settings.raft.uncommittedBytesMaximum
        {
            bytes += queuedCommands[kept].payload.count
            kept += 1
        }
        for request in queuedCommands[kept...] {
            directives.append(.reply(request.requester, .overloaded))
        }
        queuedCommands.removeSubrange(kept...)
    }

    private mutating func proposeQueued(
        clock: GroupClock, deferral: Duration, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        var queued: [QueuedRequest] = []
        swap(&queued, &queuedCommands)
        let time = stamp(clock, at: now)
        passLookups(&queued, at: time, into: &directives)
        guard !queued.isEmpty else { return translate(at: now, into: &directives) }
        CommandEnvelope.wrap(queued, at: time, into: &payloads)
        switch raft.propose(payloads, at: now, into: &raftDirectives) {
        case .accepted(let firstIndex, let term):
            stamped = time
            deferralEnd = now + deferral
            for (offset, request) in queued.enumerated() {
                pending.append(
                    PendingProposals.Pending(
                        index: firstIndex.advanced(by: offset), term: term,
                        requester: request.requester, needsReply: request.needsReply))
            }
        case .refused(let refusal):
            for request in queued {
                directives.append(.reply(request.requester, RequestResult(refusal)))
            }
            // Later commands of the same chats must not overtake them.
            for command in held.takeAll() {
                directives.append(.reply(command.request.requester, RequestResult(refusal)))
            }
        }
        // Keep the capacity for the next turn.
        payloads.removeAll(keepingCapacity: true)
        queued.removeAll(keepingCapacity: true)
        swap(&queued, &queuedCommands)
        translate(at: now, into: &directives)
    }

    private mutating func askQueued(
        at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        if isPlanted(.readAnsweredWithoutRound), isLeader {
            for query in queuedQueries {
                directives.append(answer(query))
            }
            return queuedQueries.removeAll()
        }
        for query in queuedQueries {
            if let confirmation = query.confirmation,
                let index = raft.readIndex(confirmedBy: confirmation)
            {
                reads.add(query, confirmedAt: index)
            } else {
                reads.add(query)
            }
        }
        queuedQueries.removeAll(keepingCapacity: true)
        if let batch = reads.closeBatch() {
            raft.requestRead(batch, at: now, into: &raftDirectives)
        }
        translate(at: now, into: &directives)
    }

    // MARK: Events

    mutating func receive(
        _ message: RaftMessage, from sender: RaftMember, to receiver: ReplicaID,
        at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        // Ignore messages while a received snapshot is being installed. The log on disk starts
        // after that snapshot already, but Raft's log in memory does not, so an entry accepted now
        // might not fit the log on disk. The leader sends dropped messages again.
        var isInstalling = snapshots.arrival?.isRecorded == true
        if isPlanted(.entriesTakenDuringInstallation) { isInstalling = false }
        guard !isInstalling else { return }
        raft.receive(
            message, from: sender, to: receiver, at: now, into: &raftDirectives)
        translate(at: now, into: &directives)
    }

    mutating func timeDidAdvance(
        to now: Instant, into directives: inout [ReplicaDirective]
    ) {
        appliedWorkCount = 0
        if deferralEnd <= now { isDeferring = false }
        if readDeferralEnd <= now { isDeferringReads = false }
        giveUpLateTransfers(at: now, into: &directives)
        if let index = snapshots.stalled?.arrival.position.index, index <= raft.commitIndex {
            dropStalledArrival(into: &directives)
        }
        raft.timeDidAdvance(to: now, into: &raftDirectives)
        translate(at: now, into: &directives)
    }

    mutating func recordsDidPersist(
        _ awaited: AwaitedRecords, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        switch awaited {
        case .write(let token): raft.writeDidPersist(token, at: now, into: &raftDirectives)
        case .kept(let position): snapshotIsKept(position, at: now, into: &directives)
        case .arrived(let position): installArrival(position, at: now, into: &directives)
        }
        translate(at: now, into: &directives)
    }

    mutating func peerBecameUnreachable(
        _ node: NodeID, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        raft.peerBecameUnreachable(node, at: now, into: &raftDirectives)
        translate(at: now, into: &directives)
    }

    mutating func peerRefusedConnection(
        _ node: NodeID, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        raft.peerRefusedConnection(node, at: now, into: &raftDirectives)
        translate(at: now, into: &directives)
    }

    /// The effects since the last call, in log order.
    public mutating func takeEffects() -> [AppliedEffect<Machine.Effect>] {
        var taken: [AppliedEffect<Machine.Effect>] = []
        takeEffects(into: &taken)
        return taken
    }

    /// Like `takeEffects()`, but appends to an array that the caller reuses.
    public mutating func takeEffects(into taken: inout [AppliedEffect<Machine.Effect>]) {
        guard !effects.isEmpty else { return }
        var moved = Drain(exchange(&effects, with: []))
        for index in effectIndexes {
            taken.append(AppliedEffect(index: index, effect: moved.removeFirst()))
        }
        effects = moved.finish()
        effectIndexes.removeAll(keepingCapacity: true)
    }

    /// Like `takeEffects()`, but without the log indexes.
    public mutating func takePlainEffects() -> [Machine.Effect] {
        guard !effects.isEmpty else { return [] }
        var taken: [Machine.Effect] = []
        swap(&taken, &effects)
        effectIndexes.removeAll(keepingCapacity: true)
        return taken
    }
}

/// A summary of a replica for the node's event loop. It changes only when the replica handles an
/// event or a change of its configuration.
public struct ReplicaPulse: Sendable {
    public let isLeader: Bool
    public let leader: NodeID?
    /// Whether so many history flushes wait for the disk that the replica should get no more
    /// commands.
    public let isBackedUp: Bool
    /// Whether requests wait for the end of the turn. The node does not renew its copy of the pulse
    /// after `propose` or `ask`.
    public let hasQueued: Bool
    /// The index at which the group has ended in a split; nil while it serves.
    public let endIndex: LogIndex?
    public let nextDeadline: Instant?
}

/// What a replica finds on disk when it starts.
public struct ReplicaRecovery: Sendable {
    public var raft: RaftRecovery
    /// The body of the snapshot at `raft.snapshot`.
    public var snapshotBody: Bytes?
    /// The state machine, if a `StoredRestoration` has already decoded it from that body. If this
    /// is nil, the replica decodes the body itself.
    var restored: (any Sendable)?

    public init(raft: RaftRecovery, snapshotBody: Bytes?, restored: (any Sendable)? = nil) {
        self.raft = raft
        self.snapshotBody = snapshotBody
        self.restored = restored
    }
}

extension RequestResult {
    init(_ refusal: ProposalRefusal) {
        switch refusal {
        case .notLeader(let leader): self = .notLeader(leader: leader)
        case .overloaded: self = .overloaded
        case .transferring(let target): self = .notLeader(leader: target)
        }
    }
}
