import Base
import ClusterNode
import HistoryStorage
import LogStorage
import Settings
import SystemIO

/// The threads that read, flush, merge and check history files. Each kind of work has its own, so
/// that a slow kind delays no other.
struct HistoryThreads {
    /// Readers wait for the disk, so there are more of them than processors.
    static let readersCount = 4

    private let readers: [HistoryThread]
    private let flushing: HistoryThread
    private let maintenance: HistoryThread
    private var choice: ReaderChoice = ReaderChoice(readersCount: HistoryThreads.readersCount)
    /// For each reader, the reads that `postReads` has yet to give it.
    private var unposted: [[(WorkID, HistoryWork)]] = Array(repeating: [], count: readersCount)

    init(
        in folder: Folder, settings: HistorySettings, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        // `sharers` divides the memory for caches among the readers.
        let worker = HistoryWorker(settings: settings, sharers: Self.readersCount)
        readers = try (0..<Self.readersCount).map { (_) throws(SystemCallFailure) in
            try HistoryThread(worker, in: folder, results: results)
        }
        flushing = try HistoryThread(worker, in: folder, results: results)
        maintenance = try HistoryThread(worker, in: folder, results: results)
    }

    func start() throws(SystemCallFailure) {
        for reader in readers { _ = try WorkerThread.start(name: "reading", reader) }
        _ = try WorkerThread.start(name: "sealing", flushing)
        _ = try WorkerThread.start(name: "merging", urgency: .patient, maintenance)
    }

    mutating func begin(_ work: WorkID, _ step: HistoryWork) {
        switch step.urgency {
        case .flushing: flushing.tasks.post((work, step))
        case .maintenance: maintenance.tasks.post((work, step))
        case .reading:
            let reader: Int = choice.assign(work, at: SystemClock.instant())
            unposted[reader].append((work, step))
        }
    }

    /// Gives each reader its new reads together. If the first one woke the reader, that thread
    /// could take this one's processor, finish the read, and have to be woken again for the next.
    mutating func postReads() {
        for reader in unposted.indices where !unposted[reader].isEmpty {
            readers[reader].tasks.post(taking: &unposted[reader])
        }
    }

    mutating func finished(_ work: WorkID) { choice.finished(work) }
}

private final class HistoryThread: ThreadBody {
    let tasks: Mailbox<(WorkID, HistoryWork)>
    private let results: Mailbox<ShellMessage>
    private let folder: Folder
    /// The initial value of the worker. The thread goes on with a copy that only it changes.
    private let firstWorker: HistoryWorker

    init(
        _ worker: HistoryWorker, in folder: Folder, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.results = results
        self.folder = folder
        firstWorker = worker
    }

    func run() {
        var worker = firstWorker
        let files = FolderFiles(folder: folder, results: results)
        var batch = ContiguousArray<(WorkID, HistoryWork)>()
        var finished: [ShellMessage] = []
        while true {
            tasks.receive(into: &batch)
            // Quick reads are reported together, so that their answers share an iteration of the
            // event loop, and a frame to each peer.
            let sharingEnd: Instant = SystemClock.instant() + ReaderChoice.sharingTime
            for (work, step) in batch {
                files.work = work
                files.timesReads = step.urgency == .reading
                finished.append(.workCompleted(work, .history(worker.run(step, on: files))))
                files.close()
                if step.urgency != .reading || sharingEnd <= SystemClock.instant() {
                    results.post(taking: &finished)
                }
            }
            if !finished.isEmpty { results.post(taking: &finished) }
            batch.removeAll(keepingCapacity: true)
        }
    }
}

/// Reads files for a history thread. It keeps a file open only until the end of a step, so that no
/// descriptor keeps a removed history file on the disk.
private final class FolderFiles: ListedRunFiles {
    /// The job that the reads belong to. Each read is reported as that job's progress.
    var work: WorkID?
    /// Whether slow reads are reported. Only the reader threads do that, because the maintenance
    /// thread may wait long for a processor.
    var timesReads: Bool = false
    private let folder: DataFolder
    private let results: Mailbox<ShellMessage>
    private var pace = DiskProgressPace()
    private var last: OpenFile?
    private var lastName: FileName?

    init(folder: Folder, results: Mailbox<ShellMessage>) {
        self.folder = DataFolder(folder)
        self.results = results
    }

    func close() { last = nil }

    func fileNames() throws(UnreadableFile) -> [FileName] {
        do throws(SystemCallFailure) {
            return try folder.names().compactMap { FileName($0) }
        } catch {
            throw UnreadableFile("\(error)")
        }
    }

    func byteCount(of file: FileName) throws(UnreadableFile) -> Int {
        do throws(SystemCallFailure) {
            return try OpenFile(folder.path(of: file.text), .read).byteCount
        } catch {
            throw UnreadableFile("\(error)")
        }
    }

    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        do throws(SystemCallFailure) {
            var pieceBegan: Instant = SystemClock.instant()
            if lastName != file { close() }
            let opened = try lastOrOpened(file)
            // Cut a large range at the end of the file, so that no memory is allocated for bytes
            // that do not exist. For a small range that is not worth a system call.
            let end =
                range.count > 1 << 20
                ? min(range.upperBound, try opened.byteCount) : range.upperBound
            let bytes = try opened.read(range.lowerBound..<max(end, range.lowerBound)) {
                if let work, pace.isDue() { results.post(.diskProgressed(.work(work))) }
                if timesReads { pieceBegan = timePiece(ofReadOf: range.count, from: pieceBegan) }
            }
            last = consume opened
            lastName = file
            return bytes
        } catch {
            throw UnreadableFile("\(error)")
        }
    }

    /// A file is read in pieces of up to 1 MiB. This reports the last piece if it was slow, and
    /// returns when that piece ended.
    private func timePiece(ofReadOf bytes: Int, from start: Instant) -> Instant {
        let now: Instant = SystemClock.instant()
        if let slow = DiskProgress.ofRead(bytes: bytes, pieceTime: now - start) {
            results.post(.diskProgressed(slow))
        }
        return now
    }

    private func lastOrOpened(_ file: FileName) throws(SystemCallFailure) -> OpenFile {
        if let kept = last.take() { return kept }
        return try OpenFile(folder.path(of: file.text), .read)
    }
}
