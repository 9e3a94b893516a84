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

extension GroupSettings: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(avatar, about, posting, slowSeconds)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (avatar, about, posting, slowSeconds) = try reader.readFields()
    }
}
