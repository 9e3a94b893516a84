import Base
import LogStorage
import Settings

/// Runs that are missing or damaged come from other replicas, the oldest first.
///
///     which run? ──▶ part ──▶ written ──▶ checked ──▶ named
///          ▲          ▲ │        │
///          └──────────│─┘        │   another replica goes on with the same run
///                     └──────────┘
extension HistoryStore {
    struct Fetching: Sendable {
        let group: ReplicaGroupID
        /// The first seal without a run.
        var seal: UInt64
        var attempt: Int
        /// Nil until a replica has named a run.
        var output: RunOutput?
        var totalBytes = 0
        var source: NodeID?
        /// Whether the run was named since the awaited snapshot last changed.
        var isConfirmed = false
    }

    /// A part of a run on its way to another replica.
    struct Copying: Sendable {
        let name: RunName
        let offset: Int
        let question: HistoryJob
        let peer: RunPeer
    }

    static var retryDelay: Duration { .milliseconds(100) }

    mutating func noteFetched(_ bytes: Int, at now: Instant) {
        counts.fetchedBytes += UInt64(bytes)
        fetchesFreeAt =
            max(fetchesFreeAt, now + (.zero - Self.retryDelay))
            + duration(ofBytes: bytes, perSecond: transfer.snapshotBytesPerSecondMaximum)
    }

    mutating func fetchIfDue(_ group: ReplicaGroupID, at now: Instant) {
        guard let state = groups[group], state.fetching == nil, let hole = state.runs.holes.first
        else { return }
        let job = nextJob()
        groups.update(group) { $0.fetching = job }
        askForRun(
            job, Fetching(group: group, seal: hole.lowerBound, attempt: random.below(64)), at: now)
    }

    mutating func continueFetching(
        _ job: HistoryJob, _ fetching: Fetching, _ event: JobEvent, at now: Instant
    ) {
        var fetching = fetching
        switch event {
        case .answered(.run(let run), let node):
            fetching.source = node
            consider(run, job, fetching, at: now)
        case .answered(.part(let name, let offset, let bytes), let node):
            guard var output = fetching.output, name == output.name, offset == output.bytes,
                !bytes.isEmpty, offset + bytes.count <= fetching.totalBytes
            else { return retry(job, fetching, at: now) }
            write(bytes, isLast: false, to: &output, by: job)
            noteFetched(bytes.count, at: now)
            (fetching.output, fetching.source) = (output, node)
            jobs[job] = .fetching(fetching)
        case .answered: retry(job, fetching, at: now)
        case .written where fetching.output?.isNamed == true: finish(job, fetching, at: now)
        case .written where fetchesFreeAt > now: pause(job, until: fetchesFreeAt)
        case .written: askForPart(job, fetching, at: now)
        case .woke where fetching.source == nil: askForRun(job, fetching, at: now)
        case .woke: askForPart(job, fetching, at: now)
        case .worked(.checked(let scanner)):
            guard scanner.isAtEnd else { return work(job, .check(scanner), .sealing) }
            guard var output = fetching.output else { unreachable("checked nothing") }
            write(Bytes(), isLast: true, to: &output, by: job)
            fetching.output = output
            jobs[job] = .fetching(fetching)
        case .worked(.damaged), .outOfSpace:
            // A damaged copy may be the other replica's, so the next one is asked.
            dropOutput(of: &fetching)
            retry(job, fetching, at: now)
        case .worked: unreachable("a run of \(fetching.group) is fetched, and got \(event)")
        }
    }

    private mutating func askForRun(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        guard let hole = groups[fetching.group]?.runs.holes.first else {
            dropOutput(of: &fetching)
            return end(job, of: fetching.group, at: now)
        }
        fetching.seal = hole.lowerBound
        jobs[job] = .fetching(fetching)
        ask(
            job, .wantRun(seal: fetching.seal), of: fetching.group, attempt: fetching.attempt,
            at: now)
    }

    /// A replica has named the run that covers the seal.
    private mutating func consider(
        _ run: Run, _ job: HistoryJob, _ fetching: Fetching, at now: Instant
    ) {
        var fetching = fetching
        guard let runs = groups[fetching.group]?.runs, run.name.group == fetching.group,
            run.name.seals.contains(fetching.seal), run.bytes > 0,
            run.name.last.lineage == runs.wanted.lineage
        else { return retry(job, fetching, at: now) }
        guard run.name.last.number <= runs.wanted.number else {
            if runs.awaited != nil { directives.append(.outdated(fetching.group)) }
            return retry(job, fetching, at: now)
        }
        if fetching.output?.name != run.name || fetching.totalBytes != run.bytes {
            dropOutput(of: &fetching)
        }
        if runs.ahead.contains(run) {
            dropOutput(of: &fetching)
            groups.update(fetching.group) { $0.runs.add(run, isConfirmed: true) }
            return end(job, of: fetching.group, at: now)
        }
        guard run.bytes - (fetching.output?.bytes ?? 0) < space.freeBytes else {
            directives.append(.observe(.outOfSpace(run.name)))
            return retry(job, fetching, at: now)
        }
        fetching.output = fetching.output ?? RunOutput(run.name, by: job)
        (fetching.totalBytes, fetching.isConfirmed) = (run.bytes, true)
        askForPart(job, fetching, at: now)
    }

    private mutating func askForPart(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        guard let output = fetching.output else { unreachable("a part of no run") }
        jobs[job] = .fetching(fetching)
        guard output.bytes < fetching.totalBytes else {
            let file = RunFile(output.run, in: output.file, cluster: cluster)
            return work(job, .check(RunScanner(file)), .sealing)
        }
        let count = min(transfer.snapshotPartBytes, HistoryMessage.partBytesMaximum)
        ask(
            job, .wantPart(output.name, offset: output.bytes, count: count), of: fetching.group,
            attempt: fetching.attempt, at: now)
    }

    /// Asks the next replica soon. What has arrived stays.
    private mutating func retry(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        var fetching = fetching
        fetching.attempt += 1
        fetching.source = nil
        jobs[job] = .fetching(fetching)
        pause(job, until: now + Self.retryDelay)
    }

    private mutating func dropOutput(of fetching: inout Fetching) {
        if let output = fetching.output.take(), output.bytes > 0 { remove([output.file]) }
    }

    private mutating func finish(_ job: HistoryJob, _ fetching: Fetching, at now: Instant) {
        guard let run = fetching.output?.run, let source = fetching.source else {
            unreachable("\(fetching.group) has fetched nothing")
        }
        groups.update(fetching.group) { state in
            // A damaged run of this name belongs to the replica's history in any case.
            let isKnown = state.runs.damaged.contains { $0.name == run.name }
            state.runs.add(run, isConfirmed: fetching.isConfirmed || isKnown)
        }
        directives.append(.observe(.fetched(run, from: source)))
        end(job, of: fetching.group, at: now)
    }

    private mutating func end(_ job: HistoryJob, of group: ReplicaGroupID, at now: Instant) {
        end(job)
        groups.update(group) { $0.fetching = nil }
        proceed(at: now)
    }

    // MARK: For other replicas

    mutating func serve(
        _ question: HistoryMessage, of group: ReplicaGroupID, to peer: RunPeer, at now: Instant
    ) {
        let runs = groups[group]?.runs.intact ?? []
        var answer = HistoryMessage.Content.nothing
        switch question.content {
        case .wantRun(let seal):
            if let run = runs.first(where: { $0.name.seals.contains(seal) }) { answer = .run(run) }
        case .wantPart(let name, let offset, let count):
            guard let run = runs.first(where: { $0.name == name }), offset < run.bytes else {
                break
            }
            let job = nextJob()
            jobs[job] = .copying(
                Copying(name: name, offset: offset, question: question.job, peer: peer))
            let range = offset..<min(offset + count, run.bytes)
            return work(job, .copy(RunFile(run, cluster: cluster), range), .reading)
        case .wantChunks(let place) where place.part.map(isGone) == true: answer = .gone
        case .wantChunks(let place):
            return begin(
                ChunkReading(place: place), of: group, for: .peer(peer, question.job), at: now)
        case .run, .part, .chunks, .nothing, .gone: unreachable("\(question) asks nothing")
        }
        directives.append(.answer(group, HistoryMessage(job: question.job, answer), to: peer))
    }

    mutating func continueCopying(
        _ job: HistoryJob, _ copying: Copying, _ event: JobEvent, at now: Instant
    ) {
        end(job)
        var answer = HistoryMessage.Content.nothing
        if case .worked(.bytes(let bytes)) = event {
            answer = .part(copying.name, offset: copying.offset, bytes)
        } else if case .worked(.damaged(let damage)) = event {
            noteDamage(damage, at: now)
        }
        directives.append(
            .answer(
                copying.name.group, HistoryMessage(job: copying.question, answer), to: copying.peer)
        )
    }
}
