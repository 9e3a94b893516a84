import Placement
import Base
import ChatTypes
import Coordination
import LogStorage
import Membership
import Messages
import Raft
import Replication
import Settings

/// The replicas of this node, one for each group at most, and what they want done.
///
/// Each is changed where it is: a copy of a replica would copy its state at the next change.
package struct ReplicaSet: Sendable {
    private enum Slot: Sendable {
        case coordination
        case membership(Int)
        case messages(Int)
    }

    /// The directives that one replica gave for one event end before `end`.
    package struct Batch: Sendable {
        package var group: ReplicaGroupID
        package var end: Int
    }

    private let byAddress = PassedByAddress()
    // Replicas have kilobytes of fields. Arrays keep them on the heap, so the node stays small.
    // Read them through `span`: a subscript of the array may copy one.
    private var coordination: [ReplicaInstance<CoordinationMachine>] = []
    private var membership: [ReplicaInstance<MembershipMachine>] = []
    private(set) var messages: [ReplicaInstance<MessageMachine>] = []
    /// What each turn asks. To ask a replica itself, the compiler may copy all of it.
    private var pulses: SortedMap<ReplicaGroupID, ReplicaPulse> = SortedMap()
    private var slots: SortedMap<ReplicaGroupID, Slot> = SortedMap()
    /// Groups that had a replica here, and the last term that it knew when it was removed.
    private var removals: SortedMap<ReplicaGroupID, Term> = SortedMap()
    /// What each replica of a membership group had counted at the last `takeErasures`.
    private var erasuresSeen: [(count: Int, installations: Int)] = []
    /// Whether a request has come since the replicas last ended a turn.
    var isAsked = false
    /// Whether a request was refused as too many since then.
    var isOverloaded = false
    /// Limits the snapshots that all replicas send together.
    private var snapshotLimiter: SnapshotRateLimiter
    private var directives = DirectiveQueue<ReplicaDirective>()
    private var batches = DirectiveQueue<Batch>()

    /// - Parameter snapshotBytesPerSecondMaximum: of all replicas together; 0 for no limit.
    package init(snapshotBytesPerSecondMaximum: Int) {
        snapshotLimiter = SnapshotRateLimiter(
            bytesPerSecondMaximum: snapshotBytesPerSecondMaximum)
    }

    var groups: [ReplicaGroupID] { slots.keys }

    /// Those with a replica here, also ended ones, ascending.
    var membershipGroups: [ReplicaGroupID] { membership.indices.map { membership.span[$0].group } }

    // MARK: Directives

    /// Also true if a replica handled an event without a directive: it may have applied entries.
    package var hasDirectives: Bool { !batches.isEmpty }

    /// The directives in order, and the groups that they are of.
    package mutating func takeDirectives() -> (directives: [ReplicaDirective], batches: [Batch]) {
        (directives.take(), batches.take())
    }

    package mutating func reuse(_ taken: consuming [ReplicaDirective], _ batches: consuming [Batch])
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
        pulses[group] = pulse
    }

    // MARK: Replicas that come and go

    mutating func add(_ replica: ReplicaInstance<CoordinationMachine>) {
        slots[replica.group] = .coordination
        coordination = [replica]
        updatePulse(of: replica.group)
    }

    mutating func add(_ replica: ReplicaInstance<MembershipMachine>) {
        let place = membership.firstIndex { $0.group > replica.group } ?? membership.count
        membership.insert(replica, at: place)
        erasuresSeen.insert((replica.machine.erasuresCount, replica.installationsCount), at: place)
        renumber()
        updatePulse(of: replica.group)
    }

    package mutating func add(_ replica: ReplicaInstance<MessageMachine>) {
        let place = messages.firstIndex { $0.group > replica.group } ?? messages.count
        messages.insert(replica, at: place)
        renumber()
        updatePulse(of: replica.group)
    }

    /// Removes the group's replica. The results are for everybody who waits for it.
    package mutating func remove(_ group: ReplicaGroupID) -> [(Requester, RequestResult)] {
        var last: [ReplicaDirective] = []
        switch slots[group] {
        case .coordination: coordination[0].abandon(into: &last)
        case .membership(let index): membership[index].abandon(into: &last)
        case .messages(let index): messages[index].abandon(into: &last)
        case nil: break
        }
        recoveredRemoval(of: group, in: raft(of: group)?.term ?? .zero)
        switch slots.removeValue(forKey: group) {
        case .coordination: coordination = []
        case .membership(let index):
            membership.remove(at: index)
            erasuresSeen.remove(at: index)
        case .messages(let index): messages.remove(at: index)
        case nil: break
        }
        renumber()
        updatePulse(of: group)
        var results: [(Requester, RequestResult)] = []
        for case .reply(let requester, let result) in last { results.append((requester, result)) }
        return results
    }

    /// The log says that a replica of the group was removed from this node.
    mutating func recoveredRemoval(of group: ReplicaGroupID, in term: Term) {
        removals[group] = max(removals[group] ?? .zero, term)
    }

    /// Whether the group's last replica here was removed.
    package func wasRemoved(_ group: ReplicaGroupID) -> Bool {
        removals[group] != nil && !hasReplica(of: group)
    }

    /// Whether a leader that writes to a replica here counts on one that is gone. A leader of an
    /// earlier term may not know of a removal yet.
    func lacksReplica(of group: ReplicaGroupID, forLeaderIn term: Term) -> Bool {
        !hasReplica(of: group) && term >= removals[group] ?? .zero
    }

    /// Whether a configuration that may be in force contains this node's replica.
    func isMember(of group: ReplicaGroupID) -> Bool {
        raft(of: group)?.isOutside == false
    }

    /// 255 campaigns first, 0 last.
    mutating func setPriority(_ priority: UInt8, in group: ReplicaGroupID) {
        switch slots[group] {
        case .coordination: coordination[0].setPriority(priority)
        case .membership(let index): membership[index].setPriority(priority)
        case .messages(let index): messages[index].setPriority(priority)
        case nil: break
        }
        updatePulse(of: group)
    }

    /// Whether any replica encodes or writes a snapshot.
    var areKeepingSnapshots: Bool {
        coordination.readFirst { $0.isKeepingSnapshot } == true
            || membership.span.indices.contains { membership.span[$0].isKeepingSnapshot }
            || messages.span.indices.contains { messages.span[$0].isKeepingSnapshot }
    }

    private mutating func renumber() {
        for index in membership.indices { slots[membership[index].group] = .membership(index) }
        for index in messages.indices { slots[messages[index].group] = .messages(index) }
    }

    // MARK: State

    func raft(of group: ReplicaGroupID) -> RaftInstance? {
        switch slots[group] {
        case .coordination: coordination.span[0].raft
        case .membership(let index): membership.span[index].raft
        case .messages(let index): messages.span[index].raft
        case nil: nil
        }
    }

    /// Shows `body` the replica's Raft without copying it.
    func readRaft(of group: ReplicaGroupID, _ body: (RaftInstance) -> Void) {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { body($0.raft) }
        case .membership(let index): membership.read(at: index) { body($0.raft) }
        case .messages(let index): messages.read(at: index) { body($0.raft) }
        case nil: return
        }
    }

    /// The replica's own id, asked for each message of a replica: `raft(of:)` would copy its state.
    func replicaID(of group: ReplicaGroupID) -> ReplicaID? {
        switch slots[group] {
        case .coordination: coordination.span[0].raft.identity.replica
        case .membership(let index): membership.span[index].raft.identity.replica
        case .messages(let index): messages.span[index].raft.identity.replica
        case nil: nil
        }
    }

    package func isLeader(of group: ReplicaGroupID) -> Bool { pulses[group]?.isLeader ?? false }

    /// Whether this node leads the group and has applied an entry of its own term. Before that, as
    /// after a crash, its state may be as old as its last snapshot.
    func isCaughtUpLeader(of group: ReplicaGroupID) -> Bool {
        guard isLeader(of: group) else { return false }
        return switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.hasAppliedOwnTerm }
        case .membership(let index): membership.read(at: index) { $0.hasAppliedOwnTerm }
        case .messages(let index): messages.read(at: index) { $0.hasAppliedOwnTerm }
        case nil: false
        }
    }

    /// Nil while the replica here has not applied an end, and without a replica.
    func end(of group: ReplicaGroupID) -> GroupEnd? {
        pulses[group]?.endIndex == nil ? nil : loggedRules(of: group)?.end
    }

    func isBackedUp(_ group: ReplicaGroupID) -> Bool { pulses[group]?.isBackedUp ?? false }

    func runSources(of group: ReplicaGroupID) -> [RaftMember] {
        if case .messages(let index)? = slots[group] {
            messages.read(at: index) { $0.runSources }
        } else {
            []
        }
    }

    func leader(of group: ReplicaGroupID) -> NodeID? { pulses[group]?.leader }

    func applied(of group: ReplicaGroupID) -> LogIndex {
        switch slots[group] {
        case .coordination: coordination.span[0].applied
        case .membership(let index): membership.span[index].applied
        case .messages(let index): messages.span[index].applied
        case nil: .zero
        }
    }

    func lastIndex(of group: ReplicaGroupID) -> LogIndex {
        switch slots[group] {
        case .coordination: coordination.span[0].raft.lastIndex
        case .membership(let index): membership.span[index].raft.lastIndex
        case .messages(let index): messages.span[index].raft.lastIndex
        case nil: .zero
        }
    }

    func stateBytes(of group: ReplicaGroupID) -> Int {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.stateBytes }
        case .membership(let index): membership.read(at: index) { $0.stateBytes }
        case .messages(let index): messages.read(at: index) { $0.stateBytes }
        case nil: 0
        }
    }

    /// What decides about a split, besides the runs. The coordination group never splits.
    func sizes(of group: ReplicaGroupID) -> (snapshotBytes: Int, attachmentBytes: Int) {
        switch slots[group] {
        case .membership(let index): membership.read(at: index) { ($0.snapshotBytes, 0) }
        case .messages(let index):
            messages.read(at: index) { ($0.snapshotBytes, $0.machine.attachmentBytes) }
        case .coordination, nil: (0, 0)
        }
    }

    /// Of the last snapshots of all replicas.
    var snapshotBytes: Int {
        let accounts = membership.indices.reduce(0) { $0 + membership.span[$1].snapshotBytes }
        let tree = coordination.readFirst { $0.snapshotBytes } ?? 0
        return messages.indices.reduce(accounts + tree) { $0 + messages.span[$1].snapshotBytes }
    }

    /// The rules in a group's log; nil if it has none yet, or if no replica is here.
    func loggedRules(of group: ReplicaGroupID) -> MachineRules? {
        switch slots[group] {
        case .coordination: coordination.span[0].loggedRules
        case .membership(let index): membership.span[index].loggedRules
        case .messages(let index): messages.span[index].loggedRules
        case nil: nil
        }
    }

    /// The latest revision of the settings that any log here has followed.
    var latestRevision: UInt64 {
        groups.reduce(0) { max($0, loggedRules(of: $1)?.revision ?? 0) }
    }

    func digest(of group: ReplicaGroupID) -> UInt64 {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.machine.digest }
        case .membership(let index): membership.read(at: index) { $0.machine.digest }
        case .messages(let index): messages.read(at: index) { $0.machine.digest }
        case nil: 0
        }
    }

    /// The state of a membership group or of a message group, for a backup.
    func captured(_ group: ReplicaGroupID) -> CapturedState? {
        switch slots[group] {
        case .membership(let index): membership.span[index].captured
        case .messages(let index): messages.span[index].captured
        case .coordination, nil: nil
        }
    }

    /// Whether a replica has stopped for good, see `ReplicaInstance.isStopped`.
    var hasStopped: Bool {
        coordination.readFirst { $0.isStopped } == true
            || membership.span.indices.contains { membership.span[$0].isStopped }
            || messages.span.indices.contains { messages.span[$0].isStopped }
    }

    package func hasReplica(of group: ReplicaGroupID) -> Bool { slots[group] != nil }

    package var nextDeadline: Instant? {
        var earliest: Instant?
        for pulse in pulses.values {
            guard let deadline = pulse.nextDeadline else { continue }
            earliest = earliest.map { min($0, deadline) } ?? deadline
        }
        return earliest
    }

    /// The answer of this node's state machine, which may lag behind the leader's.
    func answer(_ query: Bytes, of group: ReplicaGroupID) -> Bytes? {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.machine.answer(query) }
        case .membership(let index): membership.read(at: index) { $0.machine.answer(query) }
        case .messages(let index): messages.read(at: index) { $0.machine.answer(query) }
        case nil: nil
        }
    }

    /// Shows `body` the state machine of a message group without copying it.
    func withMachine<Result>(
        of group: ReplicaGroupID, _ body: (borrowing MessageMachine) -> Result
    ) -> Result? {
        guard case .messages(let index)? = slots[group] else { return nil }
        return messages.read(at: index) { body($0.machine) }
    }

    /// The same for a membership group.
    func withMembership<Result>(
        of group: ReplicaGroupID, _ body: (borrowing MembershipMachine) -> Result
    ) -> Result? {
        guard case .membership(let index)? = slots[group] else { return nil }
        return membership.read(at: index) { body($0.machine) }
    }

    /// The chat's next change in the outbox, as this node's replica has it.
    func nextChange(of chat: ChatID, in group: ReplicaGroupID) -> MembershipChange? {
        readMembership(of: group) { $0.nextChange(of: chat) }
    }

    /// Returns false if the group of a recipient has no replica here. That recipient stays.
    mutating func removeBlockers(
        of sender: UserID, from recipients: inout [UserID], in accounts: PartitionMap
    ) -> Bool {
        if accounts.shardsCount == 1 {
            guard case .membership(let index)? = slots[accounts.group(of: ShardID(0))] else {
                return false
            }
            membership[index].removeBlockers(of: sender, from: &recipients)
            return true
        }
        var (isKnown, shown) = (true, [UserID]())
        for recipient in recipients {
            var one = [recipient]
            if case .membership(let index)? = slots[accounts.accountsGroup(of: recipient)] {
                membership[index].removeBlockers(of: sender, from: &one)
            } else {
                isKnown = false
            }
            shown += one
        }
        recipients = shown
        return isKnown
    }

    /// Whether the replica has something to propose or to ask at the end of the turn.
    mutating func hasQueued(in group: ReplicaGroupID) -> Bool {
        switch slots[group] {
        case .coordination: coordination[0].hasQueued
        case .membership(let index): membership[index].hasQueued
        case .messages(let index): messages[index].hasQueued
        case nil: false
        }
    }

    // MARK: Effects

    mutating func takeMessageEffects(
        of group: ReplicaGroupID
    ) -> [AppliedEffect<AppliedChange>] {
        guard case .messages(let index)? = slots[group] else { return [] }
        return messages[index].takeEffects()
    }

    mutating func takeMembershipEffects(
        of group: ReplicaGroupID
    ) -> [AppliedEffect<MembershipEffect>] {
        guard case .membership(let index)? = slots[group] else { return [] }
        return membership[index].takeEffects()
    }

    /// Whether a replica of a membership group may have erased an account since the last call.
    /// A received snapshot does not tell which of its erasures are new.
    mutating func takeErasures() -> Bool {
        var hasErased = false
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

    // MARK: Requests

    package mutating func propose(
        _ command: Bytes, for requester: Requester, in group: ReplicaGroupID
    ) {
        isAsked = true
        switch slots[group] {
        case .coordination:
            // Effects tell clients, and the leader itself, that their commands were applied.
            let needsReply = !CoordinationServer.isProposal(requester.request)
            coordination[0].propose(command, for: requester, needsReply: needsReply)
        case .membership(let index): membership[index].propose(command, for: requester)
        case .messages(let index): messages[index].propose(command, for: requester)
        case nil: break
        }
    }

    mutating func ask(_ query: Bytes, for requester: Requester, in group: ReplicaGroupID) {
        isAsked = true
        switch slots[group] {
        case .coordination: coordination[0].ask(query, for: requester)
        case .membership(let index): membership[index].ask(query, for: requester)
        case .messages(let index): messages[index].ask(query, for: requester)
        case nil: break
        }
    }

    mutating func change(
        _ group: ReplicaGroupID, _ change: ConfigurationChange, at now: Instant
    ) -> ConfigurationChangeOutcome {
        defer { endBatch(of: group) }
        return switch slots[group] {
        case .coordination:
            coordination[0].change(change, at: now, into: &directives.waiting)
        case .membership(let index):
            membership[index].change(change, at: now, into: &directives.waiting)
        case .messages(let index):
            messages[index].change(change, at: now, into: &directives.waiting)
        case nil: .refused(.notLeader(leader: nil))
        }
    }

    mutating func transferLeadership(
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

    package mutating func handle(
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

    // MARK: Snapshots that leave

    /// A replica wants to send a part of a snapshot. `nextPart` says when it may.
    mutating func queuePart(bytes: Int, to member: RaftMember, of group: ReplicaGroupID) {
        snapshotLimiter.wait(
            SnapshotRateLimiter.Ticket(group: group, member: member, bytes: bytes))
    }

    /// The next part that the limit lets through now.
    mutating func nextPart(at now: Instant) -> (group: ReplicaGroupID, member: RaftMember)? {
        snapshotLimiter.next(at: now).map { ($0.group, $0.member) }
    }

    mutating func discardParts(to node: NodeID) { snapshotLimiter.forget(node) }

    var nextPartDeadline: Instant? { snapshotLimiter.nextDeadline }

    // MARK: Coordination

    var hasTree: Bool { !coordination.isEmpty }

    /// The coordination tree, as this node's replica has it. Do not keep it, or the replica's next
    /// change copies it.
    var tree: CoordinationMachine? { readCoordination { $0.machine } }

    /// Shows `body` the replica of the coordination group without copying it. Nil without one.
    @inline(__always) func readCoordination<Value>(
        _ body: (borrowing ReplicaInstance<CoordinationMachine>) -> Value?
    ) -> Value? {
        coordination.readFirst(body)
    }

    func readMembership<Value>(
        of group: ReplicaGroupID, _ body: (MembershipMachine) -> Value?
    ) -> Value? {
        guard case .membership(let index)? = slots[group] else { return nil }
        return membership.read(at: index) { body($0.machine) }
    }

    /// What a read of the tree must see, if this node leads and has a lease.
    func treeLeaseIndex(at now: Instant) -> LogIndex? {
        readCoordination { $0.leaseReadIndex(at: now) }
    }

    mutating func takeCoordinationEffects() -> [CoordinationEffect] {
        coordination.isEmpty ? [] : coordination[0].takePlainEffects()
    }
}

extension ReplicaInstance<MembershipMachine> {
    /// Mutating, so that the replica is not copied for each message.
    fileprivate mutating func removeBlockers(of sender: UserID, from recipients: inout [UserID]) {
        machine.removeBlockers(of: sender, from: &recipients)
    }
}
