public import Base
public import LogStorage
public import Settings

/// Something that the store does in several steps.
public struct HistoryJob: Identifier {
    public static let symbol = "j"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }

    var token: StorageToken { StorageToken(.history, number: rawValue) }
}

/// The chat history on one node's disk, for all its message groups. It consists of history files,
/// which the code calls runs, and of attachment parts. The store writes, reads, merges, indexes,
/// fetches and scrubs them. `HistoryStorage.md` follows one file from its flush to its removal.
///
/// The store does no I/O itself. Each task is a job, which waits for exactly one thing at a time: a
/// worker thread, the disk, another replica or a timer.
public struct HistoryStore: Sendable {
    /// What the store wants done, or reports, in array order.
    public enum Directive: Sendable {
        /// For the disk's bulk lane, the queue for all writes but those of the log.
        case disk([StorageDirective])
        /// Have a worker thread do this step. Report with `completed(_:with:at:)`.
        case work(HistoryJob, HistoryWork)
        /// Send this request to the S3 bucket. Report with `completed(_:with:at:)`.
        case bucket(HistoryJob, ObjectRequest)
        /// Send it to one of the group's other replicas. `attempt` selects the replica.
        case ask(ReplicaGroupID, HistoryMessage, attempt: Int)
        case answer(ReplicaGroupID, HistoryMessage, to: RunPeer)
        /// Send it to all other replicas of the group.
        case announce(ReplicaGroupID, HistoryMessage)
        /// Send it to the leader of a group that has no replica here.
        case offer(ReplicaGroupID, HistoryMessage)
        /// The result of `read`. If `isRefusal`, nobody could read the entries.
        case read(ticket: UInt64, Bytes, isRefusal: Bool)
        /// The history file of a flush is durable. `rows` is the packed state of each chat without
        /// the flushed entries, for the state machine.
        case flushed(ReplicaGroupID, HistoryFlush, rows: any Sendable)
        /// All files that a received snapshot was waiting for (see `expect`) are durable.
        case arrived(ReplicaGroupID, HistoryFlush)
        /// Other replicas have merged the awaited snapshot's last flush with later ones, so the
        /// replica needs a newer snapshot.
        case outdated(ReplicaGroupID)
        /// A scrub begins. Call `scrub(_:at:)` with the node's other files.
        case wantLogCheck
        case logChecked([LogDamage])
        /// The answer to a `SupplyOrder`, by which an operator supplies files from a backup.
        case supply(SupplyReport)
        case observe(HistoryObservation)
    }

    /// Indirect, because removing a job moves all later ones in `jobs`, and a pointer is cheap to
    /// move.
    indirect enum Job: Sendable {
        case flushing(Flushing)
        case merging(Merging)
        case indexing(Indexing)
        case fetching(Fetching)
        case partFetching(PartFetching)
        /// Looks in the data directory for copies that an operator has put there.
        case searching(Searching)
        case reading(Reading)
        /// Reads an attachment part from the bucket.
        case coldReading(ColdReading)
        /// Sends a piece of a history file to another replica.
        case copying(Copying)
        case supplying(Supplying)
        case verifying(Verifying)
        case scrubbing
    }

    /// The end of what a job has waited for: a worker, the disk, a timer (`woke`) or an answer.
    enum JobEvent: Sendable {
        case worked(HistoryResult.Outcome)
        case written
        case outOfSpace
        case woke
        /// Silence counts as `nothing`.
        case answered(HistoryMessage.Content, from: NodeID?)
    }

    /// The files and jobs of one replica group on this node.
    struct Group: Sendable {
        var runs = RunSet() { didSet { mayHaveWork = true } }
        var parts = PartSet() { didSet { mayHaveWork = true } }
        /// The last purge that the group's log has ordered.
        var purge: (any HistoryPurge)? { didSet { mayHaveWork = true } }
        /// The stamps, or random ids, of the group's flushes up to `runs.flush`.
        var stamps = FlushStamps()
        /// The state of text searches. Nil until the replica knows that users search the group.
        var searches: Searches?
        /// The groups from which this one was split. Nil if there are none, and for a new replica
        /// until it receives a snapshot with a flush.
        var descent: Descent? { didSet { mayHaveWork = true } }
        /// What the awaited snapshot needs. A received snapshot is awaited while the replica
        /// fetches its files.
        var awaited = FlushedContents()
        /// Whether the node has a replica.
        var isOpen = false
        /// Whether the group has ended in a split.
        var isEnded = false
        /// Flushes without a history file, the oldest first.
        var unwritten: [any PendingFlush] = [] { didSet { mayHaveWork = true } }
        /// When the writing of the last flush began.
        var flushedAt: Instant?
        var flushing: HistoryJob?
        var fetching: HistoryJob?
        var partFetching: HistoryJob?
        /// The job that looks in the data directory for files that an operator has put there.
        var searching: HistoryJob?
        var verifying: HistoryJob?
        /// The offer of the files to the group's leader, which must allow their deletion. Nil if
        /// the group has a replica here.
        var offering: Offering?
        /// The nodes without a replica that have offered files which this replica lacks, and until
        /// when this replica asks them for those files.
        var lenders: SortedMap<NodeID, Instant> = SortedMap()
        /// Whether the group is known never to have been recovered from a lost majority. Then no
        /// file can have entries that the group has given up.
        var hasOneHistory = false
        /// A half-fetched history file that no job continues at the moment.
        var partial: RunOutput? { didSet { mayHaveWork = true } }
        /// Selects the replica that is asked first.
        var attempt = 0
        /// Missing flushes for which this replica has asked all others in vain.
        var unsupplied: [UInt64] = [] { didSet { mayHaveWork = true } }
        /// Missing flushes for which another replica has asked in vain.
        var lostFlushes: [ClosedRange<UInt64>] = [] { didSet { mayHaveWork = true } }
        /// The history file that each other node is fetching from this one. It stays on the disk
        /// even if a merge replaces it.
        var loans: SortedMap<NodeID, Loan> = SortedMap()
        /// Whether `arrived` was reported for the awaited flush.
        var hasArrived = false
        /// A dirty flag: each change that can make `hasWork` true sets it, and `maintain` clears
        /// it.
        var mayHaveWork = true

        /// Whether no replica has supplied a history file or a part that is still needed.
        var isUnsupplied: Bool { !unsupplied.isEmpty || parts.unsupplied.first != nil }
    }

    /// A hash of the cluster's name.
    let cluster: UInt64
    let settings: HistorySettings
    /// Fetches use the piece size and the rate limit of snapshot transfers.
    let transfer: ReplicaSettings
    let indexer: (any ChunkIndexer)?
    var random: SeededRandom
    var groups: SortedMap<ReplicaGroupID, Group> = SortedMap()
    var jobs: SortedMap<HistoryJob, Job> = SortedMap()
    private var lastJob: UInt64 = 0
    /// When each job wakes up. If `isAsking`, it waits for an answer, and the time is its deadline.
    private(set) var timers: SortedMap<HistoryJob, (at: Instant, isAsking: Bool)> = SortedMap()
    /// The unfinished files of earlier processes, which `begin` removes; nil after that.
    private var leftovers: [FileName]?
    var merging: HistoryJob?
    /// Two at most; see `indexIfDue`.
    var indexing: [HistoryJob] = []
    var supplying: HistoryJob?
    /// The size of each search index. Only used for look-ups.
    var indexBytes: [RunName: Int] = [:]
    /// Whether a purge is under way, whose end has not been reported yet.
    public internal(set) var isPurging = false
    var scrub: Scrub?
    var nextScrub: Instant?
    /// When all bytes fetched so far would have arrived at the permitted rate. The next fetch waits
    /// until then.
    var fetchesFreeAt = Instant(nanoseconds: 0)
    /// `isAmple` is false while the disk is low on space, which stops merges and indexing.
    var space = (freeBytes: Int.max, isAmple: true)
    var directives = DirectiveQueue<Directive>()
    /// The state of reads from the bucket.
    private var boxedCold: Boxed<ColdState>
    var cold: ColdState {
        get { boxedCold.read { copy $0 } }
        _modify { yield &boxedCold.value }
    }

    public internal(set) var counts = HistoryCounts()
    /// Whether the last attempt to write a flush found no space.
    public internal(set) var isOutOfSpace = false
    /// Whether the syncs of the write-ahead log are slow. Merging then slows down.
    public var isLogSlow = false
    /// No merge begins and no part is removed while this is set: a backup needs the files of the
    /// states that it has captured.
    public var isMergingPaused = false
    public private(set) var nextDeadline: Instant?

    /// Takes the names and sizes of the files. It changes none of them before `begin`.
    ///
    /// - Parameter indexer: nil if the store shall write no search indexes.
    public init(
        files: StoredFiles, cluster: UInt64, settings: HistorySettings, transfer: ReplicaSettings,
        indexer: (any ChunkIndexer)? = nil, random: SeededRandom
    ) {
        self.cluster = cluster
        self.settings = settings
        self.transfer = transfer
        self.indexer = indexer
        self.random = random
        boxedCold = Boxed(ColdState(cache: ColdCache(bytesMaximum: 0)))
        var (parts, names) = ([AttachmentPart](), [FileName]())
        for file in files.contents.keys where RunName.isHistory(file) {
            if let part = AttachmentPart(file) { parts.append(part) } else { names.append(file) }
        }
        leftovers = []
        // After a power cut, the unsynced end of a file may have other bytes than were written. So
        // a half-fetched file is resumed this far before its end.
        let unsyncedBytes = 2 * (settings.stepBytes + RunLayout.pageSpanBytes)
        for file in names where file.text.hasSuffix(RunName.unfinishedSuffix) {
            let bytes = files.byteCount(of: file) - unsyncedBytes
            guard let partial = RunOutput(resuming: file, at: bytes),
                groups[partial.name.group] == nil
            else {
                leftovers?.append(file)
                continue
            }
            groups[partial.name.group] = Group(partial: partial)
        }
        for name in names.compactMap(RunName.init) {
            groups[name.group, default: Group()].runs.add(
                Run(name, bytes: files.byteCount(of: name.file)), isConfirmed: false)
        }
        for name in names.compactMap(RunName.ofIndex) {
            if files.contents[name.file] == nil {
                leftovers?.append(name.indexFile)
            } else {
                indexBytes[name] = files.byteCount(of: name.indexFile)
            }
        }
        for part in parts.sorted() {
            groups[part.group, default: Group()].parts.add(part)
        }
    }

    /// Sets the size of the cache for attachment parts that are read from the bucket. It is 0 at
    /// first.
    public mutating func cacheColdParts(bytesMaximum: Int) {
        cold.cache = ColdCache(bytesMaximum: bytesMaximum)
    }

    /// Mutating, so that the store is not copied each time that the event loop asks.
    public var hasDirectives: Bool { mutating get { !directives.isEmpty } }
    public mutating func takeDirectives() -> [Directive] { directives.take() }
    public mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    /// Starts the store's work. Call it once the recovered log is durable again, and with it the
    /// snapshots that were passed to `open`.
    public mutating func begin(at now: Instant) {
        guard let files = leftovers.take() else { return }
        // The directory entries that a start finds may not be on the disk yet. Sync them first, so
        // that no file is removed in favour of one that a power cut could take back.
        if !groups.isEmpty { directives.append(.disk([.synchronizeDirectory])) }
        remove(files)
        nextScrub = now + min(settings.scrubInterval, Self.firstScrubDelay)
        for group in groups.keys { verifyDisplacingRuns(of: group, at: now) }
        proceed(at: now)
    }

    // MARK: Replicas

    /// The node has a replica, whose snapshot reaches `flush`.
    public mutating func open(
        _ group: ReplicaGroupID, at flush: HistoryFlush,
        _ contents: FlushedContents = FlushedContents()
    ) {
        groups[group, default: Group()].isOpen = true
        // Share the files that the replica needs and that other groups have here after a split.
        inherit(contents, after: .none, by: group)
        // Begin with a random replica, so that the nodes do not all ask the same one.
        let attempt = random.below(64)
        let history = KnownHistory(in: scope(of: group), through: flush, stamps: contents.stamps)
        groups.update(group) {
            $0.attempt = attempt
            $0.offering = nil
            $0.runs.open(history)
            $0.parts.replace(with: contents, at: flush.number)
            ($0.purge, $0.stamps) = (contents.purge, contents.stamps)
        }
        if groups[group]?.unpurged.isEmpty == false { isPurging = true }
        resumeIndexing(of: group)
    }

    /// The replica was removed. Its running reads still get an answer.
    public mutating func close(_ group: ReplicaGroupID, at now: Instant) {
        guard var state = groups[group] else { return }
        for case let job? in [state.flushing, state.fetching, mergingJob(of: group)] {
            guard let output = output(of: job) else { continue }
            if output.isNamed { state.runs.add(output.run, isConfirmed: false) }
            remove([output.file])
            end(job)
        }
        let inFlight = partsInFlight(of: state)
        for case let job? in [state.fetching, state.partFetching, state.searching, state.verifying]
        { end(job) }
        state.runs.close()
        state.parts.close()
        groups[group] = Group(runs: state.runs, parts: state.parts, partial: state.partial)
        remove(inFlight.map(\.unfinishedFile))
        release(inFlight)
        proceed(at: now)
    }

    /// Removes the files of a group without a replica here, except those that it shares with other
    /// groups after a split.
    public mutating func discard(_ group: ReplicaGroupID) {
        guard canDiscard(group), let state = groups[group] else { return }
        groups[group] = nil
        remove(state.partial.map { [$0.file] } ?? [])
        release(state.runs.all)
        release(state.parts.all)
    }

    func canDiscard(_ group: ReplicaGroupID) -> Bool {
        leftovers == nil && groups[group]?.isOpen == false && group != suppliedGroup
    }

    /// The groups that have files here, but no replica.
    public var orphans: [ReplicaGroupID] { groups.filter { !$0.value.isOpen }.map(\.key) }

    /// Writes the history file of the replica's next flush. `flushed` follows.
    public mutating func write(
        _ pendingFlush: any PendingFlush, of group: ReplicaGroupID, at now: Instant
    ) {
        groups.update(group) { $0.unwritten.append(pendingFlush) }
        proceed(at: now)
    }

    /// Records that the replica's durable snapshot now includes `flush`, so the files up to there
    /// may be merged.
    public mutating func keep(_ flush: HistoryFlush, of group: ReplicaGroupID, at now: Instant) {
        let generation = groups[group]?.purgeGeneration ?? 0
        groups.update(group) {
            // Only a received snapshot is ahead of the replica's own flushes.
            if flush.number > $0.runs.flush.number {
                $0.parts.replace(with: $0.awaited, at: flush.number)
                ($0.purge, $0.stamps) = ($0.awaited.purge, $0.awaited.stamps)
            }
            $0.runs.keep(flush)
        }
        recordPurge(of: group, after: generation)
        proceed(at: now)
    }

    /// Fetches the history files of a received snapshot, then `arrived` or `outdated` follows. Nil
    /// gives that snapshot up.
    public mutating func expect(
        _ flush: HistoryFlush?, _ contents: FlushedContents = FlushedContents(),
        of group: ReplicaGroupID,
        at now: Instant
    ) {
        inherit(contents, after: groups[group]?.runs.flush ?? .none, by: group)
        groups.update(group) {
            $0.runs.expect(flush)
            $0.parts.expect(contents)
            $0.awaited = contents
            $0.hasArrived = false
        }
        // The new snapshot may be of another history, so a running download must be confirmed
        // again: by another replica, or by the snapshot's stamps once the file is complete. A file
        // of flushes that this replica has already applied needs no confirmation.
        if let state = groups[group], let job = state.fetching,
            case .fetching(var fetching)? = jobs[job],
            fetching.download?.run.name.reach ?? 0 > state.runs.flush.number
        {
            fetching.download?.isConfirmed = false
            jobs[job] = .fetching(fetching)
        }
        proceed(at: now)
    }

    // MARK: Events

    public mutating func completed(_ job: HistoryJob, with result: HistoryResult, at now: Instant) {
        counts.cacheHits += result.cacheHits
        counts.cacheMisses += result.cacheMisses
        if let damage = result.indexDamage { replaceIndex(after: damage) }
        handle(.worked(result.outcome), for: job, at: now)
    }

    public mutating func completed(_ token: StorageToken, at now: Instant) {
        handle(.written, for: HistoryJob(token.number), at: now)
    }

    public mutating func ranOutOfSpace(_ token: StorageToken, at now: Instant) {
        space = (0, false)
        handle(.outOfSpace, for: HistoryJob(token.number), at: now)
    }

    /// Reports the disk's free space. Call it about once a second.
    ///
    /// - Parameter isAmple: false while the disk is low, which stops merges and indexing.
    public mutating func measured(freeBytes: Int, isAmple: Bool, at now: Instant) {
        space = (freeBytes, isAmple)
        cold.health.forgetOldFailures(at: now)
        proceed(at: now)
    }

    public mutating func receive(
        _ message: HistoryMessage, of group: ReplicaGroupID, from peer: RunPeer, at now: Instant
    ) {
        switch message.content {
        case .wantRun, .wantAnyRun, .wantPiece, .wantAnyPiece, .wantChunks:
            serve(message, of: group, to: peer, at: now)
        case .searched: beginIndexing(of: group, at: now)
        case .suspect(let name): verify([.run(name)], of: group, for: nil, at: now)
        case .offer(let files):
            receive(Offer(files: files, question: message.job, peer: peer), for: group, at: now)
        case .offerReply(let reply): record(reply, to: message.job, of: group, at: now)
        case .run, .piece, .chunks, .nothing, .gone, .lost, .unneeded:
            guard timers[message.job]?.isAsking == true else { return }
            if case .fetching(let fetching)? = jobs[message.job], !fetching.awaits(message.content)
            {
                return
            }
            handle(.answered(message.content, from: peer.node), for: message.job, at: now)
        }
    }

    /// Reports that the directive `ask` has found no replica to ask.
    public mutating func unanswered(_ job: HistoryJob, at now: Instant) {
        guard timers[job]?.isAsking == true else { return }
        handle(.answered(.nothing, from: nil), for: job, at: now)
    }

    public mutating func timeDidAdvance(to now: Instant) {
        guard let nextDeadline, nextDeadline <= now else { return }
        for (job, timer) in timers where timer.at <= now {
            handle(timer.isAsking ? .answered(.nothing, from: nil) : .woke, for: job, at: now)
        }
        if let due = nextScrub, due <= now {
            // A scrub that takes longer than the interval goes on.
            if scrub == nil {
                beginScrub(at: now)
            } else {
                nextScrub = now + settings.scrubInterval
            }
        }
        updateDeadline()
    }

    private mutating func handle(_ event: JobEvent, for job: HistoryJob, at now: Instant) {
        timers[job] = nil
        defer { updateDeadline() }
        switch jobs[job] {
        case .flushing(let flushing): continueFlushing(job, flushing, event, at: now)
        case .merging(let merging): continueMerging(job, merging, event, at: now)
        case .indexing(let indexing): continueIndexing(job, indexing, event, at: now)
        case .fetching(let fetching): continueFetching(job, fetching, event, at: now)
        case .partFetching(let fetching): continuePartFetching(job, fetching, event, at: now)
        case .searching(let searching): continueSearching(job, searching, event, at: now)
        case .reading(let reading): continueReading(job, reading, event, at: now)
        case .coldReading(let reading): continueColdReading(job, reading, event, at: now)
        case .copying(let copying): continueCopying(job, copying, event, at: now)
        case .supplying(let supplying): continueSupplying(job, supplying, event)
        case .verifying(let verifying): continueVerifying(job, verifying, event, at: now)
        case .scrubbing: continueScrubbing(job, event, at: now)
        case nil: break
        }
    }

    // MARK: Jobs

    /// Removes what is no longer needed, and begins the jobs that are due.
    mutating func proceed(at now: Instant) {
        guard leftovers == nil else { return }
        for group in groups.keys {
            maintain(group, at: now)
            announceSearchesIfDue(group, at: now)
        }
        returnPartsIfDue()
        mergeIfDue()
        indexIfDue()
        updateDeadline()
    }

    func output(of job: HistoryJob) -> RunOutput? {
        switch jobs[job] {
        case .flushing(let flushing): flushing.output
        case .merging(let merging): merging.output
        case .fetching(let fetching): fetching.download?.output
        case .supplying(let supplying): supplying.output
        case .indexing, .partFetching, .searching, .reading, .coldReading, .copying, .verifying,
            .scrubbing, nil:
            nil
        }
    }

    mutating func nextJob() -> HistoryJob {
        lastJob += 1
        return HistoryJob(lastJob)
    }

    mutating func end(_ job: HistoryJob) {
        jobs[job] = nil
        timers[job] = nil
        if merging == job { merging = nil }
        indexing.removeAll { $0 == job }
    }

    mutating func work(_ job: HistoryJob, _ step: HistoryWork.Step, _ urgency: HistoryWork.Urgency)
    {
        directives.append(.work(job, HistoryWork(step: step, urgency: urgency)))
    }

    mutating func pause(_ job: HistoryJob, until moment: Instant) { timers[job] = (moment, false) }

    mutating func awaitAnswer(_ job: HistoryJob, at now: Instant) {
        timers[job] = (now + settings.answerTimeout, true)
    }

    mutating func ask(
        _ job: HistoryJob, _ content: HistoryMessage.Content, of group: ReplicaGroupID,
        attempt: Int, at now: Instant
    ) {
        awaitAnswer(job, at: now)
        directives.append(.ask(group, HistoryMessage(job: job, content), attempt: attempt))
    }

    mutating func updateDeadline() {
        nextDeadline = timers.values.reduce(nextScrub) { Instant.earliest($0, $1.at) }
    }

    /// The time that this many bytes take at a rate; none at a rate of 0.
    func duration(ofBytes bytes: Int, perSecond rate: Int) -> Duration {
        rate > 0 ? .microseconds(bytes * 1_000_000 / rate) : .zero
    }

    // MARK: Files

    /// Writes the next piece of a file. The job then gets the event `written` or `outOfSpace`.
    mutating func write(
        _ piece: Bytes, isLast: Bool, to output: inout RunOutput, by job: HistoryJob
    ) {
        var steps = piece.isEmpty ? [] : output.append(piece, syncBytes: settings.stepBytes)
        if isLast { steps += output.finish() }
        directives.append(.disk(steps + [.complete(job.token)]))
    }

    mutating func remove(_ files: [FileName]) {
        guard !files.isEmpty else { return }
        directives.append(.disk(files.map(StorageDirective.remove) + [.synchronizeDirectory]))
    }

    /// Nil unless a replica here uses the history file, and knows of no damage to it.
    func intactRun(_ name: RunName) -> Run? {
        groups.values.lazy.compactMap { $0.runs.intact.first { $0.name == name } }.first
    }

    /// Returns false if the history file is gone, or was known to be damaged.
    @discardableResult
    mutating func recordDamage(_ damage: RunDamage, at now: Instant) -> Bool {
        guard intactRun(damage.run) != nil else { return false }
        for group in groups.keys { groups.update(group) { $0.runs.recordDamage(of: damage.run) } }
        recordDamage(of: damage.run.file, damage.what)
        proceed(at: now)
        return true
    }

    /// Counts and reports the damage of any kind of file.
    public mutating func recordDamage(of file: FileName, _ what: String) {
        counts.damagedCount += 1
        directives.append(.observe(.damaged(file, what: what)))
    }

    public mutating func recordRepair(of file: FileName) {
        counts.repairedCount += 1
        directives.append(.observe(.repaired(file)))
    }
}

/// Another replica of a group.
public struct RunPeer: Hashable, Sendable {
    public let node: NodeID
    public let replica: ReplicaID

    public init(node: NodeID, replica: ReplicaID) {
        self.node = node
        self.replica = replica
    }
}
