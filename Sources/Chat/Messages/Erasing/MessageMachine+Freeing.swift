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
    /// The most chats that one flush frees, besides those of the partition that it has begun. For
    /// the others, `planFreeing` makes another purge pending.
    private static let freedChatsMaximum = 65_536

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
        let count: Int = unfreed.held.count
        var scannedCount: Int = 0
        for step in 0..<count where scannedCount < Self.scannedChatsMaximum {
            let first: Int = Int(round.magnitude % UInt(count))
            let waiting = unfreed.held[(first + step) % count]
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
        for partition in 0..<unfreed.held.count where unfreed.readyCount > 0 {
            guard untold.count < Self.freedChatsMaximum else { break }
            let ready: SortedMap<ChatID, UnfreedChats.Remains> = unfreed.takeReady(in: partition)
            for (chat, remains) in ready {
                untold.append(FreedChat(chat, formerMembers: remains.formerMembers))
                entriesCount &+= Int(remains.head.rawValue)
            }
            let ids: [ChatID] = ready.keys
            freed.add(ids, to: partition)
            chats.erasures.freed.all.add(ids, to: partition)
        }
        chats.erasures.freed.tell(of: untold)
        return (freed, untold.count, entriesCount)
    }

    /// Makes a full purge pending if it would free a chat. A deletion does that too, but its purge
    /// may have passed over the chat, because a hook was behind, the format was older, or there
    /// were too many chats.
    mutating func planFreeing() {
        guard rules.has(.freedChats), !chats.erasures.awaitsFullPurge, unfreed.readyCount > 0
        else { return }
        chats.erasures.recordText(at: applied.time)
    }
}
