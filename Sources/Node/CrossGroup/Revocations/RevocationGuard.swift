public import Base
public import MembershipWire
public import Replication
import Settings

/// Makes sure that no node accepts a token once the call that revoked it is answered.
///
/// The leader of each membership group streams the group's new revocations to every node, and the
/// nodes acknowledge them. The leader answers the call when all registered nodes have done so:
///
///     committed ──read who is registered──▶ waiting ──all of them acknowledged──▶ answered
///
/// - A starting node first registers in the coordination group, and then reads each group's list of
///   revocations. Until then it serves none of that group's users. The leader first commits, and
///   then reads the registrations. So either the node finds the revocation in the list, or the
///   leader waits for the node.
/// - A node that is cut off rejects clients before its registration ends, so nobody waits for it
///   for longer than its ZooKeeper session lasts.
/// - After a split, a node acknowledges to a successor only when it has received the parent's
///   stream to its end.
public struct RevocationGuard: Sendable {
    public enum Directive: Sendable {
        /// Ask the group for the revocations after this index, and report to `read`.
        case read(ReplicaGroupID, after: LogIndex)
        /// Make the gateway refuse these tokens.
        case revoke([Revocation])
        /// The node has all revocations of these partitions, and only tokens of this token epoch
        /// are valid for them. The token epoch is a number that each token's signature covers, so
        /// an operator *voids* all tokens by changing it. The directive comes when the epoch has
        /// changed, and after a recovery.
        case confirm(TokenEpoch, PartitionRange)
        /// The group has a new token epoch, so it may have been recovered. Make the gateway forget
        /// the log indexes of its revocations, and serve none of the users in `awaitingEpoch`.
        case forgetIndexes(ReplicaGroupID)
        /// This node may serve more users now: see `mayServe` and `unread`.
        case serve
        /// Tell the group's leader that this node has the revocations up to this index.
        /// `isPeriodic` means that no revocation is new, so the message may be delayed.
        case acknowledge(LogIndex, ReplicaGroupID, isPeriodic: Bool)
        /// Ask the coordination group's leader for a read index, and report it to `mustApply`.
        case askTreeIndex(Requester)
        case reply(RequestResult, to: Requester, in: ReplicaGroupID)
    }

    /// A call whose revocation is committed.
    private struct Call: Sendable {
        let requester: Requester
        let group: ReplicaGroupID
        let index: LogIndex
        let result: RequestResult
        var deadline: Instant
        /// The read index of the coordination group: this node knows who is registered once it has
        /// applied the tree up to here. Nil until `mustApply` sets it.
        var treeIndex: LogIndex?
    }

    /// How often `settle` runs while calls are waiting.
    private static let settleInterval: Duration = .milliseconds(100)
    /// After this time the caller is told that the result is unknown. A retry waits again.
    private static let callTimeout: Duration = .seconds(20)
    /// The timeout once the group has been split. It is short, because the caller's node sends
    /// nothing to the successors before it has the answer, and a node that has moved on to the
    /// successors no longer acknowledges here.
    private static let endedCallTimeout: Duration = .milliseconds(300)

    private var directives = DirectiveQueue<Directive>()

    // What this node knows of each membership group's revocations.

    private var lists: SortedMap<ReplicaGroupID, RevocationList> = SortedMap()
    /// When each list must be read next.
    private var reads = GroupDeadlines()
    /// Whether the node has read a list since it was last fenced, or needs none.
    public private(set) var mayServe: Bool

    // The waiting calls of the membership groups that this node leads.

    private var calls: [Call] = []
    private var settledAt: Instant
    /// For each group, the log index that each node has acknowledged.
    private var acknowledged: SortedMap<ReplicaGroupID, SortedMap<NodeID, LogIndex>> = SortedMap()

    /// - Parameter first: the membership group with which the cluster began.
    public init(first: ReplicaGroupID?, at now: Instant) {
        settledAt = now
        mayServe = first == nil
        guard let first else { return }
        add(RevocationList(of: GroupShare(first, partitions: .allPartitions), at: now))
    }

    public var hasDirectives: Bool { !directives.isEmpty }
    public mutating func takeDirectives() -> [Directive] { directives.take() }
    /// Takes back the array from `takeDirectives`, to reuse its memory.
    public mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    // MARK: What this node knows

    /// The partitions whose revocations this node has not read yet, so that it must not serve their
    /// users.
    public var unread: [PartitionRange] {
        if isPlanted(.tokenAcceptedBeforeList), mayServe { return [] }
        return lists.values.filter { !$0.isRead }.map(\.share.partitions)
    }

    /// The partitions of recovered groups whose new token epoch this node has not read yet. It must
    /// not serve their users either: it would accept ended tokens, and issue invalid ones.
    public var awaitingEpoch: [PartitionRange] {
        lists.values.filter { $0.isRead && $0.epoch == nil }.map(\.share.partitions)
    }

    /// The token epoch in which this node accepts the group's tokens; nil if it accepts none.
    public func epoch(of group: ReplicaGroupID) -> TokenEpoch? {
        guard let list = lists[group], list.isRead else { return nil }
        return list.epoch
    }

    private mutating func add(_ list: RevocationList) {
        lists[list.share.group] = list
        reads.set(list.readAt, of: list.share.group)
    }

    /// Changes the group's list. Does nothing if the group's successors have taken the list over.
    private mutating func update(
        _ group: ReplicaGroupID,
        _ change: (inout RevocationList, inout RevocationList.Directives) -> Void
    ) {
        guard var list = lists[group] else { return }
        let before = list.readAt
        change(&list, &directives)
        lists[group] = list
        if list.isRead { mayServe = true }
        if list.readAt != before { reads.set(list.readAt, of: group) }
    }

    /// The node cannot confirm its registration. Before it serves again, it must read the lists.
    public mutating func fenced() {
        mayServe = lists.isEmpty
        for group in lists.keys { update(group) { list, _ in list.fenced() } }
    }

    /// Reads the lists that are due. The node is not fenced now.
    public mutating func readIfDue(at now: Instant) {
        var due: [ReplicaGroupID] = []
        reads.takeDue(at: now, into: &due)
        for group in due { update(group) { $0.beginRead(into: &$1) } }
    }

    /// Takes a page of a list. `answer` is nil if the read has failed.
    public mutating func read(
        _ answer: MembershipAnswer?, of group: ReplicaGroupID, at now: Instant
    ) {
        update(group) { $0.read(answer, at: now, into: &$1) }
    }

    /// The group's stream has started again, so revocations before its first batch may be missing.
    public mutating func streamInterrupted(of group: ReplicaGroupID) {
        update(group) { list, _ in list.streamInterrupted() }
    }

    /// The group was recovered, so the log indexes that this node knows of it are no longer valid.
    /// Call this as soon as the tables say so, because a read can end before the new stream begins.
    public mutating func groupRecovered(_ group: ReplicaGroupID) {
        // `leadershipEnded` clears these too, but an acknowledgement may have arrived after it.
        acknowledged[group] = nil
        update(group) { list, _ in list.groupRecovered() }
    }

    /// All of the group's tokens were voided, so the list must be read again for the new token
    /// epoch. If this node serves the group's users, it acknowledges nothing before that read.
    public mutating func tokensVoided(in group: ReplicaGroupID) {
        update(group) { list, _ in list.tokensVoided() }
    }

    /// The group's stream has brought a revocation.
    public mutating func arrived(
        _ revocation: Revocation, in group: ReplicaGroupID, at now: Instant
    ) {
        directives.append(.revoke([revocation]))
        update(group) { list, _ in list.acknowledgeNextBatch(at: now) }
    }

    /// A stream of the group begins. Its leader may be new, and then has no acknowledgements yet.
    public mutating func subscribed(to group: ReplicaGroupID, at now: Instant) {
        update(group) { list, _ in list.acknowledgeNextBatch(at: now) }
    }

    /// The group's stream has come to `index`.
    public mutating func advanced(
        _ group: ReplicaGroupID, through index: LogIndex, at now: Instant
    ) {
        update(group) { $0.advanced(through: index, at: now, into: &$1) }
    }

    /// The parent's stream has ended, and those of its successors go on from there.
    public mutating func succeeded(
        _ parent: ReplicaGroupID, by successors: [GroupShare], at now: Instant
    ) {
        guard let list = lists.removeValue(forKey: parent) else { return }
        reads.set(nil, of: parent)
        for successor in successors { add(list.continued(by: successor, at: now)) }
    }

    // MARK: Calls on the leader

    /// A caller waits until all nodes know of the revocation at `index`.
    public mutating func await(
        _ index: LogIndex, _ result: RequestResult, for requester: Requester,
        in group: ReplicaGroupID, at now: Instant
    ) {
        calls.append(
            Call(
                requester: requester, group: group, index: index, result: result,
                deadline: now + Self.callTimeout))
        directives.append(.askTreeIndex(requester))
    }

    /// Takes the result of `askTreeIndex`. Once the coordination tree is applied up to `index`, it
    /// lists all nodes that must acknowledge the call. Nil means that the query has failed.
    public mutating func mustApply(_ index: LogIndex?, for requester: Requester) {
        // A request and its retry may both wait.
        let place = calls.firstIndex { $0.requester == requester && $0.treeIndex == nil }
        guard let place else { return }
        if let index {
            calls[place].treeIndex = index
        } else {
            directives.append(.reply(.unknown, to: requester, in: calls.remove(at: place).group))
        }
    }

    public mutating func acknowledged(
        _ index: LogIndex, of group: ReplicaGroupID, by node: NodeID
    ) {
        let highest = max(acknowledged[group]?[node] ?? .zero, index)
        acknowledged[group, default: SortedMap()][node] = highest
    }

    public var hasCalls: Bool { !calls.isEmpty }

    /// Answers the calls of which all registered nodes know.
    ///
    /// - Parameter applied: how far this node has applied the coordination tree.
    public mutating func settle(
        registered: [NodeID], applied: LogIndex, at now: Instant,
        hasEnded: (ReplicaGroupID) -> Bool
    ) {
        settledAt = now
        for place in calls.indices where hasEnded(calls[place].group) {
            calls[place].deadline = min(calls[place].deadline, now + Self.endedCallTimeout)
        }
        calls.removeAll { call in
            let known = acknowledged[call.group]
            let isKnown =
                call.treeIndex.map { $0 <= applied } == true
                && registered.allSatisfy { known?[$0] ?? .zero >= call.index }
            guard isKnown || call.deadline <= now else { return false }
            directives.append(
                .reply(isKnown ? call.result : .unknown, to: call.requester, in: call.group))
            return true
        }
    }

    public mutating func leadershipEnded(of group: ReplicaGroupID) {
        for call in calls where call.group == group {
            directives.append(.reply(.unknown, to: call.requester, in: group))
        }
        calls.removeAll { $0.group == group }
        acknowledged[group] = nil
    }

    // MARK: Time

    public var nextDeadline: Instant? {
        Instant.earliest(reads.earliest, calls.isEmpty ? nil : settledAt + Self.settleInterval)
    }
}
