import Base
import LogStorage
import Settings

/// Fetches missing or damaged attachment parts from other replicas, one part at a time.
///
///     asked ──▶ written ──▶ the next one
///       └─ no answer: the next replica is asked. After all of them, the next part has its turn
///
/// The store fetches parts that the replica's own state needs (`missing`), and parts for which a
/// received snapshot waits (`lacking`).
extension HistoryStore {
    struct PartFetching: Sendable {
        /// The group that needs the part. After a split, the part's name may have the number of an
        /// ancestor.
        let group: ReplicaGroupID
        var part: AttachmentPart
        /// Selects the replica to ask. Each retry takes the next one.
        var attempt: Int
        /// How many requests for this part have failed.
        var failures = 0
        var isWriting = false
    }

    mutating func fetchPartIfDue(_ group: ReplicaGroupID, at now: Instant) {
        guard groups[group]?.partFetching == nil, let part = nextPart(of: group, after: nil) else {
            return
        }
        let job = nextJob()
        groups.update(group) { $0.partFetching = job }
        let attempt = groups[group]?.attempt ?? 0
        ask(job, PartFetching(group: group, part: part, attempt: attempt), at: now)
    }

    private func nextPart(of group: ReplicaGroupID, after last: AttachmentPart?) -> AttachmentPart?
    {
        guard let parts = groups[group]?.parts else { return nil }
        // Take the next part after `last` from either list, and wrap around at the end. So a part
        // that no replica has cannot hold up the others.
        let next = [parts.lacking, parts.missing].compactMap { $0.next(after: last) }
        return next.filter { part in last.map { part > $0 } ?? true }.min() ?? next.min()
    }

    private mutating func ask(_ job: HistoryJob, _ fetching: PartFetching, at now: Instant) {
        jobs[job] = .partFetching(fetching)
        let place = FlushedPlace(fetching.part)
        ask(job, .wantChunks(place), of: fetching.group, attempt: fetching.attempt, at: now)
    }

    mutating func continuePartFetching(
        _ job: HistoryJob, _ fetching: PartFetching, _ event: JobEvent, at now: Instant
    ) {
        var fetching = fetching
        let part = fetching.part
        switch event {
        case .answered(.chunks(let answer), _):
            guard let bytes = part.bytes(inChunks: answer) else {
                return fail(job, fetching, at: now)
            }
            fetching.failures = 0
            guard bytes.count < space.freeBytes else { return retry(job, fetching, at: now) }
            prefer(attempt: fetching.attempt, in: fetching.group)
            fetching.isWriting = true
            jobs[job] = .partFetching(fetching)
            directives.append(
                .disk(part.write(bytes) + [.synchronizeDirectory, .complete(job.token)]))
            recordFetched(bytes.count, at: now)
        case .answered(.unneeded(let flush), let node):
            // The other replica says that, as of `flush`, the part is in the bucket or removed.
            // Believe that only if it is not behind this replica, because a later flush may have
            // brought the part back to the disks.
            let isCurrent = flush >= groups[fetching.group]?.runs.wanted.number ?? 0
            continuePartFetching(
                job, fetching, .answered(isCurrent ? .gone : .nothing, from: node), at: now)
        case .answered(.gone, _) where groups[fetching.group]?.parts.lacking.contains(part) == true:
            groups.update(fetching.group) { $0.parts.giveUp(part) }
            pause(job, until: now)
            proceed(at: now)
        case .answered(.gone, _):
            // The attachment was deleted, and this replica will soon apply that too.
            fetching.failures = 0
            retry(job, fetching, at: now)
        case .answered(.lost(let flushes), _):
            guard flushes.contains(part.flush), let parts = groups[fetching.group]?.parts,
                parts.lacking.contains(part), !parts.lost.contains(part)
            else { return fail(job, fetching, at: now) }
            // That replica has already asked all others in vain, so believe it. Asking them again
            // for each of many lost parts would stall the new replica.
            groups.update(fetching.group) { $0.parts.recordLost(part) }
            fetching.failures = 0
            jobs[job] = .partFetching(fetching)
            pause(job, until: now)
            proceed(at: now)
        case .answered: fail(job, fetching, at: now)
        case .outOfSpace:
            remove([part.unfinishedFile])
            fetching.isWriting = false
            retry(job, fetching, at: now)
        case .written:
            fetching.isWriting = false
            jobs[job] = .partFetching(fetching)
            if add(part, for: fetching.group) { recordRepair(of: part.file) }
            pause(job, until: max(now, fetchesFreeAt))
            proceed(at: now)
        case .woke where fetching.failures > 0 && groups[fetching.group]?.parts.wants(part) == true:
            ask(job, fetching, at: now)
        case .woke:
            guard let next = nextPart(of: fetching.group, after: part) else {
                groups.update(fetching.group) { $0.partFetching = nil }
                return end(job)
            }
            (fetching.part, fetching.failures) = (next, 0)
            ask(job, fetching, at: now)
        case .worked: unreachable("\(part.file) is fetched, and got \(event)")
        }
    }

    private mutating func fail(_ job: HistoryJob, _ fetching: PartFetching, at now: Instant) {
        var fetching = fetching
        fetching.failures += 1
        // If no replica supplies the part, look for it on this node's disk and in the bucket.
        if fetching.failures == Self.failuresMaximum {
            fetching.failures = 0
            groups.update(fetching.group) { $0.parts.recordUnsupplied(fetching.part) }
            searchIfDue(fetching.group)
            returnPartsIfDue()
        }
        retry(job, fetching, at: now)
    }

    private mutating func retry(_ job: HistoryJob, _ fetching: PartFetching, at now: Instant) {
        var fetching = fetching
        fetching.attempt += 1
        jobs[job] = .partFetching(fetching)
        pause(job, until: now + Self.retryDelay)
    }

    /// The answer to another replica that asks for a part which this node does not need or has
    /// lost; nil if this node should try to read its file.
    func denial(of part: AttachmentPart, in group: ReplicaGroupID) -> HistoryMessage.Content? {
        if isLost(part, in: group) { return .lost(part.flush...part.flush) }
        guard let state = groups[group], part.flush <= state.runs.flush.number,
            !state.parts.needs(part)
        else { return nil }
        guard state.parts.bucket != nil else { return .gone }
        // The store keeps no list of the parts in the bucket, so it cannot tell them from removed
        // ones.
        return state.parts.has(part) ? nil : .unneeded(atFlush: state.runs.flush.number)
    }

    /// Records that a part's file is durable, for this group and all others that want it. Returns
    /// whether it has replaced a damaged file.
    @discardableResult
    mutating func add(_ part: AttachmentPart, for group: ReplicaGroupID) -> Bool {
        let takers = groups.filter { $0.key == group || $0.value.parts.wants(part) }.map(\.key)
        return takers.map { taker in groups.update(taker) { $0.parts.add(part) } }.contains(true)
    }

    mutating func recordDamage(of part: AttachmentPart, at now: Instant) {
        let readers = groups.filter { $0.value.parts.stored.contains(part) }.map(\.key)
        guard !readers.isEmpty else { return }
        for group in readers { groups.update(group) { $0.parts.recordDamage(of: part) } }
        recordDamage(of: part.file, "the file is missing, or its hash is wrong")
        proceed(at: now)
    }

    /// The parts that the group's jobs are writing, and that its `PartSet` does not list yet.
    func partsInFlight(of state: Group) -> [AttachmentPart] {
        var parts = state.unwritten.first?.changes.addedParts.map(\.part) ?? []
        if let job = state.partFetching, case .partFetching(let fetching)? = jobs[job],
            fetching.isWriting
        {
            parts.append(fetching.part)
        }
        return parts.filter { !state.parts.has($0) }
    }
}
