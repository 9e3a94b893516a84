import Base
import ClusterNode
import LogStorage
import SystemIO

/// Carries out storage directives on two lanes. A lane is a queue that keeps its order. One is for
/// the write-ahead log. The other, `bulk`, is for snapshots and all other large files, so that the
/// log does not wait for those.
///
/// While the disk is fast, the node's thread writes and syncs the log itself, at the end of each
/// iteration of the event loop: passing a batch to a thread and getting its report costs as much as
/// the sync. When the disk becomes slow, the log gets a thread until the disk has been fast for a
/// while. So a slow disk delays only what waits for it.
struct DiskScheduler: ~Copyable {
    private let log: DiskWorker<ShellMessage>
    private let bulk: DiskWorker<ShellMessage>
    private let meter: DiskMeter
    private let folder: Folder
    /// Writes the log when the node's own thread does that (an inline sync).
    private var inlineLane: DiskLane
    private var policy = InlineSyncPolicy()
    /// The directives that the node's thread writes itself at the end of this loop iteration.
    private var waiting: [StorageDirective] = []
    /// The results of what the node's thread has written, for the next loop iteration.
    private(set) var reports: [DiskReport] = []
    private var isMeasuring = false
    /// The layout of attachment files that the bulk lane was last told; nil before the first time.
    private var layout: DataFolder.Layout?
    /// While any work hangs on the disk, this thread does not risk a sync of its own.
    var isStalled = false

    init(
        in folder: Folder, reporting messages: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        let log = try DiskWorker(
            folder: folder, reports: messages, progress: .diskProgressed(.lane(.log)))
        let bulk = try DiskWorker(
            folder: folder, onFullDisk: .skip, reports: messages,
            progress: .diskProgressed(.lane(.bulk)))
        let meter = try DiskMeter(results: messages)
        self.meter = meter
        self.folder = folder
        self.log = log
        self.bulk = bulk
        inlineLane = DiskLane(folder: folder)
    }

    /// How long the log's batches have taken to write and sync.
    var syncs: Histogram { policy.times }

    func start() throws(SystemCallFailure) {
        _ = try WorkerThread.start(name: "log", log)
        // The bulk thread gets no lower priority. It mostly waits for the disk, and the split of a
        // replica group waits for its writes.
        _ = try WorkerThread.start(name: "bulk", bulk)
        _ = try WorkerThread.start(name: "measuring", meter)
    }

    /// Starts to measure the disk's free space. The result arrives as `ShellMessage.diskMeasured`.
    /// Returns false if the last measurement has not ended.
    mutating func beginMeasurement() -> Bool {
        guard !isMeasuring else { return false }
        isMeasuring = true
        meter.requests.post(folder)
        return true
    }

    mutating func measurementEnded() { isMeasuring = false }

    /// Tells the bulk lane, which writes all attachment parts, in which folders they belong. Call
    /// it before scheduling directives there.
    mutating func keepParts(in layout: DataFolder.Layout) {
        guard layout != self.layout else { return }
        self.layout = layout
        bulk.keepParts(in: layout)
    }

    mutating func schedule(_ directives: [StorageDirective], on lane: StorageLane) {
        switch lane {
        case .log:
            if policy.allowsInlineSync, !isStalled, directives.allSatisfy(\.isQuick) {
                waiting += directives
            } else {
                // Earlier directives go first.
                passToLogThread(waiting)
                waiting = []
                passToLogThread(directives)
            }
        case .bulk: bulk.perform(directives)
        }
    }

    private mutating func passToLogThread(_ directives: [StorageDirective]) {
        guard !directives.isEmpty else { return }
        let tokens = directives.count { $0.isReported }
        for _ in 0..<tokens { policy.workerStarted(at: SystemClock.instant()) }
        log.perform(directives)
    }

    /// The log's thread reported a batch.
    mutating func logThreadCompleted() { policy.workerCompleted(at: SystemClock.instant()) }

    /// Writes and syncs what waits for this thread.
    mutating func writeLog() {
        guard !waiting.isEmpty else { return }
        let start = SystemClock.instant()
        do throws(SystemCallFailure) {
            for directive in waiting {
                if let token = try inlineLane.perform(directive) {
                    reports.append(.completed(token))
                }
            }
        } catch {
            reports.append(.failed(error))
        }
        waiting.removeAll(keepingCapacity: true)
        policy.completed(in: SystemClock.instant() - start)
    }

    mutating func takeReports() -> [DiskReport] {
        guard !reports.isEmpty else { return [] }
        let taken = reports
        reports = []
        return taken
    }
}

extension StorageDirective {
    /// Whether it takes no longer than one sync. `create` may fill a whole file with zeros.
    fileprivate var isQuick: Bool {
        if case .create = self { false } else { true }
    }

    /// Whether the directive ends a batch, so that its completion is reported to the node.
    fileprivate var isReported: Bool {
        if case .complete = self { true } else { false }
    }
}

extension ShellMessage: DiskReportCarrying {
    init(_ report: DiskReport) {
        switch report {
        case .completed(let token): self = .storageCompleted(token)
        case .outOfSpace(let token): self = .storageOutOfSpace(token)
        case .failed(let failure): self = .storageFailed("\(failure)")
        }
    }
}
