import Base
import LogStorage
import Settings

/// Fetches missing or damaged history files (runs) from other replicas, the oldest first. The
/// replicas may have merged differently, so the store first asks which file covers a missing flush.
///
///     which one? ──▶ pieces ──▶ assembled ──▶ written ──▶ checked ──▶ named
///          ▲          ▲ │                        │
///          └──────────│─┘                        │   another replica goes on with the same file
///                     └──────────────────────────┘
///
/// A replica *names* a file when it answers the first question. In the last step, `named`, the
/// checked file gets its final name. If no replica supplies an intact copy, a second round asks all
/// of them for their damaged copies, whose intact blocks may add up to a whole file. If that fails
/// too, the flush is recorded as `unsupplied`, and the job goes on to the next missing one.
///
/// A `RunAssembler` builds the file if some of its bytes can come from this node's own files
/// (donors), or if the copies may be damaged. A *hole* is a range of flushes without an intact
/// file. A received snapshot is *awaited* while the replica fetches its files.
extension HistoryStore {
    struct Fetching: Sendable {
        let group: ReplicaGroupID
        /// The flush for which a file is wanted.
        var flush: UInt64
        /// Selects the replica to ask. Each retry takes the next one.
        var attempt: Int
        /// Questions in a row that brought no bytes.
        var failures = 0
        /// Copies that came and were damaged.
        var damagedCount = 0
        /// Whether the next or open question is for the name of a history file.
        var isNaming = true
        /// Whether this is the second round of questions, in which damaged copies will do too.
        var acceptsDamage = false
        var download: Download?
        /// For each history file, the page or block at which the last attempt to assemble it
        /// failed.
        var obstacles: [RunAssembler.Obstacle] = []

        /// False for a late answer to an earlier question.
        func awaits(_ answer: HistoryMessage.Content) -> Bool {
            if case .run(let run) = answer { return isNaming && run.name.flushes.contains(flush) }
            guard case .piece(let name, let offset, let bytes) = answer else { return true }
            return name == download?.run.name && download?.wanted.lacks(bytes, at: offset) == true
        }
    }

    /// The transfer of a history file that another replica has named.
    struct Download: Sendable {
        let run: Run
        var output: RunOutput
        var source: NodeID?
        /// Whether the file is known to belong to the replica's history. Awaiting a new snapshot
        /// can reset this until a replica names the file again, because that snapshot may be from
        /// after a recovery, and have other entries in the same flushes.
        var isConfirmed = true
        /// This node's history files that have some of the same entries, which need not be fetched.
        var donors: [RunName] = []
        /// Nil if an intact copy is fetched without donors, and while a worker has it.
        var assembler: RunAssembler?
        /// The nodes that have sent damaged bytes for what the assembler still wants.
        var damagedSources: [NodeID?] = []
        var wanted = WantedBytes([], pieceBytes: 1)

        /// Whether most of the bytes come from this node's damaged copy. They count towards the
        /// rate limit as if they were fetched. Otherwise one bad block would have a whole file
        /// copied at full speed, and slow down the log.
        var isRepair: Bool { donors.contains(run.name) }
    }

    static var retryDelay: Duration { .milliseconds(100) }
    /// A job gives up after this many failures in a row, which is enough to ask every voter.
    static var failuresMaximum: Int { Limits.votersMaximum }
    /// After this many failures, the job asks again which file covers the flush, because the other
    /// replicas may have merged it differently.
    private static var failuresBeforeNaming: Int { 4 }
    private static var damagedCopiesMaximum: Int { 3 }

    private var pieceBytes: Int {
        min(transfer.snapshotPartBytes, HistoryMessage.pieceBytesMaximum)
    }

    /// How many bytes to ask for at once. Small pieces are requested together, so that each does
    /// not cost a round trip. Together they have up to 256 KiB, or what the rate limit allows in
    /// 0.1 s.
    private var roundBytes: Int {
        let rate = transfer.snapshotBytesPerSecondMaximum
        let bytes = min(256 << 10, rate > 0 ? rate / 10 : .max)
        return pieceBytes * max(1, min(bytes / pieceBytes, WantedBytes.questionsMaximum))
    }

    mutating func recordFetched(_ bytes: Int, at now: Instant) {
        counts.fetchedBytes += UInt64(bytes)
        delayFetches(for: bytes, at: now)
    }

    /// Counts the bytes towards the rate limit. Up to `retryDelay` of idle time counts as credit,
    /// which allows a short burst.
    private mutating func delayFetches(for bytes: Int, at now: Instant) {
        fetchesFreeAt =
            max(fetchesFreeAt, now + (.zero - Self.retryDelay))
            + duration(ofBytes: bytes, perSecond: transfer.snapshotBytesPerSecondMaximum)
    }

    /// A replica has supplied bytes. The group's next jobs ask it first.
    mutating func prefer(attempt: Int, in group: ReplicaGroupID) {
        if isPlanted(.silentSourceAskedAgain) { return }
        groups.update(group) { $0.attempt = attempt }
    }

    mutating func fetchIfDue(_ group: ReplicaGroupID, at now: Instant) {
        guard let state = groups[group], state.fetching == nil else { return }
        let flushes = state.runs.flushesToAskFor
        guard let flush = flushes.first(where: { !state.unsupplied.contains($0) }) ?? flushes.first
        else { return }
        let job = nextJob()
        groups.update(group) { $0.fetching = job }
        askForRun(job, Fetching(group: group, flush: flush, attempt: state.attempt), at: now)
    }

    mutating func continueFetching(
        _ job: HistoryJob, _ fetching: Fetching, _ event: JobEvent, at now: Instant
    ) {
        var fetching = fetching
        switch event {
        case .answered(.run(let run), let node): consider(run, from: node, job, fetching, at: now)
        case .answered(.piece(_, let offset, let bytes), let node):
            fetching.download?.wanted.add(bytes, at: offset)
            fetching.download?.source = node
            (fetching.failures, fetching.isNaming) = (0, false)
            recordFetched(bytes.count, at: now)
            prefer(attempt: fetching.attempt, in: fetching.group)
            if fetching.download?.wanted.isAnswered == true {
                return advance(job, fetching, at: now)
            }
            jobs[job] = .fetching(fetching)
            awaitAnswer(job, at: now)
        case .answered(.lost(let flushes), _) where flushes.contains(fetching.flush):
            groups.update(fetching.group) { $0.recordLost(flushes) }
            fail(job, fetching, at: now)
        case .answered: fail(job, fetching, at: now)
        case .written where fetching.download?.output.isNamed == true:
            finish(job, fetching, at: now)
        case .written: wantMore(job, fetching, at: now)
        case .woke where fetching.isNaming: askForRun(job, fetching, at: now)
        case .woke where fetching.download?.wanted.isComplete == true:
            advance(job, fetching, at: now)
        case .woke: askForPieces(job, fetching, at: now)
        case .worked(.assembled(let assembler, let piece)):
            fetching.download?.assembler = assembler
            if assembler.verdict == .damaged { return askNextForBadBytes(job, fetching, at: now) }
            if assembler.verdict == .accepted { fetching.download?.damagedSources = [] }
            if piece.isEmpty { return wantMore(job, fetching, at: now) }
            if fetching.download?.isRepair == true { delayFetches(for: piece.count, at: now) }
            write(piece, isLast: false, job, fetching)
        case .worked(.checked(let scanner)):
            guard scanner.isAtEnd else { return work(job, .check(scanner), .flushing) }
            write(Bytes(), isLast: true, job, fetching)
        case .worked(.damaged):
            // The damage may be in the other replica's copy, so the next one is asked.
            announceSuspicion(job, fetching)
            dropDownload(of: &fetching)
            fetching.damagedCount += 1
            fail(job, fetching, at: now)
        case .outOfSpace:
            dropDownload(of: &fetching)
            if fetching.acceptsDamage { return fail(job, fetching, at: now) }
            retry(job, fetching, at: now)
        case .worked: unreachable("a run of \(fetching.group) is fetched, and got \(event)")
        }
    }

    // MARK: Which history file

    private mutating func askForRun(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        let holes = groups[fetching.group]?.runs.holes ?? []
        guard holes.contains(where: { $0.contains(fetching.flush) }) else {
            setAside(&fetching)
            return end(job, of: fetching.group, at: now)
        }
        jobs[job] = .fetching(fetching)
        let flush = fetching.flush
        ask(
            job, fetching.acceptsDamage ? .wantAnyRun(flush: flush) : .wantRun(flush: flush),
            of: fetching.group, attempt: fetching.attempt, at: now)
    }

    /// A replica has named the history file that covers the flush.
    private mutating func consider(
        _ run: Run, from node: NodeID?, _ job: HistoryJob, _ fetching: Fetching, at now: Instant
    ) {
        var fetching = fetching
        guard let runs = groups[fetching.group]?.runs, run.bytes > 0 else {
            return fail(job, fetching, at: now)
        }
        switch wantedHistory(of: fetching.group).verdict(on: run.name) {
        case .belongs: break
        case .foreign, .unrelated: return fail(job, fetching, at: now)
        case .ahead:
            if runs.awaited != nil { directives.append(.outdated(fetching.group)) }
            fetching.failures = min(fetching.failures, Self.failuresBeforeNaming)
            return retry(job, fetching, at: now)
        }
        if isAtHand(run, for: fetching.group) {
            setAside(&fetching)
            groups.update(fetching.group) { $0.runs.add(run, isConfirmed: true) }
            return end(job, of: fetching.group, at: now)
        }
        if fetching.download?.run != run {
            setAside(&fetching)
            guard !isFetched(run.name, byOtherThan: fetching.group) else {
                fetching.failures = 0
                return retry(job, fetching, at: now)
            }
            fetching.download = beginDownload(of: run, for: fetching, beside: runs)
        }
        guard run.bytes - (fetching.download?.output.bytes ?? 0) < space.freeBytes else {
            directives.append(.observe(.outOfSpace(run.name)))
            setAside(&fetching)
            // Without space, the store cannot find out whether damaged copies add up to a whole
            // file. So in the second round this counts as a failure, and the loss is reported.
            if fetching.acceptsDamage { return fail(job, fetching, at: now) }
            return retry(job, fetching, at: now)
        }
        fetching.download?.isConfirmed = true
        fetching.download?.source = node
        fetching.isNaming = false
        if fetching.download?.wanted.isComplete == true { return wantMore(job, fetching, at: now) }
        advance(job, fetching, at: now)
    }

    private mutating func beginDownload(
        of run: Run, for fetching: Fetching, beside runs: RunSet
    ) -> Download {
        let group = fetching.group
        var download = Download(run: run, output: RunOutput(fetching: run.name))
        // Continue a half-fetched copy of this file. Remove this group's half-fetched file if it
        // has some of the same flushes but cannot be continued.
        for (id, state) in groups {
            guard let partial = state.partial,
                id == group
                    ? partial.name.flushes.overlaps(run.name.flushes) : partial.name == run.name
            else { continue }
            groups.update(id) { $0.partial = nil }
            if partial.name == run.name, partial.bytes < run.bytes {
                download.output = partial
            } else {
                remove([partial.file])
            }
        }
        // Use this node's own files (donors) only if that pays: a few small ones save too little,
        // and a huge one takes too long to read. The second round always uses them, because only an
        // assembler can deal with damaged copies.
        let donors = runs.donors(for: run.name).filter {
            fetching.acceptsDamage || $0.bytes / 16 <= run.bytes
        }
        guard fetching.acceptsDamage || donors.reduce(0, { $0 + $1.bytes }) > run.bytes / 32
        else { return download }
        download.donors = donors.map(\.name)
        download.assembler = RunAssembler(
            RunFile(run, cluster: cluster), from: download.output.bytes, donors: donors,
            obstacle: fetching.obstacles.first { $0.run == run },
            stepBytes: max(settings.stepBytes, roundBytes))
        return download
    }

    // MARK: Its bytes

    /// Chooses the next ranges to fetch, or checks the file if it is complete. All bytes so far are
    /// written, or are with the assembler.
    private mutating func wantMore(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        guard let download = fetching.download else { unreachable("more of no run") }
        let (run, offset) = (download.run, download.output.bytes)
        guard offset < run.bytes else {
            jobs[job] = .fetching(fetching)
            let file = RunFile(run, in: download.output.file, cluster: cluster)
            return work(job, .check(RunScanner(file)), .flushing)
        }
        let ranges = download.assembler?.wanted ?? [offset..<min(offset + roundBytes, run.bytes)]
        fetching.download?.wanted = WantedBytes(ranges, pieceBytes: pieceBytes)
        advance(job, fetching, at: now)
    }

    /// Asks for the next pieces, or passes them on when all are here.
    private mutating func advance(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        guard var download = fetching.download else { unreachable("pieces of no run") }
        if download.wanted.isComplete, !download.isRepair || fetchesFreeAt <= now {
            let bytes = download.wanted.joined
            guard let assembler = download.assembler.take() else {
                return write(bytes, isLast: false, job, fetching)
            }
            work(job, .assemble(assembler, fetched: bytes), .flushing)
        } else if fetchesFreeAt > now {
            pause(job, until: fetchesFreeAt)
        } else {
            return askForPieces(job, fetching, at: now)
        }
        fetching.download = download
        jobs[job] = .fetching(fetching)
    }

    private mutating func askForPieces(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        guard let name = fetching.download?.run.name else { unreachable("pieces of no run") }
        for range in fetching.download?.wanted.nextQuestions(bytesMaximum: roundBytes) ?? [] {
            let question: HistoryMessage.Content =
                fetching.acceptsDamage
                ? .wantAnyPiece(name, offset: range.lowerBound, count: range.count)
                : .wantPiece(name, offset: range.lowerBound, count: range.count)
            ask(job, question, of: fetching.group, attempt: fetching.attempt, at: now)
        }
        jobs[job] = .fetching(fetching)
    }

    private mutating func write(
        _ piece: Bytes, isLast: Bool, _ job: HistoryJob, _ fetching: Fetching
    ) {
        var fetching = fetching
        guard var download = fetching.download else { unreachable("a piece of no run") }
        write(piece, isLast: isLast, to: &download.output, by: job)
        fetching.download = download
        jobs[job] = .fetching(fetching)
    }

    // MARK: Failures

    /// Asks the next replica for the bytes in which the assembler has found damage. If the same
    /// replica has sent damaged bytes twice, all others have been tried. The download is then set
    /// aside, and the next replica may name another file with the flush.
    private mutating func askNextForBadBytes(
        _ job: HistoryJob, _ fetching: Fetching, at now: Instant
    ) {
        var fetching = fetching
        guard var download = fetching.download else { unreachable("bad bytes of no run") }
        guard !download.damagedSources.contains(download.source) else {
            setAside(&fetching)
            fetching.damagedCount += 1
            return fail(job, fetching, at: now)
        }
        announceSuspicion(job, fetching)
        download.damagedSources.append(download.source)
        download.wanted = WantedBytes(download.assembler?.wanted ?? [], pieceBytes: pieceBytes)
        fetching.download = download
        retry(job, fetching, at: now)
    }

    /// Tells the other replicas to verify their copies, because one that was sent as intact has
    /// arrived damaged.
    private mutating func announceSuspicion(_ job: HistoryJob, _ fetching: Fetching) {
        guard let name = fetching.download?.run.name, !fetching.acceptsDamage else { return }
        directives.append(.announce(fetching.group, HistoryMessage(job: job, .suspect(name))))
    }

    /// A replica was silent, lacks the history file, or has a damaged one.
    private mutating func fail(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        fetching.failures += 1
        if fetching.failures >= Self.failuresMaximum
            || fetching.damagedCount >= Self.damagedCopiesMaximum
        {
            setAside(&fetching)
            if !fetching.acceptsDamage {
                (fetching.acceptsDamage, fetching.failures, fetching.damagedCount) = (true, 0, 0)
                return retry(job, fetching, at: now)
            }
            // A history file that no replica has must not hold up the others.
            let (group, flush) = (fetching.group, fetching.flush)
            groups.update(group) {
                if !$0.unsupplied.contains(flush) { $0.unsupplied.append(flush) }
            }
            let flushes = groups[group]?.runs.flushesToAskFor ?? []
            fetching = Fetching(
                group: group, flush: flushes.first { $0 > flush } ?? flushes.first ?? flush,
                attempt: fetching.attempt, obstacles: fetching.obstacles)
            searchIfDue(group)
            retry(job, fetching, at: now)
            // Check the awaited snapshot again, because it does not wait for a lost file.
            return proceed(at: now)
        }
        retry(job, fetching, at: now)
    }

    /// Asks the next replica soon. What has arrived stays.
    private mutating func retry(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        fetching.attempt += 1
        fetching.isNaming =
            fetching.download == nil || fetching.failures >= Self.failuresBeforeNaming
        jobs[job] = .fetching(fetching)
        pause(job, until: now + Self.retryDelay)
    }

    /// Ends the download, but keeps its unfinished file in case a replica names that history file
    /// again.
    private mutating func setAside(_ fetching: inout Fetching) {
        if let obstacle = fetching.download?.assembler?.obstacle {
            fetching.obstacles.removeAll { $0.run == obstacle.run }
            fetching.obstacles.append(obstacle)
        }
        guard let output = fetching.download.take()?.output, output.bytes > 0 else { return }
        if let older = groups[fetching.group]?.partial { remove([older.file]) }
        groups.update(fetching.group) { $0.partial = output }
    }

    private mutating func dropDownload(of fetching: inout Fetching) {
        if let output = fetching.download.take()?.output { remove([output.file]) }
    }

    // MARK: The end

    private mutating func finish(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        guard let download = fetching.download, let source = download.source else {
            unreachable("\(fetching.group) has fetched nothing")
        }
        groups.update(fetching.group) {
            $0.runs.addFetched(download.run, isConfirmed: download.isConfirmed)
        }
        listUnderAncestor(download.run, fetchedBy: fetching.group)
        directives.append(.observe(.fetched(download.run, from: source)))
        end(job, of: fetching.group, at: now)
    }

    private mutating func end(_ job: HistoryJob, of group: ReplicaGroupID, at now: Instant) {
        end(job)
        groups.update(group) { $0.fetching = nil }
        proceed(at: now)
    }
}
