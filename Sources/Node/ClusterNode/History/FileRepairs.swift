import AdminWire
import Base
import HistoryStorage
import LogStorage

/// The damaged files that this node repairs by itself, and what operators are told of repairs.
///
/// A running node has in memory the content of its log, of its snapshots, and of the file `marks`,
/// which records how far the logs of the node and its peers reach. So it repairs these files by
/// writing them anew.
struct FileRepairs: Sendable {
    /// How a damaged file is replaced.
    enum Directive: Sendable {
        case saveSnapshot(ReplicaGroupID)
        case saveMarks
        /// Continue the log in a new segment. The damaged one is recycled once no group needs it.
        case leaveSegment
    }

    /// The log segments, snapshots and `marks` files that are being repaired.
    private(set) var pending: [FileName] = []
    /// The recent damage and repairs, for operators. The newest is last.
    private(set) var events: [StorageStatus.Event] = []

    /// Returns nil if the file is no longer used, or if its repair has begun already.
    mutating func begin(_ file: FileName, storage: NodeStorage) -> Directive? {
        guard storage.uses(file), !pending.contains(file) else { return nil }
        pending.append(file)
        if let (group, _) = SnapshotFile.identify(file) { return .saveSnapshot(group) }
        return file == LogMarks.file ? .saveMarks : .leaveSegment
    }

    /// Returns the files whose repair has ended.
    ///
    /// - Parameter rewritten: a file that has just been written under its old name.
    mutating func finish(rewritten: FileName?, storage: NodeStorage) -> [FileName] {
        let finished = pending.filter { $0 == rewritten || !storage.uses($0) }
        pending.removeAll(where: finished.contains)
        return finished
    }

    mutating func record(_ observation: HistoryObservation, at time: WallTime) {
        let file: FileName
        let text: String
        switch observation {
        case .damaged(let name, let what): (file, text) = (name, "damaged: \(what)")
        case .repaired(let name): (file, text) = (name, "repaired")
        case .fetched(let run, let node): (file, text) = (run.name.file, "fetched from \(node)")
        case .wrote, .refused, .unreadable, .coldReadFailed, .outOfSpace, .indexDropped, .scrubbed,
            .purged:
            return
        }
        events.append(StorageStatus.Event(time: time, file: file.text, text: text))
        if events.count > StorageStatus.eventsMaximum { events.removeFirst() }
    }
}
