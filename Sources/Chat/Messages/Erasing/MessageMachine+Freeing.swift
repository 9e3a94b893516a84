public import Base
public import ChatTypes
public import MessageWire

// Frees deleted chats. The flush that begins a full purge drops the row of each deleted chat in
// which no hook is behind, and that purge drops the chat's chunks from the history files.
//
// An app with a chat for each order deletes millions of chats a year, so little more than a deleted
// chat's id may stay. The leader sends `freeChats` to all membership groups, until they confirm it.
// What stays is the id (8 bytes), the record in `Erasures` (about 6), the members'
// `FreedDepartures`, and two bits in the membership group, which has the id once more after a
// split.
extension MessageMachine {
    /// The most chats that one call of `moveOfRemovedHook` looks at, besides those of the partition
    /// that it has begun.
    private static let scannedChatsMaximum = 8_192

    public func hasFreed(_ chat: ChatID) -> Bool { chats.erasures.freed.all.contains(chat) }

    /// The next freed chats of which the membership groups must be told.
    public var untoldFreedChats: [FreedChat] { chats.erasures.freed.nextNotice }

    /// A hook that was removed from the configuration keeps its positions, and would keep deleted
    /// chats from being freed for ever. This command moves it past some of them. Nil if the search
    /// has found none.
    ///
    /// - Parameters:
    ///   - readers: those of the hooks and push services in the configuration.
    ///   - round: a number that differs from call to call. It chooses where the search begins.
    public func moveOfRemovedHook(besides readers: [Bytes], round: Int) -> MessageCommand? {
        let removed: [Bytes] = hooks.names.filter { !readers.contains($0) }
        guard rules.has(.freedChats), !removed.isEmpty else { return nil }
        let count: Int = unfreed.partitions.count
        var scannedCount: Int = 0
        for step in 0..<count where scannedCount < Self.scannedChatsMaximum {
            let first: Int = Int(round.magnitude % UInt(count))
            let waiting = unfreed.partitions[(first + step) % count]
            for reader in removed where !waiting.isEmpty {
                scannedCount += waiting.count
                var spans: [ChatSpan] = []
                for (chat, remains) in waiting where spans.count < ChatSpan.countMaximum {
                    guard let done = hooks.position(of: reader, in: chat) else { continue }
                    spans.append(ChatSpan(chat: chat, after: done, through: remains.head))
                }
                if !spans.isEmpty { return .moveHook(reader: reader, past: spans) }
            }
        }
        return nil
    }

    /// If the present flush begins a full purge, records the chats that it frees, and returns them
    /// with the number of their entries.
    mutating func freeDeletedChats() -> (chats: ChatSet, count: Int, entriesCount: Int) {
        var (freed, entriesCount): (ChatSet, Int) = (ChatSet(), 0)
        guard rules.has(.freedChats), chats.erasures.beginsFullPurge else { return (freed, 0, 0) }
        var untold: [FreedChat] = []
        for partition in unfreed.partitions.indices where !unfreed.partitions[partition].isEmpty {
            var held = SortedMap<ChatID, UnfreedChats.Remains>()
            var ids: [ChatID] = []
            for (chat, remains) in unfreed.partitions[partition] {
                guard !hooks.isAnyBehind(in: chat) else {
                    held.append(remains, forKey: chat)
                    continue
                }
                ids.append(chat)
                untold.append(FreedChat(chat, formerMembers: remains.formerMembers))
                entriesCount &+= Int(remains.head.rawValue)
            }
            unfreed.partitions[partition] = held
            freed.add(ids, to: partition)
            chats.erasures.freed.all.add(ids, to: partition)
        }
        chats.erasures.freed.tell(of: untold)
        return (freed, untold.count, entriesCount)
    }

    /// Makes a full purge pending if it would free a chat. A deletion does that too, but its purge
    /// may have passed over the chat, because a hook was behind or the format was older.
    ///
    /// - Parameter spans: if set, only their chats are looked at.
    mutating func planFreeing(among spans: [ChatSpan]? = nil) {
        guard rules.has(.freedChats), !chats.erasures.awaitsFullPurge else { return }
        let isDue: Bool
        if let spans {
            isDue = spans.contains { unfreed.contains($0.chat) && !hooks.isAnyBehind(in: $0.chat) }
        } else {
            isDue = unfreed.partitions.contains { waiting in
                waiting.keys.contains { !hooks.isAnyBehind(in: $0) }
            }
        }
        if isDue { chats.erasures.recordText(at: applied.time) }
    }
}
