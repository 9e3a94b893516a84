/// The user's list of chats.
///
/// In one file, each message would rewrite the whole list: 4 MB for 9,000 chats. So the rows are
/// spread over up to 32 `StoredListPart`s, and `StoredCursor` is written after them. A killed
/// process can leave rows that are newer than the cursor, and the next fetch brings these again.
struct StoredList {
    /// Says up to which change `rows` is current. The next fetch asks for the changes since then.
    var cursor: Bytes?
    var rows: [ChatID: ConversationHead] = [:]

    /// The most recent first.
    var sortedRows: [ConversationHead] {
        func rank(_ row: ConversationHead) -> (Int64, ChatID) {
            ((row.active ?? row.last?.time)?.milliseconds ?? 0, row.chat)
        }
        // A row is large, so the ranks are sorted instead.
        let ranks: [(Int64, ChatID)] = rows.values.map(rank)
        return ranks.sorted { $0 > $1 }.compactMap { rows[$0.1] }
    }

    /// Nil if the part has no rows, and so needs no file.
    func part(_ number: UInt8) -> StoredListPart? {
        var list = StoredList()
        for chat in rows.keys where StoredListPart.number(of: chat) == number {
            list.rows[chat] = rows[chat]
        }
        return list.rows.isEmpty ? nil : StoredListPart(number: number, list: list)
    }

    /// Nil before the first fetch. A fetch without a cursor names no removed chats, so rows that a
    /// killed process has left must not count then.
    var storedCursor: StoredCursor? {
        guard let cursor else { return nil }
        let parts: [UInt8] = rows.keys.map { StoredListPart.number(of: $0) }
        return StoredCursor(cursor: cursor, parts: Set(parts))
    }
}

/// Some rows of the list of chats.
struct StoredListPart: FolderFile {
    static let kind = UserFolder.Kind.rows
    static let numbers: Range<UInt8> = 0..<32

    let number: UInt8
    /// Has no cursor.
    let list: StoredList

    var name: String { "\(number)" }

    /// Multiplicative hashing, which spreads ids of any stride. Stored files rely on this formula.
    static func number(of chat: ChatID) -> UInt8 {
        UInt8((chat.rawValue &* 0x9E37_79B9_7F4A_7C15) >> 59)
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(number)
        list.encode(into: &writer)
    }
}

extension StoredListPart {
    init(from reader: inout ByteReader) throws {
        number = try reader.read(UInt8.self)
        list = try StoredList(from: &reader)
    }
}

/// The cursor of the list of chats. It counts only if the files of all its parts can be read.
struct StoredCursor: FolderFile {
    static let kind = UserFolder.Kind.cursor
    static let fileName: String = "chats"

    let cursor: Bytes
    /// The numbers of the parts that have rows.
    let parts: Set<UInt8>

    var name: String { Self.fileName }

    func encode(into writer: inout ByteWriter) {
        writer.writeCounted(cursor)
        for number in parts.sorted() { writer.write(number) }
    }
}

extension StoredCursor {
    init(from reader: inout ByteReader) throws {
        let cursor: Bytes = try reader.readCounted()
        var parts: Set<UInt8> = []
        while !reader.isAtEnd { parts.insert(try reader.read(UInt8.self)) }
        self.init(cursor: cursor, parts: parts)
    }
}

// Earlier releases wrote the whole list into one file. The first save replaces it with parts.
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
