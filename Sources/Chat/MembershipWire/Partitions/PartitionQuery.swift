public import Base

/// A question that exists because a cluster can have several membership groups.
public enum PartitionQuery: Hashable, Sendable {
    /// Asks for the group's present timeline.
    case timeline
    /// Asks what a command in another membership group must know about these users.
    case facts([UserQuestion])
    /// Asks which of these consequences are not done yet, and what further work they have caused. A
    /// consequence is work that a command has started, such as a cross-partition command.
    case progress([Consequence])
    /// Asks for the ids of the user's chats.
    case chats(of: UserID)
    /// Asks for the oldest of these chats that is a group chat with exactly these members. The
    /// members are ascending.
    case group(among: [ChatID], of: [UserID], isSealed: Bool = false)
    /// Asks which users of `among` have blocked the user `of`.
    case blockers(of: UserID, among: [UserID])
    /// Asks whether this server key, which is known to be valid, may act for this user.
    case subject(UserID, of: ServerKey)
    /// Asks for the first of these lists, such as a user's blocks or a chat's bans, that is at its
    /// limit.
    case fullList(among: [LimitedList])
    /// Asks which of these accounts are deleted.
    case deleted(among: [UserID])
    /// Asks which of these chats show all their members to a confined user, and for the admins of
    /// the others: see `Viewer.Scope.confined`. It needs `Feature.privateProfiles`.
    case openChats(among: [ChatID], to: UserID)
}

public enum PartitionAnswer: Hashable, Sendable {
    /// The call must send the same query to this partition.
    case referred(PartitionID)
    /// The call must ask this query instead.
    case instead(MembershipQuery)
    case facts([UserFacts])
    /// `reply` is the result of a command that was forwarded to another partition (see
    /// `PartitionReply.claimed`). `left` is the work that is not done yet.
    case progress(left: [Consequence], reply: MembershipReply?)
    case chats([ChatID])
    case group(FoundChat?)
    /// `users` are the accounts that count towards the list's limit. The list is nil if none is
    /// full.
    case fullList(LimitedList?, users: [UserID])
    case openChats([ChatID], admins: [UserID])
}

extension PartitionQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .timeline: writer.write(tag: 0)
        case .facts(let questions): writer.write(tag: 1, questions)
        case .progress(let consequences): writer.write(tag: 2, consequences)
        case .chats(let user): writer.write(tag: 3, user)
        case .group(let chats, let members, let isSealed):
            writer.write(tag: 4, chats, members, isSealed)
        case .blockers(let user, let others): writer.write(tag: 5, user, others)
        case .subject(let user, let key): writer.write(tag: 6, user, key)
        case .fullList(let lists): writer.write(tag: 7, lists)
        case .deleted(let users): writer.write(tag: 8, users)
        case .openChats(let chats, let user): writer.write(tag: 9, chats, user)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .timeline
        case 1: self = .facts(try reader.readList())
        case 2: self = .progress(try reader.readList())
        case 3: self = .chats(of: try reader.read())
        case 4: self = try reader.readCase(Self.group)
        case 5: self = try reader.readCase(Self.blockers)
        case 6: self = try reader.readCase(Self.subject)
        case 7: self = .fullList(among: try reader.readList())
        case 8: self = .deleted(among: try reader.readList())
        case 9: self = .openChats(among: try reader.readList(), to: try reader.read())
        case let tag: throw reader.unknown("query of partitions", tag: tag)
        }
    }
}

extension PartitionAnswer: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .referred(let partition): writer.write(tag: 0, partition)
        case .instead(let query): writer.write(tag: 1, query)
        case .facts(let facts): writer.write(tag: 2, facts)
        case .progress(let left, let reply): writer.write(tag: 3, left, reply)
        case .chats(let chats): writer.write(tag: 4, chats)
        case .group(let chat): writer.write(tag: 5, chat)
        case .fullList(let list, let users): writer.write(tag: 6, list, users)
        case .openChats(let chats, let admins): writer.write(tag: 7, chats, admins)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .referred(try reader.readPartition())
        case 1: self = .instead(try reader.read())
        case 2: self = .facts(try reader.readList())
        case 3: self = try reader.readCase(Self.progress)
        case 4: self = .chats(try reader.readList())
        case 5: self = .group(try reader.readOptional())
        case 6: self = try reader.readCase(Self.fullList)
        case 7: self = .openChats(try reader.readList(), admins: try reader.readList())
        case let tag: throw reader.unknown("answer of partitions", tag: tag)
        }
    }
}
