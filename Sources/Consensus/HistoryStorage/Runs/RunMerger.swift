import Base
import Settings

/// Merges neighbouring history files (runs) into one by copying their chunks, each about 2 KiB of
/// one chat's entries. The merger verifies the checksums, so damage is never copied.
///
/// After a split, the output's name can have a range of partitions, those of the successor. The
/// chats of all other partitions are then left out.
struct RunMerger: Sendable {
    private struct Input: Sendable {
        var scanner: RunScanner
        var chunks: [EntryChunk] = []
        var next = 0
    }

    /// The oldest first.
    private var inputs: [Input]
    private(set) var writer: RunWriter
    private let settings: HistorySettings
    private let partitions: PartitionRange?
    /// If set, the merge also removes the texts that `texts` purges. `cleanThrough` is the number
    /// of a flush: the purges ordered up to it have nothing left to remove from the inputs.
    var purge: (texts: any HistoryPurge, cleanThrough: UInt64)?

    init(of runs: [Run], into name: RunName, cluster: UInt64, settings: HistorySettings) {
        inputs = runs.map { Input(scanner: RunScanner(RunFile($0, cluster: cluster))) }
        writer = RunWriter(name, cluster: cluster, settings: settings)
        self.settings = settings
        partitions = name.partitions
    }

    /// The next bytes of the output. They may be empty, if this step has met only chats that are
    /// left out.
    mutating func nextPiece(from files: some RunFiles) throws(RunDamage) -> Bytes {
        writer.expect(settings.stepBytes + settings.blockBytes)
        var skippedBytes = 0
        while max(writer.pieceBytes, skippedBytes) < settings.stepBytes {
            guard let input = try nextInput(files) else {
                writer.finish()
                break
            }
            let stored = inputs[input].chunks[inputs[input].next]
            inputs[input].next += 1
            guard partitions?.contains(stored.partition) != false,
                purge?.texts.drops(stored.chat) != true
            else {
                skippedBytes += stored.bytes.count
                continue
            }
            let chunk = try purged(stored, of: input)
            guard writer.accepts(chunk) else {
                throw inputs[input].scanner.file.damage(
                    "\(chunk.chat):\(chunk.first) does not follow the run before")
            }
            writer.append(chunk)
        }
        return writer.takePiece()
    }

    private mutating func purged(_ chunk: EntryChunk, of input: Int) throws(RunDamage) -> EntryChunk
    {
        guard let clean = purge?.cleanThrough else { return chunk }
        do throws(DecodeFailure) {
            return try purge?.texts.purged(chunk, cleanThrough: clean) ?? chunk
        } catch {
            throw inputs[input].scanner.file.damage(of: chunk, error)
        }
    }

    /// The input with the next chunk: of the inputs whose next chat is lowest, the oldest one.
    private mutating func nextInput(_ files: some RunFiles) throws(RunDamage) -> Int? {
        var best: (input: Int, chat: ChatID)?
        for input in inputs.indices {
            if inputs[input].next == inputs[input].chunks.count {
                let chunks = try inputs[input].scanner.nextChunks(from: files)
                (inputs[input].chunks, inputs[input].next) = (chunks, 0)
                if chunks.isEmpty { continue }
            }
            let chat = inputs[input].chunks[inputs[input].next].chat
            if best.map({ chat < $0.chat }) ?? true { best = (input, chat) }
        }
        return best?.input
    }
}

extension EntryChunk {
    fileprivate var partition: PartitionID {
        .of(chat: chat.storedChat)
    }
}

/// Writes the chunks of one flush as a history file.
struct RunFlusher: Sendable {
    private(set) var pendingFlush: any PendingFlush
    private(set) var writer: RunWriter
    private let stepBytes: Int

    init(
        _ pendingFlush: any PendingFlush, into name: RunName, cluster: UInt64,
        settings: HistorySettings
    ) {
        self.pendingFlush = pendingFlush
        writer = RunWriter(name, cluster: cluster, settings: settings)
        stepBytes = settings.stepBytes
    }

    mutating func nextPiece() -> Bytes {
        writer.expect(stepBytes + stepBytes / 16)
        while writer.pieceBytes < stepBytes, !writer.isFinished {
            if let chunk = pendingFlush.nextChunk() {
                writer.append(chunk)
            } else {
                writer.finish()
            }
        }
        return writer.takePiece()
    }
}
