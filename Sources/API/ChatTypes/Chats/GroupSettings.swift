public import Base

/// Settings of a group chat. In a change, those that are nil keep their values.
public struct GroupSettings: Hashable, Sendable {
    /// Who may add messages.
    public enum Posting: UInt8, Hashable, Sendable, ByteCodable, JSONNamed {
        case all = 0
        case admins = 1

        public var jsonName: String { self == .all ? "all" : "admins" }
    }

    /// The id of the chat's picture.
    public var avatar: String?
    /// The chat's description.
    public var about: String?
    public var posting: Posting?
    /// Slow mode: the least time between two messages of a member.
    public var slowSeconds: UInt32?

    // The next two fields exist since cluster format 3.

    /// After how long new messages expire. A direct chat can have this setting too.
    public var expireSeconds: UInt32?
    /// Whether the chat is end-to-end encrypted, and so takes only ciphertext. This is chosen at
    /// its creation and never changes.
    public var isSealed = false
    /// Whether the group chat is closed: only server keys that manage all chats add entries to it.
    /// It needs `Feature.frozenChats`.
    public var isFrozen: Bool?

    /// The app's data. In a `GroupEdit` it has the fields to merge, and everywhere else the whole
    /// object. A direct chat can have it too.
    @OnHeap public var data: AppData?

    public init(
        avatar: String? = nil, about: String? = nil, posting: Posting? = nil,
        slowSeconds: UInt32? = nil
    ) {
        self.avatar = avatar
        self.about = about
        self.posting = posting
        self.slowSeconds = slowSeconds
    }
}

extension GroupSettings {
    /// A change of the expiry alone. 0 turns it off.
    public init(expireSeconds: UInt32?) {
        self.init()
        self.expireSeconds = expireSeconds
    }

    public init(isSealed: Bool) {
        self.init()
        self.isSealed = isSealed
    }

    public init(isFrozen: Bool) {
        self.init()
        self.isFrozen = isFrozen
    }

    public init(data: AppData?) {
        self.init()
        self.data = data
    }
}

extension GroupSettings: ByteCodable {
    /// If the settings have `data`, this tag and the data come first. So settings without `data`
    /// keep the bytes of older formats.
    private static let dataTag: UInt8 = 170

    public func encode(into writer: inout ByteWriter) {
        if let data { writer.write(tag: Self.dataTag, data) }
        // The tag marks fields that a later format has added. They are written only if one is set,
        // so other settings keep their older bytes.
        if expireSeconds != nil || isSealed {
            writer.write(tag: ByteWriter.additionTag, expireSeconds, isSealed)
        }
        writer.write(added: .frozenChat, isFrozen, before: avatar)
        writer.write(about, posting, slowSeconds)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        var ahead = reader
        if try ahead.read(UInt8.self) == Self.dataTag {
            data = try AppData(from: &ahead)
            reader = ahead
        }
        if try reader.skipAdditionTag() { (expireSeconds, isSealed) = try reader.readFields() }
        let (frozen, picture): (Bool?, String?) = try reader.read(added: .frozenChat)
        (isFrozen, avatar) = (frozen, picture)
        (about, posting, slowSeconds) = try reader.readFields()
    }
}
