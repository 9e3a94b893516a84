import AdminWire
import Base
import HistoryStorage
import LogStorage
import Messages
import Replication

/// The damaged files that this node repairs by itself, and what operators are told of repairs.
struct FileRepairs: Sendable {
    /// Segments, snapshots and marks.
    var pending: [FileName] = []
    /// The newest last.
    private(set) var events: [StorageStatus.Event] = []

    mutating func note(_ observation: HistoryObservation, at time: WallTime) {
        let file: FileName
        let text: String
        switch observation {
        case .damaged(let name, let what): (file, text) = (name, "damaged: \(what)")
        case .repaired(let name): (file, text) = (name, "repaired")
        case .fetched(let run, let node): (file, text) = (run.name.file, "fetched from \(node)")
        case .wrote, .unreadable, .outOfSpace, .scrubbed, .purged: return
        }
        events.append(StorageStatus.Event(time: time, file: file.text, text: text))
        if events.count > StorageStatus.eventsMaximum { events.removeFirst() }
    }
}

/// A running node has in memory all that its log, snapshots and marks say. So it writes them anew.
extension NodeInstance {
    mutating func repair(_ damage: LogDamage, at moment: Moment) {
        let file = damage.file
        guard storage.uses(file), !repairs.pending.contains(file) else { return }
        repairs.pending.append(file)
        history.noteDamage(of: file, damage.what)
        if let (group, _) = SnapshotFile.identify(file) {
            drive(group, .snapshotDamaged, at: moment)
        } else if file == LogMarks.file {
            rollback.saveAgain(at: moment.monotonic)
        } else {
            storage.log.leave(damaged: file)
        }
    }

    /// - Parameter rewritten: a file that has just been written under its old name.
    mutating func finishRepairs(rewritten: FileName? = nil) {
        for file in repairs.pending where file == rewritten || !storage.uses(file) {
            repairs.pending.removeAll { $0 == file }
            history.noteRepair(of: file)
        }
    }

    var storageStatus: StorageStatus {
        var status = StorageStatus(node: plan.node)
        let counts = history.counts
        status.freeBytes = UInt64(storage.space?.freeBytes ?? 0)
        status.totalBytes = UInt64(storage.space?.totalBytes ?? 0)
        (status.cacheHits, status.cacheMisses) = (counts.cacheHits, counts.cacheMisses)
        (status.sealedBytes, status.mergedBytes) = (counts.sealedBytes, counts.mergedBytes)
        (status.fetchedBytes, status.peerReads) = (counts.fetchedBytes, counts.peerReads)
        (status.damagedCount, status.repairedCount) = (counts.damagedCount, counts.repairedCount)
        status.scrubsCompleted = counts.scrubsCompleted
        if let (done, total) = history.scrubProgress {
            (status.scrubbedBytes, status.scrubBytes) = (UInt64(done), UInt64(total))
        }
        status.groups = replicas.messages.map(storageStatus(of:))
        status.events = repairs.events
        return status
    }

    private func storageStatus(of replica: ReplicaInstance<MessageMachine>) -> StorageStatus.Group {
        var status = StorageStatus.Group(group: replica.group)
        let runs = history.runs(of: replica.group)
        status.seals = replica.machine.lastSeal.number
        status.unwrittenSeals = UInt64(replica.unwrittenSealsCount)
        status.missingSeals = history.missingSeals(of: replica.group).reduce(0) {
            $0 + UInt64($1.count)
        }
        status.runs = UInt64(runs.count)
        status.runBytes = UInt64(runs.reduce(0) { $0 + $1.bytes })
        status.openBytes = UInt64(replica.machine.openBytes)
        status.rowBytes = UInt64(replica.machine.rowBytes)
        status.chats = UInt64(replica.machine.chatsCount)
        status.mergeDebtBytes = UInt64(history.mergeDebtBytes(of: replica.group))
        status.unpurgedRuns = UInt64(history.unpurgedRunsCount(of: replica.group))
        status.attachments = UInt64(replica.machine.attachmentsCount)
        status.attachmentBytes = UInt64(replica.machine.attachmentBytes)
        status.missingParts = UInt64(history.missingPartsCount(of: replica.group))
        return status
    }
}
