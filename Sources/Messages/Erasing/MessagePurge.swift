internal import Base
internal import ChatTypes
internal import Settings

/// Replaces the content of deleted messages, of their edits and of erased users by its hash, and
/// likewise expired messages and what edits have replaced.
struct MessagePurge: HistoryPurge {
    let generation: UInt64
    let users: SortedMap<UserID, UInt64>
    let deleted: SortedMap<UInt64, Bytes>
    let edited: SortedMap<UInt64, Bytes>
    let expiry: Expiry
    /// Of both lists; the worker unpacks them at its first step. Only used for look-ups.
    var targets: [ChatID: [SequenceNumber: AmendedState]]?

    mutating func purged(
        _ chunk: EntryChunk, cleanThrough seal: UInt64
    ) throws(DecodeFailure) -> EntryChunk {
        if targets == nil { targets = try unpack(after: seal) }
        let own = targets?[chunk.chat] ?? [:]
        guard chunk.chat != chunk.chat.amendmentIndex,
            !own.isEmpty || !users.isEmpty || !expiry.horizons.isEmpty
        else {
            return chunk
        }
        return try chunk.replacingEntries { entry in
            guard let lifetime = entry.lifetime else { return nil }
            if expiry.isPurged(lifetime) { return entry.expired }
            guard entry.body != nil else { return nil }
            let state = own[entry.amendment?.target ?? entry.seq] ?? AmendedState()
            let isErased = users[entry.from].map { $0 <= generation } == true
            return state.isDeleted || isErased
                ? entry.withoutContent : entry.withoutContent(replacedIn: state)
        }
    }

    private func unpack(
        after clean: UInt64
    ) throws(DecodeFailure) -> [ChatID: [SequenceNumber: AmendedState]] {
        var targets: [ChatID: [SequenceNumber: AmendedState]] = [:]
        for (seal, notes) in edited where seal > clean && seal <= generation {
            try ReplacedTexts.visit(notes) { targets[$0, default: [:]][$1] = $2 }
        }
        let gone = AmendedState(isDeleted: true)
        for (seal, bytes) in deleted where seal > clean && seal <= generation {
            var reader = ByteReader(bytes)
            while !reader.isAtEnd {
                let chat = ChatID(try reader.readVarint())
                let seq = SequenceNumber(try reader.readVarint())
                targets[chat, default: [:]][seq] = gone
                if isPlanted(.purgeTakesNeighbour) { targets[chat, default: [:]][seq.next] = gone }
            }
        }
        return targets
    }
}
