public import Base
import Settings

/// One write-ahead log per node, for all replica groups.
///
/// Never opens a file: it emits directives on files named here, to be carried out in order. What
/// it emits through `flush` and recovery belongs on the log lane, what it emits through
/// `maintain` on the bulk lane.
///
/// - One flush is in flight at most, so every batch but the last is known to be durable.
/// - A batch is atomic: after a crash all of its records are there, or none.
/// - A segment gets its name only when its header and its first batch are durable, and everything
///   in the segments before it is.
/// - A segment goes only after a durable batch has said that recovery does not need it.
/// - What an older format cannot express begins a new segment, in a newer one: a program that does
///   not know it refuses the whole log by that segment's header.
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

    struct Flight: Sendable {
        let token: StorageToken
        /// The last frame in it.
        let frame: UInt64
        let oldest: UInt64
        var beginsSegment = false
    }

    /// Spares that will be ready when `token` is completed.
    struct Maintenance: Sendable {
        let token: StorageToken
        /// Old segments under new names.
        var recycled: [FileName] = []
        /// New files, which need space.
        var created: [FileName] = []
    }

    /// The next step of `renewFiles`.
    enum Renewal: Sendable { case replaceSpares, leaveSegments }

    let settings: LogStorageSettings
    /// What is appended from now on is written in this format. Never goes back.
    public internal(set) var format: ClusterFormat
    /// Of the last segment.
    var segmentFormat: ClusterFormat
    /// As far as the node knows it. It stands in the header of each segment.
    public internal(set) var clusterID = ClusterID.unknown
    /// The id in the header of the last segment.
    var segmentClusterID = ClusterID.unknown
    /// With the present incarnation.
    let identity: LogIdentity
    var ledgers: SortedMap<ReplicaGroupID, GroupLedger>
    /// The oldest segment that a ledger needs, and `.max` if none needs one. Nil until the next
    /// batch looks for it: few batches change it, and they should not cost more with more groups.
    private var oldestOfLedgers: UInt64?
    /// Rising; the last one is written to.
    var segments: [Segment]
    /// Of the last segment.
    private var nonce: UInt64 = 0
    /// Where the next frame goes in the last segment.
    var offset: Int
    var position: ChainPosition
    /// The last frame that is known to be durable.
    public internal(set) var durableFrame: UInt64
    /// The last frame that a power cut cannot take, until the directives of the recovery are done.
    var lastingFrameAtStart: UInt64?
    /// The last frame that bytes in the log say is durable.
    var confirmedFrame: UInt64
    /// Whether the current segment got a frame that no directive has synced.
    var hasUnsyncedFrame = false
    /// Segments below are not needed, durably.
    var released: UInt64
    /// The newest segment in which a scrub has found damage.
    var damagedThrough: UInt64 = 0
    /// Segments up to this one have deleted texts, so they become no spares.
    var discardedThrough: UInt64 = 0
    /// Segments up to this one become `LeftFiles` when the log no longer needs them; 0 for none.
    public var keptThrough: UInt64 = 0
    var renewal: Renewal?
    var flight: Flight?
    var queue: [QueuedBatch] = []
    var nextToken: UInt64

    var spares: [FileName]
    /// A small file that holds space for small segments, such as the rest of a deleted spare.
    var remnant: (name: FileName, bytes: Int)?
    var nextSpare: UInt64
    var maintenance: Maintenance?
    var nextMaintenanceToken: UInt64 = 1
    /// What the disk had left when it was measured, less the log's new files since. No new spare
    /// may use up the last of it.
    public var freeBytes = Int.max

    /// Every record whose `append` answered this token or an earlier one is durable.
    public internal(set) var durableToken = StorageToken(.log, number: 0)

    /// Larger than any earlier incarnation that left a log here.
    public var incarnation: Incarnation { identity.incarnation }

    /// The last frame that the next start will find, whatever happens now. Peers remember it. It is
    /// below `durableFrame` while the name of a recovered segment may not be durable.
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

    /// Later records, such as the name of a snapshot in `wanted`, need a program that reads it.
    public mutating func raiseFormat(to wanted: ClusterFormat) { format = max(format, wanted) }

    /// The node has learnt more of its cluster's id. The next flush begins a segment with it, so
    /// the id is durable before any record that follows.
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
            guard let maintenance else { unreachable("\(token) completed, no upkeep under way") }
            invariant(
                maintenance.token == token, "\(token) completed, \(maintenance.token) under way")
            spares += maintenance.recycled + maintenance.created
            // Not earlier: the disk would count as full while its last spare is being made.
            debit(maintenance.created.count * settings.segmentBytes)
            self.maintenance = nil
        case .snapshot, .history:
            unreachable("\(token) is not the log's")
        }
    }

    /// Writes, without a sync, that everything so far is durable.
    ///
    /// From then on damage of the last batch is told from a torn tail. Does nothing if there is
    /// nothing to say. Only for a graceful stop or a finished restore: the write has no token, so a
    /// later batch could overtake it. An idle log gets `requestBatch` instead.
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

    /// Applies and writes the records of one batch; answers the oldest segment it declares needed.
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

    /// Goes on in a new segment, which `batch` begins.
    private mutating func rotate(
        to batch: QueuedBatch, bytes: Int, into directives: inout [StorageDirective]
    ) -> UInt64 {
        if hasUnsyncedFrame {
            directives.append(.synchronize(segments[segments.count - 1].name))
        }
        // On a full disk, a mere change of the header must not take the rest of the reserve.
        let isHeaderNew = segmentFormat != format || segmentClusterID != clusterID
        let isScarce = isReserveInUse && (spares.isEmpty || isHeaderNew)
        let (header, headerBytes) = nextHeader(
            framesBornWith: 1, bytes: bytes, groups: summaries, isScarce ? .scarce : .ordinary)
        let spare = takeSpare(bytes: header.capacity, into: &directives)
        goOn(in: header)
        var writer = ByteWriter(reserving: headerBytes.count + bytes)
        writer.writeRaw(headerBytes)
        let oldest = writeBatch(batch.records, at: headerBytes.count, into: &writer)
        // The header vouches for the frame that was born with it.
        confirmedFrame = position.next - 1
        offset = writer.count
        appendBirth(of: header.sequence, from: spare, bytes: writer.take(), into: &directives)
        return oldest
    }

    /// Writes a segment under its spare name, then names it: its content is durable before that.
    func appendBirth(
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
    /// - Parameter bytes: of those frames.
    func nextHeader(
        framesBornWith frames: Int, bytes: Int, groups: SortedMap<ReplicaGroupID, GroupSummary>,
        _ size: SegmentSize
    ) -> (header: SegmentHeader, bytes: Bytes) {
        let sequence = (segments.last?.sequence ?? 0) + 1
        let place = SegmentHeader.Place(
            position: position, oldest: oldestNeeded(orElse: sequence), framesBornWith: frames)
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
            // Rare: a disk without space, very many groups, or an entry beyond every bound.
            capacity = (needed + 511) & ~511
        }
    }

    var summaries: SortedMap<ReplicaGroupID, GroupSummary> {
        var summaries = SortedMap<ReplicaGroupID, GroupSummary>()
        for (group, ledger) in ledgers { summaries[group] = ledger.summary }
        return summaries
    }

    mutating func goOn(in header: SegmentHeader) {
        segments.append(Segment(sequence: header.sequence, capacity: header.capacity))
        nonce = header.nonce
        (segmentFormat, segmentClusterID) = (header.format, header.clusterID)
    }

    /// A spare file of at least `bytes`, made at once if there is none.
    mutating func takeSpare(
        bytes: Int, into directives: inout [StorageDirective]
    ) -> FileName {
        if bytes == settings.segmentBytes, !spares.isEmpty { return spares.removeFirst() }
        // The remnant is certain, while others may have taken the free space.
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
