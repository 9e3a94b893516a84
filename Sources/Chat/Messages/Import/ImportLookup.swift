internal import Base
internal import MessageWire

extension Findings {
    /// What flushed entries say about one entry of an import.
    struct Imported: Sendable {
        /// The entry's `seq`, if an earlier import has added it already.
        var seq: SequenceNumber?
        /// The message that the entry refers to, as its thread or as the target of a reaction or
        /// pin, if that message is flushed.
        var target: TargetState?
    }
}

extension Findings.Imported: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(seq, target) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (seq, target) = try reader.readFields()
    }
}

/// Looks for the entries of an import among the flushed entries, to recognise a retry. It also
/// finds the messages that they refer to. Times ascend within a chat, so this needs no index.
/// `load` reads from the history files. For an entry that cannot be read, its `FlushedPlace` is
/// thrown.
struct ImportLookup: Sendable {
    /// This many entries are tried in turn before a binary search, because a retried import asks
    /// for consecutive entries.
    private static let nearEntries: UInt64 = 16

    let entries: [ImportedEntry]
    let history: ChatHistory
    /// Where the chat's log ended at the last flush.
    let flushed: ChatPosition
    /// Where the chat's list of flushed edits, deletions and reactions ends. Nil if the chat keeps
    /// them in a tree, as it does since format 3. `AmendmentLookup` then reads them.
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
        // `known` has the stored entries with the time `time`, and `next` is the `seq` after them.
        // `known` is never iterated, so its random order cannot make replicas differ.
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

    /// The first flushed entry that is not older than `time`.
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
    /// The client id is derived from the entry's time, and from its id in the system that it comes
    /// from (`source`). So a retried import is recognised like a retried message.
    var key: MessageKey {
        let random = (XXH64.hash(source), XXH64.hash(source, seed: 1))
        return MessageKey(sender: from, id: ClientMessageID(time: time, random: random))
    }
}
