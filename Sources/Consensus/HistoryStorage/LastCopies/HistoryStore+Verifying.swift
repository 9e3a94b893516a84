public import Base
import Settings

/// A node whose replica has moved away offers its history files (runs) and attachment parts to the
/// group's leader before it deletes them. The leader *releases* a file, which lets the node delete
/// it, only after it has read its own copy. It cannot rely on its record that the copy is intact: a
/// node that starts takes every file for intact, even one that was found damaged before.
///
///     offer ──▶ reply: what is wanted or unused ──▶ own files read ──▶ reply: what is released
///
/// A replica also verifies a history file when another replica has received a damaged copy of it,
/// and at a start, before it removes smaller files whose flushes are also in that file.
extension HistoryStore {
    struct Offer: Sendable {
        let files: [HistoryFile]
        /// The offering node's id for the offer, which the reply repeats.
        let question: HistoryJob
        let peer: RunPeer
    }

    struct Verifying: Sendable {
        let group: ReplicaGroupID
        let offer: Offer?
        /// The files to read. The last element is being read.
        var waiting: [HistoryFile]
        /// The files that were read and are intact.
        var passed: [HistoryFile] = []
        var scanner: RunScanner?
    }

    /// How long a node counts as a source of files (a lender) after it has offered a wanted file.
    private static var lenderTimeout: Duration { .seconds(30) }

    /// The nodes without a replica that have files which this replica lacks.
    public func lenders(to group: ReplicaGroupID, at now: Instant) -> [NodeID] {
        groups[group]?.lenders.filter { $0.value > now }.map(\.key) ?? []
    }

    mutating func receive(_ offer: Offer, for group: ReplicaGroupID, at now: Instant) {
        let unread = reply(to: offer, for: group, having: [], at: now)
        verify(unread, of: group, for: offer, at: now)
    }

    /// Answers an offer, given the own files that have `passed` their check. Returns the own files
    /// that must still be read before more can be released.
    private mutating func reply(
        to offer: Offer, for group: ReplicaGroupID, having passed: [HistoryFile], at now: Instant
    ) -> [HistoryFile] {
        guard let state = groups[group], state.isOpen else { return [] }
        let history = history(of: group)
        var reply = OfferReply()
        var unread: [HistoryFile] = []
        for file in offer.files {
            if let copies = state.copies(of: file, in: history.scope) {
                let left = copies.filter { !passed.contains($0) }
                if left.isEmpty { reply.released.append(file) }
                unread += left.filter { !unread.contains($0) }
            } else if state.canUse(file, in: history) {
                reply.wanted.append(file)
            } else {
                reply.retained.append(file)
            }
        }
        groups.update(group) { state in
            if !reply.wanted.isEmpty { state.lenders[offer.peer.node] = now + Self.lenderTimeout }
            for case .run(let name) in reply.wanted { state.runs.recordEdges(of: name.flushes) }
        }
        let message = HistoryMessage(job: offer.question, .offerReply(reply))
        directives.append(.answer(group, message, to: offer.peer))
        return unread
    }

    /// Checks each history file that the node has found at its start beside smaller ones with the
    /// same flushes, before the smaller ones are removed. Usually a crash has interrupted a merge.
    /// But the file may also be a damaged copy that an operator has put there.
    mutating func verifyDisplacingRuns(of group: ReplicaGroupID, at now: Instant) {
        let names = groups[group]?.runs.intact.map(\.name) ?? []
        let larger = names.filter { name in names.contains { $0 != name && name.contains($0) } }
        verify(larger.map { .run($0) }, of: group, for: nil, at: now)
    }

    /// The history files that must stay until a larger one with their flushes has been read.
    func runsAwaitingVerification(_ state: Group) -> [RunName] {
        guard let job = state.verifying, case .verifying(let verifying)? = jobs[job] else {
            return []
        }
        return state.runs.all.map(\.name).filter { name in
            verifying.waiting.contains { file in
                guard case .run(let larger) = file else { return false }
                return larger != name && larger.contains(name)
            }
        }
    }

    /// Starts reading and checking the files. Does nothing while the replica verifies other files,
    /// because the request will be repeated.
    mutating func verify(
        _ files: [HistoryFile], of group: ReplicaGroupID, for offer: Offer?, at now: Instant
    ) {
        guard !files.isEmpty, let state = groups[group], state.isOpen, state.verifying == nil
        else { return }
        let job = nextJob()
        groups.update(group) { $0.verifying = job }
        readNext(job, Verifying(group: group, offer: offer, waiting: files), at: now)
    }

    mutating func continueVerifying(
        _ job: HistoryJob, _ verifying: Verifying, _ event: JobEvent, at now: Instant
    ) {
        var verifying = verifying
        let offset = verifying.scanner?.offset ?? 0
        var readBytes = 0
        switch event {
        case .woke: return readNext(job, verifying, at: now)
        case .worked(.checked(let scanner)):
            readBytes = scanner.offset - offset
            verifying.scanner = scanner.isAtEnd ? nil : scanner
            if scanner.isAtEnd { verifying.passed.append(verifying.waiting.removeLast()) }
        case .worked(.bytes(let bytes)):
            readBytes = bytes.count
            verifying.passed.append(verifying.waiting.removeLast())
        case .worked(.damaged(let damage)):
            verifying.scanner = nil
            verifying.waiting.removeLast()
            recordDamage(damage, at: now)
        case .worked(.unreadable(let place, _)):
            verifying.waiting.removeLast()
            if let part = place.part { recordDamage(of: part, at: now) }
        case .worked, .written, .outOfSpace, .answered: unreachable("a verification got \(event)")
        }
        jobs[job] = .verifying(verifying)
        if verifying.offer != nil { counts.verifiedBytes += UInt64(readBytes) }
        let rate = settings.mergeBytesPerSecondMaximum
        pause(job, until: now + duration(ofBytes: readBytes, perSecond: rate))
    }

    private mutating func readNext(_ job: HistoryJob, _ verifying: Verifying, at now: Instant) {
        var verifying = verifying
        while let file = verifying.waiting.last {
            jobs[job] = .verifying(verifying)
            switch file {
            case .part(let part): return work(job, .readPart(part), .maintenance)
            case .run(let name):
                if let run = intactRun(name) {
                    let scanner = verifying.scanner ?? RunScanner(RunFile(run, cluster: cluster))
                    return work(job, .check(scanner), .maintenance)
                }
                // A merge has replaced the file. The merged file is read for the next offer.
                verifying.scanner = nil
                verifying.waiting.removeLast()
            }
        }
        end(job)
        groups.update(verifying.group) { $0.verifying = nil }
        guard let offer = verifying.offer else { return proceed(at: now) }
        _ = reply(to: offer, for: verifying.group, having: verifying.passed, at: now)
    }
}

extension HistoryStore.Group {
    /// The leader's own files with the contents of an offered file; nil if it lacks some of them,
    /// and empty if the group does not use the file. Flushes after the leader's last file do not
    /// count, because their entries are in its log.
    fileprivate func copies(of file: HistoryFile, in scope: RunScope) -> [HistoryFile]? {
        switch file {
        case .part(let part):
            if parts.wants(part) { return nil }
            return parts.stored.contains(part) ? [file] : []
        case .run(let name):
            guard scope.includes(name), name.last.lineage == runs.flush.lineage else { return [] }
            // The offered file may have flushes that are missing here (holes) or damaged.
            let unsafe = runs.holes + runs.damaged.map(\.name.flushes)
            if unsafe.contains(where: { $0.overlaps(name.flushes) }) { return nil }
            return runs.intact.filter { $0.name.flushes.overlaps(name.flushes) }.map {
                .run($0.name)
            }
        }
    }

    /// Whether the leader may fetch an offered file. An attachment part is always safe, because its
    /// name has the hash of its bytes. A history file may have messages that the group has lost in
    /// a recovery, and that must not return. So it is safe only if the group was never recovered,
    /// or if the file's last flush is known to be the group's own.
    fileprivate func canUse(_ file: HistoryFile, in history: KnownHistory) -> Bool {
        guard case .run(let name) = file else { return true }
        let isKnown =
            name.last == runs.flush || runs.readable.contains { $0.name.last == name.last }
        return runs.canAdopt(name, into: history) && (hasOneHistory || isKnown)
    }
}
