/// An uploaded file.
public struct AttachmentID: Identifier, ByteCodable {
    public static let symbol = "a"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// Nil for all other texts: apps may give messages ids of their own.
    public init?(text: String) {
        guard text.utf8.count == 18, text.hasPrefix("a-"),
            let number = UInt64(text.dropFirst(2), radix: 16)
        else { return nil }
        rawValue = number
        guard self.text == text else { return nil }
    }

    /// The first id from `number` on that lies in the partition of the user's other attachments.
    /// So one group knows how much each user has stored.
    public init(from number: UInt64, for owner: UserID) {
        let partition = PartitionID.of(chat: ChatID(owner.rawValue))
        var number = number
        while PartitionID.of(chat: ChatID(number)) != partition { number &+= 1 }
        rawValue = number
    }

    /// As clients know it.
    public var text: String { "a-" + HexDigits.encode(rawValue) }

    /// Requests about it go where those about this chat would.
    public var route: ChatID { ChatID(rawValue) }
}

/// Consecutive bytes of an attachment. From their seal on they are a file.
public struct AttachmentPart: Hashable, Comparable, Sendable {
    /// With its other fields, it fits one command.
    public static let bytesMaximum = 448 << 10

    public let group: ReplicaGroupID
    public let flush: UInt64
    public let attachment: AttachmentID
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

    /// Within the attachment.
    public var range: Range<Int> { Int(offset)..<Int(offset) + Int(bytesCount) }

    public func matches(_ bytes: Bytes) -> Bool {
        bytes.count == bytesCount && XXH64.hash(bytes) == hash
    }

    public static func < (left: Self, right: Self) -> Bool {
        (left.flush, left.attachment, left.offset, left.hash)
            < (right.flush, right.attachment, right.offset, right.hash)
    }
}

/// The name of a part's file, which is also that of its object in the folder of its partition.
///
///     attachment-<group>-<seal>-<id>-<offset>-<bytes>-<hash>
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
