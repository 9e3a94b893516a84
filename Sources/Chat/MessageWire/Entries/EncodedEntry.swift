public import Base

/// An entry in the encoded form in which both memory and answers keep it. Pages and chat lists pass
/// it on without decoding it.
public struct EncodedEntry: Hashable, Sendable {
    public let seq: SequenceNumber
    /// The number of messages in the chat up to and including this entry.
    public let ord: UInt64
    /// The digest that clients see, see `EntryDigest`.
    public let digest: UInt64
    /// The bytes that `ChatEntry.encodeContent` writes. They are always valid.
    public private(set) var content: Bytes

    public init(seq: SequenceNumber, ord: UInt64, digest: UInt64, content: Bytes) {
        self.seq = seq
        self.ord = ord
        self.digest = digest
        self.content = content
    }

    public var time: WallTime { content.withUnsafeBytes(ChatEntry.time) }
    public var from: UserID { content.withUnsafeBytes(ChatEntry.sender) }
    public var kind: ChatEntry.Kind? { ChatEntry.Kind(rawValue: content[ChatEntry.kindOffset]) }

    /// The number of bytes that `encode(into:)` writes.
    public var bytesCount: Int { 24 + content.count }

    /// The client id and the text of a message that has only a text, without extras such as
    /// mentions or attachments; nil for all other entries.
    @inlinable @inline(__always)
    public var plainMessage: (id: ClientMessageID, text: Bytes)? {
        guard let text = plainText else { return nil }
        return (content.withUnsafeBytes(ChatEntry.clientID), content.slice(text))
    }

    /// Where `content` has the text of `plainMessage`.
    public var plainText: Range<Int>? { content.withUnsafeBytes(ChatEntry.plainMessage)?.text }

    public var decoded: ChatEntry {
        do throws(DecodeFailure) {
            var reader = ByteReader(content)
            return try ChatEntry.read(from: &reader, seq: seq, ord: ord, digest: digest)
        } catch {
            unreachable("the stored entry \(seq) does not decode: \(error)")
        }
    }
}

extension EncodedEntry: ByteCodable {
    public init(_ entry: ChatEntry) {
        var writer = ByteWriter(reserving: entry.encodedBytesEstimate)
        entry.encodeContent(into: &writer)
        self.init(seq: entry.seq, ord: entry.ord, digest: entry.digest, content: writer.take())
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (seq, ord, digest) = try reader.readFields()
        // The content has no length, so its end must be found. For a message or a reply with only a
        // text, that needs no full decoding. Of a reply, only the last field is decoded, its
        // `ReplyStreak`.
        if let end = reader.withRest(ChatEntry.plainMessage)?.end {
            content = try reader.readRaw(end)
        } else {
            var ahead = reader
            if let reply = reader.withRest(PlainReply.Layout.init) {
                try ahead.skip(reply.streakOffset)
                _ = try ReplyStreak(from: &ahead)
            } else {
                _ = try ChatEntry(contentFrom: &ahead)
            }
            content = try reader.readRaw(ahead.offset - reader.offset)
        }
    }

    /// The same bytes as those of `ChatEntry`.
    public func encode(into writer: inout ByteWriter) {
        writer.write(atMost: bytesCount) { write(with: &$0) }
    }

    @inline(__always) fileprivate func write(with pen: inout FixedByteWriter) {
        pen.writeLittleEndian(seq.rawValue)
        pen.writeLittleEndian(ord)
        pen.writeLittleEndian(digest)
        content.withUnsafeBytes { pen.write($0) }
    }
}

/// These loops are in this module for speed. A loop in another module would retain and release each
/// entry's buffer, which costs more than the work itself.
extension [EncodedEntry] {
    /// The encoded size of all entries.
    public var bytesCount: Int { indices.reduce(0) { $0 + self[$1].bytesCount } }

    /// Whether each entry has a `plainMessage`.
    @inline(never) public var arePlain: Bool { indices.allSatisfy { self[$0].plainText != nil } }

    /// The same bytes as those of `ByteWriter.write(list:)`.
    func encodeList(into writer: inout ByteWriter) {
        writer.write(UInt32(count))
        writer.write(atMost: bytesCount) { pen in
            for index in indices { self[index].write(with: &pen) }
        }
    }
}
