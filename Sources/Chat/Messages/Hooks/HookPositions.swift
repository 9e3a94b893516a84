internal import Base
internal import MessageWire

/// How far each reader of a hook has come in each chat. A reader is a named consumer of all
/// entries, such as the sender of a hook's events or of push notifications.
///
/// Only chats in which a reader is behind have a position. So this grows with the chats, never with
/// their entries, and the Raft log can be compacted however far a hook is behind.
struct HookPositions: Sendable {
    private struct Reader: Sendable {
        let name: Bytes
        /// For each partition, the chats in which the reader is behind, each with the last entry
        /// that it has processed.
        var behind = [SortedMap<ChatID, SequenceNumber>](
            repeating: SortedMap(), count: Int(Limits.partitionsCount))
        /// For each chat, the members whose notifications the reader has put off because they seem
        /// to be using the app. A postponement is dropped once the reader's position in that chat
        /// has reached the last entry to which it applies (`through`).
        var postponed = SortedMap<ChatID, Postponement>()
    }

    /// At this count, a new reader replaces the one that has been idle longest. A configuration can
    /// have only 19 readers at a time.
    private static let readersMaximum = 32
    /// This bit in the count of readers says that postponements are stored. Without them, the bytes
    /// are those of format 4.
    private static let postponedBit: UInt32 = 1 << 31

    /// The reader that moved most recently is the last.
    private var readers: [Reader] = []

    init() {}

    var isEmpty: Bool { readers.isEmpty }

    var names: [Bytes] { readers.map(\.name) }

    func isAnyBehind(in chat: ChatID) -> Bool {
        let partition = Self.partition(of: chat)
        return readers.contains { $0.behind[partition][chat] != nil }
    }

    /// The last entry that the reader has processed; nil unless it is behind in the chat.
    func position(of name: Bytes, in chat: ChatID) -> SequenceNumber? {
        readers.first { $0.name == name }?.behind[Self.partition(of: chat)][chat]
    }

    /// Records that the chat has a new entry, so that all readers are behind in it.
    mutating func recordEntry(_ seq: SequenceNumber, of chat: ChatID) {
        let partition = Self.partition(of: chat)
        for reader in readers.indices where readers[reader].behind[partition][chat] == nil {
            readers[reader].behind[partition][chat] = SequenceNumber(seq.rawValue - 1)
        }
    }

    /// Moves a reader to the ends of some spans of entries. `head` is the newest entry of the
    /// span's chat. A new reader begins at the end of all chats. Returns whether it has replaced
    /// another reader.
    mutating func move(
        _ name: Bytes, past spans: [(span: ChatSpan, head: SequenceNumber)],
        postponed: [Postponement]
    ) -> Bool {
        var reader =
            readers.firstIndex { $0.name == name }.map { readers.remove(at: $0) }
            ?? Reader(name: name.detached())
        for (span, head) in spans {
            let partition = Self.partition(of: span.chat)
            guard let done = reader.behind[partition][span.chat], done < span.through else {
                continue
            }
            reader.behind[partition][span.chat] = span.through < head ? span.through : nil
            if let last = reader.postponed[span.chat], last.through <= span.through {
                reader.postponed[span.chat] = nil
            }
        }
        for new in postponed {
            guard let done = reader.behind[Self.partition(of: new.chat)][new.chat],
                done < new.through, reader.postponed[new.chat]?.through ?? done <= new.through
            else { continue }
            reader.postponed[new.chat] = new
        }
        let isFull: Bool = readers.count == Self.readersMaximum
        if isFull { readers.removeFirst() }
        readers.append(reader)
        return isFull
    }

    func postponement(of name: Bytes, in chat: ChatID) -> Postponement? {
        readers.first { $0.name == name }?.postponed[chat]
    }

    /// Some chats in which a reader is behind; nil for an unknown reader. The chats are served
    /// round-robin: those after `last` come first, so that none starves. `done` is the last entry
    /// that the reader has processed.
    func chats(
        of name: Bytes, after last: ChatID, except: [ChatID], limit: Int
    ) -> [(chat: ChatID, done: SequenceNumber)]? {
        guard let behind = readers.first(where: { $0.name == name })?.behind else { return nil }
        var skipped = HashTable<ChatID, Bool>()
        skipped.reserve(except.count)
        for chat in except { skipped[chat] = true }
        let start = Self.partition(of: last)
        var found: [(chat: ChatID, done: SequenceNumber)] = []
        for step in 0...behind.count {
            let partition = (start + step) % Int(Limits.partitionsCount)
            // Skip the empty partitions, which are most. Making an iterator for each would cost
            // reference counting.
            guard !behind[partition].isEmpty else { continue }
            for (chat, done) in behind[partition]
            where (step > 0 || chat > last) && (step < behind.count || chat <= last) {
                guard found.count < limit else { return found }
                if skipped[chat] == nil { found.append((chat, done)) }
            }
        }
        return found
    }

    /// The same readers, with their positions in these partitions.
    func keeping(_ partitions: PartitionRange) -> HookPositions {
        var kept = self
        for reader in readers.indices {
            for partition in PartitionRange.allPartitions where !partitions.contains(partition) {
                for chat in readers[reader].behind[Int(partition)].keys {
                    kept.readers[reader].postponed[chat] = nil
                }
                kept.readers[reader].behind[Int(partition)] = SortedMap()
            }
        }
        return kept
    }

    private static func partition(of chat: ChatID) -> Int {
        Int(PartitionID.of(chat: chat).rawValue)
    }
}

extension HookPositions: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        let hasPostponed = readers.contains { !$0.postponed.isEmpty }
        writer.write(UInt32(readers.count) | (hasPostponed ? Self.postponedBit : 0))
        for reader in readers {
            writer.writeCounted(reader.name)
            // Most of the 1,024 partitions are empty, and a key path would cost much for each.
            let behind = reader.behind.filter { !$0.isEmpty }
            writer.write(list: behind.flatMap(\.keys))
            writer.write(list: behind.flatMap(\.values))
            if hasPostponed { writer.write(list: reader.postponed.values) }
        }
    }

    init(from bytes: inout ByteReader) throws(DecodeFailure) {
        let flagged = try bytes.read(UInt32.self)
        let count = flagged & ~Self.postponedBit
        try bytes.expect(count > 0 && count <= Self.readersMaximum, "readers of hooks")
        for _ in 0..<count {
            var reader = Reader(name: try bytes.readCounted().detached())
            let chats: [ChatID] = try bytes.readList()
            let positions: [SequenceNumber] = try bytes.readList()
            try bytes.expect(chats.count == positions.count, "positions of a hook")
            for (chat, done) in zip(chats, positions) {
                reader.behind[Self.partition(of: chat)][chat] = done
            }
            let postponed: [Postponement] = flagged == count ? [] : try bytes.readList()
            for one in postponed { reader.postponed[one.chat] = one }
            readers.append(reader)
        }
    }
}
