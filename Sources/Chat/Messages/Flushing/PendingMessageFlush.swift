internal import Base

/// The chats that changed between two flushes, as they were at the second. They are held in memory
/// while a worker writes their entries. They then stay until the next flush is written, so that
/// queries and deliveries find recent entries in memory.
struct HeldTable: Sendable {
    let flush: HistoryFlush
    /// The log index and the log time of the flush.
    let applied: AppliedPosition
    /// How far hooks had processed the chats at the flush.
    let hooks: HookPositions
    /// The attachments and the records of deletions at the flush.
    var appendix: Appendix
    /// What the flush changes on the disk besides adding its history file.
    var changes: FlushChanges
    let partitions: [MessagePartition]
    /// The deleted chats that the flush frees. This table, earlier ones and the packed partitions
    /// may still have them.
    let freed: ChatSet
}

extension PackedPartition {
    /// This partition, which has the given number, after the table's flush.
    func updated(with table: HeldTable, as number: Int) -> PackedPartition {
        updated(with: table.partitions[number], by: table.flush.number)
            .removing(table.freed[number])
    }
}

extension [PackedPartition] {
    func updated(with table: HeldTable) -> [PackedPartition] {
        indices.map { self[$0].updated(with: table, as: $0) }
    }
}

/// The work of one flush: it writes a held table's entries as the chunks of a history file, and
/// packs its chats into new `PackedPartition`s. A packed chat, or row, is the encoded state of a
/// chat without its entries.
///
/// A chunk has consecutive entries of one chat. A chat's index of amendments (edits, deletions,
/// reactions and pins) is written in chunks too, under a chat id of its own.
struct PendingMessageFlush: PendingFlush {
    struct Rows: Sendable {
        let packedPartitions: [PackedPartition]
        let bytesCount: Int
    }

    /// `id` is the chat id under which the file stores the chunks. `partition` and `slot` locate
    /// the chat in `table`.
    private typealias Place = (id: ChatID, partition: Int, slot: Int)

    private let table: HeldTable
    /// The packed chats as of the previous flush.
    private let packedPartitions: [PackedPartition]
    /// The chats and their indexes of amendments that remain to be written, ascending. The worker
    /// sorts them at its first step.
    private var places: ArraySlice<Place>?
    /// The next entry to write of the first chat in `places`; nil if that chat is not begun.
    private var next: SequenceNumber?
    /// The remaining chunks of the index of amendments that is being written.
    private var index: ArraySlice<EntryChunk> = []

    init(_ table: HeldTable, over packedPartitions: [PackedPartition]) {
        self.table = table
        self.packedPartitions = packedPartitions
    }

    var flush: HistoryFlush { table.flush }
    var changes: FlushChanges { table.changes }

    mutating func nextChunk() -> EntryChunk? {
        if places == nil { places = sortedPlaces()[...] }
        if let chunk = index.popFirst() { return chunk }
        guard let (id, partition, slot) = places?.first else { return nil }
        let (chat, log) = table.partitions[partition].chats.read(at: slot) { ($0.chat, $0.entries) }
        // An `id` that differs from the chat's own is that of the chat's index.
        guard id == chat else {
            places?.removeFirst()
            index = EntryChunk.index(of: chat, in: log)[...]
            return index.popFirst()
        }
        let chunk = EntryChunk(of: chat, packing: log, from: next ?? log.base.head.next)
        next = chunk.end <= log.head ? chunk.end : nil
        if next == nil { places?.removeFirst() }
        return chunk
    }

    private func sortedPlaces() -> [Place] {
        var places: [Place] = []
        for (number, partition) in table.partitions.enumerated() {
            for slot in partition.chats.indices where partition.chats[slot].entries.count > 0 {
                let chat = partition.chats[slot].chat
                places.append((chat, number, slot))
                guard partition.chats[slot].entries.hasIndex else { continue }
                places.append((chat.amendmentIndex, number, slot))
            }
        }
        return places.sorted { $0.id < $1.id }
    }

    func packRows() -> any Sendable {
        let packedPartitions = packedPartitions.updated(with: table)
        return Rows(
            packedPartitions: packedPartitions,
            bytesCount: packedPartitions.reduce(0) { $0 + $1.bytesCount })
    }
}
