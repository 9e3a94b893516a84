public import Base
public import ChatTypes

/// A server key without its secret. The key is stored as a device of its bot, and is valid until
/// that device is removed.
public struct ServerKey: Hashable, Sendable {
    public var id: DeviceID
    public var bot: UserID
    /// The bot's name.
    public var name: String
    /// Without duplicates, in the order of `KeyRight`.
    public var rights: [KeyRight]
    public var created: WallTime
    /// Whether the key is refused until the operator confirms it. A restore or a recovery sets
    /// this, because it may have lost the key's revocation.
    public var isSuspended: Bool = false

    public init(id: DeviceID, bot: UserID, name: String, rights: [KeyRight], created: WallTime) {
        self.id = id
        self.bot = bot
        self.name = name
        self.rights = rights
        self.created = created
    }
}

/// The state of the account on whose behalf a server key wants to act.
public enum KeySubject: UInt8, Hashable, Sendable, ByteCodable {
    case active = 0
    case disabled = 1
    /// The account was deleted, or has never existed.
    case missing = 2
    /// The account is the bot of other server keys.
    case otherBot = 3
}

extension ServerKey: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        let suspended: Bool? = isSuspended ? true : nil
        writer.write(id, bot)
        writer.write(added: .suspendedKey, suspended, before: name)
        writer.write(rights, created)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (id, bot) = try reader.readFields()
        let (suspended, text): (Bool?, String) = try reader.read(added: .suspendedKey)
        (isSuspended, name) = (suspended == true, text)
        (rights, created) = try reader.readFields()
    }
}
