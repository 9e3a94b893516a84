public import Base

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
    }

    public var seq: SequenceNumber
    /// The number of messages up to and including this entry.
    public var ord: UInt64
    public var time: WallTime
    public var from: UserID
    public var kind: Kind
    /// Only of messages, like `body`.
    public var clientID: ClientMessageID?
    public var body: MessageBody?
    /// The users who joined, left, or got a role.
    public var users: [UserID]
    public var role: ChatRole?
    /// The running hash of the chat's log, see `EntryDigest`.
    public var digest: UInt64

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
        try self.init(contentFrom: &reader)
        self.seq = seq
        self.ord = ord
        self.digest = digest
    }

    /// Writes everything but `seq`, `ord` and `digest`, which follow from the entries before.
    func encodeContent(into writer: inout ByteWriter) {
        writer.write(time)
        writer.write(from)
        writer.write(kind)
        writer.write(optional: clientID)
        writer.write(optional: body)
        writer.write(list: users)
        writer.write(optional: role)
    }

    /// `seq`, `ord` and `digest` are 0 until the caller sets them.
    init(contentFrom reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            seq: .zero, ord: 0, time: try reader.read(), from: try reader.read(),
            kind: try reader.read(), clientID: try reader.readOptional(),
            body: try reader.readOptional(), users: try reader.readList(),
            role: try reader.readOptional(), digest: 0)
    }

    /// Whether `content`, as `encodeContent` writes it, is a message of `sender` with this id.
    /// Reads only the bytes that it compares.
    static func content(
        _ content: Bytes, isOf sender: UserID, under id: ClientMessageID
    ) -> Bool {
        content.withUnsafeBytes { bytes in
            // The time is followed by the sender, the kind, a flag that an id exists, and the id.
            guard bytes.count >= 34, bytes[16] == Kind.message.rawValue, bytes[17] == 1 else {
                return false
            }
            func word(at offset: Int) -> UInt64 {
                bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            }
            return word(at: 8) == sender.rawValue.littleEndian
                && word(at: 18) == id.high.bigEndian && word(at: 26) == id.low.bigEndian
        }
    }

    static func time(in content: UnsafeRawBufferPointer) -> WallTime {
        WallTime(milliseconds: Int64(littleEndian: content.loadUnaligned(as: Int64.self)))
    }

    /// Nil unless the content is that of a message.
    static func text(in content: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        // The id is followed by a flag that a body exists, and the counted text.
        guard content[16] == Kind.message.rawValue else { return nil }
        let count = UInt32(littleEndian: content.loadUnaligned(fromByteOffset: 35, as: UInt32.self))
        return UnsafeRawBufferPointer(rebasing: content[39..<39 + Int(count)])
    }

    /// The number of bytes that `encode(into:)` writes, or a few more.
    var encodedBytesEstimate: Int {
        var bytes = 64 + users.count * 8
        if let body {
            bytes += body.text.count + body.mentions.count * 8 + 32
            for attachment in body.attachments { bytes += attachment.utf8.count + 4 }
        }
        return bytes
    }
}

extension ChatEntry.Kind: ByteCodable {}
