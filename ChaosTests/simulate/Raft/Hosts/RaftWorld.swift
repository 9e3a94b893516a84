import FaultTesting
import Raft
import Base
import Settings

/// The hosts of one replicated log on one thread. Raft's own code runs in a simulated environment.
///
/// The first element of `events` happens next.
///
/// A batch is durable completely or not at all, in order and one at a time, as `LogStorage`
/// guarantees. A disk is wiped only if every configuration in use keeps a majority of intact
/// replicas, so recovery is always possible and is required.
struct RaftWorld: Sendable {
    let layout: RaftLayout
    var now = WorldTime.start
    var events = EventQueue<RaftEvent>()
    var hosts: [RaftHost] = []
    var links: LinkTable
    var clients: RaftClients
    var invariants: RaftInvariants
    var transcript: Transcript
    var violations: [Violation] = []
    /// Reused from step to step.
    var directives: [RaftDirective] = []
    var finished: [DiskWrite] = []
    /// The durable state of lost disks. It no longer counts for new entries, but earlier
    /// acknowledgements relied on it.
    var lostDisks: [ReplicaID: ReplicaDisk.DurableState] = [:]
    /// Operators change no configuration before this time, since the loss of a replica may not have
    /// been noticed yet.
    var changesPausedUntil: Int64 = 0
    var replicasCount = 0
    var changesCount = 0
    var armedFaults: [ArmedFault] = []
    /// The host that triggered an armed fault. The nemesis injects it.
    var triggeredFault: (host: Int, fault: ArmedFault)?

    var networkRandom: SeededRandom
    var diskRandom: SeededRandom
    var processRandom: SeededRandom
    var sweepRandom: SeededRandom
    private let chance: Chance
    let group = ReplicaGroupID(1)

    init(layout: RaftLayout, chance: Chance, detail: Transcript.Detail) {
        self.layout = layout
        self.chance = chance
        links = LinkTable(hosts: layout.hosts, delayMean: layout.delayMean)
        clients = RaftClients(layout: layout, random: chance.stream(.client))
        invariants = RaftInvariants(group: group, hosts: layout.hosts)
        transcript = Transcript(detail: detail)
        networkRandom = chance.stream(.network)
        diskRandom = chance.stream(.disk)
        processRandom = chance.stream(.process)
        sweepRandom = chance.stream(.node, member: 1_000)
        var clockRandom = chance.stream(.clock)
        let known = RaftConfiguration(
            voters: (1...layout.initialVoters).map {
                RaftMember(node: NodeID(UInt16($0)), replica: ReplicaID(UInt64($0)))
            })
        for index in 0..<layout.hosts {
            let clock = VirtualClock(
                monotonicOffset: clockRandom.within(1...1_000 as ClosedRange<Int64>)
                    * Nanoseconds.second,
                driftPartsPerMillion: clockRandom.within(-500...500 as ClosedRange<Int64>))
            let isVoter = !layout.usesBootstrap && index < layout.initialVoters
            let disk = ReplicaDisk(
                syncMean: layout.syncMean, initialConfiguration: isVoter ? known : .empty)
            let replica = newReplica()
            hosts.append(
                RaftHost(
                    index: index, clock: clock, disk: disk,
                    raft: newInstance(index, replica, disk.recovery, clock.monotonic(at: now)),
                    layout: layout))
        }
    }

    /// Returns the next replica id. Ids are small, so that checkers can use them as indexes.
    mutating func newReplica() -> ReplicaID {
        replicasCount += 1
        return ReplicaID(UInt64(replicasCount))
    }

    func newInstance(
        _ host: Int, _ replica: ReplicaID, _ recovery: RaftRecovery, _ moment: Instant
    ) -> RaftInstance {
        let incarnation = hosts.count > host ? Int(hosts[host].incarnation) : 0
        let canBootstrap = hosts.count <= host || !hosts[host].wasRemoved
        return RaftInstance(
            identity: RaftIdentity(
                group: group, member: RaftMember(node: NodeID(UInt16(host + 1)), replica: replica)),
            initialVoters: canBootstrap
                ? (1...layout.initialVoters).map { NodeID(UInt16($0)) } : [],
            recovery: recovery,
            settings: layout.settings,
            random: chance.stream(.node, member: host << 20 | incarnation), now: moment)
    }

    // MARK: Events

    mutating func handle(_ event: RaftEvent) {
        switch event {
        case .message(let envelope): deliver(envelope)
        case .wake(let host, let incarnation): wake(host, incarnation)
        case .synced(let host, let incarnation): synced(host, incarnation)
        case .snapshotMessage(let message): deliver(message)
        case .connectionLost(let host, let peer, let refused):
            loseConnection(host, peer, refused: refused)
        case .start(let host): start(host)
        case .request(let request, let host): handle(request, host)
        case .answer, .client, .fault, .transfer, .faultEnds, .sweep:
            unreachable("\(event) is handled by the run")
        }
    }

    /// True if the process can handle an event now. If it is suspended, the event waits.
    private mutating func takes(_ event: @autoclosure () -> RaftEvent, _ host: Int) -> Bool {
        switch hosts[host].status {
        case .running: return true
        case .paused:
            hosts[host].backlog.append(event())
            return false
        case .down: return false
        }
    }

    private mutating func deliver(_ envelope: RaftEnvelope) {
        let host = Int(envelope.to)
        guard envelope.toIncarnation == 0 || envelope.toIncarnation == hosts[host].incarnation,
            takes(.message(envelope), host)
        else { return }
        if case .bootstrapProbe = envelope.message, hosts[host].wasRemoved { return }
        // Drops the message while a snapshot is being installed. The log on disk already continues
        // after the snapshot, but the log in memory does not yet.
        guard hosts[host].incomingSnapshot?.isRecorded != true else { return }
        transcript.mix(
            UInt64(bitPattern: now.nanoseconds),
            UInt64(envelope.from) << 32 | UInt64(envelope.to) << 24 | envelope.message.term.rawValue
        )
        let moment = hosts[host].clock.monotonic(at: now)
        let commit = hosts[host].raft.commitIndex
        hosts[host].raft.receive(
            envelope.message,
            from: RaftMember(
                node: NodeID(UInt16(envelope.from + 1)), replica: envelope.fromReplica),
            to: envelope.toReplica, at: moment, into: &directives)
        if hosts[host].raft.commitIndex != commit, hosts[host].raft.role != .leader {
            checkVerified(envelope.message, host, before: commit)
        }
        finishStep(host)
    }

    private mutating func wake(_ host: Int, _ incarnation: UInt32) {
        guard hosts[host].incarnation == incarnation, hosts[host].wakeAt == now.nanoseconds else {
            return
        }
        guard hosts[host].status == .running else { return }
        hosts[host].wakeAt = nil
        transcript.mix(UInt64(bitPattern: now.nanoseconds), UInt64(host))
        let moment = hosts[host].clock.monotonic(at: now)
        if let deadline = hosts[host].raft.nextDeadline, deadline <= moment {
            hosts[host].raft.timeDidAdvance(to: moment, into: &directives)
        }
        finishStep(host)
    }

    /// Called after every call of a host's instance.
    mutating func finishStep(_ host: Int) {
        if !directives.isEmpty { carryOut(host) }
        // The directives may have removed the replica, which ends its process.
        guard hosts[host].isUp else { return }
        checkStep(host)
        awaitDeadline(host)
    }

    /// Schedules a wake event no later than the instance's deadline. Most deadlines are postponed
    /// before they are reached. The wake event then finds nothing to do and is scheduled again.
    private mutating func awaitDeadline(_ host: Int) {
        guard let deadline = hosts[host].raft.nextDeadline else { return }
        let time = hosts[host].clock.worldTime(
            reaching: deadline, notBefore: now.advanced(by: 10 * Nanoseconds.microsecond))
        if let wakeAt = hosts[host].wakeAt, wakeAt <= time.nanoseconds { return }
        hosts[host].wakeAt = time.nanoseconds
        events.schedule(.wake(host: host, incarnation: hosts[host].incarnation), at: time)
    }

    // MARK: Directives

    private mutating func carryOut(_ host: Int) {
        var next = 0
        while next < directives.count, hosts[host].isUp {
            let directive = directives[next]
            next += 1
            switch directive {
            case .send(let message, let member): send(message, from: host, to: member)
            case .persist(let write): persist(write, host)
            case .apply(let entries): apply(entries, host)
            case .readReady(let reads, let index):
                for read in reads { hosts[host].waitingReads.append((index, read)) }
            case .readRefused(let reads):
                for read in reads { refuse(read, host) }
            case .sendSnapshot(let member): beginSnapshotTransfer(from: host, to: member)
            case .observe(let observation): record(observation, host)
            }
        }
        directives.removeAll(keepingCapacity: true)
        guard hosts[host].isUp else { return }
        if !hosts[host].waitingReads.isEmpty { answerReads(host) }
        if hosts[host].entriesSinceSnapshot >= layout.snapshotEntries { saveSnapshot(host) }
    }

    private mutating func record(_ observation: RaftObservation, _ host: Int) {
        transcript.record(now, "n\(host + 1) \(observation)")
        switch observation {
        case .becameFollower:
            for peer in hosts[host].outgoingSnapshots.indices {
                hosts[host].outgoingSnapshots[peer] = nil
            }
        case .nonsense(let sender):
            violations.append(
                Violation("PeersMakeSense", "n\(host + 1) got a malformed message from \(sender)"))
        case .diverged:
            violations.append(Violation("CommittedStays", "n\(host + 1): \(observation)"))
        case .removedFromGroup:
            hosts[host].wasRemoved = true
            replaceReplica(host)
        case .configurationCommitted: changesCount += 1
        case .becameLeader: writeAtSuccessor(host)
        case .becamePreCandidate, .becameCandidate, .truncated,
            .configurationChanged, .transferBegan, .transferEnded, .founded:
            break
        }
    }

    private mutating func apply(_ entries: [LogEntry], _ host: Int) {
        for entry in entries {
            hosts[host].machine.apply(entry, hash: LogsMatch.hash(of: entry))
            invariants.stateMachines.record(
                digest: hosts[host].machine.digest, at: entry.index, on: host, into: &violations)
            if !hosts[host].pendingWrites.isEmpty { answerWrites(host, entry) }
        }
        hosts[host].entriesSinceSnapshot += entries.count
    }

    // MARK: Disks

    private mutating func persist(_ write: RaftWrite, _ host: Int) {
        let leaderTerm =
            hosts[host].raft.role == .leader
            ? RaftInvariants.LeaderTerm(
                term: hosts[host].raft.term, commit: hosts[host].raft.commitIndex) : nil
        invariants.record(write.entries, of: host, leading: leaderTerm, into: &violations)
        appendToDisk(.raft(write), host)
    }

    mutating func appendToDisk(_ write: DiskWrite, _ host: Int) {
        hosts[host].disk.append(write)
        beginSync(host)
    }

    private mutating func beginSync(_ host: Int) {
        guard hosts[host].disk.beginSync() else { return }
        let mean = hosts[host].disk.syncMean
        let time = now.advanced(by: 20 * Nanoseconds.microsecond + diskRandom.delay(around: mean))
        events.schedule(
            .synced(host: host, incarnation: hosts[host].incarnation),
            at: max(time, WorldTime(nanoseconds: hosts[host].disk.stalledUntil)))
    }

    private mutating func synced(_ host: Int, _ incarnation: UInt32) {
        guard hosts[host].incarnation == incarnation, hosts[host].isUp else { return }
        if hosts[host].disk.stalledUntil > now.nanoseconds {
            return events.schedule(
                .synced(host: host, incarnation: incarnation),
                at: WorldTime(nanoseconds: hosts[host].disk.stalledUntil))
        }
        guard takes(.synced(host: host, incarnation: incarnation), host) else { return }
        transcript.mix(UInt64(bitPattern: now.nanoseconds), 0xD15C << 32 | UInt64(host))
        var done = finished
        finished = []
        hosts[host].disk.finishSync(into: &done)
        var token: WriteToken?
        for write in done {
            switch write {
            case .raft(let write): token = write.token
            case .saved(let saved): snapshotSaved(saved, host)
            case .received(let saved, let sender): install(saved, from: sender, host)
            }
        }
        done.removeAll(keepingCapacity: true)
        finished = done
        if let token {
            let moment = hosts[host].clock.monotonic(at: now)
            hosts[host].raft.writeDidPersist(token, at: moment, into: &directives)
        }
        beginSync(host)
        finishStep(host)
    }
}
