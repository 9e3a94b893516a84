internal import Base

/// The records of a message group's attachments. Each is kept as a short string of bytes to save
/// memory, and each access decodes one record.
struct AttachmentRecords: Sendable {
    private var rows = PackedMap<UInt64>()

    init() {}

    var count: Int { rows.count }
    var isEmpty: Bool { rows.isEmpty }
    var memoryBytes: Int { rows.memoryBytes }

    subscript(id: AttachmentID) -> AttachmentRecord? {
        get { rows[id.sortKey].map { Self.unpack($0, of: id) } }
        set { rows[id.sortKey] = newValue?.packed }
    }

    /// Changes a record, and returns the result of `body`; nil if there is no such record.
    @discardableResult
    mutating func update<Result>(
        _ id: AttachmentID, _ body: (inout AttachmentRecord) -> Result
    ) -> Result? {
        guard var record = self[id] else { return nil }
        let result = body(&record)
        self[id] = record
        return result
    }

    /// Visits the records from `start` on, until `body` returns false. Returns the id at which it
    /// stopped, or nil at the end.
    func visit(
        from start: AttachmentID, while body: (AttachmentID, AttachmentRecord) -> Bool
    ) -> AttachmentID? {
        rows.visit(from: start.sortKey) { key, row in
            let id = AttachmentID(sortKey: key)
            return body(id, Self.unpack(row, of: id))
        }.map(AttachmentID.init(sortKey:))
    }

    func visitAll(_ body: (AttachmentID, AttachmentRecord) -> Void) {
        rows.visitAll { key, row in
            let id = AttachmentID(sortKey: key)
            body(id, Self.unpack(row, of: id))
        }
    }

    private static func unpack(_ row: Bytes, of id: AttachmentID) -> AttachmentRecord {
        do throws(DecodeFailure) {
            return try AttachmentRecord(unpacking: row, of: id)
        } catch {
            unreachable("the record of \(id) is unreadable: \(error)")
        }
    }
}
