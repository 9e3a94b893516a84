internal import Base
internal import MessageWire

extension Findings {
    /// What sealed entries say about one entry of an import.
    struct Imported: Sendable {
        /// Where an earlier import has put it.
        var seq: SequenceNumber?
        var target: TargetState?
    }
}

extension Findings.Imported: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(seq, target) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (seq, target) = try reader.readFields()
    }
}

/// Looks for the entries of an import, and for their targets, among the sealed ones. Times ascend
/// within a chat, so they need no index.
struct ImportLookup: Sendable {
    /// A repeat asks for one entry after the other.
    private static let nearEntries: UInt64 = 16

    let entries: [ImportedEntry]
    let history: ChatHistory
    let flushed: ChatPosition
    /// As in `FlushedTarget`.
    let amendments: AmendmentPosition?

    var isNeeded: Bool {
        flushed.head > .zero
            && entries.contains { $0.time <= flushed.time || target(of: $0) != nil }
    }

    private func target(of entry: ImportedEntry) -> SequenceNumber? {
        entry.extras.target.flatMap { $0 > .zero && $0 <= flushed.head ? $0 : nil }
    }

    func run(_ load: ChunkLoader) throws(FlushedPlace) -> [Findings.Imported] {
        var cursor = EntryCursor(history)
        // The entries of one time, and the position after them. The table only serves look-ups.
        var (time, next) = (WallTime(milliseconds: .min), UInt64(1))
        var known: [ClientMessageID: ChatEntry] = [:]
        var found: [Findings.Imported] = []
        for entry in entries {
            if entry.time != time, entry.time >= .zero, entry.time <= flushed.time {
                next = try first(at: entry.time, from: entry.time > time ? next : 1, &cursor, load)
                (time, known) = (entry.time, [:])
                while next <= flushed.head.rawValue,
                    case let stored = try cursor.entry(at: SequenceNumber(next), load),
                    stored.time == time
                {
                    if let id = stored.clientID { known[id] = stored }
                    next += 1
                }
            }
            if entry.time == time, let stored = known[entry.key.id], stored.from == entry.from {
                found.append(Findings.Imported(seq: stored.seq))
            } else if let seq = target(of: entry) {
                let target = FlushedTarget(
                    seq: seq, user: entry.from, history: history, end: amendments)
                found.append(Findings.Imported(target: try target.state(load)))
            } else {
                found.append(Findings.Imported())
            }
        }
        return found
    }

    /// The first sealed entry that is not older than `time`.
    private func first(
        at time: WallTime, from start: UInt64, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> UInt64 {
        let end = flushed.head.rawValue + 1
        let near = min(start + Self.nearEntries, end)
        for seq in start..<near where try cursor.time(at: SequenceNumber(seq), load) >= time {
            return seq
        }
        return try cursor.lowerBound(in: near..<end, load) { $0.time < time }
    }
}

extension ImportedEntry {
    /// Follows from the source and the time, so that a repeat is found like that of a message.
    var key: MessageKey {
        let random = (XXH64.hash(source), XXH64.hash(source, seed: 1))
        return MessageKey(sender: from, id: ClientMessageID(time: time, random: random))
    }
}
