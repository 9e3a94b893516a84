internal import Base
internal import MessageWire

/// Steps through a chunk: consecutive entries of one chat, as a history file stores them. It
/// decodes only those that are asked for.
///
/// `EntryChunk+Entries` describes the bytes.
struct ChunkScanner {
    private let chunk: EntryChunk
    private var reader: ByteReader
    /// The number of messages before the chunk (its `ord`), and the seed of its first digest.
    let ordBefore: UInt64
    let digestBefore: UInt64

    // The fields of the current entry.

    private(set) var seq: SequenceNumber
    /// How the entry is stored: as a message with only a text (`plain`), as a `message` with
    /// further fields, as what a purge leaves of an expired message, or as any `other` entry.
    private(set) var form = EntryChunk.Form.plain
    /// The entry's time.
    private(set) var milliseconds: Int64 = 0
    private var sender = UserID(0)
    private var id = ClientMessageID(high: 0, low: 0)
    /// The hash of the purged content. It is set only if the form is `expired` or `expiredImport`.
    private var bodyHash: UInt64 = 0
    /// Where the entry's text and its remaining fields lie in the chunk's bytes. A range is empty
    /// if the entry's form lacks that part.
    private(set) var text = 0..<0
    private(set) var rest = 0..<0

    init(_ chunk: EntryChunk) throws(DecodeFailure) {
        self.chunk = chunk
        reader = ByteReader(chunk.bytes)
        try reader.expect(
            chunk.first > .zero && chunk.count <= chunk.bytes.count, "entries from \(chunk.first)")
        seq = SequenceNumber(chunk.first.rawValue - 1)
        ordBefore = seq.rawValue - (try reader.readVarint(upTo: seq.rawValue))
        digestBefore = try reader.read()
    }

    /// Where the next entry begins.
    var offset: Int { reader.offset }

    /// Goes to the next entry. Returns false and stays at the last one if there is none.
    mutating func advance() throws(DecodeFailure) -> Bool {
        guard seq.rawValue &+ 1 != chunk.end.rawValue else {
            try reader.expectEnd()
            return false
        }
        seq = SequenceNumber(seq.rawValue &+ 1)
        form = try reader.read()
        milliseconds &+= try reader.readSignedVarint()
        sender = UserID(try reader.readVarint())
        if form != .other {
            // The first 48 bits of a client id are a time, which is stored relative to the entry's.
            let time = UInt64(bitPattern: milliseconds &+ (try reader.readSignedVarint()))
            id = ClientMessageID(
                high: time << 16 | UInt64(try reader.read(UInt16.self)), low: try reader.read())
        }
        if form.isExpired {
            (bodyHash, text, rest) = (try reader.read(), 0..<0, 0..<0)
            return true
        }
        text = form == .other ? 0..<0 : try skipCounted()
        rest = form == .plain ? 0..<0 : try skipCounted()
        return true
    }

    @inline(__always) private mutating func skipCounted() throws(DecodeFailure) -> Range<Int> {
        let count = try reader.readVarintCount()
        try reader.skip(count)
        return reader.offset - count..<reader.offset
    }

    /// Writes the current entry as `ChatEntry.encodeContent` does, without checking `rest`.
    @inline(__always) func writeContent(into writer: inout ByteWriter) {
        if form.isExpired { return expiredEntry.encodeContent(into: &writer) }
        let maximum = ChatEntry.textOffset + text.count + rest.count + ChatEntry.emptyFieldsBytes
        chunk.bytes.withUnsafeBytes { bytes in
            writer.write(atMost: maximum) { pen in
                pen.writeLittleEndian(milliseconds)
                pen.writeLittleEndian(sender.rawValue)
                if form != .other {
                    ChatEntry.beginMessage(id, with: &pen)
                    pen.writeLittleEndian(UInt32(text.count))
                    pen.write(UnsafeRawBufferPointer(rebasing: bytes[text]))
                }
                guard form == .plain else {
                    return pen.write(UnsafeRawBufferPointer(rebasing: bytes[rest]))
                }
                // These zeros are `ChatEntry.emptyFieldsBytes`.
                pen.writeLittleEndian(UInt64(0))
                pen.writeLittleEndian(UInt32(0))
                pen.writeLittleEndian(UInt16(0))
            }
        }
    }

    /// The client id of the current entry, if it has one.
    func clientID() throws(DecodeFailure) -> ClientMessageID? {
        form == .other ? try entry().clientID : id
    }

    private var plainEntry: ChatEntry {
        ChatEntry(
            seq: seq, ord: 0, time: WallTime(milliseconds: milliseconds), from: sender,
            kind: .message, clientID: id, body: MessageBody(text: chunk.bytes.slice(text)),
            digest: 0)
    }

    private var expiredEntry: ChatEntry {
        var entry = plainEntry
        entry.details = (form == .expiredImport ? [.source(Bytes())] : []) + [.bodyHash(bodyHash)]
        return entry.expired
    }

    /// The current entry. `ord` and `digest` are 0 until the caller sets them.
    func entry() throws(DecodeFailure) -> ChatEntry {
        if form.isExpired { return expiredEntry }
        var entry = plainEntry
        guard form != .plain else { return entry }
        var reader = ByteReader(chunk.bytes.slice(rest))
        if form == .other {
            (entry.kind, entry.clientID, entry.body) = try reader.readFields()
        } else {
            try entry.body?.readAfterText(from: &reader)
        }
        try entry.readAfterBody(from: &reader)
        try reader.expectEnd()
        return entry
    }
}
