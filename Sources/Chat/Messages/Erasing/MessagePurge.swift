internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

/// Rewrites history files for a purge, one chunk at a time. A chunk has consecutive entries of one
/// chat, or a part of that chat's index of edits, reactions and threads. The purge replaces content
/// by its hash, so that the chat's running hash (its chain) stays valid. That applies to deleted
/// and expired messages with their edits, to the messages of erased users, to texts that edits have
/// replaced, and to all entries of deleted chats.
struct MessagePurge: HistoryPurge {
    /// How far back in the history files each purge reaches.
    let extents: PurgeExtents
    /// The erased users, each with the number of the first flush after the erasure.
    let users: SortedMap<UserID, UInt64>
    /// By flush, the chat and the `seq` of each deleted message, as varints.
    let deleted: SortedMap<UInt64, Bytes>
    /// By flush, the edited messages, as `ReplacedTexts` encodes them.
    let edited: SortedMap<UInt64, Bytes>
    let expiry: Expiry
    /// The deleted chats of which nothing stays in the history files.
    let freed: ChatSet
    /// The messages of `deleted` and `edited`, which the worker unpacks at its first step. Used
    /// only for lookups, so its order does not matter.
    var targets: [ChatID: [SequenceNumber: AmendedState]]?

    /// The number of the flush that began this purge. The purge removes what was deleted up to that
    /// flush.
    var generation: UInt64 { extents.generation }

    func lowestFlush(ofPurgesAfter flush: UInt64) -> UInt64 {
        extents.lowestFlush(ofPurgesAfter: flush)
    }

    func drops(_ chat: ChatID) -> Bool { freed.contains(chat.storedChat) }

    /// Returns the chunk without the purged content. A chat's index is stored under a chat id of
    /// its own, and `storedChat` leads from that id to the real chat. The index has copies of
    /// replies, which must be purged too.
    ///
    /// - Parameter flush: the chunk is already free of what was deleted up to this flush.
    mutating func purged(
        _ chunk: EntryChunk, cleanThrough flush: UInt64
    ) throws(DecodeFailure) -> EntryChunk {
        if targets == nil { targets = try unpack(after: flush) }
        let own = targets?[chunk.chat.storedChat] ?? [:]
        guard !own.isEmpty || !users.isEmpty || !expiry.horizons.isEmpty else { return chunk }
        if own[Erasures.wholeChat] != nil {
            guard chunk.chat == chunk.chat.storedChat else { return chunk.withoutIndexItems }
            return try chunk.replacingEntries(by: \.purgedWithChat)
        }
        guard chunk.chat == chunk.chat.storedChat else {
            return try chunk.removingCopies { rest(of: $0, own[$0.message]) != nil }
        }
        return try chunk.replacingEntries { rest(of: $0, own[$0.message]) }
    }

    /// What remains of the entry after the purge; nil if it is unchanged.
    private func rest(of entry: ChatEntry, _ state: AmendedState?) -> ChatEntry? {
        guard let lifetime = entry.lifetime else { return nil }
        if expiry.isPurged(lifetime) { return entry.expired }
        guard entry.body != nil else { return nil }
        let isErased = users[entry.from].map { $0 <= generation } == true
        if isErased || state?.isDeleted == true { return entry.withoutContent }
        return state.flatMap(entry.withoutContent(replacedIn:))
    }

    private func unpack(
        after clean: UInt64
    ) throws(DecodeFailure) -> [ChatID: [SequenceNumber: AmendedState]] {
        var targets: [ChatID: [SequenceNumber: AmendedState]] = [:]
        for (flush, records) in edited where flush > clean && flush <= generation {
            try ReplacedTexts.visit(records) { targets[$0, default: [:]][$1] = $2 }
        }
        let gone = AmendedState(isDeleted: true)
        for (flush, bytes) in deleted where flush > clean && flush <= generation {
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
