public import Base

/// Which attachment parts a group has in the S3 bucket, and what its leader still has to do there.
/// A part is "cold" once it is in the bucket and the nodes may evict their local copies.
///
///     local ──copied──▶ copied ──the flush after `cool`──▶ cold
///
///     any of these ──the attachment is deleted──▶ pending deletion ──▶ deleted ──▶ forgotten
///
/// `cool` is the command with which the leader orders that flush.
///
/// Most parts are cold, so those have no list: a part of an existing attachment is cold unless it
/// is local or copied. Only flushed parts are copied or become pending deletion. An unflushed part
/// can come back under the same name if its upload is retried, and a late deletion would then
/// remove an object that is in use.
///
/// So a new ledger must list all existing parts as local, which for a large group would stall the
/// node. It lists one page in each log entry. Until the last page, no part is copied or cold.
///
/// A part becomes cold only after a leader has read its object back under the ledger's present
/// epoch. Stray objects, which belong to no attachment, are marked by a command before a leader
/// deletes them. So the replicated state decides whether they are stray.
///
/// A recovery can undo the deletion of an attachment. Its parts may then be copied or cold without
/// an object, which `bucket check` reports once they are cold.
///
/// Uploads stop before the disks are full. The log's reserve could take the commands of a full
/// group, but evicting local copies also needs space for a flush and a snapshot.
public struct BucketLedger: Sendable {
    /// A page of the listing ends with the attachment that brings it to this many parts.
    public static let pagePartsCount: Int = 2_048

    public let address: String
    /// Differs each time that a bucket is turned on, so that commands from an earlier use are
    /// refused.
    public let epoch: UInt64
    /// False from a restore until the new cluster has taken ownership of the bucket's prefix.
    public internal(set) var isClaimed = true
    /// The attachment at which the next page of the listing begins; nil after the last page.
    public internal(set) var firstUnlisted: AttachmentID?
    /// The parts that are not copied yet. Here and in `copied`, each part has the time at which its
    /// attachment was created.
    public internal(set) var local = TimedParts()
    public internal(set) var copied = TimedParts()
    /// The objects that wait for their first deletion. Their times are zero. Each object is deleted
    /// twice, because an earlier leader's upload may arrive late and recreate it.
    public internal(set) var pendingDeletion = TimedParts()
    /// The objects that wait for their second deletion, each with the time of the first.
    public internal(set) var deleted = TimedParts()
    /// Whether a command has ordered a flush, at which the copied parts become cold. While the
    /// bucket is being turned off, the first ordered flush makes the replicas fetch the cold parts
    /// instead, and the second ends the ledger.
    public internal(set) var isFlushOrdered = false
    /// Whether the bucket is being turned off.
    public internal(set) var isLeaving = false
    /// While the bucket is being turned off: the flush from which the disks need the cold parts
    /// again.
    public internal(set) var returnFlush: UInt64?
    /// The replicas that have fetched the cold parts.
    public internal(set) var returned: [ReplicaID] = []

    init(address: String, at position: AppliedPosition) {
        self.address = address
        // The time is part of the hash, because after a recovery the same log index can have
        // another command.
        epoch = XXH64.hash(
            position.index.rawValue, seed: UInt64(bitPattern: position.time.milliseconds))
    }

    /// Whether the replicas have begun to fetch the cold parts back, because the bucket is being
    /// turned off.
    var isReturning: Bool { returnFlush != nil }
    /// Whether `local` may still lack parts that existed when the bucket was turned on.
    public var isListing: Bool { firstUnlisted != nil }
    var localBytes: Int { local.bytesCount + copied.bytesCount }

    /// The ledger's approximate size in a snapshot, where a part and its time take about 44 bytes.
    var bytesEstimate: Int {
        44 * (local.count + copied.count + pendingDeletion.count + deleted.count)
    }

    /// Whether the part is in the bucket and needs no local file. Its attachment must exist.
    public func isCold(_ part: AttachmentPart) -> Bool {
        !isListing && !local.contains(part) && !copied.contains(part)
    }

    /// The size of the parts that were created by this time, and still have to become cold.
    public func waitingBytes(dueBy time: WallTime) -> Int {
        isLeaving ? 0 : copied.bytesCount(dueBy: time) + local.bytesCount(dueBy: time)
    }

    /// Records that a part's attachment is deleted. Even a local part becomes pending deletion if
    /// it is flushed, because a leader may be copying it.
    mutating func recordEnd(of part: AttachmentPart, nextFlush: UInt64) {
        local.remove(part)
        copied.remove(part)
        if part.flush < nextFlush { pendingDeletion.insert(part, at: .zero) }
    }

    /// Makes the copied parts local again, because the bucket may have lost their objects.
    mutating func distrustCopies() {
        let untrusted = copied
        copied = TimedParts()
        untrusted.visitAll { local.insert($0, at: $1) }
    }

    /// The ledger of a successor in a split, which has only these partitions.
    func keeping(_ partitions: PartitionRange) -> BucketLedger {
        var kept = self
        (kept.local, kept.copied) = (local.keeping(partitions), copied.keeping(partitions))
        (kept.pendingDeletion, kept.deleted) = (
            pendingDeletion.keeping(partitions), deleted.keeping(partitions)
        )
        kept.returned = []
        return kept
    }
}

extension BucketLedger: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(added: .firstUnlisted, firstUnlisted, before: address)
        writer.write(epoch, isClaimed, isFlushOrdered, isLeaving, returnFlush)
        writer.write(local, copied, pendingDeletion, deleted, returned.map(\.rawValue))
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let head: (AttachmentID?, String) = try reader.read(added: .firstUnlisted)
        firstUnlisted = head.0
        address = head.1
        (epoch, isClaimed, isFlushOrdered, isLeaving, returnFlush) = try reader.readFields()
        (local, copied, pendingDeletion, deleted) = try reader.readFields()
        returned = try reader.readList(of: UInt64.self).map(ReplicaID.init(rawValue:))
    }
}
