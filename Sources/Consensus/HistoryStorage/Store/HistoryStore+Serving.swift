import Base
import Settings

/// Answers other replicas that fetch history files (runs), single blocks or attachment parts from
/// this node.
extension HistoryStore {
    /// A piece of a history file on its way to another replica.
    struct Copying: Sendable {
        let group: ReplicaGroupID
        let name: RunName
        let offset: Int
        /// The other replica's id for its question, which the answer repeats.
        let question: HistoryJob
        let peer: RunPeer
    }

    /// A history file that another replica is fetching. The file stays on the disk for that, even
    /// if a merge replaces it.
    struct Loan: Sendable {
        let name: RunName
        let until: Instant
    }

    /// How long a history file stays after a request for it. In this time the fetching replica can
    /// try the other replicas and come back.
    private var loanDuration: Duration { settings.answerTimeout * Self.failuresMaximum }

    mutating func serve(
        _ question: HistoryMessage, of group: ReplicaGroupID, to peer: RunPeer, at now: Instant
    ) {
        let runs = groups[group]?.runs ?? RunSet()
        // Besides the group's intact files, serve files of orphans (groups that have files here but
        // no replica) that the group's leader wants.
        var others = orphanedRuns(wantedBy: group)
        if question.content.acceptsDamage { others += runs.damaged }
        var answer = HistoryMessage.Content.nothing
        switch question.content {
        case .wantRun(let flush), .wantAnyRun(let flush):
            let run = (runs.intact + others).first { $0.name.flushes.contains(flush) }
            answer = run.map { .run($0) } ?? denial(ofFlush: flush, in: group)
        case .wantPiece(let name, let offset, let count),
            .wantAnyPiece(let name, let offset, let count):
            guard let run = runs.lendable(name) ?? others.first(where: { $0.name == name }),
                offset < run.bytes
            else { break }
            let job = nextJob()
            jobs[job] = .copying(
                Copying(
                    group: group, name: name, offset: offset, question: question.job, peer: peer))
            let range = offset..<min(offset + count, run.bytes)
            // Keep the file for further questions, unless this is its last piece.
            let isLent = range.upperBound < run.bytes
            let loan = isLent ? Loan(name: name, until: now + loanDuration) : nil
            groups.update(group) { $0.loans[peer.node] = loan }
            return work(job, .copy(RunFile(run, cluster: cluster), range), .reading)
        case .wantChunks(let place):
            if let part = place.part, let denial = denial(of: part, in: group) {
                answer = denial
                break
            }
            return begin(
                ChunkReading(place: place), of: group, for: .peer(peer, question.job), at: now)
        case .run, .piece, .chunks, .nothing, .gone, .searched, .lost, .suspect, .offer,
            .offerReply, .unneeded:
            unreachable("\(question) asks nothing")
        }
        directives.append(.answer(group, HistoryMessage(job: question.job, answer), to: peer))
    }

    mutating func continueCopying(
        _ job: HistoryJob, _ copying: Copying, _ event: JobEvent, at now: Instant
    ) {
        end(job)
        var answer = HistoryMessage.Content.nothing
        if case .worked(.bytes(let bytes)) = event {
            answer = .piece(copying.name, offset: copying.offset, bytes)
        } else if case .worked(.damaged(let damage)) = event {
            recordDamage(damage, at: now)
        }
        let message = HistoryMessage(job: copying.question, answer)
        directives.append(.answer(copying.group, message, to: copying.peer))
    }

    /// The history files that must not be removed yet: those that other replicas are fetching, and
    /// those from which this node's own fetch copies entries (its donors).
    func runsInUse(_ state: Group, at now: Instant) -> [RunName] {
        var names = state.loans.values.filter { $0.until > now }.map(\.name)
        // A loan ends when the last piece is requested, but a worker must still read that piece.
        // That matters only if there are replaced files that wait to be removed (`lingering`).
        if !state.runs.lingering.isEmpty {
            for case .copying(let copying) in jobs.values { names.append(copying.name) }
        }
        if let job = state.fetching, case .fetching(let fetching)? = jobs[job] {
            names += fetching.download?.donors ?? []
        }
        return names
    }
}
