import Base
import FaultTesting

/// A group's history as the chunks of each flush, with made-up bytes.
struct FlushedModel: Sendable {
    struct Flush: PendingFlush {
        let flush: HistoryFlush
        var chunks: ArraySlice<EntryChunk>

        mutating func nextChunk() -> EntryChunk? { chunks.popFirst() }
        func packRows() -> any Sendable { flush }
    }

    /// Reads a whole chat, the newest entries first.
    struct Reading: HistoryReading {
        /// The place of the chat's last entry.
        let last: FlushedPlace

        var refusal: Bytes { "refused" }

        func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes {
            var writer = ByteWriter()
            var seq = last.seq
            while seq > .zero {
                let chunks = try load(FlushedPlace(chat: last.chat, seq: seq, flush: last.flush))
                for chunk in chunks.reversed() where chunk.first <= seq {
                    writer.writeRaw(chunk.bytes)
                }
                seq = SequenceNumber((chunks.first?.first.rawValue ?? 1) - 1)
            }
            return writer.take()
        }
    }

    static let chats = (1...5).map { ChatID($0 * 1_000) }

    private(set) var flushes: [Flush] = []

    var count: UInt64 { UInt64(flushes.count) }

    func flush(_ number: UInt64) -> HistoryFlush {
        number == 0 ? .none : flushes[Int(number) - 1].flush
    }

    /// The same history, cut after `count` flushes.
    func prefix(_ count: Int) -> FlushedModel {
        FlushedModel(flushes: Array(flushes.prefix(count)))
    }

    /// Adds flushes until there are `total`. Some have no entries, and some chats get few.
    mutating func grow(
        to total: Int, chunkBytes: ClosedRange<Int> = 8...90, random: inout SeededRandom
    ) {
        while flushes.count < total {
            var chunks: [EntryChunk] = []
            for (rank, chat) in Self.chats.enumerated() where random.below(rank + 2) < 2 {
                let last = last(of: chat, at: count)
                var first = last?.seq.next ?? SequenceNumber(1)
                for _ in 0..<random.below(4) {
                    let bytes = (0..<random.within(chunkBytes)).map { _ in UInt8(random.below(256))
                    }
                    chunks.append(
                        EntryChunk(
                            chat: chat, first: first, count: random.within(1...3),
                            previousFlush: last?.flush ?? 0, bytes: Bytes(bytes)))
                    first = chunks[chunks.count - 1].end
                }
            }
            flushes.append(
                Flush(flush: flush(count).next(stamp: random.next()), chunks: chunks[...]))
        }
    }

    /// The place of the chat's last entry after this many flushes, as a replica's state has it.
    func last(of chat: ChatID, at flushesCount: UInt64) -> FlushedPlace? {
        for pendingFlush in flushes.prefix(Int(flushesCount)).reversed() {
            guard let chunk = pendingFlush.chunks.last(where: { $0.chat == chat }) else { continue }
            return FlushedPlace(
                chat: chat, seq: SequenceNumber(chunk.end.rawValue - 1),
                flush: pendingFlush.flush.number)
        }
        return nil
    }

    func answer(to reading: Reading) -> Bytes {
        let chunks = flushes.prefix(Int(reading.last.flush)).flatMap(\.chunks)
        return Bytes(
            chunks.reversed().filter { $0.chat == reading.last.chat }.flatMap(\.bytes.array))
    }
}
