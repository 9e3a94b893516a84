public import Base

/// All that the membership group decides about a chat and its message group enforces.
public struct ChatImage: Hashable, Sendable {
    /// The most versions that one repair skips. Both groups keep a `seq` for each.
    public static let skippedVersionsMaximum: UInt64 = 1 << 22

    public var kind: ChatKind
    public var history: HistoryAccess
    public var title: String
    /// Ascending by user.
    public var members: [ChatMember]
    public var settings = GroupSettings()
    /// Of members only.
    public var silences = UserTimes()
    /// The members of a direct chat who may not write, ascending.
    public var blocked: [UserID] = []
    public private(set) var isDeleted = false

    /// The image of every deleted chat, so that its hash tells of the deletion.
    public static var deleted: ChatImage {
        var image = ChatImage(kind: .group, history: .joined, title: "", members: [])
        image.isDeleted = true
        return image
    }

    public init(kind: ChatKind, history: HistoryAccess, title: String, members: [ChatMember]) {
        self.kind = kind
        self.history = history
        self.title = title
        self.members = members
    }

    public var hash: UInt64 { XXH64.hash(encoded()) }
}

/// How a message group has a chat, in short.
public struct ChatDigest: Hashable, Sendable {
    public var chat: ChatID
    /// Of the last change; 0 if the group lacks the chat.
    public var version: UInt64
    public var membersCount: UInt32
    /// Of its `ChatImage`.
    public var hash: UInt64

    public init(chat: ChatID, version: UInt64, image: ChatImage) {
        self.chat = chat
        self.version = version
        membersCount = UInt32(clamping: image.members.count)
        hash = image.hash
    }

    public init(missing chat: ChatID) {
        self.chat = chat
        (version, membersCount, hash) = (0, 0, 0)
    }

    public var isDeleted: Bool { membersCount == 0 && hash == ChatImage.deleted.hash }
}

extension ChatImage: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        guard !isDeleted else { return writer.write(tag: ByteWriter.additionTag) }
        writer.write(kind, history, title, members)
        writer.write(settings, silences, blocked)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        if try reader.skipAdditionTag() {
            self = .deleted
            return
        }
        (kind, history, title, members) = try reader.readFields()
        (settings, silences, blocked) = try reader.readFields()
    }
}

extension ChatDigest: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, version, membersCount, hash)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, version, membersCount, hash) = try reader.readFields()
    }
}
