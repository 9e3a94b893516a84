import Base
import LogStorage
import Settings

/// A history file (run) or a search index while it is written under a temporary name. It gets its
/// final name only when it is complete and synced.
struct RunOutput: Sendable {
    private static let fetchedSuffix = ".fetched" + RunName.unfinishedSuffix

    let name: RunName
    /// The temporary name.
    let file: FileName
    private let finalFile: FileName
    private(set) var bytes = 0
    private var unsyncedBytes = 0
    /// Whether the file is complete, and the directives that rename it from its temporary to its
    /// final name have been issued.
    private(set) var isNamed = false

    /// - Parameter other: the final name of a search index; nil for the history file itself.
    init(_ name: RunName, as other: FileName? = nil, by job: HistoryJob) {
        self.name = name
        finalFile = other ?? name.file
        file = FileName(made: "\(finalFile).\(job.digits)\(RunName.unfinishedSuffix)")
    }

    /// A fetched history file has the same temporary name in each job and process, so that a later
    /// fetch can continue it.
    init(fetching name: RunName) {
        self.name = name
        finalFile = name.file
        file = FileName(made: "\(name)\(Self.fetchedSuffix)")
    }

    /// Continues a fetch of an earlier process at the offset `bytes`. Nil unless `file` is a
    /// half-fetched history file.
    init?(resuming file: FileName, at bytes: Int) {
        guard bytes > 0, file.text.hasSuffix(Self.fetchedSuffix),
            let stem = FileName(String(file.text.dropLast(Self.fetchedSuffix.count))),
            let name = RunName(stem)
        else { return nil }
        self.init(fetching: name)
        self.bytes = bytes
    }

    var run: Run { Run(name, bytes: bytes) }

    /// Syncs after each `syncBytes`, so that the write-ahead log's syncs never wait behind much
    /// unwritten data.
    mutating func append(_ piece: Bytes, syncBytes: Int) -> [StorageDirective] {
        var steps: [StorageDirective] = bytes == 0 ? [.create(file, zeroFilledBytes: 0)] : []
        steps.append(.write(file, offset: bytes, piece))
        bytes += piece.count
        unsyncedBytes += piece.count
        if unsyncedBytes >= syncBytes {
            steps.append(.synchronize(file))
            unsyncedBytes = 0
        }
        return steps
    }

    mutating func finish() -> [StorageDirective] {
        isNamed = true
        if isPlanted(.runNamedBeforeSync) { unsyncedBytes = 0 }
        return (unsyncedBytes > 0 ? [.synchronize(file)] : [])
            + [.rename(file, to: finalFile), .synchronizeDirectory]
    }
}
