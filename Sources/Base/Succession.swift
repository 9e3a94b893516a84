// A group's partitions never change. To split, a group ends, and its successors go on from its
// state on the same nodes.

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

/// A group and its partitions.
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

/// The last entry of a group's state. From there on its successors serve its partitions.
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
    /// Of the entry. The logs of the successors go on from there.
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
    /// Whether these are newer groups that have each partition of `parent` once, in order.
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
    /// The index of its end.
    public let lastIndex: LogIndex
    /// The runs up to this seal have its name, or that of an earlier ancestor.
    public let lastSeal: Seal

    public init(_ share: GroupShare, lastIndex: LogIndex, lastSeal: Seal) {
        self.share = share
        self.lastIndex = lastIndex
        self.lastSeal = lastSeal
    }
}

extension Ancestor: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(share, lastIndex, lastSeal) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read(), lastIndex: try reader.read(), lastSeal: try reader.read())
    }
}

/// Where a successor comes from.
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
