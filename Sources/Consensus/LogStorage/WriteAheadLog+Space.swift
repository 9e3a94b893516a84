public import Base
import Settings

// The log's disk space: which segments are still needed, and how the others are recycled.
//
// Spares are files that wait to become segments. They are also the reserve for a full disk: the log
// continues in them when it cannot create a file.
//
// Each start of the node begins a new segment. So that a node can restart on a full disk, the log
// may keep one smaller file, the `remnant`, whose space it frees for these segments.
//
// The *bulk lane* is the node's queue for slow disk operations, which must not delay the log's
// syncs.
extension WriteAheadLog {
    enum SegmentSize {
        /// `LogStorageSettings.segmentBytes`.
        case ordinary
        /// Little more than the segment's first batches (frames). Each start begins a segment, and
        /// restarts on a full disk must not use up the reserve.
        case scarce
    }

    /// The room that a scarce segment has after its first frames, enough for some hundred votes and
    /// terms.
    var scarceRoomBytes: Int { min(32 << 10, settings.segmentBytes / 8) }

    private var remnantBytesMaximum: Int { min(settings.segmentBytes / 2, 2 << 20) }

    /// Subtracts a file that the log has created from the last measurement of free space.
    mutating func debit(_ bytes: Int) { freeBytes = max(0, freeBytes - bytes) }

    /// Whether the disk has too little space for a new spare. One segment's worth must stay free
    /// for snapshots, because only snapshots let old segments be recycled.
    var isShortOfSpace: Bool { freeBytes < 2 * settings.segmentBytes }

    /// Whether the disk is full: the log has used a spare, and has no space to replace it. The
    /// caller must then append no more entries. The remaining room is for records that are in
    /// flight, and for terms and votes.
    public var isReserveInUse: Bool {
        isShortOfSpace && spares.count < max(1, settings.spareSegments)
    }

    /// Whether even the reserve is nearly used up. The caller must then append nothing that it can
    /// refuse.
    ///
    /// Only the log's own files count. Snapshots and other programs may take free space at any
    /// time, and the node stops if it cannot create a segment.
    public var isReserveSpent: Bool {
        let unwritten = segments[segments.count - 1].capacity - offset
        let left = unwritten + spares.count * settings.segmentBytes
        guard isReserveInUse, left - queuedBytes < settings.segmentBytes / 4 else { return false }
        // A start may have turned the last spare into `remnant`. Its space counts as reserve too,
        // because the node must still write the entries with which it registers in the coordination
        // group.
        let margin = max(min(settings.segmentBytes / 4, 1 << 20), 4 * scarceRoomBytes)
        return (remnant?.bytes ?? 0) - queuedBytes <= margin
    }

    /// Frees space for a segment that must be written, by removing `remnant` and, if need be, a
    /// spare. The program that has filled the disk would take the rest of the freed space. So a new
    /// `remnant` keeps enough of that space for dozens of starts.
    mutating func releaseReserve(for bytes: Int, into directives: inout [StorageDirective]) {
        var freed = 0
        if let old = remnant.take() {
            directives.append(.remove(old.name))
            freed = old.bytes
        }
        if bytes > freeBytes + freed, let spare = spares.popLast() {
            directives.append(.remove(spare))
            freed += settings.segmentBytes
        }
        createRemnant(upTo: freed - bytes, into: &directives)
    }

    /// Moves free space into `remnant`, so that a node that starts without a reserve can still
    /// register. Only a start may rely on `freeBytes`, which has just been measured then.
    mutating func enlargeRemnant(into directives: inout [StorageDirective]) {
        let old = remnant
        guard min(freeBytes / 2, remnantBytesMaximum) >= (old?.bytes ?? 0) + 4_096 else { return }
        createRemnant(upTo: freeBytes / 2, into: &directives)
        debit(remnant?.bytes ?? 0)
        if let old { directives.append(.remove(old.name)) }
    }

    private mutating func createRemnant(upTo bytes: Int, into directives: inout [StorageDirective])
    {
        // File systems count whole pages.
        let kept = min(bytes, remnantBytesMaximum) & ~4_095
        guard kept > 0 else { return }
        let name = makeSpareName()
        directives.append(.create(name, zeroFilledBytes: kept))
        remnant = (name, kept)
    }

    /// The oldest segment with an entry that no snapshot covers; `newest` if there is none.
    func oldestNeeded(orElse newest: UInt64) -> UInt64 {
        var oldest = newest
        for ledger in ledgers.values {
            if let segment = ledger.oldestSegment { oldest = min(oldest, segment) }
        }
        return oldest
    }

    /// Segment files that hold the log, those about to be recycled included.
    public var segmentsCount: Int { segments.count }

    /// Whether a segment of the log is known to be damaged.
    public var hasDamage: Bool { segments[0].sequence <= damagedThrough }

    /// The groups that should make a snapshot so that the log needs no more than its `count` newest
    /// segments, and no damaged one. In order of their numbers.
    ///
    /// - Precondition: `count >= 1`.
    public func groupsToSnapshot(keepingSegments count: Int) -> [ReplicaGroupID] {
        invariant(count >= 1, "a log of \(count) segments")
        let newest = segments[segments.count - 1].sequence
        let oldestKept = max(newest - min(newest, UInt64(count)), damagedThrough) + 1
        return ledgers.filter { ($0.value.oldestSegment ?? .max) < oldestKept }.map(\.key)
    }

    /// Segments become free in bursts, and recycling one is cheaper than filling a new spare with
    /// zeros. So if the disk has room for 16 segments, the log keeps up to four spares more than
    /// the reserve.
    private var surplusSparesMaximum: Int {
        settings.spareSegments > 0 && freeBytes / 16 >= settings.segmentBytes ? 4 : 0
    }

    var sparesMaximum: Int { max(1, settings.spareSegments) + surplusSparesMaximum }

    /// Recycles segments that nothing needs and keeps spares ready. The directives belong on the
    /// bulk lane.
    ///
    /// - Returns: the token that reports the end; nil if there is nothing to do or the last
    ///   maintenance is still running.
    public mutating func maintain(into directives: inout [StorageDirective]) -> StorageToken? {
        guard maintenance == nil else { return nil }
        var made = Maintenance(token: StorageToken(.maintenance, number: nextMaintenanceToken))
        var wanted: Int {
            settings.spareSegments - spares.count - made.recycled.count - made.created.count
        }
        let before = directives.count
        if renewal != nil { continueRenewal(into: &directives) }
        while spares.count > sparesMaximum {
            directives.append(.remove(spares.removeLast()))
        }
        // Recovery needs no segment before `released`. Those up to `keptThrough` are set aside,
        // because after damage they may have the last copy of an entry. Those up to
        // `discardedThrough` may have purged texts, and become spares only if space is short.
        while segments.count > 1, segments[0].sequence < released {
            let segment = segments.removeFirst()
            if segment.sequence <= keptThrough {
                directives.append(.rename(segment.name, to: LeftFiles.name(keeping: segment.name)))
            } else if wanted + surplusSparesMaximum > 0, segment.capacity == settings.segmentBytes,
                segment.sequence > discardedThrough || isShortOfSpace
            {
                let spare = makeSpareName()
                directives.append(.rename(segment.name, to: spare))
                made.recycled.append(spare)
            } else {
                directives.append(.remove(segment.name))
            }
        }
        var left = freeBytes
        while wanted > 0, left >= 2 * settings.segmentBytes {
            let spare = makeSpareName()
            directives.append(.create(spare, zeroFilledBytes: settings.segmentBytes))
            made.created.append(spare)
            left -= settings.segmentBytes
        }
        guard directives.count > before else { return nil }
        finish(made, into: &directives)
        return made.token
    }

    /// Begins to replace all files of the log, because they may still contain the texts of purged
    /// messages.
    public mutating func renewFiles() { renewal = .replaceSpares }

    /// Takes the next step of `renewFiles`. The spares are replaced first, so that the next segment
    /// begins in a file without old bytes. Then all segments are treated like damaged ones: the log
    /// continues in a new segment, and gets rid of the old ones as the groups save snapshots.
    private mutating func continueRenewal(into directives: inout [StorageDirective]) {
        let newest = segments[segments.count - 1]
        guard renewal == .replaceSpares else {
            (discardedThrough, renewal) = (newest.sequence, nil)
            return leave(damaged: newest.name)
        }
        guard freeBytes >= (settings.spareSegments + 2) * settings.segmentBytes else { return }
        directives += spares.map(StorageDirective.remove)
        (spares, discardedThrough, renewal) = ([], .max, .leaveSegments)
    }

    private mutating func finish(
        _ maintenance: Maintenance, into directives: inout [StorageDirective]
    ) {
        nextMaintenanceToken += 1
        directives.append(.synchronizeDirectory)
        directives.append(.complete(maintenance.token))
        self.maintenance = maintenance
    }

    /// Removes the new spares of the maintenance `token`, for which the disk had no space. The
    /// directives belong on the bulk lane.
    public mutating func didRunOutOfSpace(
        _ token: StorageToken, into directives: inout [StorageDirective]
    ) {
        guard let maintenance else { unreachable("\(token) lacks space, no maintenance runs") }
        invariant(
            maintenance.token == token, "\(token) lacks space, \(maintenance.token) under way")
        directives += maintenance.created.map(StorageDirective.remove)
        finish(
            Maintenance(
                token: StorageToken(.maintenance, number: nextMaintenanceToken),
                recycled: maintenance.recycled),
            into: &directives)
    }
}
