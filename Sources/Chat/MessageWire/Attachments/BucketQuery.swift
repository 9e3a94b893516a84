public import Base

/// What operators ask a message group about the S3 bucket to which old attachments move. Each
/// attachment part is one object there.
public enum BucketQuery: Hashable, Sendable {
    /// `waitingBytes` in the answer counts the attachments that were created by `dueBy` and are not
    /// cold yet.
    case summary(dueBy: WallTime)
    /// Asks for a page of the parts that need no file on the nodes.
    case coldParts(from: PartCursor)
    /// Asks for each part whether its object is needed, is to be deleted, or belongs to nothing.
    case standings([AttachmentPart])
}

public enum BucketAnswer: Hashable, Sendable {
    /// The summary is nil if the group has no bucket.
    case summary(BucketSummary?, waitingBytes: UInt64)
    /// A page can be empty although it is not the last.
    case coldParts([AttachmentPart], next: PartCursor?)
    /// In the order of the query.
    case standings([PartStanding])
}

/// Where a page of a group's parts begins.
public struct PartCursor: Hashable, Sendable {
    public static let start = PartCursor(attachment: AttachmentID(0), offset: 0)

    public let attachment: AttachmentID
    public let offset: UInt32

    public init(attachment: AttachmentID, offset: UInt32) {
        self.attachment = attachment
        self.offset = offset
    }
}

/// What a group's state says about the bucket's object for an attachment part.
public enum PartStanding: UInt8, Hashable, Sendable, ByteCodable {
    /// The nodes need not keep the part, so the object must exist.
    case cold
    /// The part is on the disks, and may have been copied already.
    case local
    /// The attachment is deleted, and the leader still has to delete the object. It does that
    /// twice, in case a late upload has recreated it.
    case pendingDeletion
    /// The object belongs to no attachment part of the group, and never will.
    case stray
    /// The part belongs to a later flush or another group, or the group has no bucket.
    case unknown
}

public struct BucketSummary: Hashable, Sendable {
    public let address: String
    /// Changes each time that a bucket is turned on. Commands about the bucket's objects name this
    /// number, so that a late one from an earlier use of a bucket is refused. Comparing addresses
    /// would not do, because the same prefix may have been emptied in between.
    public let epoch: UInt64
    /// Whether the bucket is being turned off.
    public var isLeaving = false
    /// False from a restore until the new cluster has taken ownership of the bucket's prefix.
    public var isClaimed = true
    public var coldBytes = 0
    /// The size of the parts that are not cold yet.
    public var localBytes = 0
    /// The objects that wait for their first deletion.
    public var pendingDeletionCount = 0
    /// The objects that wait for their second deletion.
    public var deletedCount = 0

    public init(address: String, epoch: UInt64) {
        self.address = address
        self.epoch = epoch
    }
}

extension BucketQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .summary(let time): writer.write(tag: 0, time)
        case .coldParts(let cursor): writer.write(tag: 1, cursor)
        case .standings(let parts): writer.write(tag: 2, parts)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .summary(dueBy: try reader.read())
        case 1: self = .coldParts(from: try reader.read())
        case 2: self = .standings(try reader.readList())
        case let tag: throw reader.unknown("bucket query", tag: tag)
        }
    }
}

extension BucketAnswer: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .summary(let summary, let bytes): writer.write(tag: 0, summary, bytes)
        case .coldParts(let parts, let next): writer.write(tag: 1, parts, next)
        case .standings(let standings): writer.write(tag: 2, standings)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .summary(try reader.readOptional(), waitingBytes: try reader.read())
        case 1: self = .coldParts(try reader.readList(), next: try reader.readOptional())
        case 2: self = .standings(try reader.readList())
        case let tag: throw reader.unknown("bucket answer", tag: tag)
        }
    }
}

extension PartCursor: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(attachment, offset) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (attachment, offset) = try reader.readFields()
    }
}

extension BucketSummary: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(address, epoch, isLeaving, isClaimed)
        writer.write(
            Int64(coldBytes), Int64(localBytes), Int64(pendingDeletionCount), Int64(deletedCount))
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (address, epoch, isLeaving, isClaimed) = try reader.readFields()
        let (cold, local, pending, deleted): (Int64, Int64, Int64, Int64) = try reader.readFields()
        try reader.expect(
            [cold, local, pending, deleted].allSatisfy { (0..<1 << 52).contains($0) },
            "the sizes of a bucket")
        (coldBytes, localBytes) = (Int(cold), Int(local))
        (pendingDeletionCount, deletedCount) = (Int(pending), Int(deleted))
    }
}
