public import Base
import LogStorage

/// Copies attachment parts back from the bucket to the disk, when a group stops using its bucket. A
/// history flush names the parts that must return. A part is *cold* while it is in the bucket and
/// needs no file.
///
/// These parts have jobs of their own, and do not count as missing history (`HistoryShortfall`). So
/// repairs, received snapshots and a node's readiness do not wait for the bucket.
extension HistoryStore {
    /// How many parts are copied at the same time.
    private static var returnsMaximum: Int { 8 }
    private static var returnRetryDelay: Duration { .seconds(1) }

    /// Whether the replica could do without the bucket, also after a restart.
    ///
    /// - Parameter flush: the flush that has ordered the cold parts back. The replica's durable
    ///   snapshot must include it.
    /// - Parameter counts: says for a part that is not on the disk whether the replica needs it.
    public func hasAllParts(
        of group: ReplicaGroupID, keptThrough flush: UInt64, where counts: (AttachmentPart) -> Bool
    ) -> Bool {
        guard let state = groups[group], state.isOpen else { return false }
        return state.runs.keptCount >= flush && state.runs.awaited == nil
            && !state.parts.returning.contains(where: counts)
            && !state.parts.missing.contains(where: counts)
    }

    /// Records which parts a flush moves into the bucket or back. Call it for each flush, unless
    /// the replica has meanwhile installed a snapshot that includes the flush.
    mutating func followBucket(_ changes: FlushChanges, at flush: UInt64, of group: ReplicaGroupID)
    {
        groups.update(group) { $0.parts.followBucket(changes, at: flush) }
        guard !changes.returnedParts.isEmpty else { return }
        // The parent of a split may still have some of the files.
        for other in groups.values where !other.isOpen || other.isEnded {
            for part in changes.returnedParts where other.parts.has(part) {
                groups.update(group) { _ = $0.parts.add(part) }
            }
        }
    }

    /// The parts whose files are being written. No group has recorded these files yet, but they
    /// must not be removed as unused.
    var returnsInFlight: [AttachmentPart] {
        cold.returns.compactMap(coldReading).filter { $0.stage == .writing }.map(\.part)
    }

    /// Starts copying further parts back. That stops while the disk is low on space, so it never
    /// takes the space that messages need.
    mutating func returnPartsIfDue() {
        guard space.isAmple else { return }
        var due = dirtyGroups().filter { groups[$0]?.parts.returning.first != nil }
        while cold.returns.count < Self.returnsMaximum, !due.isEmpty {
            let index = random.below(due.count)
            let group = due[index]
            guard let address = groups[group]?.parts.bucket, let part = nextReturn(of: group) else {
                due.remove(at: index)
                continue
            }
            let job = enqueue(
                ColdReading(part: part, group: group, address: address, start: nil))
            cold.returns.append(job)
        }
    }

    /// The next returning part that has no job yet.
    private mutating func nextReturn(of group: ReplicaGroupID) -> AttachmentPart? {
        let begun = cold.returns.compactMap { coldReading($0)?.part }
        for _ in 0...begun.count {
            guard case let part?? = groups.update(group, { $0.parts.nextReturning() }) else {
                return nil
            }
            if !begun.contains(part) { return part }
        }
        return nil
    }

    /// Writes a part that has been fetched. If `bytes` is nil, the job pauses and ends, and a later
    /// job tries again.
    mutating func writeReturned(
        _ bytes: Bytes?, _ job: HistoryJob, _ reading: ColdReading, at now: Instant
    ) {
        guard let bytes, groups[reading.group]?.parts.wants(reading.part) == true else {
            return rest(job, reading, until: now + Self.returnRetryDelay)
        }
        var reading = reading
        reading.stage = .writing
        jobs[job] = .coldReading(reading)
        directives.append(
            .disk(reading.part.write(bytes) + [.synchronizeDirectory, .complete(job.token)]))
        recordFetched(bytes.count, at: now)
    }

    mutating func returnWritten(
        _ job: HistoryJob, _ reading: ColdReading, _ event: JobEvent, at now: Instant
    ) {
        rest(job, reading, until: max(now, fetchesFreeAt))
        guard case .written = event else { return remove([reading.part.unfinishedFile]) }
        guard groups[reading.group]?.isOpen == true else { return release([reading.part]) }
        if add(reading.part, for: reading.group) { recordRepair(of: reading.part.file) }
    }

    /// Pauses the job before it ends. It still counts towards `returnsMaximum` meanwhile, which
    /// limits the rate of copies.
    private mutating func rest(_ job: HistoryJob, _ reading: ColdReading, until end: Instant) {
        var reading = reading
        reading.stage = .resting
        jobs[job] = .coldReading(reading)
        pause(job, until: end)
    }

    mutating func endReturn(_ job: HistoryJob, at now: Instant) {
        end(job)
        cold.returns.removeAll { $0 == job }
        proceed(at: now)
    }
}
