public import Base

/// Runs the reads of flushed entries (readings) on workers. If a reading meets a damaged or missing
/// history file, the store fetches ("borrows") the block with the wanted entry from another
/// replica, and starts the reading again. So a client does not wait for the file's repair.
extension HistoryStore {
    struct Reading: Sendable {
        /// Who gets the result: a caller on this node, with its id for the request, or a job of
        /// another replica.
        enum Reader: Sendable {
            case node(ticket: UInt64)
            case peer(RunPeer, HistoryJob)
        }

        var flushed: FlushedReading
        let group: ReplicaGroupID
        let reader: Reader
        let deadline: Instant
        /// The history files that the worker was given.
        var runs: [Run] = []
        /// The entry that the worker could not read.
        var missing: FlushedPlace?
        /// Selects the replica to ask. Each retry takes the next one.
        var attempt: Int
        var failures = 0
    }

    /// Shorter than the time for which a request waits for its answer.
    static var readingTimeout: Duration { .seconds(8) }
    private static var borrowedBlocksMaximum: Int { 1_024 }

    /// Starts a reading. Its result comes later in the directive `read`, with the same ticket.
    public mutating func read(
        _ reading: any HistoryReading, of group: ReplicaGroupID, ticket: UInt64, at now: Instant
    ) {
        begin(reading, of: group, for: .node(ticket: ticket), at: now)
        if reading.indexer != nil { recordSearch(of: group, at: now) }
    }

    mutating func begin(
        _ reading: any HistoryReading, of group: ReplicaGroupID, for reader: Reading.Reader,
        at now: Instant
    ) {
        let attempt = groups.update(group) { $0.attempt } ?? 0
        run(
            nextJob(),
            Reading(
                flushed: FlushedReading(reading: reading), group: group, reader: reader,
                deadline: now + Self.readingTimeout, attempt: attempt))
    }

    /// The files that the reading may use. A reading for another replica may also use those that a
    /// former replica of this node has left behind.
    private func readableRuns(for reading: Reading) -> [Run] {
        guard case .peer = reading.reader else { return runs(of: reading.group) }
        return runs(of: reading.group) + orphanedRuns(wantedBy: reading.group)
    }

    /// Gives the reading to a worker, with the group's present history files (runs).
    private mutating func run(_ job: HistoryJob, _ reading: Reading) {
        var reading = reading
        reading.runs = readableRuns(for: reading)
        if reading.flushed.reading.indexer != nil {
            reading.flushed.indexes = indexes(of: reading.runs)
        }
        jobs[job] = .reading(reading)
        work(job, .read(reading.flushed, in: reading.runs, cluster: cluster), .reading)
    }

    mutating func continueReading(
        _ job: HistoryJob, _ reading: Reading, _ event: JobEvent, at now: Instant
    ) {
        var reading = reading
        switch event {
        case .worked(.bytes(let bytes)): finish(job, reading, with: bytes)
        case .worked(.unreadable(let place, let damage)):
            // A reading can be older than the purge that has dropped its chat, or come from a
            // replica that is behind. The file is not damaged then.
            if place.part == nil, groups[reading.group]?.purge?.drops(place.chat) == true {
                reading.missing = nil
                return finish(job, reading, with: nil)
            }
            // Merges and repairs remove history files without waiting for readers.
            let hasOtherRuns = readableRuns(for: reading) != reading.runs
            if hasOtherRuns, now < reading.deadline {
                return run(job, reading)
            }
            if let damage { recordDamage(damage, at: now) }
            if let part = place.part { recordDamage(of: part, at: now) }
            reading.missing = place
            borrow(job, reading, at: now)
        case .answered(let content, _):
            guard case .chunks(let bytes) = content, let place = reading.missing,
                let chunks = ChunkReading(place: place).chunks(in: bytes)
            else {
                (reading.attempt, reading.failures) = (reading.attempt + 1, reading.failures + 1)
                return borrow(job, reading, at: now)
            }
            counts.peerReads += 1
            prefer(attempt: reading.attempt, in: reading.group)
            reading.failures = 0
            reading.flushed.borrowed.append(chunks)
            run(job, reading)
        case .worked, .written, .outOfSpace, .woke: unreachable("a reading got \(event)")
        }
    }

    /// Asks another replica for the missing block, or fails the reading. A reading for another
    /// replica never borrows, because that replica asks the others itself.
    private mutating func borrow(_ job: HistoryJob, _ reading: Reading, at now: Instant) {
        guard let place = reading.missing, case .node = reading.reader,
            reading.flushed.borrowedChunks(at: place) == nil, now < reading.deadline,
            reading.failures < Self.failuresMaximum,
            reading.flushed.borrowed.count < Self.borrowedBlocksMaximum
        else { return finish(job, reading, with: nil) }
        jobs[job] = .reading(reading)
        ask(job, .wantChunks(place), of: reading.group, attempt: reading.attempt, at: now)
    }

    private mutating func finish(_ job: HistoryJob, _ reading: Reading, with bytes: Bytes?) {
        end(job)
        switch reading.reader {
        case .node(let ticket):
            if bytes == nil, let place = reading.missing, groups[reading.group]?.isOpen == true {
                directives.append(.observe(.unreadable(reading.group, place)))
            }
            directives.append(
                .read(
                    ticket: ticket, bytes ?? reading.flushed.reading.refusal,
                    isRefusal: bytes == nil
                ))
        case .peer(let peer, let question):
            let answer = HistoryMessage(job: question, bytes.map { .chunks($0) } ?? .nothing)
            directives.append(.answer(reading.group, answer, to: peer))
        }
    }
}
