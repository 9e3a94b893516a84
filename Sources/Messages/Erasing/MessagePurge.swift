internal import Base
internal import ChatTypes
internal import Settings

/// Replaces the content of deleted messages, of their edits and of erased users by its hash.
struct MessagePurge: HistoryPurge {
    let generation: UInt64
    let users: SortedMap<UserID, UInt64>
    let deleted: SortedMap<UInt64, Bytes>
    /// Of `deleted`; the worker unpacks them at its first step. Only used for look-ups.
    var targets: [ChatID: Set<SequenceNumber>]?

    mutating func purged(
        _ chunk: EntryChunk, cleanThrough seal: UInt64
    ) throws(DecodeFailure) -> EntryChunk {
        if targets == nil { targets = try unpack(after: seal) }
        let own = targets?[chunk.chat] ?? []
        guard chunk.chat != chunk.chat.amendmentIndex, !own.isEmpty || !users.isEmpty else {
            return chunk
        }
        return try chunk.withoutContent { entry in
            own.contains(entry.amendment?.target ?? entry.seq)
                || users[entry.from].map { $0 <= generation } == true
        }
    }

    private func unpack(after clean: UInt64) throws(DecodeFailure) -> [ChatID: Set<SequenceNumber>]
    {
        var targets: [ChatID: Set<SequenceNumber>] = [:]
        for (seal, bytes) in deleted where seal > clean && seal <= generation {
            var reader = ByteReader(bytes)
            while !reader.isAtEnd {
                let chat = ChatID(try reader.readVarint())
                let seq = SequenceNumber(try reader.readVarint())
                targets[chat, default: []].insert(seq)
                if isPlanted(.purgeTakesNeighbour) { targets[chat, default: []].insert(seq.next) }
            }
        }
        return targets
    }
}
