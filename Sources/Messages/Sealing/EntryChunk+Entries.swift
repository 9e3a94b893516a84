internal import Base

/// The bytes of sealed entries. A chunk can be read without its neighbours.
///
///     chunk    entries before it that are no messages, digest before it (8 bytes), entries
///     entry    form (1 byte), time since the entry before, sender, then by its form:
///     plain    the id's time less the entry's, the id's other 10 bytes, length, text
///     message  the same, then length and bytes of what follows the text in memory
///     other    length and bytes of what follows the sender in memory
extension EntryChunk {
    enum Form: UInt8, ByteCodable { case plain = 0, message = 1, other = 2 }

    /// A chunk ends with the entry that reaches this size. A page unpacks whole chunks.
    private static let bytesMaximum = 2 << 10

    /// Packs entries of `log` from `first` on.
    init(of chat: ChatID, packing log: borrowing EntryLog, from first: SequenceNumber) {
        let before = SequenceNumber(first.rawValue - 1)
        var writer = ByteWriter(reserving: min(log.bytesCount, Self.bytesMaximum + 256))
        writer.writeVarint(before.rawValue - log.ord(at: before))
        writer.write(log.digest(at: before))
        var (seq, time) = (before, Int64(0))
        while seq < log.head, writer.count < Self.bytesMaximum {
            seq = seq.next
            log.withContent(at: seq) { Self.pack($0, after: &time, into: &writer) }
        }
        self.init(
            chat: chat, first: first, count: Int(seq.rawValue - before.rawValue),
            previousSeal: log.base.seal, bytes: writer.take())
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
        let id = ChatEntry.clientID(in: content)
        writer.writeVarint(signed: id.time.milliseconds &- time)
        writer.write(UInt16(truncatingIfNeeded: id.high))
        writer.write(id.low)
        writer.writeVarint(count: text.count)
        writer.writeRaw(text)
        if form == .message { write(counted: rest) }
    }

    /// The entry at a known position. Those before it are neither decoded nor hashed.
    ///
    /// - Precondition: the chunk contains `position.head`.
    func entry(at position: ChatPosition) throws(DecodeFailure) -> ChatEntry {
        var scanner = try ChunkScanner(self)
        while scanner.seq < position.head, try scanner.advance() {}
        var entry = try scanner.entry()
        (entry.ord, entry.digest) = (position.ord, position.digest)
        return entry
    }

    /// The same entries with the same digests, but some with less content.
    ///
    /// - Parameter purged: what remains of an entry with a body; nil if all of it does.
    func replacingEntries(by purged: (ChatEntry) -> ChatEntry?) throws(DecodeFailure) -> EntryChunk
    {
        var (scanner, writer) = (try ChunkScanner(self), ByteWriter(reserving: bytes.count))
        writer.writeRaw(bytes.slice(0..<scanner.offset))
        while true {
            let (start, before) = (scanner.offset, scanner.milliseconds)
            guard try scanner.advance() else { break }
            let entry = try scanner.entry()
            guard entry.body != nil, let rest = purged(entry) else {
                writer.writeRaw(bytes.slice(start..<scanner.offset))
                continue
            }
            var content = ByteWriter()
            rest.encodeContent(into: &content)
            writer.write(Form.other)
            writer.writeVarint(signed: scanner.milliseconds &- before)
            writer.writeVarint(entry.from.rawValue)
            writer.writeVarint(count: content.count - ChatEntry.kindOffset)
            writer.writeRaw(content.take().suffix(from: ChatEntry.kindOffset))
        }
        return EntryChunk(
            chat: chat, first: first, count: count, previousSeal: previousSeal, bytes: writer.take()
        )
    }
}
