public import Base
public import ChatTypes

/// One entry of a chat's log. Its identity is `chat:seq`.
public struct ChatEntry: Hashable, Sendable {
    public enum Kind: UInt8, Hashable, Sendable {
        case message = 0
        case edit = 1
        case delete = 2
        case react = 3
        case join = 4
        case leave = 5
        case role = 6
        case title = 7
        case pin = 8
        case settings = 9
    }

    public var seq: SequenceNumber
    /// The number of messages up to and including this entry.
    public var ord: UInt64
    public var time: WallTime
    public var from: UserID
    public var kind: Kind
    /// Only messages, edits, deletions, reactions and pins have a client id.
    public var clientID: ClientMessageID?
    /// Only messages and edits have a body, and they lose it when they are deleted.
    public var body: MessageBody?
    /// The users who joined, left, or got a role.
    public var users: [UserID]
    /// If the kind is `role`: the role that `users` have from this entry on.
    public var role: ChatRole?
    /// The fields that few entries have, such as the target of an edit or a new title.
    public var details: [EntryDetail] = []
    /// The digest that clients see, see `EntryDigest`.
    public var digest: UInt64

    @inline(__always)
    public init(
        seq: SequenceNumber, ord: UInt64, time: WallTime, from: UserID, kind: Kind,
        clientID: ClientMessageID? = nil, body: MessageBody? = nil, users: [UserID] = [],
        role: ChatRole? = nil, digest: UInt64
    ) {
        self.seq = seq
        self.ord = ord
        self.time = time
        self.from = from
        self.kind = kind
        self.clientID = clientID
        self.body = body
        self.users = users
        self.role = role
        self.digest = digest
    }
}

extension ChatEntry: ByteCodable {
    /// This bit in the count of users says that details follow. Entries without details thus keep
    /// the bytes of format 1.
    static let detailsBit: UInt32 = 1 << 31

    public func encode(into writer: inout ByteWriter) {
        writer.write(seq)
        writer.write(ord)
        writer.write(digest)
        encodeContent(into: &writer)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let seq = try reader.read(SequenceNumber.self)
        let ord = try reader.read(UInt64.self)
        let digest = try reader.read(UInt64.self)
        self = try Self.read(from: &reader, seq: seq, ord: ord, digest: digest)
    }

    /// Writes everything but `seq`, `ord` and `digest`, which follow from the entries before.
    public func encodeContent(into writer: inout ByteWriter) {
        writer.write(time)
        writer.write(from)
        writer.write(kind)
        writer.write(optional: clientID)
        writer.write(optional: body)
        writer.write(UInt32(users.count) | (details.isEmpty ? 0 : Self.detailsBit))
        for user in users { writer.write(user) }
        writer.write(optional: role)
        if !details.isEmpty { writer.write(list: details) }
    }

    /// `seq`, `ord` and `digest` are 0 until the caller sets them.
    public init(contentFrom reader: inout ByteReader) throws(DecodeFailure) {
        self = try Self.read(from: &reader, seq: .zero, ord: 0, digest: 0)
    }

    /// Reads an entry's content. A message with only a text has its fields at fixed offsets.
    static func read(
        from reader: inout ByteReader, seq: SequenceNumber, ord: UInt64, digest: UInt64
    ) throws(DecodeFailure) -> ChatEntry {
        guard let (text, end) = reader.withRest(plainMessage),
            end == text.upperBound + emptyFieldsBytes
        else {
            var entry = ChatEntry(
                seq: seq, ord: ord, time: try reader.read(), from: try reader.read(),
                kind: try reader.read(), clientID: try reader.readOptional(),
                body: try reader.readOptional(), digest: digest)
            try entry.readAfterBody(from: &reader)
            return entry
        }
        let (time, from, id) = reader.withRest {
            (Self.time(in: $0), Self.sender(in: $0), Self.clientID(in: $0))
        }
        let bytes = try reader.readRaw(end).slice(text)
        return ChatEntry(
            seq: seq, ord: ord, time: time, from: from, kind: .message, clientID: id,
            body: MessageBody(text: bytes), digest: digest)
    }

    public mutating func readAfterBody(from reader: inout ByteReader) throws(DecodeFailure) {
        let count = try reader.read(UInt32.self)
        for _ in 0..<count & ~Self.detailsBit { users.append(try reader.read()) }
        role = try reader.readOptional()
        guard count & Self.detailsBit != 0 else { return }
        details = try reader.readList()
        try reader.expect(!details.isEmpty, "an empty list of details")
    }

    // The following functions read single fields of an entry's content, the bytes of
    // `encodeContent`, without decoding it. `encodeContent` writes the time, the sender and the
    // kind. In a message, a flag and the client id follow, and then a flag and the text with its
    // length.

    public static let kindOffset = 16
    public static let textOffset = 39

    /// Writes what lies between a message's sender and its body.
    @inline(__always)
    public static func beginMessage(_ id: ClientMessageID, with pen: inout FixedByteWriter) {
        let present: UInt8 = 1
        pen.write(Kind.message.rawValue)
        pen.write(present)
        pen.writeBigEndian(id.high)
        pen.writeBigEndian(id.low)
        pen.write(present)
    }

    public static func time(in content: UnsafeRawBufferPointer) -> WallTime {
        WallTime(milliseconds: Int64(littleEndian: content.loadUnaligned(as: Int64.self)))
    }

    public static func sender(in content: UnsafeRawBufferPointer) -> UserID {
        UserID(UInt64(littleEndian: content.loadUnaligned(fromByteOffset: 8, as: UInt64.self)))
    }

    static func isMessage(_ content: UnsafeRawBufferPointer) -> Bool {
        content[kindOffset] == Kind.message.rawValue
    }

    public static func hasClientID(_ content: UnsafeRawBufferPointer) -> Bool {
        content[kindOffset + 1] != 0
    }

    /// - Precondition: `hasClientID`.
    public static func clientID(in content: UnsafeRawBufferPointer) -> ClientMessageID {
        ClientMessageID(
            high: UInt64(bigEndian: content.loadUnaligned(fromByteOffset: 18, as: UInt64.self)),
            low: UInt64(bigEndian: content.loadUnaligned(fromByteOffset: 26, as: UInt64.self)))
    }

    /// Nil unless the content is that of a message.
    public static func text(in content: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard isMessage(content) else { return nil }
        let count = UInt32(littleEndian: content.loadUnaligned(fromByteOffset: 35, as: UInt32.self))
        return UnsafeRawBufferPointer(rebasing: content[textOffset..<textOffset + Int(count)])
    }

    /// The number of zero bytes that follow the text of a message without any other fields.
    public static let emptyFieldsBytes = 14

    /// The range of the message's text in `bytes`. Nil unless `bytes` begin like the content of a
    /// message with an id and a text. They may end before the text does.
    @inline(__always)
    static func messageText(in bytes: UnsafeRawBufferPointer) -> Range<Int>? {
        guard bytes.count >= textOffset, isMessage(bytes), bytes[kindOffset + 1] == 1,
            bytes[textOffset - 5] == 1
        else { return nil }
        let count = bytes.loadUnaligned(fromByteOffset: textOffset - 4, as: UInt32.self)
        return textOffset..<textOffset + Int(UInt32(littleEndian: count))
    }

    /// Finds the text of a message that has only a text, and the offset at which its content ends.
    /// Nil unless `bytes`, which may be anything, begin with such a message. An imported message
    /// may also have its id in the other system (`EntryDetail.source`), which neither readers nor
    /// digests see.
    public static func plainMessage(in bytes: UnsafeRawBufferPointer) -> (
        text: Range<Int>, end: Int
    )? {
        func number(at offset: Int) -> Int {
            Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
        }
        guard let text = messageText(in: bytes) else { return nil }
        // After the text: a flag for `replyTo`, counts of mentions, attachments and users, and a
        // flag for `role`. Then perhaps a count of details, and each with its tag.
        let (fields, details) = (text.upperBound, text.upperBound + emptyFieldsBytes)
        guard details <= bytes.count, bytes[fields] | bytes[details - 1] == 0,
            number(at: fields + 1) | number(at: fields + 5) == 0
        else { return nil }
        if number(at: fields + 9) == 0 { return (text, details) }
        guard number(at: fields + 9) == detailsBit, details + 9 <= bytes.count,
            number(at: details) == 1, bytes[details + 4] == EntryDetail.sourceTag
        else { return nil }
        let end = details + 9 + number(at: details + 5)
        return end <= bytes.count ? (text, end) : nil
    }

    /// The number of bytes that `encode(into:)` writes, or a few more.
    public var encodedBytesEstimate: Int {
        var bytes = 64 + users.count * 8
        if let body {
            bytes += body.text.count + body.mentions.count * 8 + 32
            for attachment in body.attachments { bytes += attachment.utf8.count + 4 }
        }
        for detail in details { bytes += 4 + detail.encodedBytesEstimate }
        return bytes
    }
}

extension ChatEntry.Kind: ByteCodable {}
