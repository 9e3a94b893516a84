internal import Base

/// Maps some of the users or chats to a short text, such as an external id. Those without a text
/// take no memory here.
struct TextTable<ID: Identifier & ByteCodable>: Sendable {
    private var rows = ChunkedArray<(id: ID, text: Bytes)>()
    /// An index from ids to rows.
    private var ids = LookupTable<ID>()
    /// An index from texts to rows. Nil unless the table is `unique`.
    private var texts: LookupTable<Bytes>?

    /// A table in which each text belongs to at most one id, which `id(of:)` finds.
    static var unique: TextTable {
        var table = TextTable()
        table.texts = LookupTable()
        return table
    }

    /// Also true if all texts were removed, because `set` only empties the row.
    var hasRows: Bool { !rows.isEmpty }

    /// Empty if the id has no text.
    subscript(id: ID) -> Bytes { place(of: id).map { rows[$0].text } ?? Bytes() }

    func id(of text: Bytes) -> ID? {
        guard !text.isEmpty else { return nil }
        return texts?.place(of: text) { rows[$0].text }.map { rows[$0].id }
    }

    /// Also visits the rows whose texts were removed. Their texts are empty.
    func visitAll(_ body: (ID, Bytes) -> Void) {
        for place in 0..<rows.count { body(rows[place].id, rows[place].text) }
    }

    /// An empty text removes the present one.
    ///
    /// - Precondition: no other id has the text, if texts are unique.
    mutating func set(_ text: Bytes, for id: ID) {
        if let place = place(of: id) {
            unindexText(at: place)
            rows[place].text = text.detached()
            index(text, at: place)
        } else if !text.isEmpty {
            append(id, text)
        }
    }

    /// Removes the id's row, and moves the last row to its place.
    mutating func remove(_ id: ID) {
        guard let hole: Int = place(of: id) else { return }
        let last: Int = rows.count - 1
        let moved: (id: ID, text: Bytes) = rows[last]
        unindexText(at: hole)
        ids.remove(hole, for: id)
        if hole != last {
            unindexText(at: last)
            ids.remove(last, for: moved.id)
            rows[hole] = moved
            ids.add(hole, for: moved.id)
        }
        rows.removeLast(1)
        if hole != last { index(moved.text, at: hole) }
    }

    /// Takes over the texts of those users or chats that fall into these partitions.
    mutating func add(of other: TextTable, in partitions: PartitionRange) {
        for place in 0..<other.rows.count {
            let (id, text) = other.rows[place]
            if partitions.contains(.inAccounts(id: UInt64(id.rawValue))) { set(text, for: id) }
        }
    }

    private func place(of id: ID) -> Int? {
        rows.isEmpty ? nil : ids.place(of: id) { rows[$0].id }
    }

    private mutating func append(_ id: ID, _ text: Bytes) {
        _ = ids.insert(rows.count, for: id) { [rows] in rows[$0].id }
        rows.append((id, text.detached()))
        index(text, at: rows.count - 1)
    }

    private mutating func unindexText(at place: Int) {
        let text: Bytes = rows[place].text
        guard !text.isEmpty, texts?.place(of: text, keyAt: { rows[$0].text }) == place else {
            return
        }
        texts?.remove(place, for: text)
    }

    private mutating func index(_ text: Bytes, at place: Int) {
        guard !text.isEmpty else { return }
        _ = texts?.insert(place, for: text) { [rows] in rows[$0].text }
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(rows.count))
        for place in 0..<rows.count { writer.write(rows[place].id, rows[place].text) }
    }

    /// - Parameter next: the id that the next new user or chat will get. Each row must have a lower
    ///   one.
    mutating func restore(from reader: inout ByteReader, below next: ID) throws(DecodeFailure) {
        let rowsCount = try reader.read(UInt32.self)
        // A row has at least 12 bytes, so a damaged count cannot reserve too much memory.
        ids.reserve(min(Int(rowsCount), reader.left / 12))
        texts?.reserve(min(Int(rowsCount), reader.left / 12))
        for _ in 0..<rowsCount {
            let id: ID = try reader.read()
            let text = try reader.readCounted()
            try reader.expect(
                id.rawValue > 0 && id.rawValue < next.rawValue && place(of: id) == nil
                    && self.id(of: text) == nil, "text of \(id)")
            append(id, text)
        }
    }
}
