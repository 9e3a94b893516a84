public import Base

/// What a group has in the bucket, and what its leader still has to do there.
///
///     local ──copied──▶ copied ──the seal after `cool`──▶ cold
///       └─────────────────┴──── the attachment ends ───────┴──▶ doomed ──▶ deleted ──▶ forgotten
///
/// Cold parts are the many, so they have no list: a living part is cold unless it is local or
/// copied. Only sealed parts are copied or doomed. The name of an unsealed part can come back if
/// its upload is repeated, and a late deletion would then hit a living part.
public struct BucketLedger: Sendable {
    public let address: String
    public let epoch: UInt64
    public internal(set) var isClaimed = true
    /// Parts with the times at which their attachments were created, like `copied`.
    public internal(set) var local = TimedParts()
    public internal(set) var copied = TimedParts()
    /// The objects that wait for their first deletion. Their times are zero.
    public internal(set) var pendingDeletion = TimedParts()
    /// Objects with the times of their first deletion.
    public internal(set) var deleted = TimedParts()
    /// Whether the next seal cools the copied parts. While the group leaves the bucket, the first
    /// ordered seal returns the cold parts instead, and the second one ends the ledger.
    public internal(set) var isFlushOrdered = false
    public internal(set) var isLeaving = false
    /// The seal from which the disks need the cold parts again.
    public internal(set) var returnFlush: UInt64?
    /// The replicas that have fetched the cold parts.
    public internal(set) var returned: [ReplicaID] = []

    init(address: String, at position: AppliedPosition) {
        self.address = address
        // After a recovery, the same index can have another command.
        epoch = XXH64.hash(
            position.index.rawValue, seed: UInt64(bitPattern: position.time.milliseconds))
    }

    var isReturning: Bool { returnFlush != nil }
    var localBytes: Int { local.bytesCount + copied.bytesCount }

    /// About its size in a snapshot.
    var bytesEstimate: Int {
        44 * (local.count + copied.count + pendingDeletion.count + deleted.count)
    }

    /// - Parameter part: a living one.
    public func isCold(_ part: AttachmentPart) -> Bool {
        !local.contains(part) && !copied.contains(part)
    }

    /// The size of the parts that were created by this time, and still have to become cold.
    public func waitingBytes(dueBy time: WallTime) -> Int {
        isLeaving ? 0 : copied.bytesCount(dueBy: time) + local.bytesCount(dueBy: time)
    }

    /// A local part is doomed too, because a leader may be copying it.
    mutating func recordEnd(of part: AttachmentPart, nextFlush: UInt64) {
        local.remove(part)
        copied.remove(part)
        if part.flush < nextFlush { pendingDeletion.insert(part, at: .zero) }
    }

    mutating func distrustCopies() {
        let untrusted = copied
        copied = TimedParts()
        untrusted.visitAll { local.insert($0, at: $1) }
    }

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
        writer.write(address, epoch, isClaimed, isFlushOrdered, isLeaving, returnFlush)
        writer.write(local, copied, pendingDeletion, deleted, returned.map(\.rawValue))
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (address, epoch, isClaimed, isFlushOrdered, isLeaving, returnFlush) =
            try reader.readFields()
        (local, copied, pendingDeletion, deleted) = try reader.readFields()
        returned = try reader.readList(of: UInt64.self).map(ReplicaID.init(rawValue:))
    }
}
