public import Base
import ChatTypes
public import Coordination
import LogStorage
public import Membership
public import MessageWire
public import Messages
public import Placement
public import Raft
public import Replication
import Settings

/// The replicas of this node, at most one for each group, and their waiting directives.
///
/// Always change a replica in place. While a copy of it exists, the next change copies its whole
/// state (copy on write).
public struct ReplicaSet: Sendable {
    /// Where a group's replica is: its array, and its index there.
    enum Slot: Sendable {
        case coordination
        case membership(Int)
        case messages(Int)
    }

    /// The directives that one replica gave for one event. `end` is the index after the last of
    /// them in the queue of directives.
    public struct Batch: Sendable {
        public var group: ReplicaGroupID
        public var end: Int
    }

    /// Keeps the compiler from copying this large struct for each call.
    private let byAddress = PassedByAddress()
    // Replicas have kilobytes of fields. Arrays keep them on the heap, so the node stays small.
    // Read them through `span`: a subscript of the array may copy one.
    private(set) var coordination: [ReplicaInstance<CoordinationMachine>] = []
    public private(set) var membership: [ReplicaInstance<MembershipMachine>] = []
    public private(set) var messages: [ReplicaInstance<MessageMachine>] = []
    /// A summary of each replica, such as its role and its next deadline, which each loop iteration
    /// reads. If the node asked the replica itself, the compiler might copy all of it.
    private(set) var pulses = ReplicaPulses()
    private(set) var slots: SortedMap<ReplicaGroupID, Slot> = SortedMap()
    /// The groups whose replica was removed from this node, each with that replica's last term.
    private var removals: SortedMap<ReplicaGroupID, Term> = SortedMap()
    /// For each membership replica, its counts of erased accounts and of installed snapshots at the
    /// last `takeErasures`.
    private var erasuresSeen: [(count: Int, installations: Int)] = []
    /// Whether a replica that has since been removed erased an account that `takeErasures` has not
    /// reported yet.
    private var hasErased = false
    /// Whether a request has arrived since the replicas last handled their queued requests, which
    /// they do near the end of each loop iteration.
    public var isAsked = false
    /// Whether a request was refused as overloaded since the replicas last handled their queued
    /// requests.
    public var isOverloaded = false
    /// Limits the snapshots that all replicas send together.
    private var snapshotLimiter: SnapshotRateLimiter
    private var directives = DirectiveQueue<ReplicaDirective>()
    private var batches = DirectiveQueue<Batch>()

    /// - Parameter snapshotBytesPerSecondMaximum: of all replicas together; 0 for no limit.
    public init(snapshotBytesPerSecondMaximum: Int) {
        snapshotLimiter = SnapshotRateLimiter(
            bytesPerSecondMaximum: snapshotBytesPerSecondMaximum)
    }

    public var groups: [ReplicaGroupID] { slots.keys }

    /// The groups that this node leads, in ascending order.
    public var ledGroups: [ReplicaGroupID] { pulses.led }

    /// The membership and message groups that this node leads and that have not been split, in
    /// ascending order.
    public var servedGroups: [ReplicaGroupID] { pulses.served }

    /// The groups whose replicas have commands or queries to handle at the end of this loop
    /// iteration, in ascending order.
    public var queuedGroups: [ReplicaGroupID] { pulses.queued }

    /// The groups that need `timeAdvanced` now, ascending.
    public mutating func takeDueGroups(at now: Instant) -> [ReplicaGroupID] {
        pulses.takeDue(at: now)
    }

    /// The membership groups with a replica here, including split ones, in ascending order.
    public var membershipGroups: [ReplicaGroupID] {
        membership.indices.map { membership.span[$0].group }
    }

    // MARK: Directives

    /// Also true if a replica handled an event without a directive: it may have applied entries.
    public var hasDirectives: Bool { !batches.isEmpty }

    /// Takes the directives of all replicas, in order. Call `takeBatches` with it.
    public mutating func takeDirectives() -> [ReplicaDirective] { directives.take() }

    /// Takes the batches, which say to which group each directive belongs.
    public mutating func takeBatches() -> [Batch] { batches.take() }

    /// Takes back the arrays of `takeDirectives` and `takeBatches`, to reuse their memory.
    public mutating func reuse(_ taken: consuming [ReplicaDirective], _ batches: consuming [Batch])
    {
        directives.reuse(taken)
        self.batches.reuse(batches)
    }

    private mutating func endBatch(of group: ReplicaGroupID) {
        batches.append(Batch(group: group, end: directives.waiting.count))
        updatePulse(of: group)
    }

    private mutating func updatePulse(of group: ReplicaGroupID) {
        let pulse: ReplicaPulse? =
            switch slots[group] {
            case .coordination: coordination[0].pulse
            case .membership(let index): membership[index].pulse
            case .messages(let index): messages[index].pulse
            case nil: nil
            }
        pulses.set(pulse, of: group)
    }

    // MARK: Adding and removing replicas

    public mutating func add(_ replica: ReplicaInstance<CoordinationMachine>) {
        slots[replica.group] = .coordination
        coordination = [replica]
        updatePulse(of: replica.group)
    }

    public mutating func add(_ replica: ReplicaInstance<MembershipMachine>) {
        let place = membership.firstIndex { $0.group > replica.group } ?? membership.count
        membership.insert(replica, at: place)
        erasuresSeen.insert((replica.machine.erasuresCount, replica.installationsCount), at: place)
        renumber()
        updatePulse(of: replica.group)
    }

    public mutating func add(_ replica: ReplicaInstance<MessageMachine>) {
        let place = messages.firstIndex { $0.group > replica.group } ?? messages.count
        messages.insert(replica, at: place)
        renumber()
        updatePulse(of: replica.group)
    }

    /// Removes the group's replica, and returns a result for each request that was waiting for it.
    /// The replica is returned too, so that a worker thread can free it: that takes time for each
    /// account and chat.
    public mutating func remove(
        _ group: ReplicaGroupID
    ) -> (results: [(Requester, RequestResult)], replica: (any Sendable)?) {
        var (last, removed): ([ReplicaDirective], (any Sendable)?) = ([], nil)
        switch slots[group] {
        case .coordination: coordination[0].abandon(into: &last)
        case .membership(let index): membership[index].abandon(into: &last)
        case .messages(let index): messages[index].abandon(into: &last)
        case nil: break
        }
        recoveredRemoval(of: group, in: raft(of: group)?.term ?? .zero)
        switch slots.removeValue(forKey: group) {
        case .coordination: removed = coordination.removeLast()
        case .membership(let index):
            hasErased = takeErasures()
            removed = membership.remove(at: index)
            erasuresSeen.remove(at: index)
        case .messages(let index): removed = messages.remove(at: index)
        case nil: break
        }
        renumber()
        updatePulse(of: group)
        var results: [(Requester, RequestResult)] = []
        for case .reply(let requester, let result) in last { results.append((requester, result)) }
        return (results, removed)
    }

    /// Records that this node's replica of the group was removed in `term`: just now, or before the
    /// node's start according to its write-ahead log.
    public mutating func recoveredRemoval(of group: ReplicaGroupID, in term: Term) {
        removals[group] = max(removals[group] ?? .zero, term)
    }

    /// Whether the group's last replica here was removed.
    public func wasRemoved(_ group: ReplicaGroupID) -> Bool {
        removals[group] != nil && !hasReplica(of: group)
    }

    /// Whether a leader of `term` that sends to this node expects a replica that does not exist.
    /// False for a leader from before the replica's removal, which may not know of the removal yet.
    public func lacksReplica(of group: ReplicaGroupID, forLeaderIn term: Term) -> Bool {
        !hasReplica(of: group) && term >= removals[group] ?? .zero
    }

    /// Whether the group's last committed configuration, or a later one, contains this node's
    /// replica.
    public func isMember(of group: ReplicaGroupID) -> Bool {
        var isMember = false
        readRaft(of: group) { isMember = !$0.isOutside }
        return isMember
    }

    /// Sets the replica's priority in elections: 255 campaigns first, 0 last.
    public mutating func setPriority(_ priority: UInt8, in group: ReplicaGroupID) {
        switch slots[group] {
        case .coordination: coordination[0].setPriority(priority)
        case .membership(let index): membership[index].setPriority(priority)
        case .messages(let index): messages[index].setPriority(priority)
        case nil: break
        }
        updatePulse(of: group)
    }

    /// Tells the replica how slow the group's voters are, so that it can adjust its timeouts.
    public mutating func setDelays(_ delays: RaftDelays, in group: ReplicaGroupID) {
        switch slots[group] {
        case .coordination: coordination[0].setDelays(delays)
        case .membership(let index): membership[index].setDelays(delays)
        case .messages(let index): messages[index].setDelays(delays)
        case nil: break
        }
    }

    /// Whether any replica is encoding or writing a snapshot, or waits to begin one.
    public var areKeepingSnapshots: Bool {
        coordination.readFirst { $0.isKeepingSnapshot } == true
            || membership.span.indices.contains { membership.span[$0].isKeepingSnapshot }
            || messages.span.indices.contains { messages.span[$0].isKeepingSnapshot }
    }

    private mutating func renumber() {
        for index in membership.indices { slots[membership[index].group] = .membership(index) }
        for index in messages.indices { slots[messages[index].group] = .messages(index) }
    }

    // MARK: Effects

    public mutating func takeMessageEffects(
        of group: ReplicaGroupID, into changes: inout [AppliedEffect<AppliedChange>]
    ) {
        guard case .messages(let index)? = slots[group] else { return }
        messages[index].takeEffects(into: &changes)
    }

    /// Takes the unread counts that this node's replica has computed for users' app icons.
    public mutating func takeBadges(of group: ReplicaGroupID) -> [BadgeShare] {
        guard case .messages(let index)? = slots[group] else { return [] }
        return messages[index].takeFromMachine { $0.takeBadges() }
    }

    /// Passes the replica the answer that a worker thread has read from the history files, so that
    /// the state machine can cache it.
    public mutating func keep(
        _ answer: Bytes, of reading: any HistoryReading, in group: ReplicaGroupID
    ) {
        guard case .messages(let index)? = slots[group] else { return }
        messages[index].keep(answer, of: reading)
    }

    /// The command to propose, from what a worker thread has read for a lookup. The state machine
    /// may cache the rest.
    public mutating func takeCommand(
        from result: Bytes, of reading: any HistoryReading, in group: ReplicaGroupID
    ) -> Bytes {
        guard case .messages(let index)? = slots[group] else { return result }
        return messages[index].takeFromMachine { $0.takeCommand(from: result, of: reading) }
    }

    public mutating func takeMembershipEffects(
        of group: ReplicaGroupID
    ) -> [AppliedEffect<MembershipEffect>] {
        guard case .membership(let index)? = slots[group] else { return [] }
        return membership[index].takeEffects()
    }

    /// Whether a replica of a membership group may have erased an account since the last call. An
    /// installed snapshot with any erasure counts, because it does not tell which are new.
    public mutating func takeErasures() -> Bool {
        defer { hasErased = false }
        for index in membership.indices {
            let now = membership.read(at: index) {
                ($0.machine.erasuresCount, $0.installationsCount)
            }
            guard now != erasuresSeen[index] else { continue }
            erasuresSeen[index] = now
            if now.0 > 0 { hasErased = true }
        }
        return hasErased
    }

    public mutating func takeCoordinationEffects() -> [CoordinationEffect] {
        coordination.isEmpty ? [] : coordination[0].takePlainEffects()
    }

    // MARK: Requests

    /// A sender is told which recipients are offline. This removes those who hide that from the
    /// sender, for example by a block. Returns the recipients that no replica on this node can
    /// check, who also stay in `recipients`.
    public mutating func removeBlockers(
        of sender: UserID, in chat: ChatID, from recipients: inout [UserID],
        _ accounts: PartitionMap
    ) -> [UserID] {
        // Usually one membership group has all accounts.
        if accounts.shardsCount == 1 {
            let group: ReplicaGroupID = accounts.group(of: ShardID(0))
            return tryRemovingBlockers(of: sender, in: chat, from: &recipients, by: group)
                ? [] : recipients
        }
        var (unchecked, shown) = ([UserID](), [UserID]())
        for recipient in recipients {
            var one = [recipient]
            let group: ReplicaGroupID = accounts.accountsGroup(of: recipient)
            if !tryRemovingBlockers(of: sender, in: chat, from: &one, by: group) {
                unchecked += one
            }
            shown += one
        }
        recipients = shown
        return unchecked
    }

    /// Returns whether this node's replica of `group` knows the current blocks. The replica of a
    /// split group does not, because later blocks go to its successors.
    private mutating func tryRemovingBlockers(
        of sender: UserID, in chat: ChatID, from recipients: inout [UserID],
        by group: ReplicaGroupID
    ) -> Bool {
        guard case .membership(let index)? = slots[group] else { return false }
        return membership[index].tryRemovingBlockers(of: sender, in: chat, from: &recipients)
            && !hasEnded(group)
    }

    /// - Parameter needsReply: false if the requester wants a reply only when the command fails.
    ///   Only the coordination group supports that.
    public mutating func propose(
        _ command: Bytes, for requester: Requester, in group: ReplicaGroupID,
        needsReply: Bool = true
    ) {
        isAsked = true
        switch slots[group] {
        case .coordination:
            coordination[0].propose(command, for: requester, needsReply: needsReply)
        case .membership(let index): membership[index].propose(command, for: requester)
        case .messages(let index): messages[index].propose(command, for: requester)
        case nil: return
        }
        pulses.recordRequest(to: group)
    }

    public mutating func ask(
        _ query: Bytes, for requester: Requester, in group: ReplicaGroupID,
        confirmedBy confirmation: LeaderConfirmation?
    ) {
        isAsked = true
        switch slots[group] {
        case .coordination: coordination[0].ask(query, for: requester, confirmedBy: confirmation)
        case .membership(let index):
            membership[index].ask(query, for: requester, confirmedBy: confirmation)
        case .messages(let index):
            messages[index].ask(query, for: requester, confirmedBy: confirmation)
        case nil: return
        }
        pulses.recordRequest(to: group)
    }

    /// What this node's replica can confirm to the leader on `node`, for a query that is sent now.
    public mutating func confirmation(
        of node: NodeID, in group: ReplicaGroupID
    ) -> LeaderConfirmation? {
        switch slots[group] {
        case .coordination: return coordination[0].confirmation(of: node)
        case .membership(let index): return membership[index].confirmation(of: node)
        case .messages(let index): return messages[index].confirmation(of: node)
        case nil: return nil
        }
    }

    /// Begins to change the group's Raft configuration.
    ///
    /// - Parameter unableToStore: the nodes whose disks are full or hang.
    public mutating func change(
        _ group: ReplicaGroupID, _ change: ConfigurationChange, unableToStore: [NodeID] = [],
        at now: Instant
    ) -> ConfigurationChangeOutcome {
        defer { endBatch(of: group) }
        return switch slots[group] {
        case .coordination:
            coordination[0].change(
                change, unableToStore: unableToStore, at: now, into: &directives.waiting)
        case .membership(let index):
            membership[index].change(
                change, unableToStore: unableToStore, at: now, into: &directives.waiting)
        case .messages(let index):
            messages[index].change(
                change, unableToStore: unableToStore, at: now, into: &directives.waiting)
        case nil: .refused(.notLeader(leader: nil))
        }
    }

    public mutating func transferLeadership(
        of group: ReplicaGroupID, to node: NodeID, at now: Instant
    ) -> TransferOutcome {
        defer { endBatch(of: group) }
        return switch slots[group] {
        case .coordination:
            coordination[0].transferLeadership(to: node, at: now, into: &directives.waiting)
        case .membership(let index):
            membership[index].transferLeadership(to: node, at: now, into: &directives.waiting)
        case .messages(let index):
            messages[index].transferLeadership(to: node, at: now, into: &directives.waiting)
        case nil: .refused(.notLeader(leader: nil))
        }
    }

    public mutating func handle(
        _ event: ReplicaEvent, in group: ReplicaGroupID, at now: Instant
    ) {
        switch slots[group] {
        case .coordination: coordination[0].handle(event, at: now, into: &directives.waiting)
        case .membership(let index):
            membership[index].handle(event, at: now, into: &directives.waiting)
        case .messages(let index):
            messages[index].handle(event, at: now, into: &directives.waiting)
        case nil: return
        }
        endBatch(of: group)
    }

    // MARK: Sending snapshots

    /// A replica wants to send a piece of a snapshot. `nextPiece` says when it may.
    public mutating func queuePiece(bytes: Int, to member: RaftMember, of group: ReplicaGroupID) {
        snapshotLimiter.wait(
            SnapshotRateLimiter.Ticket(group: group, member: member, bytes: bytes))
    }

    /// The next piece that the limit lets through now.
    public mutating func nextPiece(at now: Instant) -> (group: ReplicaGroupID, member: RaftMember)?
    {
        snapshotLimiter.next(at: now).map { ($0.group, $0.member) }
    }

    public mutating func discardPieces(to node: NodeID) { snapshotLimiter.forget(node) }

    public var nextPieceDeadline: Instant? { snapshotLimiter.nextDeadline }
}

extension ReplicaInstance<MembershipMachine> {
    /// Removes the recipients who hide from `sender` that they are offline. Does nothing and
    /// returns false if the replica is not a voter yet, because it may then be arbitrarily far
    /// behind.
    ///
    /// The method is mutating only so that the replica is not copied for each message.
    fileprivate mutating func tryRemovingBlockers(
        of sender: UserID, in chat: ChatID, from recipients: inout [UserID]
    )
        -> Bool
    {
        guard isLeader || raft.configuration.isVoter(raft.identity.member) else { return false }
        machine.removeBlockers(of: sender, in: chat, from: &recipients)
        return true
    }
}
