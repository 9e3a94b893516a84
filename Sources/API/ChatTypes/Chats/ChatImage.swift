public import Base

/// A chat's members and settings: all that its membership group decides and its message group
/// enforces.
///
/// After a loss of data, the two groups can disagree. *Reconciliation* finds and repairs that: it
/// compares the hashes of their images, and sends the membership group's image to the message group
/// if they differ.
public struct ChatImage: Hashable, Sendable {
    /// Each change of a chat's members has a version number, and a repair by reconciliation can
    /// skip versions. This is the most that it may skip. Both groups store a `seq` for each
    /// version, even a skipped one, so this bounds their memory.
    public static let skippedVersionsMaximum: UInt64 = 1 << 22

    public var kind: ChatKind
    public var history: HistoryAccess
    public var title: String
    /// Ascending by user.
    public var members: [ChatMember]
    public var settings = GroupSettings()
    /// The members whom a moderator has forbidden to write, and until when. Former members are left
    /// out.
    public var silences = UserTimes()
    /// The members of a direct chat who may not write, ascending.
    public var blocked: [UserID] = []
    public private(set) var isDeleted = false

    /// The image of every deleted chat, so that the hash alone shows the deletion.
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

/// A summary of a message group's `ChatImage`, for reconciliation.
public struct ChatDigest: Hashable, Sendable {
    public var chat: ChatID
    /// The version of the last membership change; 0 if the group lacks the chat.
    public var version: UInt64
    public var membersCount: UInt32
    /// The hash of its `ChatImage`.
    public var hash: UInt64

    public init(chat: ChatID, version: UInt64, image: ChatImage) {
        self.chat = chat
        self.version = version
        membersCount = UInt32(clamping: image.members.count)
        hash = image.hash
    }

    /// The digest for a chat that the message group does not have.
    public init(missing chat: ChatID) {
        self.chat = chat
        (version, membersCount, hash) = (0, 0, 0)
    }

    /// The digest for a deleted chat of which the message group has kept only the id. That group
    /// answers a change of any version as applied.
    public init(freed chat: ChatID) { self.init(chat: chat, version: .max, image: .deleted) }

    public var isDeleted: Bool { membersCount == 0 && hash == ChatImage.deleted.hash }
    public var isFreed: Bool { version == .max && isDeleted }
}

extension ChatImage: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        // A deleted chat is written as one byte, which differs from that of every `ChatKind`.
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
