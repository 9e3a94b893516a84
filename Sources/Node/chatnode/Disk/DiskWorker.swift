import Base
public import LogStorage
public import SystemIO

/// What a disk worker reports to its node. A token is a marker that the node puts among the
/// directives, to learn when those before it are done.
public enum DiskReport: Hashable, Sendable {
    /// Everything before the token was carried out.
    case completed(StorageToken)
    /// The disk had no space for the file that the directives before the token write. The file is
    /// left incomplete.
    case outOfSpace(StorageToken)
    /// A system call failed. The worker has stopped, and so must the node: what is on the disk is
    /// unknown until the next start reads it.
    case failed(SystemCallFailure)
}

/// A message that can carry a disk's report to its node.
public protocol DiskReportCarrying: Sendable {
    init(_ report: DiskReport)
}

/// Carries out storage directives in a data directory, on a thread of its own.
///
/// One worker is one lane: it carries out directives in order. A node has two, so that a snapshot
/// never delays the log: the log lane for the write-ahead log, and the bulk lane for large files.
/// They never use the same file at the same time: the bulk lane gets segments that the log lane no
/// longer writes, and creates spare ones for it.
///
/// A failure ends the lane: nothing after it is tried, and a file's failed sync is never retried.
/// Only a full disk may be survived, see `FullDisk`. A directory's sync that lacked space is then
/// retried, because the kernel keeps its entries, unlike the pages of a file.
public final class DiskWorker<Message: DiskReportCarrying>: ThreadBody {
    /// What a lane does when the disk is full.
    public enum FullDisk: Sendable {
        /// Stops the lane, as after any other failure. The log uses this, because its segments are
        /// written in advance and need no new space.
        case fail
        /// Gives up the file that is being written, and reports `outOfSpace` with its token. All
        /// other directives are retried whenever new work arrives, and once a second; see
        /// `DiskBacklog`.
        case skip
    }

    private enum Work: Sendable {
        case perform([StorageDirective])
        case keepParts(DataFolder.Layout)
        case stop
    }

    private let folder: Folder
    private let fullDisk: FullDisk
    private let inbox: Mailbox<Work>
    private let reports: Mailbox<Message>
    private let progress: Message?

    /// - Parameter folder: the data directory; must exist.
    /// - Parameter reports: where tokens and failures go.
    /// - Parameter progress: a sign of life, which is posted to `reports` at most twice a second
    ///   while the worker gets work done. It lets the node tell a busy disk from a hanging one.
    public init(
        folder: Folder, onFullDisk fullDisk: FullDisk = .fail, reports: Mailbox<Message>,
        progress: Message? = nil
    ) throws(SystemCallFailure) {
        self.folder = folder
        self.fullDisk = fullDisk
        self.reports = reports
        self.progress = progress
        inbox = try Mailbox()
    }

    /// Queues directives that belong together. Any thread may call it.
    public func perform(_ directives: [StorageDirective]) {
        inbox.post(.perform(directives))
    }

    /// Sets whether new attachment parts go into subfolders or into the data directory itself. It
    /// applies to the directives that are queued afterwards.
    func keepParts(in layout: DataFolder.Layout) { inbox.post(.keepParts(layout)) }

    /// Ends the thread after everything that is queued.
    public func stop() { inbox.post(.stop) }

    /// Runs on the worker's thread; see `WorkerThread.start`.
    public func run() {
        do throws(SystemCallFailure) {
            try performUntilStopped()
        } catch {
            reports.post(Message(.failed(error)))
        }
    }

    private func performUntilStopped() throws(SystemCallFailure) {
        var lane = DiskLane(folder: folder)
        var works = ContiguousArray<Work>()
        var pace = DiskProgressPace()
        var backlog = DiskBacklog()
        func attempt(_ directive: StorageDirective) throws(SystemCallFailure) {
            let token = try lane.perform(directive) { reportProgress(&pace) }
            reportProgress(&pace)
            if let token { reports.post(Message(.completed(token))) }
        }
        while true {
            inbox.wakeUp.wait(timeout: backlog.isEmpty ? nil : .seconds(1))
            inbox.drain(into: &works)
            try backlog.retry(by: attempt)
            for work in works {
                switch work {
                case .perform(let directives) where fullDisk == .fail:
                    for directive in directives { try attempt(directive) }
                case .perform(let directives):
                    let token = try backlog.perform(directives, by: attempt)
                    if let token { reports.post(Message(.outOfSpace(token))) }
                case .keepParts(let layout): lane.keepParts(in: layout)
                case .stop: return
                }
            }
        }
    }

    private func reportProgress(_ pace: inout DiskProgressPace) {
        if let progress, pace.isDue() { reports.post(progress) }
    }
}

/// Carries out the storage directives of one lane, and keeps its last file open. A node's start
/// uses it as well, before there are threads.
public struct DiskLane: ~Copyable {
    /// Larger writes are snapshots: they are synced piece by piece, so that the log's syncs stay
    /// fast.
    private static let batchBytesMaximum = 4 << 20

    private var folder: DataFolder
    /// The subfolders in which files were created, renamed or removed. The next
    /// `synchronizeDirectory` must sync them too.
    private var unsynced = Set<Folder>()
    /// The last file, kept open because the next batch is written to it as well.
    private var file: OpenFile?
    private var name: FileName?

    public init(folder: Folder) {
        self.folder = DataFolder(folder)
        file = nil
    }

    /// Makes this the lane that writes attachment parts. Its next sync of the directory also covers
    /// what an earlier process has left unsynced in the subfolders.
    public mutating func keepParts(in layout: DataFolder.Layout) {
        folder.layout = layout
        unsynced.formUnion(folder.subfolders)
    }

    /// Carries out one directive, and returns the token of a `complete`.
    ///
    /// - Parameter afterPiece: called after each piece of a large write.
    /// - Throws: the failed system call. Nothing may be carried out afterwards, unless the disk
    ///   only lacked space.
    public mutating func perform(
        _ directive: StorageDirective, afterPiece: () -> Void = {}
    ) throws(SystemCallFailure) -> StorageToken? {
        switch directive {
        case .create(let name, let zeroFilledBytes):
            closeFile()
            let created = try create(name)
            if zeroFilledBytes > 0 { created.disableCopyOnWrite() }
            try created.writeZeros(zeroFilledBytes, afterPiece: afterPiece)
            try created.synchronize()
            keep(created, as: name)
        case .write(let name, let offset, let bytes):
            try open(name)
            // A batch of the log is one write, and its sync follows at once.
            if bytes.count > Self.batchBytesMaximum {
                try file?.writeInPieces(bytes, at: offset, afterPiece: afterPiece)
            } else {
                try file?.write(bytes, at: offset)
            }
        case .synchronize(let name):
            try open(name)
            try file?.synchronizeData()
        case .rename(let name, let other):
            recordChanges(in: try folder.rename(name.text, to: other.text))
            didRename(name, to: other)
        case .remove(let name):
            if self.name == name { closeFile() }
            recordChanges(in: try folder.remove(name.text))
        case .synchronizeDirectory:
            for subfolder in unsynced {
                try subfolder.synchronize()
                afterPiece()
            }
            unsynced = []
            try folder.top.synchronize()
        case .complete(let token):
            return token
        }
        return nil
    }

    private mutating func create(_ name: FileName) throws(SystemCallFailure) -> OpenFile {
        let place = try folder.createFolder(for: name.text)
        // A spare segment of the log may take a reserved inode if the disk has no free one.
        if SegmentNames.isSpare(name) { return try InodeReserve(folder: place).create(name.text) }
        recordChanges(in: [place])
        return try OpenFile(place.path(of: name.text), .replace)
    }

    private mutating func recordChanges(in places: [Folder]) {
        for place in places where place != folder.top { unsynced.insert(place) }
    }

    private mutating func open(_ name: FileName) throws(SystemCallFailure) {
        if self.name == name { return }
        closeFile()
        keep(try OpenFile(folder.path(of: name.text), .readAndWrite), as: name)
    }

    private mutating func keep(_ file: consuming OpenFile, as name: FileName) {
        self.file = consume file
        self.name = name
    }

    private mutating func closeFile() {
        file = nil
        name = nil
    }

    /// An open file keeps its descriptor when it gets another name.
    private mutating func didRename(_ old: FileName, to new: FileName) {
        if name == old {
            name = new
        } else if name == new {
            // The open file was replaced.
            closeFile()
        }
    }
}
