public import Base
public import LogStorage

/// The history files (runs) of flushes that are not written yet. A backup cannot wait for a disk
/// that is full or hangs, so a worker makes the same bytes in memory.
public struct UnwrittenRuns: Sendable {
    public static let none = UnwrittenRuns(flushers: [])

    let flushers: [(name: RunName, flusher: RunFlusher)]

    /// The files with their bytes, ascending. This encodes every entry, so call it on a worker. It
    /// reads no file.
    public func encode() -> [(run: Run, bytes: Bytes)] {
        flushers.map { name, initial in
            var (flusher, file) = (initial, ByteWriter())
            while !flusher.writer.isFinished { file.writeRaw(flusher.nextPiece()) }
            let bytes = file.take()
            return (Run(name, bytes: bytes.count), bytes)
        }
    }
}

/// Gives a backup the list of a group's history files and their bytes, which it copies unchanged.
extension HistoryStore {
    /// The history files that a snapshot at `flush` needs; nil while one is being written or
    /// fetched.
    ///
    /// - Parameter unwritten: the newest files, which need not be on the disk yet. Ascending.
    public func runs(
        of group: ReplicaGroupID, through flush: HistoryFlush, endingWith unwritten: [Run] = []
    ) -> [Run]? {
        let end = unwritten.first?.name.first ?? flush.number + 1
        let written = groups[group]?.runs.intact.filter { $0.name.last.number < end } ?? []
        let runs = written + unwritten
        return runs.cover(through: flush) ? runs : nil
    }

    /// The history files that `write` will make of these flushes of the group.
    public func runs(
        of group: ReplicaGroupID, for pendingFlushes: [any PendingFlush]
    ) -> UnwrittenRuns {
        UnwrittenRuns(flushers: pendingFlushes.map { flusher(for: $0, of: group) })
    }

    /// The history files that the replica reads, whether or not they cover all flushes.
    public func allRuns(of group: ReplicaGroupID) -> [(run: Run, isDamaged: Bool)] {
        guard let runs = groups[group]?.runs else { return [] }
        return runs.intact.map { ($0, false) } + runs.damaged.map { ($0, true) }
    }

    /// Work that reads a range of a history file; nil if the file is not here, or ends before
    /// `offset`.
    public func copying(_ name: RunName, from offset: Int, count: Int) -> HistoryWork? {
        guard let run = intactRun(name), (0..<run.bytes).contains(offset) else { return nil }
        let range = offset..<min(offset + count, run.bytes)
        return HistoryWork(step: .copy(RunFile(run, cluster: cluster), range), urgency: .reading)
    }

    /// Work that reads and checks an attachment part, even if its attachment was deleted during the
    /// backup.
    public func copying(_ part: AttachmentPart) -> HistoryWork {
        HistoryWork(step: .readPart(part), urgency: .reading)
    }
}

extension HistoryResult {
    /// The result of `HistoryStore.copying`; nil if the file could not be read.
    public var copied: Bytes? { if case .bytes(let bytes) = outcome { bytes } else { nil } }
}

extension [Run] {
    /// Whether these history files hold all flushes from the first one to `flush`, in order. They
    /// must also have its `lineage`, which tells a group's files from those of an unrelated
    /// history.
    public func cover(through flush: HistoryFlush) -> Bool {
        var reached = HistoryFlush.none
        for run in self {
            guard run.name.first == reached.number + 1, run.name.last.lineage == flush.lineage
            else { return false }
            reached = run.name.last
        }
        return reached == flush
    }
}

extension Run {
    /// Checks every byte of a copy of this history file. Returns what is wrong with it; nil if
    /// nothing is.
    public func damage(
        ofCopy file: FileName, among files: some RunFiles, cluster: UInt64
    ) -> String? {
        var scanner = RunScanner(RunFile(self, in: file, cluster: cluster))
        do throws(RunDamage) {
            try scanner.check(bytes: Swift.max(bytes, 1), from: files)
            return nil
        } catch {
            return error.what
        }
    }
}
