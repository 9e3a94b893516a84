/// An uploaded file.
public struct AttachmentID: Identifier, ByteCodable {
    public static let symbol = "a"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// Parses an id as clients know it. Returns nil for all other texts, because apps may put
    /// attachment ids of their own into messages.
    public init?(text: String) {
        guard text.utf8.count == 18, text.hasPrefix("a-"),
            let number = UInt64(text.dropFirst(2), radix: 16)
        else { return nil }
        rawValue = number
        guard self.text == text else { return nil }
    }

    /// The lowest id, not below `number`, that lies in the same partition as the owner's other
    /// attachments. So one group stores them all, and can enforce the owner's quota.
    public init(from number: UInt64, for owner: UserID) {
        let partition = PartitionID.of(chat: ChatID(owner.rawValue))
        var number = number
        while PartitionID.of(chat: ChatID(number)) != partition { number &+= 1 }
        rawValue = number
    }

    /// The id as clients know it: `a-` and 16 hexadecimal digits.
    public var text: String { "a-" + HexDigits.encode(rawValue) }

    /// The attachment's id as a chat id. Requests reach a message group by a chat id, so those
    /// about the attachment are routed by this one. No such chat need exist.
    public var route: ChatID { ChatID(rawValue) }
}

/// Consecutive bytes of an attachment. A part is in memory until the next flush, and from then on
/// is a file of its own.
public struct AttachmentPart: Hashable, Comparable, Sendable {
    /// A part of this size still fits into one command, together with the command's other fields.
    public static let bytesMaximum = 448 << 10

    public let group: ReplicaGroupID
    /// The number of the flush that writes the part to its file.
    public let flush: UInt64
    public let attachment: AttachmentID
    /// Where the part begins in the attachment, in bytes.
    public let offset: UInt32
    public let bytesCount: UInt32
    /// XXH64 of the bytes.
    public let hash: UInt64

    public init(
        group: ReplicaGroupID, flush: UInt64, attachment: AttachmentID, offset: UInt32,
        bytesCount: UInt32, hash: UInt64
    ) {
        self.group = group
        self.flush = flush
        self.attachment = attachment
        self.offset = offset
        self.bytesCount = bytesCount
        self.hash = hash
    }

    /// The positions of the part's bytes within the attachment.
    public var range: Range<Int> { Int(offset)..<Int(offset) + Int(bytesCount) }

    public func matches(_ bytes: Bytes) -> Bool {
        bytes.count == bytesCount && XXH64.hash(bytes) == hash
    }

    public static func < (left: Self, right: Self) -> Bool {
        (left.flush, left.attachment, left.offset, left.hash)
            < (right.flush, right.attachment, right.offset, right.hash)
    }
}

/// The name of a part's file. In the S3 bucket, the part's object has the same name, after the
/// number of its partition and a slash.
///
///     attachment-<group>-<flush>-<id>-<offset>-<bytes>-<hash>
extension AttachmentPart {
    public static let namePrefix = "attachment-"

    public init?(name: String) {
        let words = name.utf8.split(separator: UInt8(ascii: "-")).map { Substring($0) }
        guard words.count == 7, let group = UInt32(words[1]), let flush = UInt64(words[2]),
            let id = UInt64(words[3], radix: 16), let offset = UInt32(words[4]),
            let count = UInt32(words[5]), let hash = UInt64(words[6], radix: 16)
        else { return nil }
        self.init(
            group: ReplicaGroupID(group), flush: flush, attachment: AttachmentID(id),
            offset: offset,
            bytesCount: count, hash: hash)
        guard self.name == name else { return nil }
    }

    /// Nil for any key that no node would write.
    public init?(objectKey: String) {
        self.init(name: String(objectKey.drop { $0 != "/" }.dropFirst()))
        guard self.objectKey == objectKey, (1...Self.bytesMaximum).contains(range.count) else {
            return nil
        }
    }

    public var name: String {
        "\(Self.namePrefix)\(group.digits)-\(flush)-\(HexDigits.encode(attachment.rawValue))"
            + "-\(offset)-\(bytesCount)-\(HexDigits.encode(hash))"
    }

    public var objectKey: String { "\(PartitionID.of(chat: attachment.route).rawValue)/\(name)" }
}

extension AttachmentPart: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(group.rawValue)
        writer.write(flush)
        writer.write(attachment)
        writer.write(offset)
        writer.write(bytesCount)
        writer.write(hash)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            group: ReplicaGroupID(try reader.read()), flush: try reader.read(),
            attachment: try reader.read(), offset: try reader.read(),
            bytesCount: try reader.read(), hash: try reader.read())
        try reader.expect(
            (1...Self.bytesMaximum).contains(Int(bytesCount)), "a part of \(bytesCount) bytes")
    }
}
