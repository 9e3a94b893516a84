/// The stored messages of one chat: all messages among its newest 200 entries, as far as they fit
/// into a file.
///
/// A deletion is applied locally at once. After an edit, a reaction or a reply, the changed message
/// is fetched again. So the library needs no copy of the cluster's rules for these.
struct StoredHistory {
    static let entriesMaximum = 200
    private static let bytesMaximum = 400_000
    /// Fetch this many more entries than are known to be missing, since new ones may have come.
    private static let spareEntriesCount: UInt64 = 8

    let chat: ChatID
    /// Higher for chats that were read or written later.
    var lastUse: UInt64 = 0
    /// The oldest first. None is deleted.
    private(set) var messages: [EntryFrame] = []
    /// The last entry that `messages` takes account of.
    private(set) var position = SequenceNumber.zero
    /// The running hash of the chat's log at `position`. Another hash in the cluster's entry there
    /// means that a restore or a recovery has lost the stored entry.
    private var digest: UInt64 = 0
    /// The oldest message that has changed since it was stored.
    private var firstChanged: SequenceNumber?

    init(of chat: ChatID) { self.chat = chat }

    /// How many of the newest entries to fetch to bring the history up to date; nil if it is.
    ///
    /// - Parameter head: the `seq` of the chat's newest entry.
    func missingCount(head: SequenceNumber) -> Int? {
        guard firstChanged != nil || head > position else { return nil }
        let distance =
            max(head, position).rawValue - min(firstChanged ?? position, position).rawValue
        let maximum = UInt64(Self.entriesMaximum) - Self.spareEntriesCount
        return Int(min(distance, maximum) + Self.spareEntriesCount)
    }

    /// Takes a pushed entry. If entries before it are missing, only a deletion takes effect, and a
    /// later fetch brings the rest.
    mutating func receive(_ entry: EntryFrame) {
        guard entry.seq > position else { return }
        recordChange(by: entry)
        guard position == .zero || entry.seq == position.next else { return }
        append([entry])
    }

    /// Whether a page of the newest entries has all that is missing or has changed.
    func isContinued(by page: EntryPage) -> Bool {
        guard let first = page.entries.first, first.seq <= firstChanged ?? position else {
            return false
        }
        return page.entries.contains { $0.seq == position && $0.digest == digest }
    }

    /// Takes a page of the newest entries. Older messages stay only if the page continues them.
    mutating func receive(_ page: EntryPage) {
        let start = isContinued(by: page) ? page.entries[0].seq : .zero
        messages.removeAll { $0.seq >= start }
        firstChanged = nil
        for entry in page.entries where entry.seq > position { recordChange(by: entry) }
        position = page.head
        append(page.entries)
    }

    /// Returns whether any message was removed.
    @discardableResult
    mutating func removeMessages(where isGone: (EntryFrame) -> Bool) -> Bool {
        let gone = messages.filter(isGone)
        guard !gone.isEmpty else { return false }
        messages.removeAll(where: isGone)
        for message in gone { markChanged(message.thread) }
        return true
    }

    /// Drops the oldest messages until the rest fits into a file.
    mutating func limitBytes() {
        var bytes = 0
        let lastToDrop = messages.lastIndex { message in
            bytes += message.encodedTail().count
            return bytes > Self.bytesMaximum
        }
        if let lastToDrop { messages.removeFirst(lastToDrop + 1) }
    }

    private mutating func append(_ entries: [EntryFrame]) {
        guard let last = entries.last else { return }
        (position, digest) = (last.seq, last.digest)
        for var entry in entries where entry.kind == .message && !entry.isDeleted {
            // A slice would keep its whole page in memory.
            (entry.text, entry.type) = (entry.text?.detached(), entry.type?.detached())
            messages.append(entry)
        }
        let count = UInt64(Self.entriesMaximum)
        messages.removeAll { $0.seq.rawValue <= max(last.seq.rawValue, count) - count }
    }

    private mutating func recordChange(by entry: EntryFrame) {
        if entry.kind == .delete { removeMessages { $0.seq == entry.target } }
        if entry.kind == .edit || entry.kind == .react { markChanged(entry.target) }
        markChanged(entry.thread)
    }

    /// Records that the stored message with this `seq` must be fetched again.
    private mutating func markChanged(_ seq: SequenceNumber?) {
        guard let seq, messages.contains(where: { $0.seq == seq }) else { return }
        firstChanged = min(firstChanged ?? seq, seq)
    }
}

extension StoredHistory: FolderFile {
    static let kind = UserFolder.Kind.history
    var name: String { chat.digits }

    init(from reader: inout ByteReader) throws {
        chat = ChatID(try reader.read(UInt64.self))
        lastUse = try reader.read(UInt64.self)
        digest = try reader.read(UInt64.self)
        if try reader.readBool() { firstChanged = SequenceNumber(try reader.read(UInt64.self)) }
        position = SequenceNumber(try reader.read(UInt64.self))
        while !reader.isAtEnd { messages += try EntryPage(decoding: reader.readCounted()).entries }
    }

    func encode(into writer: inout ByteWriter) {
        for word in [chat.rawValue, lastUse, digest] { writer.write(word) }
        writer.writeOptional(firstChanged) { $0.write($1.rawValue) }
        writer.write(position.rawValue)
        // Each message is a JSON document of its own, because one document for all could have more
        // values than the parser takes.
        for message in messages {
            writer.writeCounted(EntryPage(entries: [message], head: position).encoded())
        }
    }
}
