public import Base

/// Settings of a group. In a change, those that are nil keep their values.
public struct GroupSettings: Hashable, Sendable {
    /// Who may add messages.
    public enum Posting: UInt8, Hashable, Sendable, ByteCodable, JSONNamed {
        case all = 0
        case admins = 1

        public var jsonName: String { self == .all ? "all" : "admins" }
    }

    public var avatar: String?
    public var about: String?
    public var posting: Posting?
    /// The least time between two messages of a member.
    public var slowSeconds: UInt32?

    // Since format 3.

    /// How long later messages last. A direct chat can have it too.
    public var expireSeconds: UInt32?
    /// Whether the group takes only ciphertext. It is chosen at the creation and never changes.
    public var isSealed = false

    /// In a `GroupEdit` it has the fields to merge, and everywhere else the whole object. A direct
    /// chat can have it too.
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

    public init(data: AppData?) {
        self.init()
        self.data = data
    }
}

extension GroupSettings: ByteCodable {
    /// Stands with `data` before settings that have some, so that all others keep their bytes.
    private static let dataTag: UInt8 = 170

    public func encode(into writer: inout ByteWriter) {
        if let data { writer.write(tag: Self.dataTag, data) }
        if expireSeconds != nil || isSealed {
            writer.write(tag: ByteWriter.additionTag, expireSeconds, isSealed)
        }
        writer.write(avatar, about, posting, slowSeconds)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        var ahead = reader
        if try ahead.read(UInt8.self) == Self.dataTag {
            data = try AppData(from: &ahead)
            reader = ahead
        }
        if try reader.skipAdditionTag() { (expireSeconds, isSealed) = try reader.readFields() }
        (avatar, about, posting, slowSeconds) = try reader.readFields()
    }
}
