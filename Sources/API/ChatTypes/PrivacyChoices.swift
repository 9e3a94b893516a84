public import Base

/// The people who may begin a chat with a user, or add that user to a group chat.
public enum Reach: UInt8, Hashable, Sendable, ByteCodable, JSONNamed {
    case everybody = 0
    case friends = 1

    public var jsonName: String {
        switch self {
        case .everybody: "everybody"
        case .friends: "friends"
        }
    }
}

/// Who sees whether a user is online.
public enum PresenceAudience: UInt8, Hashable, Sendable, ByteCodable, JSONNamed {
    /// Friends, and users who have a direct chat with this user, unless that chat is a chat request
    /// that this user has not accepted.
    case contacts = 0
    case friends = 1
    case nobody = 2

    public var jsonName: String {
        switch self {
        case .contacts: "contacts"
        case .friends: "friends"
        case .nobody: "nobody"
        }
    }
}

/// A user's choices about who may reach and see that user.
public struct PrivacyChoices: Hashable, Sendable {
    public var reach = Reach.everybody
    public var presence = PresenceAudience.contacts
    /// Whether other users can find this user by searching the directory of all users.
    public var isInDirectory = true

    public init() {}

    public mutating func apply(_ change: PrivacyChange) {
        reach = change.reach ?? reach
        presence = change.presence ?? presence
        isInDirectory = change.isInDirectory ?? isInDirectory
    }
}

/// New values for some of the choices. Nil keeps the present one.
public struct PrivacyChange: Hashable, Sendable {
    public var reach: Reach?
    public var presence: PresenceAudience?
    public var isInDirectory: Bool?

    public init(reach: Reach? = nil, presence: PresenceAudience? = nil, isInDirectory: Bool? = nil)
    {
        self.reach = reach
        self.presence = presence
        self.isInDirectory = isInDirectory
    }
}

extension PrivacyChoices: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(reach, presence, isInDirectory)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (reach, presence, isInDirectory) = try reader.readFields()
    }
}

extension PrivacyChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(reach, presence, isInDirectory)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (reach, presence, isInDirectory) = try reader.readFields()
    }
}
