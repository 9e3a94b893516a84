import Base
import LogStorage
import Replication
import Settings

/// Handles a disk that fills up. The write-ahead log goes on in its *reserve*, which is a few spare
/// segments that were allocated in advance. All other writes wait until there is space.
extension NodeStorage {
    /// After the disk has refused a write, it counts as full for this long, whatever free space it
    /// reports. That figure does not always include quotas.
    private static var refusalDelay: Duration { .seconds(10) }

    /// Snapshots that had no space, each with its replica and its size.
    typealias PostponedSnapshots = SortedMap<ReplicaGroupID, (replica: ReplicaID, bytes: Int)>

    /// The shell measured the disk.
    package mutating func measured(_ space: DiskSpace, at now: Instant) {
        watch.measured()
        self.space = space
        let before: SpaceLevel = isLow ? .low : .ample
        let lacksInodes = space.lacksInodes(after: before)
        scarceInodes = lacksInodes ? space.freeInodes : nil
        if let fullUntil, now < fullUntil { return }
        fullUntil = nil
        log.freeBytes = lacksInodes ? space.usableBytes : space.freeBytes
        isLow = lacksInodes || space.lacksBytes(segmentBytes: segmentBytes, after: before)
        for (group, snapshot) in postponed where hasRoom(for: snapshot.bytes) {
            postponed[group] = nil
            // If a split or a rebuild has created the group, save its initial state.
            if let successor = successors[group] {
                save(successor.image.material, of: successor.as)
            } else {
                directives.append(.snapshotPossible(group, snapshot.replica))
            }
        }
    }

    package var level: SpaceLevel {
        if isPlanted(.fullDiskIgnored) { return .ample }
        if areHistoryFlushesRefused { return .full }
        return log.isReserveInUse ? .full : isLow ? .low : .ample
    }

    /// Whether the log has only its reserve, which stops the commands of all groups.
    var isLogFull: Bool {
        if isPlanted(.fullDiskIgnored) { return false }
        return log.isReserveInUse
    }

    /// The observation of a new `level`; nil unless the level has changed since the last call.
    mutating func takeNewLevel() -> Observation? {
        guard level != reportedLevel else { return nil }
        reportedLevel = level
        return .spaceChanged(level, freeBytes: space?.freeBytes ?? 0, scarceInodes: scarceInodes)
    }

    /// Whether the log's reserve is used up, so that even the coordination group's commands are
    /// refused.
    package var isReserveSpent: Bool { log.isReserveSpent }

    var freeBytes: Int { log.freeBytes }

    /// Whether a new file of this size fits, as far as is known.
    package func hasRoom(for bytes: Int) -> Bool { bytes < log.freeBytes }

    /// The disk had no space for the sequence of directives that `token` identifies. That is never
    /// an append to the log, which has its reserve. The files that these directives have begun are
    /// removed.
    package mutating func ranOutOfSpace(_ token: StorageToken, at now: Instant) {
        watch.ended(token)
        fullUntil = now + Self.refusalDelay
        log.freeBytes = 0
        isLow = true
        var steps: [StorageDirective] = []
        switch token.purpose {
        case .log: unreachable("\(token) belongs to the log, which has a reserve")
        case .history: break
        case .maintenance: log.didRunOutOfSpace(token, into: &steps)
        // The write was of the file `marks`, which records how far the peers' logs have reached.
        case .snapshot where token == savingMarks:
            (savingMarks, waitingMarks) = (nil, nil)
            directives.append(.marksPostponed)
        case .snapshot:
            guard let (material, replica) = saving.removeValue(forKey: token) else { return }
            file(of: material).abandon(into: &steps)
            postpone(material, of: replica)
        }
        perform(steps, on: .bulk)
    }

    /// Gives up a snapshot for lack of space. The replica makes its own snapshot again when there
    /// is space. A received one is dropped, and the leader sends a newer one.
    mutating func postpone(_ material: SnapshotMaterial, of replica: ReplicaID) {
        switch material.origin {
        case .own: postponed[material.group] = (replica, material.body.count)
        case .received:
            directives.append(.arrivalDropped(material.group, replica, material.position))
        }
        directives.append(.snapshotPostponed(material.group, bytes: material.body.count))
        directives.append(.release(material.body))
    }
}
