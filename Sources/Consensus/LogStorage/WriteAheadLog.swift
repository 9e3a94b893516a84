public import Base
import Settings

/// The write-ahead log of a node, which all its replica groups share.
///
/// Raft needs each vote and entry on disk before it is acknowledged. A sync costs about the same
/// for one record as for a thousand, so a log for each group would waste most of the disk's time.
/// Here `append` only queues a record, and `flush` writes the queued records of all groups as one
/// batch with one sync. For example, `g100` appends three entries and `g101` a vote. Both get the
/// same token, and may acknowledge once it completes. If `g102` appends while that sync runs, its
/// record waits for the next batch.
///
/// The log is a sequence of files, called segments, of 32 MiB by default. A batch is stored as one
/// `Frame`. The log opens no file itself, but returns directives. The node carries them out in two
/// queues, called lanes. The directives of `flush` and of recovery belong on the log lane, and
/// those of `maintain` on the bulk lane, so that slow work never queues in front of a sync.
///
/// - At most one flush is in flight, so every batch but the last is known to be durable.
/// - A batch is atomic: after a crash all of its records are there, or none.
/// - A segment gets its name only when its header, its first batch and all earlier segments are
///   durable.
/// - A segment is removed only after a durable batch has said that recovery does not need it.
/// - A record that the segment's format cannot express begins a new segment in a newer format. An
///   older program sees that in the header, and refuses the whole log.
public struct WriteAheadLog: Sendable {
    /// Appended records that will share a batch.
    struct QueuedBatch: Sendable {
        let token: StorageToken
        var records: [WriteAheadLogRecord] = []
        var bytes = 0
    }

    /// A segment file.
    struct Segment: Hashable, Sendable {
        let sequence: UInt64
        let capacity: Int
        let name: FileName

        init(sequence: UInt64, capacity: Int) {
            (self.sequence, self.capacity) = (sequence, capacity)
            name = SegmentNames.segment(sequence)
        }
    }

    /// The batch that is being written and synced.
    struct Flight: Sendable {
        let token: StorageToken
        /// The last frame in it.
        let frame: UInt64
        /// The oldest segment that recovery needs once this batch is durable.
        let oldest: UInt64
        var beginsSegment = false
    }

    /// The spare files that will be ready when `token` completes.
    struct Maintenance: Sendable {
        let token: StorageToken
        /// Old segments under new names.
        var recycled: [FileName] = []
        /// New files, which need space.
        var created: [FileName] = []
    }

    /// The next step of `renewFiles`, which replaces all files of the log after a purge.
    enum Renewal: Sendable { case replaceSpares, leaveSegments }

    let settings: LogStorageSettings
    /// The format in which new records are written. It never goes back.
    public internal(set) var format: ClusterFormat
    /// The format of the last segment.
    var segmentFormat: ClusterFormat
    /// The cluster's id, as far as the node knows it. Each new segment has it in its header.
    public internal(set) var clusterID = ClusterID.unknown
    /// The id in the header of the last segment.
    var segmentClusterID = ClusterID.unknown
    /// The cluster, the node and the incarnation of this process.
    let identity: LogIdentity
    /// For each group, its state without the entries, and the segments in which these lie.
    var ledgers: SortedMap<ReplicaGroupID, GroupLedger>
    /// Caches the oldest segment that any group needs, which is `.max` if no group needs one. Nil
    /// if the next batch must compute it again. Without the cache, each batch would visit all
    /// groups.
    private var oldestOfLedgers: UInt64?
    /// Ascending. The log writes to the last one.
    var segments: [Segment]
    /// The seed of the checksums in the last segment.
    private var nonce: UInt64 = 0
    /// Where the next frame goes in the last segment.
    var offset: Int
    /// The sequence number of the next frame, and the hash of the last one.
    var position: ChainPosition
    /// The last frame that is known to be durable.
    public internal(set) var durableFrame: UInt64
    /// Stands in for `lastingFrame` until the directives of the recovery are done.
    var lastingFrameAtStart: UInt64?
    /// The last frame whose durability a later frame or a header records. Damage up to there cannot
    /// be mistaken for a write that a crash has interrupted.
    var confirmedFrame: UInt64
    /// Whether the current segment got a frame that no directive has synced.
    var hasUnsyncedFrame = false
    /// The oldest segment that recovery needs, according to the frames that are durable.
    var released: UInt64
    /// The newest segment that the log must get rid of, because a scrub has found damage in it or
    /// `renewFiles` replaces it. The log writes no more batches into segments up to this one.
    var damagedThrough: UInt64 = 0
    /// Segments up to this one may contain purged texts, so they are removed instead of recycled.
    var discardedThrough: UInt64 = 0
    /// After damage, old segments may have the last copy of some entries. So when the log no longer
    /// needs the segments up to this one, it keeps them under other names (`LeftFiles`); 0 for
    /// none.
    public var keptThrough: UInt64 = 0
    var renewal: Renewal?
    /// The batch that is being written; nil if there is none.
    var flight: Flight?
    var queue: [QueuedBatch] = []
    var nextToken: UInt64

    /// Files that wait to become segments. They are also the reserve for a full disk.
    var spares: [FileName]
    /// A small file that reserves space on a full disk. Each start of the node must begin a new
    /// segment, and removes this file to make room for a small one.
    var remnant: (name: FileName, bytes: Int)?
    var nextSpare: UInt64
    var maintenance: Maintenance?
    var nextMaintenanceToken: UInt64 = 1
    /// The disk's free space at the last measurement, less the files that the log has created
    /// since.
    public var freeBytes = Int.max

    /// Every record for which `append` returned this token or an earlier one is durable.
    public internal(set) var durableToken = StorageToken(.log, number: 0)

    /// Larger than any earlier incarnation that left a log here.
    public var incarnation: Incarnation { identity.incarnation }

    /// The last frame that the next start will find, even after a power cut. Peers remember it, to
    /// detect a rollback of this disk. It can be below `durableFrame` just after a start: the
    /// previous process may have renamed its last segment without syncing the directory, so a power
    /// cut could still lose that segment.
    public var lastingFrame: UInt64 { lastingFrameAtStart ?? durableFrame }
    /// The last frame, durable or not.
    public var lastFrame: UInt64 { position.next - 1 }
    /// The files of the log's segments.
    public var files: [FileName] { segments.map(\.name) }

    /// Whether something waits for `flush`.
    public var hasQueued: Bool { !queue.isEmpty }
    /// Bytes that wait for `flush`. The caller of `append` limits them.
    public var queuedBytes: Int { queue.reduce(0) { $0 + $1.bytes } }
    /// Whether a flush has not completed yet.
    public var isFlushing: Bool { flight != nil }
    /// Whether a directive may still use one of the log's files.
    public var isBusy: Bool { flight != nil || maintenance != nil }

    // MARK: Appending

    /// Queues `record`.
    ///
    /// - Returns: the token whose completion means that the record is durable.
    @discardableResult
    public mutating func append(_ record: WriteAheadLogRecord) -> StorageToken {
        if case .entries(_, let entries) = record { raiseFormat(to: entries.format) }
        guard case .entries(let group, let entries) = record,
            Self.bytes(of: record) > settings.batchBytesMaximum, entries.count > 1
        else { return enqueue(record, bytes: Self.bytes(of: record)) }

        // Too much for one batch: piece by piece, each a record of its own.
        var token = durableToken
        for piece in entries.pieces(of: settings.batchBytesMaximum) {
            let record = WriteAheadLogRecord.entries(group, Array(piece))
            token = enqueue(record, bytes: Self.bytes(of: record))
        }
        return token
    }

    /// Appends small records to one batch, so that a crash keeps all of them or none.
    public mutating func append(together records: [WriteAheadLogRecord]) -> StorageToken {
        var (token, bytes) = (durableToken, records.reduce(0) { $0 + Self.bytes(of: $1) })
        for record in records {
            token = enqueue(record, bytes: bytes)
            bytes = 0
        }
        return token
    }

    /// Writes later records in at least the format `wanted`, so that older programs refuse the log.
    /// That is needed, for example, before a record that names a snapshot in that format.
    public mutating func raiseFormat(to wanted: ClusterFormat) { format = max(format, wanted) }

    /// Stores the cluster's id, or a part of it that the node has just learnt. The next flush
    /// begins a segment with it, so the id is durable before any record that follows.
    public mutating func identify(as id: ClusterID) {
        invariant(
            id.completed(by: clusterID) == id && id.fits(clusterID), "\(id) after \(clusterID)")
        guard id != clusterID, id.mustBeStored else { return }
        clusterID = id
        raiseFormat(to: Feature.clusterID.format)
        requestBatch()
    }

    /// Makes the next flush write and sync a batch, even if nothing is appended until then.
    public mutating func requestBatch() {
        guard queue.isEmpty else { return }
        let token = StorageToken(.log, number: nextToken)
        queue.append(QueuedBatch(token: token, bytes: StoredRecord.overheadBytes))
        nextToken += 1
    }

    @discardableResult
    private mutating func enqueue(_ record: WriteAheadLogRecord, bytes: Int) -> StorageToken {
        let needsBatch =
            queue.last.map { $0.bytes + bytes > settings.batchBytesMaximum } ?? true
        if needsBatch {
            queue.append(QueuedBatch(token: StorageToken(.log, number: nextToken)))
            queue[queue.count - 1].records.reserveCapacity(8)
            nextToken += 1
        }
        let last = queue.count - 1
        queue[last].records.append(record)
        queue[last].bytes += bytes
        return queue[last].token
    }

    /// An upper bound of the bytes that `record` takes in a batch.
    private static func bytes(of record: WriteAheadLogRecord) -> Int {
        guard case .entries(_, let entries) = record else { return StoredRecord.overheadBytes }
        return StoredRecord.bytesMaximum(of: entries)
    }

    // MARK: Flushing

    /// Writes and syncs one batch of what is queued.
    ///
    /// - Returns: the token that reports its end; nil if nothing is queued or a flush is in flight.
    public mutating func flush(into directives: inout [StorageDirective]) -> StorageToken? {
        guard flight == nil, !queue.isEmpty else { return nil }
        let batch = queue.removeFirst()
        directives.reserveCapacity(directives.count + 3)
        let bytes = Frame.paddedBytes(ofPayload: batch.bytes)
        let current = segments[segments.count - 1]
        let oldest: UInt64
        if offset + bytes <= current.capacity, segmentFormat == format,
            segmentClusterID == clusterID, current.sequence > damagedThrough
        {
            var writer = ByteWriter(reserving: bytes)
            oldest = writeBatch(batch.records, at: offset, into: &writer)
            let written = writer.take()
            directives.append(.write(current.name, offset: offset, written))
            directives.append(.synchronize(current.name))
            offset += written.count
        } else {
            oldest = rotate(to: batch, bytes: bytes, into: &directives)
        }
        hasUnsyncedFrame = false
        directives.append(.complete(batch.token))
        flight = Flight(token: batch.token, frame: position.next - 1, oldest: oldest)
        flight?.beginsSegment = segments.last != current
        return batch.token
    }

    /// Reports that the directives before `token` are done.
    public mutating func didComplete(_ token: StorageToken) {
        switch token.purpose {
        case .log:
            guard let flight else { unreachable("\(token) completed, nothing in flight") }
            invariant(flight.token == token, "\(token) completed, \(flight.token) in flight")
            self.flight = nil
            durableFrame = flight.frame
            lastingFrameAtStart = nil
            durableToken = token
            released = max(released, flight.oldest)
        case .maintenance:
            guard let maintenance else { unreachable("\(token) completed, no maintenance runs") }
            invariant(
                maintenance.token == token, "\(token) completed, \(maintenance.token) under way")
            spares += maintenance.recycled + maintenance.created
            // Subtract the space only now. Otherwise the disk would count as full while its last
            // spare is being made.
            debit(maintenance.created.count * settings.segmentBytes)
            self.maintenance = nil
        case .snapshot, .history:
            unreachable("\(token) is not the log's")
        }
    }

    /// Appends an empty frame, without a sync, which records that all earlier frames are durable.
    ///
    /// Recovery can then tell damage of the last batch from a torn write. Call this only for a
    /// graceful stop or a finished restore: the write has no token, so a later batch could overtake
    /// it. For an idle log, call `requestBatch` instead.
    public mutating func confirm(into directives: inout [StorageDirective]) {
        guard flight == nil, queue.isEmpty, durableFrame > confirmedFrame else { return }
        let current = segments[segments.count - 1]
        guard offset + Frame.paddedBytes(ofPayload: StoredRecord.overheadBytes) <= current.capacity
        else { return }
        var writer = ByteWriter()
        writeFrame([.confirmation], at: offset, oldest: released, into: &writer)
        let written = writer.take()
        directives.append(.write(current.name, offset: offset, written))
        offset += written.count
        hasUnsyncedFrame = true
    }

    /// Applies the records of one batch to the ledgers and encodes their frame. Returns the oldest
    /// segment that recovery needs once this frame is durable.
    private mutating func writeBatch(
        _ records: [WriteAheadLogRecord], at fileOffset: Int, into writer: inout ByteWriter
    ) -> UInt64 {
        let segment = segments[segments.count - 1].sequence
        let place = RecordPlace(segment: segment, frame: position.next)
        var stored: [StoredRecord] = []
        stored.reserveCapacity(records.count)
        for record in records {
            let before = ledgers.update(record.group) { $0.oldestSegment } ?? nil
            let kept = ledgers[record.group, default: GroupLedger()].apply(record, at: place)
            let after = ledgers.update(record.group) { $0.oldestSegment } ?? nil
            if after != before { oldestOfLedgers = nil }
            if let kept { stored.append(kept) }
            if case .replicaRemoved(let group) = record { ledgers[group] = nil }
        }
        if stored.isEmpty { stored.append(.confirmation) }
        let needed = oldestOfLedgers ?? oldestNeeded(orElse: .max)
        oldestOfLedgers = needed
        let oldest = min(needed, segment)
        writeFrame(stored, at: fileOffset, oldest: oldest, into: &writer)
        return oldest
    }

    mutating func writeFrame(
        _ records: [StoredRecord], at fileOffset: Int, oldest: UInt64, into writer: inout ByteWriter
    ) {
        let preamble = Frame.Preamble(
            sequence: position.next, durable: durableFrame, oldest: oldest, previous: position.hash)
        position.hash = Frame.write(
            preamble, records: records, nonce: nonce, fileOffset: fileOffset, into: &writer)
        position.next += 1
        confirmedFrame = durableFrame
    }

    // MARK: Rotating

    /// Begins a new segment, with `batch` as its first frame.
    private mutating func rotate(
        to batch: QueuedBatch, bytes: Int, into directives: inout [StorageDirective]
    ) -> UInt64 {
        if hasUnsyncedFrame {
            directives.append(.synchronize(segments[segments.count - 1].name))
        }
        // A new format or cluster id needs a new segment. On a full disk, that segment must be
        // small, or it would take the rest of the reserve.
        let isHeaderNew = segmentFormat != format || segmentClusterID != clusterID
        let isScarce = isReserveInUse && (spares.isEmpty || isHeaderNew)
        let (header, headerBytes) = nextHeader(
            initialFrames: 1, bytes: bytes, groups: summaries, isScarce ? .scarce : .ordinary)
        let spare = takeSpare(bytes: header.capacity, into: &directives)
        enter(segment: header)
        var writer = ByteWriter(reserving: headerBytes.count + bytes)
        writer.writeRaw(headerBytes)
        let oldest = writeBatch(batch.records, at: headerBytes.count, into: &writer)
        // The header records that the segment's first frame is durable, since both are synced
        // before the segment gets its name.
        confirmedFrame = position.next - 1
        offset = writer.count
        writeSegment(of: header.sequence, from: spare, bytes: writer.take(), into: &directives)
        return oldest
    }

    /// Writes and syncs a new segment under its spare name, and then renames it. So a file with a
    /// segment's name always has a durable header.
    func writeSegment(
        of sequence: UInt64, from spare: FileName, bytes: Bytes,
        into directives: inout [StorageDirective]
    ) {
        let name = SegmentNames.segment(sequence)
        if isPlanted(.segmentNameBeforeSync) {
            directives.append(.rename(spare, to: name))
            directives.append(.synchronizeDirectory)
            directives.append(.write(name, offset: 0, bytes))
            directives.append(.synchronize(name))
            return
        }
        directives.append(.write(spare, offset: 0, bytes))
        directives.append(.synchronize(spare))
        directives.append(.rename(spare, to: name))
        directives.append(.synchronizeDirectory)
    }

    /// The header of the next segment, grown beyond `segmentBytes` if its first frames need that.
    ///
    /// - Parameter bytes: the size of those frames.
    func nextHeader(
        initialFrames frames: Int, bytes: Int, groups: SortedMap<ReplicaGroupID, GroupSummary>,
        _ size: SegmentSize
    ) -> (header: SegmentHeader, bytes: Bytes) {
        let sequence = (segments.last?.sequence ?? 0) + 1
        let place = SegmentHeader.Place(
            position: position, oldest: oldestNeeded(orElse: sequence), initialFrames: frames)
        let room = size == .scarce ? scarceRoomBytes : 0
        var capacity = size == .scarce ? 0 : settings.segmentBytes
        while true {
            var header = SegmentHeader(
                format: format, identity: identity, sequence: sequence, capacity: capacity,
                place: place, groups: groups)
            header.clusterID = clusterID
            var writer = ByteWriter(reserving: 4_096)
            let headerBytes = header.write(into: &writer)
            let needed = headerBytes + bytes + room
            if needed <= capacity { return (header, writer.take()) }
            // Rare: the disk is full, the header lists very many groups, or an entry is larger than
            // a segment.
            capacity = (needed + 511) & ~511
        }
    }

    var summaries: SortedMap<ReplicaGroupID, GroupSummary> {
        var summaries = SortedMap<ReplicaGroupID, GroupSummary>()
        for (group, ledger) in ledgers { summaries[group] = ledger.summary }
        return summaries
    }

    /// Makes the segment with this header the one to which the log writes.
    mutating func enter(segment header: SegmentHeader) {
        segments.append(Segment(sequence: header.sequence, capacity: header.capacity))
        nonce = header.nonce
        (segmentFormat, segmentClusterID) = (header.format, header.clusterID)
    }

    /// A spare file of at least `bytes`, made at once if there is none.
    mutating func takeSpare(
        bytes: Int, into directives: inout [StorageDirective]
    ) -> FileName {
        if bytes == settings.segmentBytes, !spares.isEmpty { return spares.removeFirst() }
        // Prefer the space of `remnant`, because other programs may have taken the free space since
        // it was measured.
        if remnant != nil || bytes > freeBytes { releaseReserve(for: bytes, into: &directives) }
        let spare = makeSpareName()
        directives.append(.create(spare, zeroFilledBytes: bytes))
        debit(bytes)
        return spare
    }

    mutating func makeSpareName() -> FileName {
        defer { nextSpare += 1 }
        return SegmentNames.spare(nextSpare)
    }
}
