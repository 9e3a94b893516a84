public import Base
import ChatTypes
public import ClusterRequests
import Membership
public import NodeReplicas
public import Placement
public import Replication
import Settings

/// An `OutboxDispatcher` for each membership group that this node leads or has led. A dispatcher
/// sends the changes in its group's outbox to the chats' message groups. An iteration of the event
/// loop visits only the dispatchers that have work.
public struct Outboxes: Sendable {
    private var dispatchers: SortedMap<ReplicaGroupID, OutboxDispatcher> = SortedMap()
    /// The membership groups whose outboxes this node is sending. A group leaves the list when it
    /// is split, so the list never has both a parent and its successor. Each chat therefore belongs
    /// to at most one of these groups.
    private var sending: [GroupShare] = []
    /// The groups whose dispatchers have directives.
    private var busy: [ReplicaGroupID] = []
    /// The groups whose replica has left this node. Their dispatchers are dropped once they are
    /// idle.
    private var removed: [ReplicaGroupID] = []
    private var deadlines = DeadlineQueue<ReplicaGroupID>()

    public init() {}

    // MARK: Directives

    public var hasDirectives: Bool { !busy.isEmpty }

    /// Takes the directives of one group. Call it only if there are some.
    public mutating func takeDirectives(
        following partitions: PartitionMap
    ) -> (group: ReplicaGroupID, directives: [OutboxDispatcher.Directive]) {
        let group = busy.removeFirst()
        let taken = dispatchers.update(group) {
            $0.follow(partitions)
            return $0.takeDirectives()
        }
        if removed.contains(group) { dropIfIdle(group) }
        return (group, taken ?? [])
    }

    /// Takes back the array from `takeDirectives`, to reuse its memory.
    public mutating func reuse(
        _ taken: consuming [OutboxDispatcher.Directive], of group: ReplicaGroupID
    ) {
        dispatchers[group]?.reuse(taken)
    }

    /// Calls the group's dispatcher, if it has one.
    public mutating func call(_ group: ReplicaGroupID, _ body: (inout OutboxDispatcher) -> Void) {
        let change = dispatchers.update(group) { dispatcher in
            let before = dispatcher.nextDeadline
            body(&dispatcher)
            return (dispatcher.hasDirectives, before, dispatcher.nextDeadline)
        }
        guard let (hasDirectives, before, deadline) = change else { return }
        if hasDirectives, !busy.contains(group) { busy.append(group) }
        guard deadline != before else { return }
        if let deadline {
            deadlines.set(group, atNanoseconds: deadline.nanoseconds)
        } else {
            _ = deadlines.cancel(group)
        }
    }

    /// Takes a message group's response to a change.
    public mutating func changeApplied(
        _ response: ClusterResponse, to chat: ChatID, version: UInt64, at now: Instant
    ) {
        guard let group = group(of: chat) else { return }
        call(group) { $0.changeApplied(response, to: chat, version: version, at: now) }
    }

    /// Takes the membership group's response to the removal of an applied change from its outbox.
    public mutating func recordRemoved(
        _ response: ClusterResponse, of chat: ChatID, version: UInt64, at now: Instant
    ) {
        guard let group = group(of: chat) else { return }
        call(group) { $0.recordRemoved(response, of: chat, version: version, at: now) }
    }

    /// The membership group from which this node sends the chat's changes, if any. The node's
    /// partition map cannot tell, because it may still name a group that was split.
    public func group(of chat: ChatID) -> ReplicaGroupID? {
        let partition = PartitionID.inAccounts(chat)
        return sending.first { $0.partitions.contains(partition) }?.group
    }

    /// A *decision* is a membership command whose caller waits until the chat's message group has
    /// applied the change. This passes the membership group's result to the group's dispatcher,
    /// which then replies to the requester. Returns false if the result belongs to another kind of
    /// request.
    public mutating func takes(
        _ result: RequestResult, for requester: Requester, in group: ReplicaGroupID
    ) -> Bool {
        var isDecision = false
        call(group) {
            isDecision = $0.awaitsDecision(for: requester)
            if isDecision { $0.decided(result, for: requester) }
        }
        return isDecision
    }

    // MARK: Leadership

    /// Call it when a decision is proposed, so that `takes` recognises its result.
    public mutating func proposed(by requester: Requester, in group: ReplicaGroupID) {
        open(group)
        call(group) { $0.proposed(by: requester) }
    }

    public mutating func leadershipBegan(of group: ReplicaGroupID) {
        guard GroupNumbers.storesAccounts(group) else { return }
        open(group)
        call(group) { $0.leadershipBegan() }
    }

    private mutating func open(_ group: ReplicaGroupID) {
        removed.removeAll { $0 == group }
        if dispatchers.update(group, { _ in true }) == nil {
            dispatchers[group] = OutboxDispatcher()
        }
    }

    /// Call it when the replica has applied entries: its group may have been split, or it may have
    /// caught up. A new leader has caught up when it has applied an entry of its own term. Before
    /// that its outbox may be outdated, so it sends nothing.
    public mutating func follow(
        _ group: ReplicaGroupID, in replicas: ReplicaSet, _ partitions: PartitionMap
    ) {
        guard replicas.end(of: group) == nil else {
            sending.removeAll { $0.group == group }
            return call(group) { $0.groupEnded() }
        }
        guard dispatchers.update(group, { $0.isCatchingUp }) == true else { return }
        var isCaughtUp = replicas.isCaughtUpLeader(of: group)
        if isPlanted(.outboxSentInReplay) { isCaughtUp = true }
        guard isCaughtUp,
            let (range, chats) = replicas.withMembership(
                of: group, { ($0.partitions, $0.chatsInOutbox) })
        else { return }
        sending.removeAll { $0.group == group }
        sending.append(GroupShare(group, partitions: range))
        call(group) { $0.caughtUp(outbox: chats, partitions: partitions) }
    }

    public mutating func leadershipEnded(of group: ReplicaGroupID, in replicas: ReplicaSet) {
        sending.removeAll { $0.group == group }
        call(group) { $0.leadershipEnded() }
        guard !replicas.hasReplica(of: group) else { return }
        removed.append(group)
        dropIfIdle(group)
    }

    private mutating func dropIfIdle(_ group: ReplicaGroupID) {
        guard dispatchers[group]?.isIdle != false else { return }
        dispatchers[group] = nil
        removed.removeAll { $0 == group }
    }

    // MARK: Time

    public var nextDeadline: Instant? {
        deadlines.earliestNanoseconds.map(Instant.init(nanoseconds:))
    }

    public mutating func timeDidAdvance(to now: Instant) {
        while let group = deadlines.popDue(atNanoseconds: now.nanoseconds) {
            call(group) { $0.timeDidAdvance(to: now) }
        }
    }
}
