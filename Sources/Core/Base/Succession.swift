/// Consecutive partitions, one at least.
public typealias PartitionRange = Range<UInt16>

extension PartitionRange {
    public static var allPartitions: PartitionRange { 0..<Limits.partitionsCount }

    public func contains(_ partition: PartitionID) -> Bool { contains(partition.rawValue) }

    /// Whether all of `other` lies within this range.
    public func covers(_ other: PartitionRange) -> Bool {
        lowerBound <= other.lowerBound && other.upperBound <= upperBound
    }
}

/// A replica group together with its share of the partitions.
public struct GroupShare: Hashable, Sendable {
    public let group: ReplicaGroupID
    public let partitions: PartitionRange

    public init(_ group: ReplicaGroupID, partitions: PartitionRange) {
        self.group = group
        self.partitions = partitions
    }
}

extension GroupShare: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(group.rawValue, partitions.lowerBound, partitions.upperBound)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (group, first, end): (UInt32, UInt16, UInt16) = try reader.readFields()
        try reader.expect(first < end && end <= Limits.partitionsCount, "a range of partitions")
        self.init(ReplicaGroupID(group), partitions: first..<end)
    }
}

/// The log entry with which a group ends in a split. From there on its successors serve its
/// partitions.
///
/// A group that has grown too large must divide its chats or accounts while the cluster serves. No
/// command may be lost or applied twice, and no partition may have two groups that accept commands
/// for it, although nodes learn of the split at different times.
///
/// The rule is that a group's partitions never change. To split, the group, now called the parent,
/// commits this entry. Its state stays as it is from then on, and it answers every request with the
/// names of its successors. Each voter then divides its own copy of that state into the first
/// snapshots of the successors. All voters have the same state at this index, so they make the same
/// snapshots, at any time and again after a crash.
///
/// - A successor has its parent's voters, and continues its log indexes, term, log time and
///   flushes. So nothing is copied between nodes, and positions in the parent's log stay
///   meaningful.
/// - A learner of the parent applies the end too, but makes no successors. Its replica is removed
///   together with the parent.
/// - A node with an outdated map from partitions to groups does no harm: the parent refuses its
///   request, and the node's router sends it to the successor.
/// - The parent's Raft group keeps running until every voter has made its replicas of both
///   successors. A follower may not know yet that the end is committed, and learns it only from the
///   parent.
///
/// It would seem simpler to keep the group and move half of its partitions to a new one. But then a
/// group's number would no longer say which partitions it has. Every request, stream and snapshot
/// would need the version of the map, and two logs would have to agree on the moment of the move.
/// Here one entry in one log decides.
///
/// The cost is a pause: requests for the partitions wait from this entry until the successors have
/// leaders. The pause grows with the state in memory, and not with the history on disk, which the
/// successors share (see `RunScope`). A split cannot be undone, and groups never merge.
///
/// `SplitPlan` begins a split, and `GroupSuccession` lists its steps.
public struct GroupEnd: Hashable, Sendable {
    /// A replica of the ended group. It becomes a voter of each successor, under the same id.
    public struct Voter: Hashable, Sendable {
        public let node: NodeID
        public let replica: ReplicaID

        public init(node: NodeID, replica: ReplicaID) {
            self.node = node
            self.replica = replica
        }
    }

    /// The group that ends.
    public let parent: GroupShare
    /// In the order of their partitions. Together they have those of the parent.
    public let successors: [GroupShare]
    public let voters: [Voter]
    /// The log index of this entry. The successors' logs go on from there.
    public let index: LogIndex
    public let term: Term

    public init(
        of parent: GroupShare, successors: [GroupShare], voters: [Voter], index: LogIndex,
        term: Term
    ) {
        self.parent = parent
        self.successors = successors
        self.voters = voters
        self.index = index
        self.term = term
    }
}

extension GroupEnd.Voter: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(node.rawValue, replica.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(node: NodeID(try reader.read()), replica: ReplicaID(try reader.read()))
    }
}

extension GroupEnd: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(parent, successors, voters, index, term.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            of: try reader.read(), successors: try reader.readList(),
            voters: try reader.readList(),
            index: try reader.read(), term: Term(try reader.read(UInt64.self)))
        try reader.expect(
            successors.divide(parent) && (1...Limits.votersMaximum).contains(voters.count),
            "the end of \(parent.group)")
    }
}

extension [GroupShare] {
    /// Whether these shares are a valid split of `parent`: newer groups that have each of its
    /// partitions once, in order.
    public func divide(_ parent: GroupShare) -> Bool {
        var next = parent.partitions.lowerBound
        for share in self {
            guard share.group > parent.group, share.partitions.lowerBound == next else {
                return false
            }
            next = share.partitions.upperBound
        }
        return next == parent.partitions.upperBound && Set(map(\.group)).count == count
    }
}

/// An ended group from which another one descends.
public struct Ancestor: Hashable, Sendable {
    public let share: GroupShare
    /// The log index of the ancestor's `GroupEnd`.
    public let lastIndex: LogIndex
    /// The ancestor's last flush. The history files up to this flush are named after this ancestor
    /// or an earlier one.
    public let lastFlush: HistoryFlush

    public init(_ share: GroupShare, lastIndex: LogIndex, lastFlush: HistoryFlush) {
        self.share = share
        self.lastIndex = lastIndex
        self.lastFlush = lastFlush
    }
}

extension Ancestor: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(share, lastIndex, lastFlush) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read(), lastIndex: try reader.read(), lastFlush: try reader.read())
    }
}

/// Where a successor comes from. It is in the successor's rules, and so in each snapshot. From it a
/// replica knows its partitions, and under which groups' numbers its older history files are
/// stored.
public struct Descent: Hashable, Sendable {
    /// The successor itself.
    public let share: GroupShare
    /// The oldest first. The last one is the parent.
    public let ancestors: [Ancestor]

    /// - Precondition: there is an ancestor.
    public init(of share: GroupShare, from ancestors: [Ancestor]) {
        invariant(!ancestors.isEmpty, "\(share.group) descends from no group")
        self.share = share
        self.ancestors = ancestors
    }

    public var parent: Ancestor { ancestors[ancestors.count - 1] }
}

extension Descent: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(share, ancestors) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (share, ancestors): (GroupShare, [Ancestor]) = try reader.readFields()
        try reader.expect(
            (1...Int(Limits.partitionsCount)).contains(ancestors.count)
                && ancestors.allSatisfy { $0.share.partitions.covers(share.partitions) },
            "the ancestors of \(share.group)")
        self.init(of: share, from: ancestors)
    }
}
