import Base
import ChatWire

/// The chat list of a device that applies the answers to `sync`, as the protocol says.
struct StoredList: Sendable {
    private(set) var cursor: Bytes?
    private(set) var rows: SortedMap<ChatID, ConversationHead> = SortedMap()

    mutating func apply(_ page: ConversationPage) {
        if page.isReset { rows = SortedMap() }
        for case .chat(let change) in page.changes {
            let settings: ConversationSettings = change.settings ?? ConversationSettings()
            switch change.change {
            case .removed: rows[change.chat] = nil
            case .muted:
                // When a chat is unmuted, the change has the time 0, whereas a row has no such
                // field.
                let isMuted: Bool = settings.mutedUntil?.milliseconds != 0
                rows[change.chat]?.settings.mutedUntil = isMuted ? settings.mutedUntil : nil
            case .settings: rows[change.chat]?.settings = settings
            // These changes come only as pushes. `sync` sends the whole row instead.
            case .added, .read: break
            }
        }
        for row in page.chats { rows[row.chat] = row }
        cursor = page.cursor
    }

    /// Describes the first row that differs; nil if all are equal.
    ///
    /// - Parameter fresh: a whole list in one page.
    func difference(from fresh: ConversationPage) -> String? {
        for chat in rows.keys + fresh.chats.map(\.chat) {
            var (stored, listed) = (rows[chat], fresh.chats.first { $0.chat == chat })
            guard stored != listed else { continue }
            // Leave equal last entries out of the report: they are long, and hide the difference.
            if stored?.last == listed?.last {
                stored?.last = nil
                listed?.last = nil
            }
            let texts: [String] = [stored, listed].map { $0?.encoded().text ?? "no row" }
            return "for \(chat) the device has \(texts[0]), and a fresh list has \(texts[1])"
        }
        return nil
    }
}
