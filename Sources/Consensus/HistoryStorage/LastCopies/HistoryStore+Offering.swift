public import Base
import LogStorage
import Settings

/// Decides when a node may delete the files of a group whose replica has left it. Such a group is
/// called an orphan. Its history files (runs) and attachment parts may be the last intact copies,
/// so the node offers them to the group's leader. The node deletes a file only when the leader has
/// released it, and sends any file that the leader lacks.
///
/// Nothing about this is stored. After a restart the node offers what is left.
///
/// No purge reaches the files that the node keeps meanwhile.
extension HistoryStore {
    /// How far the node has got with offering one orphan's files.
    struct Offering: Sendable {
        /// A leader's answer about a file. `released`: the node may delete it. `wanted`: the leader
        /// lacks it and will fetch it. `retained`: the leader lacks it but cannot use it now, so
        /// the node must keep it.
        enum Verdict: Sendable { case released, wanted, retained }

        /// Identifies this series of offers, and the replies repeat it. A reply to an earlier
        /// series must not count. Since then the group may have had a replica on this node again,
        /// and the leader may have removed its own copy of a file because that replica had one.
        let question: HistoryJob
        /// The groups that must release each file (its readers): the orphan itself, or the groups
        /// into which it was split.
        var readers: [ReplicaGroupID] = []
        /// Each reader's answer about each file. Only used for look-ups.
        var verdicts: [ReplicaGroupID: [HistoryFile: Verdict]] = [:]
        /// The parts that a reader has ever wanted or retained.
        var refusedParts = PartSet.Index()
        /// When the offers began, or a file was last released.
        var advancedAt: Instant

        /// Returns whether the reply releases a file for the first time.
        mutating func record(_ reply: OfferReply, of reader: ReplicaGroupID, at now: Instant)
            -> Bool
        {
            let advances = reply.released.contains { verdicts[reader]?[$0] != .released }
            for file in reply.released { verdicts[reader, default: [:]][file] = .released }
            for file in reply.wanted { verdicts[reader, default: [:]][file] = .wanted }
            for file in reply.retained { verdicts[reader, default: [:]][file] = .retained }
            for case .part(let part) in reply.wanted + reply.retained { refusedParts.insert(part) }
            if advances { advancedAt = now }
            return advances
        }
    }

    /// The leader reads all history files of an offer before it releases any. Offers are therefore
    /// kept small, so that the space is freed gradually.
    private static var offeredRunsMaximum: Int { 16 }
    /// An orphan may have 100,000 parts. Looking at all for each offer would stall the node.
    private static var sampledPartsMaximum: Int { 1_024 }
    /// If no file is released for this long, all of the orphan's files are reported as kept. The
    /// time is longer than a leader needs to read the history files of one offer, with default
    /// settings.
    private static var releaseTimeout: Duration { .seconds(3_600) }

    /// Offers the orphan's files, and discards it when none is left. Call it about once a second.
    ///
    /// - Parameter readers: the groups that may need the files, and have no replica here.
    public mutating func offer(
        _ orphan: ReplicaGroupID, to readers: [ReplicaGroupID], at now: Instant
    ) {
        guard canDiscard(orphan) else { return }
        guard !readers.isEmpty else { return discard(orphan) }
        var offering = groups[orphan]?.offering ?? Offering(question: nextJob(), advancedAt: now)
        offering.readers = readers
        groups.update(orphan) { $0.offering = offering }
        let files = sampleFiles(of: orphan)
        dropReleased(among: files, of: orphan)
        for reader in readers { sendOffer(of: orphan, to: reader) }
    }

    /// All history files of the orphan, and some of its parts.
    private mutating func sampleFiles(of orphan: ReplicaGroupID) -> [HistoryFile] {
        guard let state = groups[orphan] else { return [] }
        return state.allRuns(and: state.parts.sampleSpare(Self.sampledPartsMaximum, using: &random))
    }

    /// Deletes the files that all readers have released, or that a replica here has taken over. It
    /// looks at all history files, but only at the parts among `files`.
    private mutating func dropReleased(among files: [HistoryFile], of orphan: ReplicaGroupID) {
        guard var state = groups[orphan], let offering = state.offering else { return }
        let isReleased = { (file: HistoryFile) in
            offering.readers.allSatisfy { offering.verdicts[$0]?[file] == .released }
        }
        let runs = state.runs.all.filter { isReleased(.run($0.name)) || hasItsOnlyReaderHere($0) }
        var parts: [AttachmentPart] = []
        for case .part(let part) in files where state.parts.lists(part) {
            if isReleased(.part(part)) || groups.values.contains(where: { $0.parts.needs(part) }) {
                state.parts.dropSpare(part)
                parts.append(part)
            }
        }
        for run in runs { state.runs.dropUnconfirmed(run.name) }
        remove(state.partial.take().map { [$0.file] } ?? [])
        groups[orphan] = state.hasFiles ? state : nil
        release(runs)
        release(parts)
    }

    private mutating func sendOffer(of orphan: ReplicaGroupID, to reader: ReplicaGroupID) {
        guard let offering = groups[orphan]?.offering else { return }
        let waiting = sampleFiles(of: orphan).filter { offering.verdicts[reader]?[$0] != .released }
        guard !waiting.isEmpty else { return }
        let files = nextOffer(among: waiting)
        directives.append(.offer(reader, HistoryMessage(job: offering.question, .offer(files))))
    }

    /// Whether a replica on this node uses the file, and no other group needs it. That happens
    /// after a split: a successor copies its own chats out of the parent's file, and the copy keeps
    /// the parent's number in its name. So after a restart, the node takes the copy for one of the
    /// parent's files too.
    private func hasItsOnlyReaderHere(_ run: Run) -> Bool {
        groups.contains { $1.runs.intact.contains(run) && !scope(of: $0).shares(run.name) }
    }

    /// Chooses the files of one offer. It begins at a random file, so that those which the leader
    /// does not release cannot hold up the others.
    private mutating func nextOffer(among files: [HistoryFile]) -> [HistoryFile] {
        let start = random.below(files.count + 1)
        var runsCount = 0
        let chosen = (files[start...] + files[..<start]).filter { file in
            guard case .run = file else { return true }
            runsCount += 1
            return runsCount <= Self.offeredRunsMaximum
        }
        return Array(chosen.prefix(HistoryMessage.offeredFilesMaximum))
    }

    mutating func record(
        _ reply: OfferReply, to question: HistoryJob, of reader: ReplicaGroupID, at now: Instant
    ) {
        guard let orphan = groups.keys.first(where: { groups[$0]?.offering?.question == question }),
            groups[orphan]?.offering?.readers.contains(reader) == true
        else { return }
        let advances = groups.update(orphan) {
            $0.offering?.record(reply, of: reader, at: now) == true
        }
        guard advances == true, canDiscard(orphan) else { return }
        dropReleased(among: reply.released, of: orphan)
        // Continue only with this reader. A new offer to every reader after each reply would
        // multiply the offers.
        sendOffer(of: orphan, to: reader)
    }

    /// The orphans' history files that the leader of `group` has asked for; none if the group has a
    /// replica here. No other files are served, because they may be of a history that a recovery
    /// has abandoned.
    func orphanedRuns(wantedBy group: ReplicaGroupID) -> [Run] {
        if isPlanted(.keptRunNotServed) { return [] }
        guard groups[group]?.isOpen != true else { return [] }
        return groups.values.flatMap { state -> [Run] in
            guard let verdicts = state.offering?.verdicts[group] else { return [] }
            return state.runs.all.filter { verdicts[.run($0.name)] == .wanted }
        }
    }

    /// Whether the node has any history file or part.
    public var hasFiles: Bool { groups.values.contains(where: \.hasFiles) }

    /// The files that stay only because they may be last copies. Purges do not rewrite them, so
    /// they may still have deleted texts.
    public func keptHistory(at now: Instant) -> [HistoryFile] {
        groups.flatMap { group, state -> [HistoryFile] in
            guard let offering = state.offering else {
                return unconfirmedLastCopies(of: group).map { .run($0.name) }
            }
            guard now - offering.advancedAt <= Self.releaseTimeout else {
                return state.allRuns(and: state.parts.all)
            }
            let parts = offering.refusedParts.all.filter(state.parts.lists)
            return state.allRuns(and: parts).filter { file in
                let verdicts = offering.readers.compactMap { offering.verdicts[$0]?[file] }
                return verdicts.contains { $0 != .released }
            }
        }
    }
}

extension HistoryStore.Group {
    fileprivate var hasFiles: Bool { !parts.isEmpty || !runs.all.isEmpty }

    fileprivate func allRuns(and parts: [AttachmentPart]) -> [HistoryFile] {
        runs.all.map { .run($0.name) } + parts.map { .part($0) }
    }
}
