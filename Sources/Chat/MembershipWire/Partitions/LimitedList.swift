public import Base

/// Names a list that has a limit, and whose items refer to accounts. Deleting an account leaves
/// such items behind. So when a list is full, the cluster looks for deleted accounts in it, and
/// stops counting them towards the limit.
public enum LimitedList: Hashable, Sendable {
    /// The user's chats, including chat requests.
    case chats(of: UserID)
    case blocks(by: UserID)
    case bans(in: ChatID)
    /// The users who may not write in the chat for a time.
    case silences(in: ChatID)

    /// The most accounts in one answer or command about a list. It is above the limit of every
    /// list.
    public static let usersMaximum = 16_384

    /// The partition that stores the list.
    public var partition: PartitionID {
        switch self {
        case .chats(let user), .blocks(let user): .inAccounts(user)
        case .bans(let chat), .silences(let chat): .inAccounts(chat)
        }
    }
}

extension LimitedList: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .chats(let user): writer.write(tag: 0, user)
        case .blocks(let user): writer.write(tag: 1, user)
        case .bans(let chat): writer.write(tag: 2, chat)
        case .silences(let chat): writer.write(tag: 3, chat)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .chats(of: try reader.read())
        case 1: self = .blocks(by: try reader.read())
        case 2: self = .bans(in: try reader.read())
        case 3: self = .silences(in: try reader.read())
        case let tag: throw reader.unknown("limited list", tag: tag)
        }
    }
}
