public import Base
public import ChatWire

/// What the history keeps of an entry that was read around a loss: `[seq, kind, digest, text]`.
struct EntryRow {
    let seq: UInt64
    let kind: EntryKind
    let digest: JSONValue
    /// The hash of the text as it was sent. Null if the entry has no text, or no longer has its
    /// original one.
    let text: JSONValue

    init(_ entry: EntryFrame) {
        (seq, kind) = (entry.seq.rawValue, entry.kind)
        digest = .text(HexDigits.encode(entry.digest))
        text = entry.hasFirstText ? entry.text.map(LossCall.hash) ?? .null : .null
    }

    init?(_ value: JSONValue) {
        guard let cells = value.array, cells.count == 4, let seq = cells[0].unsigned,
            let kind = cells[1].string.flatMap(EntryKind.init(rawValue:))
        else { return nil }
        (self.seq, self.kind, digest, text) = (seq, kind, cells[2], cells[3])
    }

    /// Whether the cluster may add such an entry by itself, to complete or repair a change.
    var followsMembership: Bool {
        switch kind {
        case .join, .leave, .role, .title, .settings: true
        case .message, .edit, .delete, .react, .pin: false
        }
    }
}

extension LossCall {
    /// The output of a `read`.
    public static func output(of page: EntryPage) -> JSONValue {
        let rows = page.entries.map(EntryRow.init).map { row -> JSONValue in
            [.integer(Int64(clamping: row.seq)), .text(row.kind.rawValue), row.digest, row.text]
        }
        return ["head": .integer(Int64(clamping: page.head.rawValue)), "rows": .array(rows)]
    }
}

extension JSONValue {
    /// The value as a number that is not negative.
    var unsigned: UInt64? { integer.flatMap(UInt64.init(exactly:)) }
}
