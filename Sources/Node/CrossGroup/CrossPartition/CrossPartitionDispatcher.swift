public import Base
public import ClusterRequests
import Membership
public import MembershipWire
public import NodeReplicas
public import Placement

/// Delivers the cross-partition commands that are queued in the membership groups that this node
/// leads.
///
///     queued ──▶ in a batch ──the receiver has applied it──▶ delivered ──▶ removed from the queue
///
/// - The queues belong to the replicated state, and receivers skip duplicates. So a new leader, or
///   a successor of the sender or the receiver, begins with the oldest command.
/// - Each pair of groups has one batch and one removal in flight at most, and waits for no other
///   pair. New commands do not wait for a removal: their batch repeats the delivered ones.
/// - A backup pauses the traffic between groups while it is being taken, and the node does not
///   call `takeRequests`. So no command is sent or removed while the groups are captured, and their
///   states agree (see `CrossPartitionCut`).
public struct CrossPartitionDispatcher: Sendable {
    private struct Pair: Hashable, Sendable {
        let sender: ReplicaGroupID
        let receiver: ReplicaGroupID
    }

    /// What is under way between a pair of groups.
    private struct Link: Sendable {
        /// The receiver's partitions.
        let partitions: PartitionRange
        /// A sender numbers its commands. The receiver has applied those up to `delivered`, and the
        /// sender has removed those up to `removed`.
        var delivered: UInt64 = 0
        var removed: UInt64 = 0
        /// The request in flight that brings commands to the receiver.
        var batch: RequestID?
        /// The request in flight that removes delivered commands from the sender's queue.
        var removal: RequestID?
        /// Whether the pair is listed in `due`.
        var isDue = false
    }

    private static let retryDelay: Duration = .milliseconds(250)

    /// The membership groups with their partitions.
    private var shares = AccountShares()
    /// The links by sending and by receiving group. Every group that this node sends for has an
    /// entry.
    private var links: SortedMap<ReplicaGroupID, SortedMap<ReplicaGroupID, Link>> = SortedMap()
    /// The pairs that may have something to send.
    private var due: [Pair] = []
    /// When each pair of groups tries again after a failure.
    private var retries = DeadlineQueue<Pair>()
    /// The requests without a result, each with the number of its last command.
    private var inFlight = HashTable<RequestID, (pair: Pair, last: UInt64)>()
    private var lastRequest: UInt64 = 0

    public init() {}

    // MARK: Leadership

    /// This node leads the group, and has applied an entry of its own term.
    ///
    /// - Parameter receivers: the partitions for which commands are queued.
    package mutating func begin(
        _ group: ReplicaGroupID, receivers: [PartitionID], _ accounts: PartitionMap
    ) {
        links[group] = SortedMap()
        for partition in receivers { commandQueued(partition, in: group, accounts) }
    }

    /// Stops sending for the group. The next leader, or the group's successors, send what is left.
    public mutating func stop(_ group: ReplicaGroupID) { links[group] = nil }

    /// Call it when the replica has applied entries: it may have caught up as a leader, or its
    /// group may have been split.
    public mutating func follow(
        _ group: ReplicaGroupID, in replicas: ReplicaSet, _ accounts: PartitionMap
    ) {
        guard replicas.end(of: group) == nil else { return stop(group) }
        guard links[group] == nil, replicas.isCaughtUpLeader(of: group) else { return }
        let receivers = replicas.withMembership(of: group) { $0.crossPartitionReceivers }
        begin(group, receivers: receivers ?? [], accounts)
    }

    // MARK: Sending

    /// The group has queued a command for the partition.
    public mutating func commandQueued(
        _ partition: PartitionID, in group: ReplicaGroupID, _ accounts: PartitionMap
    ) {
        guard links[group] != nil else { return }
        shares.follow(accounts)
        open(from: group, to: shares.share(of: partition))
    }

    private mutating func open(from sender: ReplicaGroupID, to receiver: GroupShare) {
        let pair = Pair(sender: sender, receiver: receiver.group)
        if self[pair] == nil { self[pair] = Link(partitions: receiver.partitions) }
        wake(pair)
    }

    private subscript(pair: Pair) -> Link? {
        get { links[pair.sender]?[pair.receiver] }
        set { links.update(pair.sender) { $0[pair.receiver] = newValue } }
    }

    private mutating func wake(_ pair: Pair) {
        guard self[pair]?.isDue == false, !retries.contains(pair) else { return }
        self[pair]?.isDue = true
        due.append(pair)
    }

    /// Whether to call `takeRequests`.
    public var hasWork: Bool { !due.isEmpty }

    /// Report the response to each request to `answered`.
    ///
    /// - Parameter readBatch: reads the oldest queued commands of a group for some partitions.
    public mutating func takeRequests(
        _ accounts: PartitionMap,
        readBatch: (ReplicaGroupID, PartitionRange) -> CrossPartitionBatch?
    ) -> [(id: RequestID, request: ClusterRequest)] {
        shares.follow(accounts)
        var requests: [(id: RequestID, request: ClusterRequest)] = []
        let pairs = due
        due = []
        for pair in pairs {
            guard var link = self[pair] else { continue }
            let first = PartitionID(link.partitions.lowerBound)
            // If the receiver has split, its successors get links of their own.
            guard shares.share(of: first).group == pair.receiver else {
                self[pair] = nil
                for share in shares.all where share.partitions.overlaps(link.partitions) {
                    open(from: pair.sender, to: share)
                }
                continue
            }
            link.isDue = false
            if link.batch == nil, let batch = readBatch(pair.sender, link.partitions),
                batch.last > link.delivered
            {
                let id = number(for: pair, through: batch.last)
                requests.append((id, .recordIn(.partition(.receive(batch)), pair.receiver)))
                link.batch = id
            }
            if link.removal == nil, link.removed < link.delivered {
                let id = number(for: pair, through: link.delivered)
                let removal = PartitionCommand.remove(link.partitions, through: link.delivered)
                requests.append((id, .recordIn(.partition(removal), pair.sender)))
                link.removal = id
            }
            self[pair] = link.batch == nil && link.removal == nil ? nil : link
        }
        return requests
    }

    private mutating func number(for pair: Pair, through last: UInt64) -> RequestID {
        lastRequest += 1
        inFlight[RequestID(lastRequest)] = (pair, last)
        return RequestID(lastRequest)
    }

    public mutating func answered(
        _ response: ClusterResponse, to request: RequestID, _ accounts: PartitionMap,
        at now: Instant
    ) {
        guard let (pair, last) = inFlight.removeValue(forKey: request), var link = self[pair]
        else { return }
        var isDone = false
        if case .membership(let reply) = response { isDone = reply.decision == .recorded }
        if link.batch == request {
            (link.batch, link.delivered) = (nil, isDone ? last : link.delivered)
        } else if link.removal == request {
            (link.removal, link.removed) = (nil, isDone ? last : link.removed)
        } else {
            return
        }
        self[pair] = link
        shares.follow(accounts)
        // If the receiver has split, its successors get the commands without the delay of a retry.
        if isDone || !shares.serves(pair.receiver) { return wake(pair) }
        retries.set(pair, atNanoseconds: (now + Self.retryDelay).nanoseconds)
    }

    // MARK: Time

    public var nextDeadline: Instant? {
        retries.earliestNanoseconds.map(Instant.init(nanoseconds:))
    }

    public mutating func timeDidAdvance(to now: Instant) {
        while let pair = retries.popDue(atNanoseconds: now.nanoseconds) { wake(pair) }
    }
}

extension ReplicaSet {
    /// The oldest cross-partition commands that a membership group has queued for these partitions.
    public func crossPartitionBatch(of group: ReplicaGroupID, for partitions: PartitionRange)
        -> CrossPartitionBatch?
    {
        withMembership(of: group) { $0.crossPartitionBatch(for: partitions) }
    }
}
