internal import Base
internal import MessageWire

/// The attachments that a message group stores.
///
/// An attachment lives as long as it has a claim: a reference from a place that uses it, such as a
/// chat's messages. A hold is a temporary reference, taken while a call that wants to use the
/// attachment is undecided. The reply `marked` means plain success.
///
/// An attachment's id selects a message group, the same one for all files of a user. So that group
/// alone can check the user's quota.
struct AttachmentTable: Sendable {
    private struct Owner: Equatable, Sendable {
        var usedBytes: UInt64 = 0
        /// Ascending.
        var uploads: [UploadPlace] = []
    }

    /// An attachment counts at least this much towards its owner's quota. It is also the least size
    /// of a part, except for the first `smallPartsMaximum` parts and the last. So a quota also
    /// limits memory and the number of files.
    static let smallBytes = 64 << 10
    private static let smallPartsMaximum = 16
    /// A flush is due when enough bytes have collected. Each part counts as this much more than its
    /// size, because it is a separate file to write.
    private static let partOverheadBytes = 16 << 10
    /// How long a hold delays the release of an expired attachment. It is longer than a request may
    /// take by default.
    private static let holdSeconds = 15
    /// This bit in the encoded count of `removed` says that a `BucketLedger` follows. The table of
    /// a group without a bucket is thus encoded exactly as in cluster format 4.
    private static let bucketBit: UInt32 = 1 << 31

    private(set) var records = AttachmentRecords()
    /// The bytes of the parts that are not written to files yet.
    private(set) var unwritten = SortedMap<AttachmentPart, Bytes>()
    /// The flushed parts of deleted attachments, until a flush removes their files.
    private(set) var removed: [AttachmentPart] = []
    /// The quota and the uploads of each owner. This is derived from the records, so snapshots do
    /// not contain it.
    private var owners = BucketedMap<UserID, Owner>()
    private(set) var storedBytes = 0
    /// The size of the parts since the last flush, each with `partOverheadBytes`. It counts towards
    /// the size at which the next flush is due.
    private(set) var openBytes = 0
    /// Boxed, so that a group without a bucket stays small.
    private var boxedBucket: Boxed<BucketLedger?> = Boxed(nil)

    init() {}

    var isEmpty: Bool { records.isEmpty && removed.isEmpty && bucket == nil }

    /// Which parts are in the S3 bucket for old attachments; nil if the group uses no bucket.
    var bucket: BucketLedger? {
        get { boxedBucket.read { $0 } }
        _modify { yield &boxedBucket.value }
    }

    /// Whether the part is in the bucket and needs no local file. Its attachment must exist.
    func isCold(_ part: AttachmentPart) -> Bool { bucket?.isCold(part) == true }

    /// The share of `storedBytes` that only the bucket has. It counts as 0 once the parts are being
    /// fetched back to the disks, because the bucket is being turned off.
    var coldBytes: Int {
        guard let bucket, !bucket.isReturning, !bucket.isListing else { return 0 }
        return storedBytes - bucket.localBytes
    }

    /// Roughly the memory of the records, the `BucketLedger` and the owners' lists.
    var memoryBytes: Int {
        var bytes = records.memoryBytes + (bucket?.bytesEstimate ?? 0)
        owners.visitAll { bytes += 80 + $1.uploads.capacity * MemoryLayout<UploadPlace>.stride }
        return bytes
    }

    /// - Parameter isDated: whether the record keeps this time, as it does since format 3.
    mutating func create(
        _ id: AttachmentID, _ upload: Upload, quotaBytes: UInt64, at time: WallTime, isDated: Bool
    ) -> MessageReply {
        if let known = records[id] {
            return known.upload == upload ? .marked : .refused(.notAllowed)
        }
        guard (owners[upload.owner]?.usedBytes ?? 0) + Self.charge(for: upload) <= quotaBytes else {
            return .refused(.quotaExceeded)
        }
        var record = AttachmentRecord(upload, created: isDated ? time : nil)
        record.claim(for: .upload, at: time)
        records[id] = record
        count(record, as: id)
        return .marked
    }

    /// - Parameter flush: the group and its next flush.
    mutating func append(
        _ bytes: Bytes, to id: AttachmentID, by user: UserID, chunk: (offset: UInt64, end: UInt64),
        flush: (group: ReplicaGroupID, number: UInt64), at time: WallTime
    ) -> MessageReply {
        guard let record = records[id], record.upload.owner == user else {
            return .refused(.attachmentMissing)
        }
        guard chunk.offset == record.storedBytes, !bytes.isEmpty else {
            return .stored(bytesCount: UInt64(record.storedBytes))
        }
        if let refusal = Self.refusal(of: bytes, upTo: chunk.end, for: record) {
            return .refused(refusal)
        }
        let part = AttachmentPart(
            group: flush.group, flush: flush.number, attachment: id, offset: UInt32(chunk.offset),
            bytesCount: UInt32(bytes.count), hash: XXH64.hash(bytes))
        add(part, bytes, at: time)
        if bucket != nil { bucket?.local.insert(part, at: record.created ?? .zero) }
        return .stored(bytesCount: UInt64(part.range.upperBound))
    }

    mutating func claim(_ claim: AttachmentClaim, at time: WallTime) -> MessageReply {
        keep(claim.attachment) { $0.claim(for: claim.place, at: time) }
    }

    mutating func add(_ hold: AttachmentHold, at time: WallTime) -> MessageReply {
        keep(hold.claim.attachment) {
            $0.add(AttachmentRecord.Hold(ticket: hold.ticket, place: hold.claim.place, time: time))
        }
    }

    /// Adds a claim or a hold to a completely uploaded attachment. `add` returns false if there are
    /// too many.
    private mutating func keep(
        _ id: AttachmentID, ifFits add: (inout AttachmentRecord) -> Bool
    ) -> MessageReply {
        guard records[id]?.isComplete == true else { return .refused(.attachmentMissing) }
        return records.update(id, add) == true ? .marked : .refused(.tooManyClaims)
    }

    mutating func withdraw(_ hold: AttachmentHold) {
        records.update(hold.claim.attachment) { $0.withdraw(hold.ticket) }
    }

    /// - Parameter flush: the number of the next flush.
    mutating func release(_ claims: [AttachmentClaim], madeBefore end: WallTime, flush: UInt64) {
        for claim in claims {
            let isUnclaimed = records.update(claim.attachment) { record in
                record.release(claim.place, madeBefore: end)
                return record.claims.isEmpty
            }
            if isUnclaimed == true { remove(claim.attachment, flush: flush) }
        }
    }

    /// Releases the claims of expired messages. It also releases the claim `upload`, which by
    /// default keeps a new attachment for a day, so that its owner has time to use it. A place with
    /// a recent hold keeps its claim, because a new message may be on its way there.
    mutating func release(_ files: ExpiredFiles, flush: UInt64) {
        let end = files.order.through
        for claim in files.claims {
            records.update(claim.attachment) {
                $0.dropHolds(of: claim.place, before: end.advanced(bySeconds: -Self.holdSeconds))
            }
            guard records[claim.attachment]?.isHeld(claim.place) == false else { continue }
            let upload = AttachmentClaim(claim.attachment, for: .upload)
            release([claim, upload], madeBefore: end, flush: flush)
        }
    }

    func has(_ claim: AttachmentClaim) -> Bool {
        records[claim.attachment]?.claims.contains { $0.place == claim.place } == true
    }

    func uploads(of user: UserID, before place: UploadPlace?) -> UploadList {
        let owner = owners[user] ?? Owner()
        let end = place.map(owner.uploads.position(of:)) ?? owner.uploads.count
        let start = max(0, end - UploadList.rowsMaximum)
        let rows = owner.uploads[start..<end].reversed().map { place in
            guard let record = records[place.attachment] else {
                unreachable("\(place.attachment) of \(user) has no record")
            }
            return UploadList.Row(
                place.attachment, record.upload, storedBytes: UInt32(record.storedBytes),
                time: record.time)
        }
        return UploadList(
            rows: rows, usedBytes: owner.usedBytes, next: start > 0 ? owner.uploads[start] : nil)
    }

    private static func refusal(
        of bytes: Bytes, upTo chunkEnd: UInt64, for record: AttachmentRecord
    ) -> MessageRefusal? {
        let (end, size) = (record.storedBytes + bytes.count, Int(record.upload.bytesCount))
        guard end <= size, chunkEnd <= size, bytes.count <= AttachmentPart.bytesMaximum else {
            return .chunkTooLong
        }
        let isSmall = bytes.count < smallBytes && end < size
        return isSmall && record.parts.count >= smallPartsMaximum ? .chunkTooShort : nil
    }

    /// What the attachment counts towards its owner's quota.
    private static func charge(for upload: Upload) -> UInt64 {
        UInt64(max(Int(upload.bytesCount), smallBytes))
    }

    /// Adds an attachment to its owner's quota and list. That is fastest if attachments are added
    /// in the order of `UploadPlace`.
    private mutating func count(_ record: AttachmentRecord, as id: AttachmentID) {
        if owners[record.upload.owner] == nil { owners[record.upload.owner] = Owner() }
        owners.update(record.upload.owner) { owner in
            let place = record.place(as: id)
            owner.usedBytes += Self.charge(for: record.upload)
            owner.uploads.insert(place, at: owner.uploads.position(of: place))
        }
        storedBytes += record.storedBytes
    }

    private mutating func add(_ part: AttachmentPart, _ bytes: Bytes, at time: WallTime) {
        records.update(part.attachment) {
            $0.parts.append(part)
            $0.claim(for: .upload, at: time)
        }
        storedBytes += bytes.count
        addUnwritten(bytes, of: part)
    }

    private mutating func addUnwritten(_ bytes: Bytes, of part: AttachmentPart) {
        unwritten[part] = bytes
        openBytes += bytes.count + Self.partOverheadBytes
    }

    /// - Parameter flush: the number of the next flush.
    mutating func remove(_ id: AttachmentID, flush: UInt64) {
        guard let record = records[id] else { return }
        records[id] = nil
        let wasLast = owners.update(record.upload.owner) { owner in
            owner.usedBytes -= Self.charge(for: record.upload)
            owner.uploads.remove(at: owner.uploads.position(of: record.place(as: id)))
            return owner.uploads.isEmpty
        }
        if wasLast == true { owners[record.upload.owner] = nil }
        storedBytes -= record.storedBytes
        for part in record.parts {
            if bucket != nil { bucket?.recordEnd(of: part, nextFlush: flush) }
            if part.flush < flush {
                removed.append(part)
            } else {
                unwritten[part] = nil
                openBytes -= part.range.count + Self.partOverheadBytes
            }
        }
    }

    mutating func removeAll(of owner: UserID, flush: UInt64) {
        guard let own = owners[owner]?.uploads.map(\.attachment) else { return }
        owners[owner] = nil
        for id in own.sorted(by: { $0.sortKey < $1.sortKey }) { remove(id, flush: flush) }
    }

    /// The attachments of these partitions, for a successor in a split. The others are not listed
    /// as `removed`, so their files stay.
    func keeping(_ partitions: PartitionRange) -> AttachmentTable {
        func isKept(_ id: AttachmentID) -> Bool { partitions.contains(.of(chat: id.route)) }
        var kept = AttachmentTable()
        records.visitAll { id, record in
            guard isKept(id) else { return }
            kept.records[id] = record
            kept.count(record, as: id)
        }
        for (part, bytes) in unwritten where isKept(part.attachment) {
            kept.addUnwritten(bytes, of: part)
        }
        kept.removed = removed.filter { isKept($0.attachment) }
        if let bucket { kept.bucket = bucket.keeping(partitions) }
        return kept
    }

    /// Stops the process unless the sizes and the owners' lists follow from the records.
    func checkInvariants() {
        var counted = AttachmentTable()
        records.visitAll { id, record in counted.count(record, as: id) }
        invariant(
            storedBytes == counted.storedBytes,
            "attachments count \(storedBytes) of \(counted.storedBytes) bytes")
        invariant(owners.count == counted.owners.count, "a user without uploads is an owner")
        counted.owners.visitAll { user, owner in
            invariant(owners[user] == owner, "the quota or the uploads of \(user) are wrong")
        }
    }

    // MARK: Flushes

    /// Returns the parts that the flush adds.
    mutating func flush(_ number: UInt64) -> FlushChanges {
        var changes = FlushChanges()
        changes.addedParts = unwritten.filter { $0.key.flush == number }.map { ($0.key, $0.value) }
        openBytes = 0
        return changes
    }

    mutating func takeRemoved() -> [AttachmentPart] {
        defer { removed = [] }
        return removed
    }

    mutating func flushWasWritten(_ number: UInt64) {
        unwritten.removePrefix { part, _ in part.flush <= number }
    }

    /// Ascending.
    func parts(where isWanted: (AttachmentPart) -> Bool) -> [AttachmentPart] {
        var parts: [AttachmentPart] = []
        records.visitAll { _, record in
            for part in record.parts where isWanted(part) { parts.append(part) }
        }
        return parts.sorted()
    }

    // MARK: Bytes

    /// Writes the table. Only the parts after `flush` include their bytes, because the others are
    /// in files.
    func encode(flushedThrough flush: UInt64, into writer: inout ByteWriter) {
        writer.writeVarint(count: records.count)
        records.visitAll { id, record in
            writer.write(id)
            record.encodeHead(into: &writer)
            writer.write(list: record.parts)
            for part in record.parts where part.flush > flush {
                guard let bytes = unwritten[part] else { unreachable("\(part) has no bytes") }
                writer.writeRaw(bytes)
            }
        }
        writer.write(UInt32(removed.count) | (bucket == nil ? 0 : Self.bucketBit))
        for part in removed { writer.write(part) }
        if let bucket { writer.write(bucket) }
    }

    init(flushedThrough flush: UInt64, from reader: inout ByteReader) throws(DecodeFailure) {
        var places: [UploadPlace] = []
        for _ in 0..<(try reader.readVarintCount()) {
            let id: AttachmentID = try reader.read()
            var record = try AttachmentRecord(head: &reader)
            for part in try reader.readList() as [AttachmentPart] {
                try reader.expect(
                    part.attachment == id && part.offset == record.storedBytes
                        && part.range.upperBound <= record.upload.bytesCount
                        && part.flush <= flush + 1, "the parts of \(id)")
                record.parts.append(part)
                guard part.flush > flush else { continue }
                let bytes = try reader.readRaw(part.range.count)
                try reader.expect(part.matches(bytes), "the bytes of \(id)")
                addUnwritten(bytes, of: part)
            }
            try reader.expect(records[id] == nil, "\(id) twice")
            records[id] = record
            places.append(record.place(as: id))
        }
        for place in places.sorted() {
            if let record = records[place.attachment] { count(record, as: place.attachment) }
        }
        let word = try reader.read(UInt32.self)
        for _ in 0..<word & ~Self.bucketBit { removed.append(try reader.read()) }
        if word & Self.bucketBit != 0 { bucket = try BucketLedger(from: &reader) }
    }
}

extension AttachmentRecord {
    fileprivate func place(as id: AttachmentID) -> UploadPlace {
        UploadPlace(time: created ?? .zero, attachment: id)
    }
}

extension [UploadPlace] {
    /// The index of the first element that is not below `place`.
    fileprivate func position(of place: UploadPlace) -> Int {
        indices.lowerBound { self[$0] < place }
    }
}
