import Base
import ClusterRequests
import CrossGroup
import HistoryStorage
import LogStorage
import MessageWire
import Messages
import NodeReplicas
import Peering
import Raft
import Replication
import Settings

/// Connects `HistoryStore`, which keeps the history files, to workers, the disk, replicas and
/// peers.
extension NodeInstance {
    mutating func carryOutHistory(at moment: Moment, into directives: inout [NodeDirective]) {
        var taken = Drain(history.takeDirectives())
        while !taken.isEmpty {
            switch taken.removeFirst() {
            case .disk(let steps):
                storage.watch.began(steps, on: .bulk)
                directives.append(.storage(.bulk, steps))
            case .work(let job, let step):
                startWork(.history(step), for: .history(job), into: &directives)
            case .bucket(let job, let request):
                startWork(.bucket(request), for: .history(job), into: &directives)
            case .ask(let group, let question, let attempt):
                let sources = history.sources(of: group, replicas: replicas, at: moment.monotonic)
                    .filter { peers.isOpen($0.node, .bulk) }
                guard !sources.isEmpty else {
                    history.unanswered(question.job, at: moment.monotonic)
                    continue
                }
                sendBulk(.history, question, of: group, to: sources[attempt % sources.count])
            case .answer(let group, let answer, let peer):
                sendHistory(answer, of: group, to: peer)
            case .offer(let group, let offer):
                for voter in tables.voters[group] ?? []
                where voter != plan.node && peers.isOpen(voter, .bulk) {
                    sendHistory(offer, of: group, to: RunPeer(node: voter, replica: .none))
                }
            case .announce(let group, let message):
                for member in replicas.runSources(of: group) where tables.isFormatServed {
                    sendBulk(.history, message, of: group, to: member)
                }
            case .read(let ticket, let bytes, let isRefusal):
                readingEnded(WorkID(ticket), with: bytes, isRefusal: isRefusal, at: moment)
            case .flushed(let group, let flush, let rows):
                drive(group, .historyFlushWritten(flush, rows: rows), at: moment)
            case .arrived(let group, let flush):
                drive(group, .runsArrived(through: flush), at: moment)
            case .outdated(let group): drive(group, .runsOutdated, at: moment)
            case .supply(let report):
                rebuilder.call { $0.handle(.supplied(report), at: moment.monotonic) }
            case .wantLogCheck: history.scrub(storage.check, at: moment.monotonic)
            case .logChecked(let damage): for file in damage { repair(file, at: moment) }
            case .observe(.purged):
                storage.log.renewFiles()
                purge.runsWerePurged(removals: storage.awaitRemovals())
            case .observe(let observation):
                repairs.record(observation, at: moment.wall)
                directives.append(.observe(.history(observation)))
            }
        }
        history.reuse(taken.finish())
    }

    /// Logs that a purge is complete, once its deletions on the disk and in the bucket are done.
    mutating func reportPurgeIfFinished() {
        guard purge.isWaiting else { return }
        let groups = replicas.groups.map { group in
            (group, replicas.withMachine(of: group) { $0.bucket?.pendingDeletionCount ?? 0 } ?? 0)
        }
        if purge.finish(groups) { observations.append(.history(.purged)) }
    }

    // MARK: Readings

    /// Starts a *reading*, which is a query that needs data from history files. `readingEnded` gets
    /// the answer. Unless this is inlined, the optimizer copies each reading, which makes a search
    /// 2 % slower.
    @inline(__always)
    mutating func read(
        _ reading: any HistoryReading, of group: ReplicaGroupID, for purpose: PendingWork.Purpose,
        at moment: Moment
    ) {
        let ticket = work.begin(for: purpose)
        guard !work.isFullAndStalled(storage.watch) else {
            return readingEnded(ticket, with: reading.refusal, isRefusal: true, at: moment)
        }
        history.read(reading, of: group, ticket: ticket.rawValue, at: moment.monotonic)
    }

    /// Reads an attachment part from this node's replica. Parts never change, so any replica that
    /// has one may serve it. Returns false if the leader must be asked.
    mutating func readOwnPart(
        _ query: MessageQuery, of group: ReplicaGroupID, for request: RequestID, at moment: Moment
    ) -> Bool {
        guard case .attachment(.bytes) = query, takesPart, !work.isFull,
            !storage.watch.areReadsUnhealthy,
            case .reading(let reading)? = replicas.withMachine(
                of: group, { $0.respond(to: query.encoded()) })
        else { return false }
        read(reading, of: group, for: .download(request, group, query), at: moment)
        return true
    }

    /// Reads bytes of an attachment part that is only in the bucket.
    mutating func readCold(_ range: ColdRange, for purpose: RequestPurpose, at moment: Moment) {
        let ticket = work.begin(for: .coldBytes(for: purpose)).rawValue
        let group = group(of: range.part.attachment.route)
        history.read(cold: range, of: group, ticket: ticket, at: moment.monotonic)
    }

    /// Gives the encoded answer of a reading to whoever waits for it.
    ///
    /// - Parameter isRefusal: the files could not be read, and `bytes` is an answer that says so.
    mutating func readingEnded(
        _ ticket: WorkID, with bytes: Bytes, isRefusal: Bool, at moment: Moment
    ) {
        switch work.end(ticket) {
        case .reading(let group, let reading, let requester):
            // The state machine may cache the answer.
            replicas.keep(bytes, of: reading, in: group)
            reply(.done(bytes), to: requester, of: group, at: moment)
        case .download(let request, let group, _):
            let response = decode(.done(bytes), from: group, as: .query)
            answer(request, with: response, at: moment)
        case .coldBytes(let purpose):
            let page: MessageAnswer = isRefusal ? .refused(.unreadable) : .attachment(.bytes(bytes))
            finish(purpose, with: .page(page), at: moment)
        case .lookup(let group, let replica, let lookup, let reading):
            guard replicas.replicaID(of: group) == replica else { return }
            let result =
                isRefusal ? bytes : replicas.takeCommand(from: bytes, of: reading, in: group)
            drive(group, .lookedUp(lookup, result, isRefusal: isRefusal), at: moment)
            // Have the replicas handle their queued requests again.
            replicas.isAsked = true
        case .maintenance(let ticket): continueBucket(ticket, with: .loaded(bytes), at: moment)
        case nil: break  // It was given up while the disk hung.
        case let other?: unreachable("a reading ended for \(other)")
        }
    }

    // MARK: Peers

    /// Sends a message about history files. It also works for a group that has no replica here.
    private mutating func sendHistory(
        _ message: HistoryMessage, of group: ReplicaGroupID, to peer: RunPeer
    ) {
        let own = replicas.replicaID(of: group) ?? ReplicaID.none
        let envelope = ReplicaEnvelope(from: own, to: peer.replica, content: message)
        peers.sendBulk(.history, envelope.encoded(), of: group, to: peer.node)
    }

    /// Handles a peer's message about history files. Only the replica to which it is addressed
    /// answers, because another replica of the group may have another history. The exception is an
    /// offer: a node whose replica was removed offers its files to the leader before it deletes
    /// them.
    mutating func handleHistory(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        let envelope = try ReplicaEnvelope<HistoryMessage>(decoding: section.body)
        if case .offer = envelope.content.content {
            guard isCurrent, replicas.mayAnswerOffer(of: node, in: section.group) else { return }
            history.follow([section.group], tables: tables, replicas: replicas)
        } else if replicas.replicaID(of: section.group) ?? ReplicaID.none != envelope.to {
            return peers.drop(.otherReplica)
        }
        guard !work.isFullAndStalled(storage.watch) else { return peers.drop(.diskFull) }
        history.receive(
            envelope.content, of: section.group, from: RunPeer(node: node, replica: envelope.from),
            at: moment.monotonic)
    }

    // MARK: The disk

    /// Tells the store the free space, replaces log files that may contain erased or purged data
    /// (`renewLog`), and gives up the files of groups that have no replica here. Call it about once
    /// a second.
    mutating func maintainHistory(at now: Instant) {
        history.measured(freeBytes: storage.freeBytes, isAmple: storage.level == .ample, at: now)
        rebuilder.call { $0.timeDidAdvance(to: now) }
        guard takesPart else { return }
        storage.renewLog(afterErasures: replicas.takeErasures(), at: now, plan.settings.history)
        storage.renewLog(duringPurges: history.isPurging, at: now, plan.settings.history)
        history.follow(replicas.groups, tables: tables, replicas: replicas)
        history.discardOrphans(
            of: plan.node, tables: tables, replicas: replicas, storage: storage, isFenced: isFenced,
            at: now)
    }

    /// Begins to replace a damaged snapshot, log segment or file `marks` that a scrub has found.
    private mutating func repair(_ damage: LogDamage, at moment: Moment) {
        guard let directive = repairs.begin(damage.file, storage: storage) else { return }
        history.recordDamage(of: damage.file, damage.what)
        switch directive {
        case .saveSnapshot(let group): drive(group, .snapshotDamaged, at: moment)
        case .saveMarks: rollback.saveAgain(at: moment.monotonic)
        case .leaveSegment: storage.log.leave(damaged: damage.file)
        }
    }

    /// Reports the repairs of damaged files that have ended.
    ///
    /// - Parameter rewritten: a file that has just been written under its old name.
    mutating func finishRepairs(rewritten: FileName? = nil) {
        for file in repairs.finish(rewritten: rewritten, storage: storage) {
            history.recordRepair(of: file)
        }
    }
}
