import AdminWire
import Base
import CrossGroup
import HistoryStorage
import Messages
import NodeReplicas
import Replication

/// What a node reports about its disk and its history files.
extension StorageStatus {
    init(
        node: NodeID, space: DiskSpace?, history: HistoryStore, replicas: ReplicaSet,
        repairs: FileRepairs
    ) {
        self.init(node: node)
        let counts = history.counts
        freeBytes = UInt64(space?.freeBytes ?? 0)
        totalBytes = UInt64(space?.totalBytes ?? 0)
        (cacheHits, cacheMisses) = (counts.cacheHits, counts.cacheMisses)
        (flushedBytes, mergedBytes) = (counts.flushedBytes, counts.mergedBytes)
        (fetchedBytes, peerReads) = (counts.fetchedBytes, counts.peerReads)
        (damagedCount, repairedCount) = (counts.damagedCount, counts.repairedCount)
        scrubsCompleted = counts.scrubsCompleted
        if let (done, total) = history.scrubProgress {
            (scrubbedBytes, scrubBytes) = (UInt64(done), UInt64(total))
        }
        groups = replicas.messages.map { Group($0, history: history) }
        events = repairs.events
        // The groups that this node leads, and whose log time has jumped ahead by more than a day.
        jumpedGroups = groups.map(\.group).filter { replicas.timeBeforeJump(of: $0) != nil }
    }
}

extension StorageStatus.Group {
    fileprivate init(_ replica: ReplicaInstance<MessageMachine>, history: HistoryStore) {
        self.init(group: replica.group)
        let runs = history.runs(of: group)
        flushes = replica.machine.lastFlush.number
        unwrittenFlushes = UInt64(replica.unwrittenFlushesCount)
        missingFlushes = history.missingFlushes(of: group).reduce(0) {
            $0 + UInt64($1.count)
        }
        self.runs = UInt64(runs.count)
        runBytes = UInt64(runs.reduce(0) { $0 + $1.bytes })
        openBytes = UInt64(replica.machine.openBytes)
        rowBytes = UInt64(replica.machine.rowBytes)
        chats = UInt64(replica.machine.chatsCount)
        mergeDebtBytes = UInt64(history.mergeDebtBytes(of: group))
        unpurgedRuns = UInt64(history.unpurgedRunsCount(of: group))
        sharedRuns = UInt64(history.sharedRunsCount(of: group))
        attachments = UInt64(replica.machine.attachmentsCount)
        attachmentBytes = UInt64(replica.machine.attachmentBytes)
        missingParts = UInt64(history.missingPartsCount(of: group))
    }
}

extension ReplicaSet {
    /// The size of the snapshots, history files and attachments of all replicas.
    func storedBytes(with history: HistoryStore) -> Int {
        groups.reduce(snapshotBytes) { sum, group in
            let attachments = sizes(of: group).attachmentBytes
            return history.runs(of: group).reduce(sum + attachments) { $0 + Int($1.bytes) }
        }
    }
}
