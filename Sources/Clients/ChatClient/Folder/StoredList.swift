/// The user's list of chats. The rows and their cursor share one file, so they always agree.
struct StoredList {
    /// Says up to which change `rows` is current. The next fetch asks for the changes since then.
    var cursor: Bytes?
    var rows: [ChatID: ConversationHead] = [:]

    /// The most recent first.
    var sortedRows: [ConversationHead] {
        func rank(_ row: ConversationHead) -> (Int64, ChatID) {
            ((row.active ?? row.last?.time)?.milliseconds ?? 0, row.chat)
        }
        return rows.values.sorted { rank($0) > rank($1) }
    }
}

extension StoredList: FolderFile {
    static let kind = UserFolder.Kind.list
    var name: String { "chats" }

    init(from reader: inout ByteReader) throws {
        if try reader.readBool() { cursor = try reader.readCounted() }
        while !reader.isAtEnd {
            let row = try ConversationHead(decoding: reader.readCounted())
            rows[row.chat] = row
        }
    }

    func encode(into writer: inout ByteWriter) {
        writer.writeOptional(cursor) { $0.writeCounted($1) }
        for row in rows.values { writer.writeCounted(row.encoded()) }
    }
}

extension ConversationHead {
    /// The entries that the row has copies of, to show as the chat's preview.
    var quotedEntries: [EntryFrame] {
        var entries = [last, lastMessage].compactMap(\.self)
        if case .message(let entry) = preview { entries.append(entry) }
        return entries
    }

    /// Replaces the quoted entries for which `change` returns one, and says whether there were any.
    mutating func replaceEntries(_ change: (EntryFrame) -> EntryFrame?) -> Bool {
        guard quotedEntries.contains(where: { change($0) != nil }) else { return false }
        last = last.map { change($0) ?? $0 }
        lastMessage = lastMessage.map { change($0) ?? $0 }
        if case .message(let entry) = preview { preview = .message(change(entry) ?? entry) }
        return true
    }
}
