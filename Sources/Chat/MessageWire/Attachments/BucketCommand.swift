public import Base

/// Changes what a message group has recorded about the S3 bucket for old attachments. Each command
/// is idempotent.
///
/// Each attachment part is one object. A part is first local, then copied, and then cold, which
/// means that the nodes evict their local files.
public enum BucketCommand: Hashable, Sendable {
    /// One step in the bucket's maintenance. It ignores the parts to which it does not apply.
    public enum Step: Hashable, Sendable {
        /// After a restore, the new cluster has written its id into the bucket as the owner of the
        /// key prefix under which the objects are stored.
        case claimed
        /// The leader has written these parts and read them back.
        case copied([AttachmentPart])
        /// The bucket may have lost objects, so the parts that are copied but not yet cold must be
        /// copied again.
        case recopy
        /// Orders a flush, at which the copied parts become cold.
        case cool
        /// The leader has deleted these objects for the first of two times: see `forget`.
        case deleted([AttachmentPart])
        /// The leader has deleted these objects for the second time, a day later, in case a late
        /// upload has recreated them. So the group forgets them.
        case forget([AttachmentPart])
        /// After `turnOff`, this replica has all cold parts on its disk again.
        case returned(ReplicaID)
        /// After `turnOff`, orders the flush at which the group forgets the bucket.
        case finish
        /// Deletes the attachments of these cold parts, whose objects are lost.
        case lose([AttachmentPart])
        /// Has the leader delete these objects, which belong to no attachment.
        case markForDeletion([AttachmentPart])
        /// After `turnOn`, lists the next page of the group's parts as local. It is ignored unless
        /// that page begins at this attachment.
        case list(from: AttachmentID)
    }

    /// The most parts that a sender puts into one command, query or answer.
    public static let partsMaximum = 1_024

    /// Begins to use the bucket at this address. It is refused while the group uses a bucket with
    /// another address, or is still turning this one off.
    case turnOn(address: String)
    /// Begins to stop using the bucket: the replicas fetch all cold parts back.
    case turnOff
    /// The step is refused unless the group's `BucketSummary.epoch` is `epoch`. That number changes
    /// each time that a bucket is turned on.
    case step(Step, epoch: UInt64)
}

extension BucketCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .turnOn(let address): writer.write(tag: 0, address)
        case .turnOff: writer.write(tag: 1)
        case .step(let step, let epoch): writer.write(tag: 2, step, epoch)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .turnOn(address: try reader.readCountedText())
        case 1: self = .turnOff
        case 2: self = try reader.readCase(Self.step)
        case let tag: throw reader.unknown("bucket command", tag: tag)
        }
    }
}

extension BucketCommand.Step: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .claimed: writer.write(tag: 0)
        case .copied(let parts): writer.write(tag: 1, parts)
        case .cool: writer.write(tag: 2)
        case .deleted(let parts): writer.write(tag: 3, parts)
        case .forget(let parts): writer.write(tag: 4, parts)
        case .returned(let replica): writer.write(tag: 5, replica.rawValue)
        case .finish: writer.write(tag: 6)
        case .lose(let parts): writer.write(tag: 7, parts)
        case .markForDeletion(let parts): writer.write(tag: 8, parts)
        case .recopy: writer.write(tag: 9)
        case .list(let start): writer.write(tag: 10, start)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .claimed
        case 1: self = .copied(try reader.readList())
        case 2: self = .cool
        case 3: self = .deleted(try reader.readList())
        case 4: self = .forget(try reader.readList())
        case 5: self = .returned(ReplicaID(try reader.read(UInt64.self)))
        case 6: self = .finish
        case 7: self = .lose(try reader.readList())
        case 8: self = .markForDeletion(try reader.readList())
        case 9: self = .recopy
        case 10: self = .list(from: try reader.read())
        case let tag: throw reader.unknown("bucket step", tag: tag)
        }
    }
}
