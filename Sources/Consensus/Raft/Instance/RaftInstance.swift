public import Base
public import Settings

/// One replica of a replicated log, as a value that receives events and returns directives.
///
/// The replicas of a group must agree on one order of commands, although nodes crash and messages
/// get lost. Raft (Ongaro and Ousterhout) elects a leader, which appends each command to its log.
/// The entry is committed once a majority of the voters has it on disk. Every later leader then has
/// it too, because it needs the votes of a majority.
///
/// The instance has no clock, disk or network. Time and randomness are arguments, and it returns
/// directives: things for the caller to do. A directive appears only when it is safe to carry out.
/// For example, n1 leads n1, n2 and n3, and its log ends at index 41:
///
/// - `propose` on n1 appends entry 42. It returns `persist`, and a `send` for n2 and for n3.
/// - `receive` on n2 returns `persist`, but no acknowledgement yet.
/// - `writeDidPersist` on n2 reports the sync, and returns the `send` of the acknowledgement.
/// - When n1 has that acknowledgement and its own write is durable, two of three voters have entry
///   42. So n1 returns `apply`, without waiting for n3.
///
/// From Ongaro's thesis, the instance also has pre-vote, check-quorum, ReadIndex, joint consensus,
/// learners and leadership transfer. Each topic has an extension, such as
/// `RaftInstance+Election.swift`. `RaftInstance+Invariants.swift` lists the rules that always hold.
public struct RaftInstance: Sendable {
    public let identity: RaftIdentity
    public let settings: RaftSettings
    let durations: LeaderDurations

    public internal(set) var role = RaftRole.follower
    public internal(set) var hardState: HardState
    /// All entries up to this index are committed.
    public internal(set) var commitIndex: LogIndex
    /// All entries up to this index were emitted by `apply` or are in the state machine's snapshot.
    public internal(set) var appliedIndex: LogIndex
    /// The time since which committed entries have waited for the next `apply`; nil if none wait.
    var appliesSince: Instant?
    /// The state machine's newest durable snapshot.
    public internal(set) var snapshotPosition: SnapshotPosition?
    /// Entries up to here are no longer needed in memory.
    var compactsThrough = LogIndex.zero
    /// The election priority: 255 campaigns first, 0 last. It does not affect votes.
    public internal(set) var priority: UInt8

    var log: RaftLog
    var configurations: ConfigurationStack
    /// The configuration in force, with a bit for each voter, for counting votes and quorums.
    var electorate: Electorate
    /// Some committed configuration contained this replica.
    public internal(set) var wasInConfiguration: Bool
    /// This replica knows that it was removed from the group.
    var isRemoved = false
    /// The latest era of the group that this node knows of. Each recovery from a lost majority
    /// begins a new era.
    var newestEra = Era.first
    /// Whether the node lets this replica lead. A fenced node, for example, may lead only `g0`.
    var mayLead = true
    /// The entry at which an operator has halted this replica; nil if it takes part in its group.
    public internal(set) var haltIndex: LogIndex?
    /// The group exists, although this replica may have no data of it. Another node has said so, or
    /// has sent a message to a replica that this node had before it lost its disk.
    var knowsGroupExists = false
    /// The state of creating the group. Set only on the first of the initial voters, until the
    /// group is created or found to exist.
    var bootstrap: Bootstrap?

    var random: SeededRandom
    /// Holds back votes and acknowledgements until the state that they depend on is durable.
    var barrier = WriteBarrier()
    /// The hard state in the newest write that was issued.
    var hardStateIssued: HardState
    /// The replica on the node in `hardState.vote` that got the vote.
    var votedReplica: ReplicaID
    /// Set only on leaders.
    var leadership: Leadership?
    /// The votes received so far. Set only on candidates and pre-candidates.
    var ballot: Ballot?
    /// The leader of the previous term asked this node to campaign.
    var isTransferCampaign = false
    /// Whether the leader of such a campaign says so in its first entry (`LogEntry.transferMark`).
    public var marksTransfers: Bool = false
    /// The target of a transfer that was running when this node stepped down; nil once a leader is
    /// known.
    var pendingTransferTarget: NodeID?

    /// The leader of this term, if known.
    var leaderMember: RaftMember?
    /// The leader numbers its rounds of heartbeats. This is the newest number that this replica has
    /// received in this term.
    var leaderRound: UInt64 = 0
    var electionTimeout: Duration
    var electionDeadline: Instant
    /// How slow the voters' disks and links are. Time-outs grow by these delays.
    var delays = RaftDelays()
    /// When this replica last requested votes, gave its vote, granted a rival's pre-vote or learnt
    /// of a new term. The replica then gives that election time to finish before it campaigns
    /// again. Nil once it knows a leader.
    var electionAwaitedSince: Instant?
    /// The term in which this replica has delayed its own campaign for a rival; nil if it has not
    /// done so since it last heard from a leader.
    var yieldedTerm: Term?
    /// Until this time the node votes for no candidate but `leader`, so that a node with a bad link
    /// cannot depose a working leader. This vote lease outlives the term in which it was given. It
    /// is dropped if the leader's port refuses a connection.
    var voteLease: (leader: RaftMember, until: Instant)?
    /// True from a restart until this replica hears from a leader or campaigns. Meanwhile it cannot
    /// tell whether its disk was restored from an old copy. So its campaign skips some terms, in
    /// case it has forgotten that they were used.
    var mayBeRestored: Bool
    /// A restarted voter has forgotten its vote lease. So it refuses all candidates until this
    /// time, at which any such lease has expired.
    var votesWithheldUntil: Instant
    /// During this term, the replica repeats its pre-vote after each heartbeat interval instead of
    /// each election timeout. `beginGroup` sets it, because a new group's other replicas may not
    /// exist yet.
    var eagerTerm: Term?
    /// The entries that were last received, proposed or read from the log. The write and the next
    /// follower that need the same entries share this array. Cleared at the end of each call.
    var recentEntries: (first: LogIndex, entries: [LogEntry])?
    /// Used only by a planted fault, a deliberate bug for tests of the simulator.
    var cachedConfirmations: SortedMap<NodeID, LeaderConfirmation> = SortedMap()

    /// Starts as a follower without a known leader. Everything in `recovery` is durable.
    ///
    /// - Parameter initialVoters: the nodes that create the group if it does not exist, 1 to
    ///   `Limits.votersMaximum`. The first one probes the others. Ignored by a replica that has a
    ///   configuration, and by nodes that are not in the list.
    public init(
        identity: RaftIdentity, initialVoters: [NodeID], recovery: RaftRecovery,
        settings: RaftSettings, random: SeededRandom, now: Instant
    ) {
        self.identity = identity
        self.settings = settings
        durations = LeaderDurations(settings)
        self.random = random
        priority = settings.electionPriority
        hardState = recovery.hardState
        hardStateIssued = recovery.hardState
        snapshotPosition = recovery.snapshot
        log = RaftLog(base: recovery.snapshot ?? .zero, durable: recovery.entries)
        commitIndex = log.base.index
        appliedIndex = log.base.index
        configurations = Self.configurations(of: recovery, after: log.base.index)
        let inForce = configurations.inForce.configuration
        electorate = Electorate(inForce, own: identity.member)
        if isPlanted(.configurationInForceWhenCommittedOnly) {
            electorate = Electorate(configurations.committed.configuration, own: identity.member)
        }
        wasInConfiguration = recovery.configuration.contains(identity.member)
        // The disk stores the node that got the vote, but not the replica id. Take the id of that
        // node's voter from the configuration. If there is none, a repeated request for this vote
        // is refused.
        votedReplica =
            recovery.hardState.vote.flatMap { inForce.voter(on: $0) }?.replica ?? .none
        let isFirstStart = recovery.hardState.term == .zero
        mayBeRestored = log.lastTerm > .zero
        votesWithheldUntil = isFirstStart ? now : now + settings.electionTimeoutMinimum
        electionTimeout = settings.electionTimeoutMinimum
        electionDeadline = now
        invariant(
            log.lastTerm <= hardState.term || hardState.term == .zero && log.count == 0,
            "a log up to \(log.last) in \(hardState.term)")
        drawElectionTimeout()
        if isPassive, !hasGroupData {
            bootstrap = Bootstrap(initialVoters, own: identity.node)
        }
        // A sole voter need not wait for a leader, nor must a node that bootstraps the group.
        if bootstrap == nil, !electorate.isOwnOnlyVoter { electionDeadline = now + electionTimeout }
    }

    public var term: Term { hardState.term }
    public var isLeader: Bool { role == .leader }
    /// The leader of this term, if known.
    public var leader: NodeID? { leaderMember?.node }
    public var lastIndex: LogIndex { log.lastIndex }
    public var lastTerm: Term { log.lastTerm }
    /// The index after the last dropped entry.
    public var firstIndex: LogIndex { log.firstIndex }
    /// The last entry that is known to be durable.
    public var durableIndex: LogIndex { log.durableIndex }
    /// Some issued writes are not known to be durable.
    public var hasWritesInFlight: Bool { barrier.hasWritesInFlight }

    /// The term of the entry at `index`; nil if it is not in the log. The last dropped entry still
    /// has its term.
    public func term(at index: LogIndex) -> Term? { log.term(at: index) }

    /// - Precondition: `firstIndex <= from`, `through <= lastIndex`. Empty if `through < from`.
    public func entries(from first: LogIndex, through last: LogIndex) -> [LogEntry] {
        log.entries(from: first, through: last)
    }

    /// The leader's knowledge of the other replicas, in ascending order; empty on other nodes.
    public var followers: [FollowerStatus] {
        guard let leadership else { return [] }
        return electorate.members.indices.filter { $0 != electorate.ownPosition }.map {
            leadership.followers[$0].status(
                of: electorate.members[$0], isVoter: electorate.isVoter($0))
        }
    }

    /// The earliest time at which `timeDidAdvance` would change something; nil if none.
    public var nextDeadline: Instant? {
        if let appliesSince { return appliesSince }
        return nextRoleDeadline
    }

    /// Returns `nextDeadline`. It changes nothing, but is `mutating` so that the compiler passes
    /// the instance by its address and does not copy it.
    @inline(never) public mutating func nextDeadlineInPlace() -> Instant? {
        if let appliesSince { return appliesSince }
        return nextRoleDeadline
    }

    @inline(__always) private var nextRoleDeadline: Instant? {
        if let heartbeat = leadership?.heartbeatDeadline {
            let notice: Instant = leadership?.commitNoticeDeadline ?? heartbeat
            let otherVoters: Instant = leadership?.otherVotersDeadline ?? heartbeat
            return min(heartbeat, min(notice, otherVoters))
        }
        if isRemoved { return nil }
        // A replica outside of the configuration needs a deadline only to campaign, to create the
        // group or to forget a silent leader.
        let waits = electorate.ownPosition != nil || canCampaign || bootstrap != nil
        return waits || leaderMember != nil ? electionDeadline : nil
    }

    /// Time passed. Call it at `nextDeadline` or soon after; calls at other times are harmless.
    public mutating func timeDidAdvance(
        to now: Instant, into directives: inout [RaftDirective]
    ) {
        appliesSince = nil
        if role == .leader {
            heartbeatIfDue(at: now, into: &directives)
            askOtherVotersIfDue(at: now, into: &directives)
        } else if let deadline = nextRoleDeadline, now >= deadline {
            if bootstrap != nil {
                probeInitialVoters(at: now, into: &directives)
            } else if canCampaign {
                electionTimeoutElapsed(at: now, into: &directives)
            } else {
                // Forget the silent leader. A voter does that when it campaigns, but this replica
                // may not campaign.
                leaderMember = nil
                if electorate.ownPosition != nil { announceToVoters(at: now, into: &directives) }
            }
        }
        finishStep(at: now, into: &directives)
    }

    /// Handles a message from another replica. `receiver` is the replica id to which it was sent;
    /// `.none` means whichever replica this node has.
    public mutating func receive(
        _ message: RaftMessage, from sender: RaftMember, to receiver: ReplicaID, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        var sender = sender
        var receiver = receiver
        if isPlanted(.wipedDiskVotesAsOld) {
            sender = configuration.voter(on: sender.node) ?? sender
            receiver = identity.replica
        }
        guard sender.node != identity.node else {
            directives.append(.observe(.nonsense(from: sender.node)))
            return
        }
        guard receiver == identity.replica || receiver == .none else {
            // The message is for a replica that this node had earlier, whose votes and entries are
            // gone. So this replica only announces its own id. But the message shows that the group
            // exists.
            knowsGroupExists = true
            bootstrap = nil
            if case .announcement = message { return }
            directives.append(.send(.announcement(.init(term: term)), to: sender))
            return
        }
        guard !receiveFromOtherEra(message, from: sender, at: now, into: &directives),
            haltIndex == nil
        else {
            return finishStep(at: now, into: &directives)
        }
        adoptTerm(of: message, from: sender, at: now, into: &directives)
        handle(message, from: sender, at: now, into: &directives)
        finishStep(at: now, into: &directives)
    }

    private mutating func handle(
        _ message: RaftMessage, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        switch message {
        case .preVoteRequest(let request):
            receivePreVoteRequest(request, from: sender, at: now, into: &directives)
        case .preVoteResponse(let response):
            receivePreVoteResponse(response, from: sender, at: now, into: &directives)
        case .voteRequest(let request):
            receiveVoteRequest(request, from: sender, at: now, into: &directives)
        case .voteResponse(let response):
            receiveVoteResponse(response, from: sender, at: now, into: &directives)
        case .append(let request):
            receiveAppend(request, from: sender, at: now, into: &directives)
        case .appendResponse(let response):
            receiveAppendResponse(response, from: sender, at: now, into: &directives)
        case .heartbeat(let heartbeat):
            receiveHeartbeat(heartbeat, from: sender, at: now, into: &directives)
        case .heartbeatResponse(let response):
            receiveHeartbeatResponse(response, from: sender, at: now, into: &directives)
        case .timeoutNow(let order):
            receiveTimeoutNow(order, from: sender, at: now, into: &directives)
        case .announcement:
            receiveAnnouncement(from: sender, at: now, into: &directives)
        case .removalNotice(let notice):
            receiveRemovalNotice(notice, at: now, into: &directives)
        case .bootstrapProbe:
            answerBootstrapProbe(sender, into: &directives)
        case .bootstrapProbeResponse(let answer):
            receiveBootstrapProbeResponse(answer, from: sender, at: now, into: &directives)
        }
    }

    /// The connection to `node` broke. Messages in flight may be lost.
    public mutating func peerBecameUnreachable(
        _ node: NodeID, at now: Instant, into directives: inout [RaftDirective]
    ) {
        for position in electorate.members.indices where isOther(position, on: node) {
            leadership?.followers[position].becomeUnreachable()
        }
    }

    /// `node` refuses connections. Its process is probably gone. So if it is the leader, this
    /// replica campaigns soon. If the process does live, the cost is one needless election.
    public mutating func peerRefusedConnection(
        _ node: NodeID, at now: Instant, into directives: inout [RaftDirective]
    ) {
        for position in electorate.members.indices where isOther(position, on: node) {
            leadership?.followers[position].becomeUnreachable()
            // No process is left to receive the rest of a snapshot.
            leadership?.followers[position].snapshotDidEnd(at: nil)
        }
        guard node == leader, role == .follower, voteLease != nil else { return }
        voteLease = nil
        let delay = drawDuration(from: .zero, to: settings.leaderLossDelayMaximum)
        electionDeadline = min(electionDeadline, now + delay)
    }

    private func isOther(_ position: Int, on node: NodeID) -> Bool {
        electorate.members[position].node == node && position != electorate.ownPosition
    }

    /// Ends every call that changes the instance: writes the changes, applies committed entries and
    /// informs followers.
    mutating func finishStep(at now: Instant, into directives: inout [RaftDirective]) {
        // The group exists, so this node must not bootstrap it.
        if bootstrap != nil, hasGroupData { bootstrap = nil }
        leaveJointIfCommitted(at: now, into: &directives)
        writeChanges(at: now, into: &directives)
        applyCommitted(at: now, into: &directives)
        handleCommittedConfigurations(into: &directives)
        sendCommitIndex(at: now, into: &directives)
        stepDownIfRemoved(at: now, into: &directives)
        dropCovered()
        recentEntries = nil
    }
}
