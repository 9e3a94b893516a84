public import Base
import LogStorage

/// What a node has read from the bucket since its start.
public struct ColdCounts: Hashable, Sendable {
    public var readsCount: UInt64 = 0
    public var readBytes: UInt64 = 0
    public var failuresCount: UInt64 = 0
    /// Parts that were in memory when a download wanted them.
    public var cacheHits: UInt64 = 0
}

/// Reads cold parts, which are attachment parts that have moved into an S3 bucket. That takes no
/// worker thread, and needs no replica on this node. A part is read for clients' *downloads*, or
/// for its *return* to the disk when a group stops using the bucket.
///
///     queued ──▶ requested ──▶ checked ──▶ handed to the downloads, or written to the disk
///                    └─ failed or late: the replicas are asked, since one may have the file
///
/// The client's node reads the bucket, and not the group's leader, because a query that waits for
/// the bucket could stop messages. After one refusal, a node's router sends nothing more to a group
/// until all its open requests have answers.
///
/// A download asks the group before each part, so a deleted attachment is never served from the
/// cache. Its bytes can stay in the cache until other parts replace them. There is no cache on
/// disk, which would need its own erasure.
extension HistoryStore {
    struct ColdReading: Sendable {
        /// What the job waits for: the bucket, another replica, the disk, or the end of a pause
        /// that limits the rate of returns. Only a return has the last two stages.
        enum Stage: Sendable { case bucket, replicas, writing, resting }

        let part: AttachmentPart
        let group: ReplicaGroupID
        /// The bucket's address.
        let address: String
        /// When the download began. Nil if no client waits, because the part is being copied back
        /// to the disk.
        let start: Instant?
        var stage = Stage.bucket
        /// The downloads that wait: each caller's id for its request, and the bytes that it wants.
        var waiters: [(ticket: UInt64, range: Range<Int>)] = []
        /// How many replicas have been asked.
        var askedCount = 0

        var isReturn: Bool { start == nil }
        var deadline: Instant? { start.map { $0 + HistoryStore.readingTimeout } }
    }

    struct ColdState: Sendable {
        var cache: ColdCache
        /// The job that reads each part for downloads. It is never iterated, because a dictionary's
        /// order is random.
        var downloads: [AttachmentPart: HistoryJob] = [:]
        /// The jobs that copy parts back to the disk.
        var returns: [HistoryJob] = []
        /// The jobs whose requests to the bucket are not sent yet.
        var queue: [HistoryJob] = []
        /// The running requests to the bucket. Each counts until it ends, even if its job has given
        /// up.
        var requests: [HistoryJob] = []
        var waitersCount = 0
        var health = BucketHealth()
        var counts = ColdCounts()
    }

    /// The most downloads that may wait. Further ones are refused at once, so that a hung bucket
    /// cannot hold up other work.
    private static var waitersMaximum: Int { 512 }

    public var coldCounts: ColdCounts { cold.counts }

    /// Why this node's reads from the bucket fail. Nil after a success, or a minute without reads.
    public var bucketFailure: (reason: String, since: Instant, last: Instant)? {
        cold.health.failure
    }

    /// A part whose object in the bucket was missing or wrong in two downloads, the later one
    /// within the last minute.
    public var partLostByBucket: AttachmentPart? { cold.health.lostPart }

    // MARK: Downloads

    /// Reads a range of a cold part. The directive `read` follows, with the same ticket and the
    /// bytes.
    public mutating func read(
        cold wanted: ColdRange, of group: ReplicaGroupID, ticket: UInt64, at now: Instant
    ) {
        if let bytes = cold.cache.use(wanted.part) {
            cold.counts.cacheHits += 1
            directives.append(.read(ticket: ticket, bytes.slice(wanted.range), isRefusal: false))
        } else if cold.waitersCount < Self.waitersMaximum {
            let job = download(wanted.part, of: group, from: wanted.address, at: now)
            guard var reading = coldReading(job) else { unreachable("\(job) has ended unnoticed") }
            reading.waiters.append((ticket, wanted.range))
            jobs[job] = .coldReading(reading)
            cold.waitersCount += 1
        } else {
            return directives.append(.read(ticket: ticket, Bytes(), isRefusal: true))
        }
        // Read ahead the parts that the download will need next.
        for part in wanted.following
        where cold.requests.count < cold.health.readAheadRequestsMaximum {
            guard cold.cache.reserve(part, at: now) else { continue }
            _ = download(part, of: group, from: wanted.address, at: now)
        }
        updateDeadline()
    }

    /// Returns the job that reads the part. All downloads of the part share it.
    private mutating func download(
        _ part: AttachmentPart, of group: ReplicaGroupID, from address: String, at now: Instant
    ) -> HistoryJob {
        if let job = cold.downloads[part] { return job }
        let job = enqueue(ColdReading(part: part, group: group, address: address, start: now))
        cold.downloads[part] = job
        pause(job, until: now + cold.health.timeout)
        return job
    }

    // MARK: The bucket

    func coldReading(_ job: HistoryJob) -> ColdReading? {
        if case .coldReading(let reading)? = jobs[job] { reading } else { nil }
    }

    mutating func enqueue(_ reading: ColdReading) -> HistoryJob {
        let job = nextJob()
        jobs[job] = .coldReading(reading)
        cold.queue.append(job)
        sendQueuedRequests()
        return job
    }

    private mutating func sendQueuedRequests() {
        while cold.requests.count < cold.health.requestsMaximum, !cold.queue.isEmpty {
            let job = cold.queue.removeFirst()
            guard let reading = coldReading(job) else { unreachable("\(job) has ended unnoticed") }
            cold.requests.append(job)
            let request = ObjectRequest(.read(key: reading.part.objectKey), at: reading.address)
            directives.append(.bucket(job, request))
        }
    }

    public mutating func completed(_ job: HistoryJob, with result: ObjectResult, at now: Instant) {
        cold.requests.removeAll { $0 == job }
        if case .bytes = result { cold.health.recordArrival() }
        sendQueuedRequests()
        guard let reading = coldReading(job), reading.stage == .bucket else { return }
        defer { updateDeadline() }
        if case .bytes(let bytes) = result, reading.part.matches(bytes) {
            cold.health.recordSuccess(of: reading.part)
            cold.counts.readsCount += 1
            cold.counts.readBytes += UInt64(bytes.count)
            return deliver(bytes, job, reading, at: now)
        }
        if case .failure(let reason) = result {
            recordFailure(reason, of: reading, at: now)
            return askReplica(job, reading, at: now)
        }
        // Do not blame the bucket for a part that the disks have lost: it may never have been
        // copied there.
        if !reading.isReturn || groups[reading.group]?.parts.missing.contains(reading.part) != true
        {
            let fault = result == .missing ? "is missing" : "has wrong bytes"
            let reason = "the object \(reading.part.objectKey) \(fault)"
            recordFailure(reason, of: reading, at: now)
            if !reading.isReturn { cold.health.recordBadObject(of: reading.part, reason, at: now) }
        }
        guard reading.isReturn else { return askReplica(job, reading, at: now) }
        groups.update(reading.group) { $0.parts.recordAbsenceInBucket(of: reading.part) }
        endReturn(job, at: now)
    }

    private mutating func recordFailure(_ reason: String, of reading: ColdReading, at now: Instant)
    {
        cold.health.recordFailure(reason, at: now)
        cold.counts.failuresCount += 1
        directives.append(.observe(.coldReadFailed(reading.part.file, what: reason)))
    }

    // MARK: The replicas

    mutating func continueColdReading(
        _ job: HistoryJob, _ reading: ColdReading, _ event: JobEvent, at now: Instant
    ) {
        switch (reading.stage, event) {
        case (.bucket, _):
            // The timeout is shorter while the bucket is silent. If the bucket has begun to answer
            // again since the start, the download gets the usual, longer timeout.
            if let start = reading.start, now < start + cold.health.timeout {
                return pause(job, until: start + cold.health.timeout)
            }
            cold.queue.removeAll { $0 == job }
            cold.health.recordTimeout(at: now)
            recordFailure("a download got no answer in time", of: reading, at: now)
            askReplica(job, reading, at: now)
        case (.replicas, .answered(.chunks(let answer), _)):
            guard let bytes = reading.part.bytes(inChunks: answer) else {
                return askReplica(job, reading, at: now)
            }
            counts.peerReads += 1
            deliver(bytes, job, reading, at: now)
        case (.replicas, _): askReplica(job, reading, at: now)
        case (.writing, _): returnWritten(job, reading, event, at: now)
        case (.resting, _): endReturn(job, at: now)
        }
    }

    private mutating func askReplica(_ job: HistoryJob, _ reading: ColdReading, at now: Instant) {
        guard let state = groups[reading.group], state.isOpen,
            reading.askedCount < Self.failuresMaximum,
            reading.deadline.map({ now < $0 && !reading.waiters.isEmpty }) ?? true
        else { return deliver(nil, job, reading, at: now) }
        var reading = reading
        let (place, attempt) = (FlushedPlace(reading.part), state.attempt + reading.askedCount)
        (reading.stage, reading.askedCount) = (.replicas, reading.askedCount + 1)
        jobs[job] = .coldReading(reading)
        ask(job, .wantChunks(place), of: reading.group, attempt: attempt, at: now)
    }

    /// - Parameter bytes: nil if no source has supplied the part.
    private mutating func deliver(
        _ bytes: Bytes?, _ job: HistoryJob, _ reading: ColdReading, at now: Instant
    ) {
        if reading.isReturn { return writeReturned(bytes, job, reading, at: now) }
        end(job)
        cold.downloads[reading.part] = nil
        cold.waitersCount -= reading.waiters.count
        // Cache a copy, because the response's buffer can be much larger than the bytes that the
        // cache counts.
        if let bytes { cold.cache.insert(bytes.detached(), of: reading.part) }
        for (ticket, range) in reading.waiters {
            directives.append(
                .read(ticket: ticket, bytes?.slice(range) ?? Bytes(), isRefusal: bytes == nil))
        }
    }
}
