import Base
import LogStorage
public import Settings

/// One step of a task (job) of the `HistoryStore`, which a `HistoryWorker` does on another thread.
/// A *run* is a history file.
public struct HistoryWork: Sendable {
    /// Who waits for a step. Each urgency should have threads of its own.
    public enum Urgency: Sendable {
        /// A client or another replica.
        case reading
        /// A flush that will free memory, a replica that fetches a file, or searches that lack an
        /// index.
        case flushing
        /// Nobody.
        case maintenance
    }

    enum Step: Sendable {
        /// `cluster` is the hash of the cluster's name, which the files' headers must have.
        case read(FlushedReading, in: [Run], cluster: UInt64)
        /// Reads bytes of a history file, for another replica or a backup.
        case copy(RunFile, Range<Int>)
        case readPart(AttachmentPart)
        /// Reads one byte, only so that the node can time the disk.
        case probe(FileName, offset: Int)
        case flush(RunFlusher)
        case merge(RunMerger)
        case index(IndexWriter)
        /// Builds a history file from this node's own files and the bytes fetched from other
        /// replicas.
        case assemble(RunAssembler, fetched: Bytes)
        /// Lists the data directory, to find history files and attachment parts that an operator
        /// has copied there.
        case list(RunScope)
        /// Verifies the checksums of the next stretch of a history file.
        case check(RunScanner)
        /// Verifies the write-ahead log and the snapshots.
        case checkLog(LogCheck)
    }

    let step: Step
    public let urgency: Urgency
}

/// What a `HistoryWorker` reports to the `HistoryStore`.
public struct HistoryResult: Sendable {
    enum Outcome: Sendable {
        case bytes(Bytes)
        /// The entry or attachment part at this place could not be read.
        case unreadable(FlushedPlace, RunDamage?)
        /// `piece` is the next bytes of the file. The last piece comes with `rows`: the packed
        /// state of the group's chats without the flushed entries.
        case flushed(RunFlusher, piece: Bytes, rows: (any Sendable)?)
        case merged(RunMerger, piece: Bytes)
        case indexed(IndexWriter, piece: Bytes)
        case assembled(RunAssembler, piece: Bytes)
        case listed([Run], [AttachmentPart])
        case checked(RunScanner)
        case checkedLog([LogDamage])
        case damaged(RunDamage)
    }

    let outcome: Outcome
    let cacheHits: UInt64
    let cacheMisses: UInt64
    let indexDamage: RunDamage?
}

/// A read of flushed entries, with the chunks (stretches of one chat's entries) that other replicas
/// have sent in place of damaged ones.
struct FlushedReading: Sendable {
    let reading: any HistoryReading
    var borrowed: [[EntryChunk]] = []
    /// The history files that have a search index. Each `bytes` is the size of the index.
    var indexes: [Run] = []

    func borrowedChunks(at place: FlushedPlace) -> [EntryChunk]? {
        borrowed.first { $0.contains { $0.chat == place.chat && $0.contains(place.seq) } }
    }
}

/// Does the slow steps of the `HistoryStore`'s jobs on another thread, including all reads of
/// files. It writes nothing: it returns the bytes, and the store has them written.
public struct HistoryWorker: Sendable {
    private var reader: RunReader
    private var indexes: IndexReader
    private let settings: HistorySettings

    /// - Parameter sharers: how many workers share the memory for caching the files' directories,
    ///   which say where each block of entries lies.
    public init(settings: HistorySettings, sharers: Int = 1) {
        let bytes = settings.directoryBytesMaximum / sharers
        reader = RunReader(cacheBytes: bytes - bytes / 4)
        indexes = IndexReader(cacheBytes: bytes / 4)
        self.settings = settings
    }

    public mutating func run(_ work: HistoryWork, on files: some ListedRunFiles) -> HistoryResult {
        (reader.cacheHits, reader.cacheMisses) = (0, 0)
        let outcome: HistoryResult.Outcome
        do throws(RunDamage) {
            outcome = try self.outcome(of: work.step, files)
        } catch {
            outcome = .damaged(error)
        }
        return HistoryResult(
            outcome: outcome, cacheHits: reader.cacheHits, cacheMisses: reader.cacheMisses,
            indexDamage: indexes.damage.take())
    }

    private mutating func outcome(
        of step: HistoryWork.Step, _ files: some ListedRunFiles
    ) throws(RunDamage) -> HistoryResult.Outcome {
        switch step {
        case .read(let reading, let runs, let cluster): return read(reading, runs, cluster, files)
        case .copy(let file, let range): return .bytes(try file.read(range, from: files))
        case .readPart(let part):
            return part.read(from: files).map { .bytes($0) } ?? .unreadable(FlushedPlace(part), nil)
        case .probe(let file, let offset):
            do throws(UnreadableFile) {
                return .bytes(try files.read(file, offset..<offset + 1))
            } catch {
                // A merge may have removed the file. A probe only measures time, so it reports no
                // damage.
                return .bytes(Bytes())
            }
        case .flush(var flusher):
            let piece = flusher.nextPiece()
            return .flushed(
                flusher, piece: piece,
                rows: flusher.writer.isFinished ? flusher.pendingFlush.packRows() : nil)
        case .merge(var merger):
            let piece = try merger.nextPiece(from: files)
            return .merged(merger, piece: piece)
        case .index(var writer):
            let piece = try writer.nextPiece(from: files)
            return .indexed(writer, piece: piece)
        case .assemble(var assembler, let fetched):
            let piece = try assembler.nextPiece(with: fetched, from: files)
            return .assembled(assembler, piece: piece)
        case .list(let scope): return list(scope, files)
        case .check(var scanner):
            try scanner.check(bytes: settings.stepBytes, from: files)
            return .checked(scanner)
        case .checkLog(let check):
            return .checkedLog(
                check.run { file in
                    do throws(UnreadableFile) {
                        return try files.read(file, 0..<Int.max)
                    } catch {
                        // The check reports a file without bytes as damaged.
                        return Bytes()
                    }
                })
        }
    }

    private func list(
        _ scope: RunScope, _ files: some ListedRunFiles
    ) -> HistoryResult.Outcome {
        var (runs, parts): ([Run], [AttachmentPart]) = ([], [])
        do throws(UnreadableFile) {
            let names = try files.fileNames()
            parts = names.compactMap(AttachmentPart.init)
            for name in names.compactMap(RunName.init) where scope.groups.contains(name.group) {
                runs.append(Run(name, bytes: try files.byteCount(of: name.file)))
            }
        } catch {
            // A merge may have removed a listed history file. The next attempt lists the directory
            // again.
        }
        return .listed(runs, parts)
    }

    private mutating func read(
        _ flushed: FlushedReading, _ runs: [Run], _ cluster: UInt64, _ files: some RunFiles
    ) -> HistoryResult.Outcome {
        var reading = flushed.reading
        if let last = flushed.indexes.map(\.name.last.number).max(),
            let version = reading.indexer?.version
        {
            // A search uses the indexes to skip the entries that cannot match.
            reading.narrow(through: last) {
                indexes.answer(
                    $0, in: flushed.indexes, cluster: cluster, version: version, from: files)
            }
        }
        var damage: RunDamage?
        var last: FlushedPlace?
        do throws(FlushedPlace) {
            return .bytes(
                try reading.run { (place) throws(FlushedPlace) in
                    if let chunks = flushed.borrowedChunks(at: place) { return chunks }
                    if let part = place.part {
                        guard let bytes = part.read(from: files) else { throw place }
                        return [
                            EntryChunk(
                                chat: place.chat, first: place.seq, count: 1, previousFlush: 0,
                                bytes: bytes)
                        ]
                    }
                    do throws(RunReader.Failure) {
                        return try reader.chunks(
                            at: place, after: &last, in: runs, cluster: cluster, from: files)
                    } catch {
                        if case .damage(let found) = error { damage = found }
                        if isPlanted(.holeTakenForEmpty), damage == nil { return [] }
                        throw place
                    }
                })
        } catch {
            return .unreadable(error, damage)
        }
    }
}
