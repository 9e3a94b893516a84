internal import Base
internal import MessageWire

/// The bytes of entries in a history file. A chunk has consecutive entries of one chat, and can be
/// read without its neighbours.
///
///     chunk    count of earlier entries that are not messages, previous digest (8 bytes), entries
///     entry    form (1 byte), time since the entry before, sender, then by its form:
///     plain    the id's time minus the entry's, the id's other 10 bytes, length, text
///     message  the same, then length and bytes of what follows the text in memory
///     other    length and bytes of what follows the sender in memory
///     expired  the id as above, the hash of the content (8 bytes)
///
/// The digest is the chain, or 0 if the chunk begins after the chat's `DigestBoundary`. The id is
/// the message's client id. "In memory" means the entry's bytes as `ChatEntry.encodeContent` writes
/// them.
extension EntryChunk {
    enum Form: UInt8, ByteCodable {
        /// A message with only a text, a message with further fields, and any other entry.
        case plain = 0, message = 1, other = 2
        /// What a purge leaves of an expired message, unless it is a reply in a thread or was
        /// changed by the app's check. `expiredImport` is for a message that was imported.
        case expired = 3, expiredImport = 4

        var isExpired: Bool { self == .expired || self == .expiredImport }
    }

    /// A chunk ends with the entry that reaches this size. It is small, because reading a few
    /// entries for a client unpacks whole chunks.
    private static let bytesMaximum = 2 << 10

    /// Packs entries of `log` from `first` on.
    init(of chat: ChatID, packing log: borrowing EntryLog, from first: SequenceNumber) {
        let before = SequenceNumber(first.rawValue - 1)
        var writer = ByteWriter(reserving: min(log.bytesCount, Self.bytesMaximum + 256))
        writer.writeVarint(before.rawValue - log.ord(at: before))
        writer.write(log.seed(after: before))
        var (seq, time) = (before, Int64(0))
        while seq < log.head, writer.count < Self.bytesMaximum {
            seq = seq.next
            log.withContent(at: seq) { Self.pack($0, after: &time, into: &writer) }
        }
        self.init(
            chat: chat, first: first, count: Int(seq.rawValue - before.rawValue),
            previousFlush: log.base.flush, bytes: writer.take())
    }

    private static func pack(
        _ content: UnsafeRawBufferPointer, after previous: inout Int64,
        into writer: inout ByteWriter
    ) {
        func write(counted range: PartialRangeFrom<Int>) {
            writer.writeVarint(count: content[range].count)
            writer.writeRaw(UnsafeRawBufferPointer(rebasing: content[range]))
        }
        let (time, text) = (ChatEntry.time(in: content).milliseconds, ChatEntry.text(in: content))
        let rest = (ChatEntry.textOffset + (text?.count ?? 0))...
        let form: Form =
            text == nil ? .other : content[rest].allSatisfy { $0 == 0 } ? .plain : .message
        writer.write(form)
        writer.writeVarint(signed: time &- previous)
        previous = time
        writer.writeVarint(ChatEntry.sender(in: content).rawValue)
        guard let text else { return write(counted: ChatEntry.kindOffset...) }
        pack(ChatEntry.clientID(in: content), at: time, into: &writer)
        writer.writeVarint(count: text.count)
        writer.writeRaw(text)
        if form == .message { write(counted: rest) }
    }

    @inline(__always)
    private static func pack(_ id: ClientMessageID, at time: Int64, into writer: inout ByteWriter) {
        writer.writeVarint(signed: id.time.milliseconds &- time)
        writer.write(UInt16(truncatingIfNeeded: id.high))
        writer.write(id.low)
    }

    private static func pack(
        purged entry: ChatEntry, after previous: Int64, into writer: inout ByteWriter
    ) {
        let isShort =
            entry.isExpired && entry.kind == .message && entry.thread == nil && !entry.isChanged
        let shortID = isShort ? entry.clientID : nil
        writer.write(shortID == nil ? Form.other : entry.isImported ? .expiredImport : .expired)
        writer.writeVarint(signed: entry.time.milliseconds &- previous)
        writer.writeVarint(entry.from.rawValue)
        if let shortID {
            pack(shortID, at: entry.time.milliseconds, into: &writer)
            return writer.write(EntryDigest.bodyHash(of: entry))
        }
        var content = ByteWriter()
        entry.encodeContent(into: &content)
        writer.writeVarint(count: content.count - ChatEntry.kindOffset)
        writer.writeRaw(content.take().suffix(from: ChatEntry.kindOffset))
    }

    /// The entry at `position.head`. The position supplies its count of messages and the chain, so
    /// the entries before it are neither decoded nor hashed.
    ///
    /// - Precondition: the chunk contains `position.head`.
    func entry(
        at position: ChatPosition, boundary: DigestBoundary?
    ) throws(DecodeFailure) -> EncodedEntry {
        var scanner = try ChunkScanner(self)
        while scanner.seq < position.head, try scanner.advance() {}
        var entry = try scanner.entry()
        (entry.ord, entry.digest) = (position.ord, position.digest)
        let encoded = EncodedEntry(entry)
        if boundary.showsChain(at: entry.seq) { return encoded }
        let digest = encoded.content.withUnsafeBytes {
            EntryDigest.headerDigest(of: $0, at: entry.seq)
        }
        return EncodedEntry(
            seq: entry.seq, ord: entry.ord, digest: digest, content: encoded.content)
    }

    /// - Precondition: the chunk contains `seq`.
    func time(at seq: SequenceNumber) throws(DecodeFailure) -> WallTime {
        var scanner = try ChunkScanner(self)
        while scanner.seq < seq, try scanner.advance() {}
        return WallTime(milliseconds: scanner.milliseconds)
    }

    /// The same entries with the same digests, but some with less content.
    ///
    /// - Parameter purged: returns what remains of an entry, or nil to keep it unchanged.
    func replacingEntries(by purged: (ChatEntry) -> ChatEntry?) throws(DecodeFailure) -> EntryChunk
    {
        var (scanner, writer) = (try ChunkScanner(self), ByteWriter(reserving: bytes.count))
        writer.writeRaw(bytes.slice(0..<scanner.offset))
        while true {
            let (start, before) = (scanner.offset, scanner.milliseconds)
            guard try scanner.advance() else { break }
            guard !scanner.form.isExpired, let rest = purged(try scanner.entry()) else {
                writer.writeRaw(bytes.slice(start..<scanner.offset))
                continue
            }
            Self.pack(purged: rest, after: before, into: &writer)
        }
        return EntryChunk(
            chat: chat, first: first, count: count, previousFlush: previousFlush,
            bytes: writer.take()
        )
    }
}
